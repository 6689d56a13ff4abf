/** Reads the committed records at one place of a partition, with a single fetch. */
import { errorCode } from '@odradek/wire';
import type { AskOptions, Cluster } from '../cluster/cluster.ts';
import type { TopicPartition } from '../cluster/topic-partition.ts';
import { RecordBlock } from '../consumer/block.ts';
import { BrokerError, checkCode } from '../errors/errors.ts';
import * as calls from '../net/calls.ts';
import { describeTopics } from './topics.ts';

export interface BlockPosition extends TopicPartition {
  /** So that a recreated topic is not read instead. */
  readonly topicId: string;
  readonly offset: number;
}

const FETCH_BYTES = 256 * 1024;
const READ_COMMITTED = 1;
/** A throttled fetch holds up its connection. */
const LANE = 'blocks';

/** Rejects with OFFSET_OUT_OF_RANGE if the log does not have the offset. */
export function readBlock(
  cluster: Cluster,
  position: BlockPosition,
  options: AskOptions,
): Promise<RecordBlock> {
  const { topic, topicId, partition, offset } = position;
  const about = `reading ${topic}-${partition} at offset ${offset}`;
  const leaderOf = (): number =>
    cluster.metadata.topology.partition(topic, partition)?.leader ?? -1;
  const partitions = [{ partition, fetchOffset: offset, partitionMaxBytes: FETCH_BYTES }];
  const topics = [{ topic, topicId, partitions }];
  const body = { maxWaitMs: 0, minBytes: 1, isolationLevel: READ_COMMITTED, topics };
  let attempts = 0;
  return cluster.retry(about, options, async (attempt) => {
    if (attempts++ > 0 || leaderOf() < 0) await describeTopics(cluster, [topic], attempt);
    if (leaderOf() < 0) throw new BrokerError(errorCode.LEADER_NOT_AVAILABLE, about);
    const response = await cluster.node(leaderOf(), calls.fetch, body, { ...attempt, lane: LANE });
    checkCode(response.errorCode, about);
    const fetched = response.responses[0]?.partitions[0];
    if (fetched === undefined) throw new BrokerError(errorCode.THROTTLING_QUOTA_EXCEEDED, about);
    checkCode(fetched.errorCode, about);
    const block = new RecordBlock(fetched.records ?? Buffer.alloc(0), {
      ...position,
      aborted: fetched.abortedTransactions ?? [],
      checkCrcs: true,
      highWatermark: fetched.highWatermark,
    });
    // A new leader's last stable offset may still be behind that of the former one.
    if (block.nextOffset === offset) throw new BrokerError(errorCode.OFFSET_NOT_AVAILABLE, about);
    return block;
  });
}
