/** Checks of brokers, replicas, disks and the quorum. */

import { type Admin, ClientError, type TopicPartition } from '@odradek/client';
import { minInSyncOf } from '@odradek/operations/topics';
import { type Affected, nameOf, type Patient, respondingIds, type Symptoms } from './check.ts';
import { absentVoters, awaitedControllers, stoppedBrokersOf } from './health.ts';

/** The largest batch that a topic takes by default. */
const BATCH_BYTES = 1024 * 1024;
const FREE_PART_MIN = 0.1;
const CONTROLLER_BEHIND_MS = 10_000;

export async function checkBrokers(patient: Patient): Promise<Symptoms> {
  const { brokers, silent, quorum, fencedIds, partitions } = patient;
  const running = new Set(brokers.map(({ id }) => id));
  // Older clusters do not list fenced brokers, but their replicas show them.
  const known = new Set([...fencedIds, ...partitions.flatMap(({ replicas }) => replicas)]);
  const hasSeveralHosts = new Set(brokers.map(({ host }) => host)).size > 1;
  const single = partitions.filter(({ replicas }) => hasSeveralHosts && replicas.length === 1);
  const holding = new Set(partitions.flatMap(({ replicas }) => replicas));
  const emptied = holding.size === 0 ? [] : [...known.difference(running).difference(holding)];
  return {
    remarks: emptied.map(
      (id) =>
        `Broker ${id} has no replicas. If it will not come back, run \`odradek cluster unregister ${id}\`.`,
    ),
    BrokerDown: [...known.difference(running)].map((id) => ({
      text: `broker ${id}`,
      names: { ID: id },
    })),
    // Without a quorum, they are part of that finding.
    BrokerUnreachable: quorum
      ? Array.from(silent, ([id, text]) => ({ text, names: { ID: id } }))
      : [],
    PartitionsOffline: partitions
      .filter(({ leader }) => leader < 0)
      .map((each) => {
        const stopped = stoppedBrokersOf({ brokers, partitions: [each] });
        return affected(
          each,
          stopped.length === 0 ? '' : ` (brokers not running: ${stopped.join(', ')})`,
        );
      }),
    ReplicasOffline: partitions.flatMap((each) =>
      each.offlineReplicas
        .filter((id) => running.has(id))
        .map((id) => `${nameOf(each)} on broker ${id}`),
    ),
    SingleReplica: [...new Set(single.map(({ topic }) => topic))].map((text) => ({
      text,
      names: { TOPIC: text },
    })),
  };
}

export async function checkReplicas({
  admin,
  how,
  brokers,
  partitions,
}: Patient): Promise<Symptoms> {
  const short = partitions.filter(
    (each) => each.leader >= 0 && each.inSyncReplicas.length < each.replicas.length,
  );
  if (short.length === 0) return {};
  const minimums = await minInSyncOf(
    admin,
    short.map(({ topic }) => topic),
    how,
  );
  const moving = new Set((await admin.listReassignments(how)).map(nameOf));
  const running = new Set(brokers.map(({ id }) => id));
  const behind = short.filter(({ replicas, inSyncReplicas, offlineReplicas }) =>
    replicas.some(
      (id) => running.has(id) && !inSyncReplicas.includes(id) && !offlineReplicas.includes(id),
    ),
  );
  return {
    TooFewReplicasInSync: short
      .filter((each) => each.inSyncReplicas.length < (minimums.get(each.topic) ?? 1))
      .map((each) => affected(each)),
    ReplicasBehind: behind.map(nameOf).filter((name) => !moving.has(name)),
  };
}

export async function checkDisks(patient: Patient): Promise<Symptoms> {
  const all = await directoriesOf(patient);
  return {
    DiskFailed: all.filter(({ error }) => error !== undefined).map(place),
    DiskAlmostFull: all
      .filter(
        ({ usableBytes, totalBytes }) => totalBytes > 0 && usableBytes / totalBytes < FREE_PART_MIN,
      )
      .map((each) => `${place(each)} (${Math.floor(each.usableBytes / 1e6)} MB usable)`),
  };
}

/** A single node stays up with a full disk, so nothing else shows that it takes no records. */
export async function unusableDisks(
  patient: Patient,
): Promise<{ readonly failed: string[]; readonly full: string[] }> {
  const all = await directoriesOf(patient);
  return {
    failed: all.filter(({ error }) => error !== undefined).map(place),
    full: all
      .filter(({ usableBytes, totalBytes }) => totalBytes > 0 && usableBytes < BATCH_BYTES)
      .map(place),
  };
}

function directoriesOf(patient: Patient): ReturnType<Admin['describeLogDirectories']> {
  const { admin, how } = patient;
  return admin.describeLogDirectories(respondingIds(patient), { ...how, partitions: [] });
}

function affected(partition: TopicPartition, detail = ''): Affected {
  return { text: nameOf(partition) + detail, names: { TOPIC: partition.topic } };
}

function place({ path, broker }: { readonly path: string; readonly broker: number }): string {
  return `${path} on broker ${broker}`;
}

export async function checkQuorum(patient: Patient): Promise<Symptoms> {
  const { quorum, silent } = patient;
  if (quorum instanceof ClientError) throw quorum;
  if (quorum === undefined)
    return { MajorityLost: silent.size > 0 ? [...silent.values()] : ['the controller quorum'] };
  const { voters } = quorum;
  const absent = absentVoters(quorum);
  // The leader's own time, since this machine's clock may differ.
  const nowMs = Math.max(...voters.map(({ lastCaughtUpMs }) => lastCaughtUpMs));
  const behind = voters.filter(
    ({ id, lastCaughtUpMs }) => !absent.has(id) && nowMs - lastCaughtUpMs > CONTROLLER_BEHIND_MS,
  );
  return {
    VoterAbsent: Array.from(absent, ([id, text]) => ({ text, names: { ID: id } })),
    ControllerNotVoting: (await awaitedControllers(patient, quorum)).map(({ id, text }) => ({
      text,
      names: { ID: id },
    })),
    ControllerBehind: behind.map(({ id }) => `controller ${id}`),
  };
}
