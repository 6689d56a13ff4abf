/** Checks of brokers, replicas, disks and the quorum. */
import type { Admin } from '@odradek/client';
import { nameOf, type Patient, type Symptoms } from './check.ts';
import {
  absentVoters,
  awaitedVoters,
  minInSyncOf,
  quorumIfLed,
  stoppedBrokersOf,
} from './health.ts';

/** The largest batch that a topic takes by default. */
const BATCH_BYTES = 1024 * 1024;
const FREE_PART_MIN = 0.1;
const CONTROLLER_BEHIND_MS = 10_000;

export async function checkBrokers({ brokers, fencedIds, partitions }: Patient): Promise<Symptoms> {
  const running = new Set(brokers.map(({ id }) => id));
  // Older clusters do not list fenced brokers, but their replicas show them.
  const known = new Set([...fencedIds, ...partitions.flatMap(({ replicas }) => replicas)]);
  const hasSeveralHosts = new Set(brokers.map(({ host }) => host)).size > 1;
  const single = partitions.filter(({ replicas }) => hasSeveralHosts && replicas.length === 1);
  return {
    BrokerDown: [...known.difference(running)].map((id) => `broker ${id}`),
    PartitionsOffline: partitions
      .filter(({ leader }) => leader < 0)
      .map((each) => {
        const stopped = stoppedBrokersOf({ brokers, partitions: [each] });
        return stopped.length === 0
          ? nameOf(each)
          : `${nameOf(each)} (brokers not running: ${stopped.join(', ')})`;
      }),
    ReplicasOffline: partitions.flatMap((each) =>
      each.offlineReplicas
        .filter((id) => running.has(id))
        .map((id) => `${nameOf(each)} on broker ${id}`),
    ),
    SingleReplica: [...new Set(single.map(({ topic }) => topic))],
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
      .map(nameOf),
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
      .map((each) => `${place(each)} (${Math.floor(each.usableBytes / 1e6)} MB free)`),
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

function directoriesOf({
  admin,
  how,
  brokers,
}: Patient): ReturnType<Admin['describeLogDirectories']> {
  const ids = brokers.map(({ id }) => id);
  return admin.describeLogDirectories(ids, { ...how, partitions: [] });
}

function place({ path, broker }: { readonly path: string; readonly broker: number }): string {
  return `${path} on broker ${broker}`;
}

export async function checkQuorum(patient: Patient): Promise<Symptoms> {
  const quorum = await quorumIfLed(patient.admin, patient.how);
  if (quorum === undefined) return { MajorityLost: ['the controller quorum'] };
  const { voters } = quorum;
  const absent = absentVoters(quorum);
  // The leader's own time, since this machine's clock may differ.
  const nowMs = Math.max(...voters.map(({ lastCaughtUpMs }) => lastCaughtUpMs));
  const behind = voters.filter(
    ({ id, lastCaughtUpMs }) => !absent.has(id) && nowMs - lastCaughtUpMs > CONTROLLER_BEHIND_MS,
  );
  return {
    VoterAbsent: [...absent.values()],
    ControllerNotVoting: await awaitedVoters(patient, quorum),
    ControllerBehind: behind.map(({ id }) => `controller ${id}`),
  };
}
