/** Creates topics so that the new cluster keeps their records, and fills them. */
import { isBrokerError, type NewTopic } from '@odradek/client/any-world';
import { warn } from '../../context/context.ts';
import type { Progress } from '../../context/progress.ts';
import { type Job, laneOf } from '../job.ts';
import { hasPolicy } from '../manifest.ts';
import type { Plan, PlannedTopic } from './plan.ts';
import { type PartitionTarget, restorePartition } from './restore-partition.ts';
import { setConfigs } from './state.ts';

/** A plan that the cluster can take. */
export interface CheckedPlan extends Plan {
  readonly brokerCount: number;
  /** The ids of the planned topics that exist, empty or restored in part. */
  readonly topicIds: ReadonlyMap<string, string>;
}

const RETRY_MS = 50;

export function newTopicOf(topic: PlannedTopic, { choice }: Plan, brokerCount: number): NewTopic {
  const { name, configs, partitions } = topic;
  const replicationFactor =
    choice.replicationFactor ?? Math.min(topic.replicationFactor, brokerCount);
  return { name, configs, partitions: partitions.length, replicationFactor };
}

export function targetsOf(
  { name, partitions, untilMs }: PlannedTopic,
  topicId: string,
): readonly PartitionTarget[] {
  return partitions.map((copy, partition) => ({ topic: name, topicId, partition, copy, untilMs }));
}

/** Returns the ids by name. */
export async function prepareTopics(
  job: Job,
  plan: CheckedPlan,
): Promise<ReadonlyMap<string, string>> {
  const { admin, ask } = job;
  const { brokerCount, topicIds } = plan;
  const ids = new Map(topicIds);
  await job.limiter.runEach(
    plan.topics.filter(({ name }) => !ids.has(name)),
    async (topic) => {
      for (const { name, id } of await admin.createTopics(
        [newTopicOf(topic, plan, brokerCount)],
        ask,
      ))
        ids.set(name, id);
    },
  );
  await job.limiter.runEach(plan.topics, async (topic) => {
    const resource = { type: 'topic', name: topic.name } as const;
    const [described] = await whenKnown(job, () => admin.describeConfigs([resource], ask));
    const current = new Map(described?.entries.map(({ name, value }) => [name, value]));
    const pinned = Object.entries(topic.defaults).filter(
      ([name, value]) => !(name in topic.configs) && current.get(name) !== value,
    );
    if (pinned.length > 0)
      warn(
        job,
        'restore.config-set',
        `${topic.name} gets ${pinned.map((each) => each.join('=')).join(', ')}, which it had from its former brokers`,
      );
    await setConfigs(job, {
      ...resource,
      configs: {
        ...Object.fromEntries(pinned),
        ...topic.configs,
      },
    });
  });
  return ids;
}

export async function fillTopics(
  job: Job,
  topics: readonly PlannedTopic[],
  ids: ReadonlyMap<string, string>,
  progress: Progress,
): Promise<void> {
  const { admin, ask } = job;
  const targets = topics.flatMap((topic) => targetsOf(topic, ids.get(topic.name) ?? ''));
  // Kafka deletes no records of the others. They begin with empty batches instead.
  const deletable = new Set(
    topics.filter((topic) => hasPolicy(topic, 'delete')).map(({ name }) => name),
  );
  await job.limiter.runEach(targets, async (target, slot) => {
    const lane = laneOf(slot);
    const { topic, partition, copy } = target;
    await restorePartition(job, target, { lane, progress });
    if (copy.startOffset > 0 && deletable.has(topic))
      await admin.deleteRecords([{ topic, partition, beforeOffset: copy.startOffset }], {
        ...ask,
        lane,
      });
    progress.partitions++;
  });
}

/** The broker that is asked may learn of a new topic a little later. */
async function whenKnown<Result>(
  { ask, world: { clock } }: Job,
  describe: () => Promise<Result>,
): Promise<Result> {
  const dueMs = clock.monotonicMs() + ask.timeoutMs;
  for (;;) {
    try {
      return await describe();
    } catch (error) {
      if (!isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION') || clock.monotonicMs() >= dueMs)
        throw error;
      await clock.sleep(RETRY_MS, ask.signal);
    }
  }
}
