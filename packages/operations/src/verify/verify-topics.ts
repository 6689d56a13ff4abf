/** Reads the committed records of the replicas of topics, checks and compares them. */

import {
  type Admin,
  ClientError,
  isBrokerError,
  type PartitionDescription,
  SpecialTime,
  type TopicDescription,
} from '@odradek/client/any-world';
import { compareReplicas, type ReadFault, type ReplicaProblem } from '@odradek/wire/stored-batches';
import type { ClusterContext } from '../context/context.ts';
import { Progress } from '../context/progress.ts';

interface Cleanup {
  readonly isCompacted: boolean;
  /** All replicas share the remote records, so there is nothing to compare in them. */
  readonly isTiered: boolean;
  /** -1 if records do not expire. */
  readonly retentionMs: number;
}

const ATTEMPTS_MAX = 5;

/** Yields the first problem of each replica. `progress` counts what was read. */
export async function* verifyTopics(
  context: ClusterContext,
  topics: readonly TopicDescription[],
  progress = new Progress(
    context,
    topics.flatMap(({ partitions }) => partitions).length,
    'checked',
  ),
): AsyncGenerator<ReplicaProblem & { readonly partition: string }> {
  const { admin, signal } = context;
  for (const topic of topics) {
    const cleanup = await cleanupOf(admin, topic.name, signal);
    for (const each of topic.partitions) {
      const partition = `${topic.name}-${each.partition}`;
      const offline = each.replicas.filter((id) => each.offlineReplicas.includes(id));
      for (const id of offline) {
        yield {
          partition,
          brokers: [id],
          type: 'not-checked',
          text: `not checked on broker ${id}, where it is offline: see \`odradek cluster status\``,
        };
      }
      const online = { ...each, replicas: each.replicas.filter((id) => !offline.includes(id)) };
      for (const problem of await problemsOf({ ...topic, ...cleanup }, online, context, progress)) {
        yield { partition, ...problem };
      }
      progress.partitions++;
      progress.read(0);
    }
  }
}

async function cleanupOf(admin: Admin, name: string, signal: AbortSignal): Promise<Cleanup> {
  const [described] = await admin.describeConfigs([{ type: 'topic', name }], { signal });
  const setting = (key: string): string =>
    described?.entries.find((config) => config.name === key)?.value ?? '-1';
  const policy = setting('cleanup.policy');
  return {
    isCompacted: policy.includes('compact'),
    isTiered: setting('remote.storage.enable') === 'true',
    retentionMs: policy.includes('delete') ? Number(setting('retention.ms')) : -1,
  };
}

async function problemsOf(
  { name: topic, id: topicId, isCompacted, isTiered, retentionMs }: TopicDescription & Cleanup,
  { partition, leader, replicas: brokers }: PartitionDescription,
  { admin, world, signal }: ClusterContext,
  progress: Progress,
): Promise<ReplicaProblem[]> {
  if (leader < 0)
    return [
      {
        brokers,
        type: 'not-checked',
        text: 'not checked: it has no leader; see `odradek cluster recover`',
      },
    ];
  const offsetAt = async (timestamp: number): Promise<number> => {
    const [found] = await admin.listOffsets([{ topic, partition, timestamp }], {
      signal,
      isolation: 'read_uncommitted',
    });
    return found?.offset ?? 0;
  };
  const read = async (broker: number, offset: number): Promise<Buffer | ReadFault> => {
    const batches = await admin
      .readReplica({ topic, topicId, partition, broker, offset }, { signal })
      .catch(faultOf);
    if (!('reason' in batches)) progress.read(batches.length);
    return batches;
  };
  try {
    const endOffset = (): Promise<number> => offsetAt(SpecialTime.latest);
    const toOffset = await endOffset();
    let fromOffset = await offsetAt(isTiered ? SpecialTime.earliestLocal : SpecialTime.earliest);
    for (let attempt = 1; ; attempt++) {
      const problems = await compareReplicas({
        brokers,
        fromOffset,
        toOffset,
        isCompacted,
        read,
        endOffset,
      });
      if (attempt === ATTEMPTS_MAX || !problems.some(({ type }) => type === 'out-of-range'))
        return problems;
      // Each replica deletes expired records at its own time.
      const expiryMs = retentionMs < 0 ? 0 : world.clock.nowMs() - retentionMs;
      const retained = await offsetAt(expiryMs > 0 ? expiryMs : SpecialTime.earliest);
      if (retained === fromOffset) return problems;
      fromOffset = retained < 0 ? toOffset : retained;
    }
  } catch (error) {
    if (!(error instanceof ClientError) || signal.aborted) throw error;
    return [{ brokers, type: 'not-checked', text: `not checked: ${error.message}` }];
  }
}

function faultOf(error: unknown): ReadFault {
  if (!(error instanceof ClientError)) throw error;
  const type = isBrokerError(error, 'OFFSET_OUT_OF_RANGE') ? 'out-of-range' : 'not-checked';
  return { type, reason: error.message };
}
