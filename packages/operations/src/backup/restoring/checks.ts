/** Finds what would make a restore fail or do harm, before anything is changed. */
import { isBrokerError, type NewTopic, type TopicDescription } from '@odradek/client/any-world';
import { some } from '@odradek/world/text';
import { warn } from '../../context/context.ts';
import { OperationError } from '../../context/errors.ts';
import { deadlineIn, patiently } from '../../context/waiting.ts';
import { damagedBackup } from '../archive.ts';
import { ATTEMPT_MS, type Job } from '../job.ts';
import { chunksOf } from '../manifest.ts';
import { readAcls } from '../taking/cluster-state.ts';
import type { Plan } from './plan.ts';
import { occupiedTopic, restoredEndOffset } from './restore-partition.ts';
import { checkRoom } from './room.ts';
import { type CheckedPlan, newTopicOf, targetsOf } from './topics.ts';
import { markOf, readMarks } from './unfinished.ts';

const TIERED = 'remote.storage.enable';

/** Rejects if the cluster cannot take the plan. It changes nothing. */
export async function checkRestore(job: Job, plan: Plan): Promise<CheckedPlan> {
  const { archive } = job;
  const deadline = deadlineIn(job, job.ask.timeoutMs, 'Run odradek doctor.');
  const { clusterId, brokers } = await patiently(job, deadline, () => checkBrokers(job));
  if (clusterId === plan.backup.clusterId && plan.choice.topics.length === 0)
    await checkIsNew(job, plan);
  if (plan.acls.length > 0 && (await readAcls(job)) === undefined)
    throw new OperationError(
      'restore.no-authorizer',
      'the backup has ACLs, and this cluster has no authorizer: everybody could read its topics',
      'Set authorizer.class.name on all nodes, or add --without acls.',
    );
  const sizes = await archive.chunkSizes();
  const lost = chunksOf(plan.topics).find(({ key, size }) => sizes.get(key) !== size);
  if (lost !== undefined) throw damagedBackup(`${lost.key} is missing or cut off`);
  const topicIds = await checkTopics(job, plan, brokers.length);
  await checkGroups(job, plan);
  await checkRoom(job, plan, brokers.length);
  return { ...plan, brokerCount: brokers.length, topicIds };
}

/** A broker that has just died is still listed, so each attempt lists them again. */
async function checkBrokers({ admin, ask }: Job): ReturnType<Job['admin']['describeCluster']> {
  const cluster = await admin.describeCluster({ signal: ask.signal });
  for (const { id } of cluster.brokers) {
    const keys = await admin.backup.readScramKeys(id, { ...ask, timeoutMs: ATTEMPT_MS });
    if (keys !== undefined) continue;
    throw new OperationError(
      'unsupported',
      `broker ${id} cannot restore offsets: it is Apache Kafka or an older Odradek`,
      'Upgrade all nodes first.',
    );
  }
  return cluster;
}

/** A new cluster may have been formatted with the old id, but its topics have other ids. */
async function checkIsNew({ admin, ask }: Job, { backup }: Plan): Promise<void> {
  const ids = new Set((await admin.listTopics(ask)).map(({ id }) => id));
  if (backup.topics.some(({ id }) => ids.has(id)))
    throw new OperationError(
      'restore.same-cluster',
      'this is the cluster that was backed up',
      'Name a new cluster with --bootstrap-server, or a deleted topic with --topic.',
    );
}

async function checkTopics(
  job: Job,
  plan: Plan,
  brokerCount: number,
): Promise<ReadonlyMap<string, string>> {
  const { admin, ask } = job;
  const existing = new Map(
    (await admin.describeTopics(undefined, ask)).map((each) => [each.name, each]),
  );
  const topicIds = new Map<string, string>();
  // Only on demand, since asking creates the topic of the groups.
  let marks: Promise<ReadonlyMap<string, string>> | undefined;
  await job.limiter.runEach(plan.topics, async (topic) => {
    const { name, partitions } = topic;
    const found = existing.get(name);
    if (found === undefined) return checkCreation(job, newTopicOf(topic, plan, brokerCount));
    if (found.id === topic.id) throw occupiedTopic(`${name} still exists`);
    if (found.partitions.length !== partitions.length)
      throw occupiedTopic(
        `${name} exists with ${found.partitions.length} partitions, and has ${partitions.length} in the backup`,
      );
    const mark = (await (marks ??= readMarks(job))).get(name);
    if (mark !== undefined && mark !== markOf(plan))
      throw new OperationError(
        'restore.unfinished',
        `${name} has an unfinished restore with other options`,
        `Continue it with ${mark}, or delete the topic.`,
      );
    for (const target of targetsOf(topic, found.id)) {
      if ((await restoredEndOffset(job, target)) > 0 && mark === undefined)
        throw occupiedTopic(`${name} has records already, as after a finished restore`);
    }
    topicIds.set(name, found.id);
  });
  warnOfReplicas(job, plan, brokerCount, existing);
  return topicIds;
}

async function checkCreation({ admin, ask }: Job, topic: NewTopic): Promise<void> {
  const refusalOf = (configs: NewTopic['configs']) =>
    admin.createTopics([{ ...topic, configs }], { ...ask, validateOnly: true }).then(
      () => undefined,
      (error: unknown) => {
        if (!isBrokerError(error, 'INVALID_CONFIG')) throw error;
        return error;
      },
    );
  const refusal = await refusalOf(topic.configs);
  if (refusal === undefined) return;
  const lacksTier =
    topic.configs?.[TIERED] === 'true' &&
    (await refusalOf({ ...topic.configs, [TIERED]: 'false' })) === undefined;
  throw new OperationError(
    'restore.config-refused',
    refusal.message,
    `Prepare the cluster for ${topic.name}, change a setting with --config ${lacksTier ? `${TIERED}=false` : 'NAME=VALUE'}, or leave it out with --exclude.`,
  );
}

function warnOfReplicas(
  job: Job,
  plan: Plan,
  brokerCount: number,
  existing: ReadonlyMap<string, TopicDescription>,
): void {
  const fewer: string[] = [];
  const single: string[] = [];
  for (const topic of plan.topics) {
    const count =
      existing.get(topic.name)?.partitions[0]?.replicas.length ??
      newTopicOf(topic, plan, brokerCount).replicationFactor ??
      1;
    if (count < (plan.choice.replicationFactor ?? topic.replicationFactor)) fewer.push(topic.name);
    else if (count === 1 && brokerCount > 1) single.push(topic.name);
  }
  const advice = 'odradek topics alter TOPIC --replication-factor N adds more';
  if (fewer.length > 0)
    warn(
      job,
      'restore.few-replicas',
      `with fewer replicas than before: ${some(fewer)}. Their min.insync.replicas counts only up to that number. ${advice}`,
    );
  if (single.length > 0)
    warn(job, 'restore.few-replicas', `with one replica: ${some(single)}. ${advice}`);
}

async function checkGroups({ admin, ask }: Job, { groups }: Plan): Promise<void> {
  const planned = new Set(groups.map(({ id }) => id));
  const active = (await admin.listGroups(ask)).filter(
    ({ id, state }) => planned.has(id) && !/^(empty|dead)$/i.test(state),
  );
  if (active.length > 0)
    throw new OperationError(
      'restore.group-active',
      `the offsets of groups with members cannot be set: ${some(active.map(({ id }) => id))}`,
      'Stop them first. With --without groups, they begin where their auto.offset.reset says.',
    );
}
