/**
 * Chooses the offsets at which a backup ends. Nothing stops the cluster for that, so the order makes
 * it safe: whatever refers to records is taken before them, and whatever they refer to after them.
 */

import {
  isBrokerError,
  SpecialTime,
  type TopicDescription,
  type TopicPartition,
} from '@odradek/client/any-world';
import { RESTORE_GROUP } from '@odradek/wire/backup-mark';
import { targetTopicOf } from '@odradek/wire/delays';
import { assert } from '@odradek/world/assert';
import { some } from '@odradek/world/text';
import { OperationError } from '../../context/errors.ts';
import { describeClusterSettings, TopicRoles } from '../../topics/roles.ts';
import { ATTEMPT_MS, type Job } from '../job.ts';
import { type Configs, copyKey, type GroupCopy, hasPolicy, type TopicCopy } from '../manifest.ts';
import { readMarks } from '../restoring/unfinished.ts';

export interface Bounds {
  readonly startOffset: number;
  readonly endOffset: number;
}

export interface TopicCut extends Omit<TopicCopy, 'partitions'> {
  readonly partitions: readonly Bounds[];
}

export interface Cut {
  readonly timeMs: number;
  readonly topics: readonly TopicCut[];
  readonly excluded: readonly string[];
  readonly groups: readonly GroupCopy[];
  readonly roles: TopicRoles;
}

/** By `copyKey`. */
type Offsets = ReadonlyMap<string, number>;

const GROUPS_TOPIC = '__consumer_offsets';
const keptDefaults = new Set([
  'cleanup.policy',
  'retention.ms',
  'retention.bytes',
  'delete.retention.ms',
  'min.compaction.lag.ms',
  'max.message.bytes',
  'message.timestamp.type',
  'message.timestamp.before.max.ms',
  'message.timestamp.after.max.ms',
]);

/** Rejects with `not-ready` if it must be repeated. */
export async function takeCut(job: Job): Promise<Cut> {
  const { admin, ask } = job;
  const timeMs = job.world.clock.nowMs();
  const before = await admin.describeTopics(undefined, ask);
  const topics = before.filter((topic) => !isOfBrokers(topic) && !job.isExcluded(topic.name));
  const coordinators = before.filter(({ name }) => name === GROUPS_TOPIC);
  if (coordinators.length > 0) await checkNotRestoring(job);
  const settings = await readSettings(job, topics);
  const roles = await rolesOf(job, settings);
  const starts = await offsetsOf(job, topics, SpecialTime.earliest);
  const stable = await offsetsOf(job, topics, SpecialTime.latest, 'read_committed');
  const ids = new Map(topics.map(({ name, id }) => [name, id]));
  const stableOf = ({ topic, partition }: TopicPartition): number =>
    stable.get(copyKey(ids.get(topic) ?? '', partition)) ?? 0;
  const groups = job.without.has('groups') ? [] : await readGroups(job, coordinators, stableOf);
  const offsets = await offsetsOf(job, topics, SpecialTime.latest);
  const data = await offsetsOf(job, topics, SpecialTime.latest);
  const schemas = await offsetsOf(job, topics, SpecialTime.latest);
  const endsOf = (topic: string): Offsets => {
    // Its checkpoints say which records have been delivered.
    if (targetTopicOf(topic) !== undefined) return offsets;
    // Any of the three is right for a user's topic, so a mere suggestion is enough.
    const candidates = [roles.roleOf(topic), roles.suggestedRoleOf(topic)];
    const role = candidates.find((each) => each === 'connect-offsets' || each === 'schemas');
    return role === undefined ? data : role === 'schemas' ? schemas : offsets;
  };
  if (shapeOf(job, await admin.describeTopics(undefined, ask)) !== shapeOf(job, before))
    throw new OperationError(
      'not-ready',
      'topics or group coordinators changed while the offsets were taken',
    );
  return {
    timeMs,
    groups,
    roles,
    excluded: before
      .filter((topic) => !isOfBrokers(topic) && job.isExcluded(topic.name))
      .map(({ name }) => name),
    topics: topics.map(({ name, id, partitions }) => {
      const topic = { name, id, ...found(settings, name) };
      const keys = partitions.map((_, index) => copyKey(id, index));
      return {
        ...topic,
        // A partition that is being moved has more.
        replicationFactor: partitions.reduce(
          (least, { replicas }) => Math.min(least, replicas.length),
          Infinity,
        ),
        wasBusy: keys.some((key) => stable.get(key) !== schemas.get(key)),
        partitions: keys.map((key) => ({
          startOffset: found(starts, key),
          endOffset: found(endsOf(name), key),
        })),
      };
    }),
  };
}

async function rolesOf(
  { admin, ask }: Job,
  settings: ReadonlyMap<string, Pick<TopicCopy, 'configs' | 'defaults'>>,
): Promise<TopicRoles> {
  const topics = Array.from(settings, ([name, own]) => ({
    name,
    isCompacted: hasPolicy({ name, ...own }, 'compact'),
  }));
  return new TopicRoles({ topics, settings: await describeClusterSettings(admin, ask) });
}

/** A list of topics lacks those that the caller may not describe. The brokers' directories show all. */
export async function checkAllVisible(job: Job): Promise<void> {
  const { admin, ask } = job;
  const directories = await admin.describeLogDirectories(undefined, {
    ...ask,
    timeoutMs: ATTEMPT_MS,
  });
  const stored = new Set(directories.flatMap(({ replicas }) => replicas.map(({ topic }) => topic)));
  const listed = new Set((await admin.listTopics(ask)).map(({ name }) => name));
  for (const name of stored.difference(listed)) {
    if (name.startsWith('__') || job.isExcluded(name)) continue;
    await admin.describeTopics([name], ask).catch((error: unknown) => {
      if (!isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
    });
  }
}

/** A backup would take a partly restored topic for the whole, and `--keep` would delete the backup that has the rest. */
async function checkNotRestoring(job: Job): Promise<void> {
  // By the list, since reading the marks needs a permission for their group.
  if (!(await job.admin.listGroups(job.ask)).some(({ id }) => id === RESTORE_GROUP)) return;
  const topics = [...(await readMarks(job)).keys()];
  if (topics.length > 0)
    throw new OperationError(
      'restore.unfinished',
      `the restore of ${some(topics)} is not finished`,
      'Wait for it, repeat its command if it was interrupted, or delete those topics.',
    );
}

/** As in Kafka, the tier's topic is not marked as internal. */
function isOfBrokers({ name, isInternal }: Pick<TopicDescription, 'name' | 'isInternal'>): boolean {
  return isInternal || name === '__remote_log_metadata';
}

/** A group whose coordinator moves while the brokers are asked may be listed by none. */
function shapeOf(job: Job, topics: readonly TopicDescription[]): string {
  return topics
    .flatMap(({ name, id, isInternal, partitions }) => {
      if (name === GROUPS_TOPIC) return partitions.map(({ leaderEpoch }) => leaderEpoch).join();
      return isOfBrokers({ name, isInternal }) || job.isExcluded(name)
        ? []
        : `${id}:${partitions.length}`;
    })
    .sort()
    .join();
}

async function offsetsOf(
  { admin, ask }: Job,
  topics: readonly TopicDescription[],
  timestamp: number,
  isolation: 'read_committed' | 'read_uncommitted' = 'read_uncommitted',
): Promise<Offsets> {
  const ids = new Map(topics.map(({ name, id }) => [name, id]));
  const questions = topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partition }) => ({ topic: name, partition, timestamp })),
  );
  const answers = await admin.listOffsets(questions, { ...ask, timeoutMs: ATTEMPT_MS, isolation });
  return new Map(
    answers.map(({ topic, partition, offset }) => [copyKey(found(ids, topic), partition), offset]),
  );
}

async function readSettings(
  { admin, ask }: Job,
  topics: readonly TopicDescription[],
): Promise<ReadonlyMap<string, { configs: Configs; defaults: Configs }>> {
  const described = await admin.describeConfigs(
    topics.map(({ name }) => ({ type: 'topic', name })),
    ask,
  );
  return new Map(
    described.map(({ name: topic, entries }) => {
      const configs: Record<string, string> = {};
      const defaults: Record<string, string> = {};
      for (const { name, value, source } of entries) {
        // Throttles name brokers.
        if (value === null || name.endsWith('.throttled.replicas')) continue;
        if (source === 'DYNAMIC_TOPIC_CONFIG') configs[name] = value;
        else if (keptDefaults.has(name)) defaults[name] = value;
      }
      return [topic, { configs, defaults }];
    }),
  );
}

async function readGroups(
  job: Job,
  coordinators: readonly TopicDescription[],
  earlierEndOf: (partition: TopicPartition) => number,
): Promise<readonly GroupCopy[]> {
  const { admin, ask } = job;
  // Fails if a coordinator is offline. Its groups would just be missing from the list.
  await offsetsOf(job, coordinators, SpecialTime.latest);
  const groups: GroupCopy[] = [];
  await job.limiter.runEach(await admin.listGroups(ask), async ({ id, type }) => {
    const committed =
      type === 'share'
        ? (await admin.listShareGroupOffsets(id, undefined, ask)).map((each) => ({
            ...each,
            // The stored start offset stays behind the last acknowledgements.
            offset: Math.max(each.startOffset, each.lag === 0 ? earlierEndOf(each) : -1),
            metadata: '',
          }))
        : // A busy application always has offsets pending. The older ones are safe.
          await admin.listGroupOffsets(id, undefined, { ...ask, requireStable: false });
    const offsets = committed
      .filter(({ offset }) => offset >= 0)
      .map(({ topic, partition, offset, metadata }) => ({ topic, partition, offset, metadata }));
    if (offsets.length > 0) groups.push({ id, type, offsets });
  });
  return groups.sort((a, b) => (a.id < b.id ? -1 : 1));
}

function found<Value>(values: ReadonlyMap<string, Value>, key: string): Value {
  const value = values.get(key);
  assert(value !== undefined, 'each topic and partition has an answer', key);
  return value;
}
