/**
 * DeleteRecords (21), versions 0–2.
 * Does: increases the log start offset to an offset or to the high watermark (−1). It responds with the
 *   low watermark when all replicas have done so.
 * Since: 2 flexible. Spec: KIP-107, KIP-204.
 */

import { type Encodable } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { ofPartitions } from '../../audit/outcome.ts';
import { Later } from '../../hosting/later.ts';
import { type Expiring } from '../../replicas/expirations.ts';
import { NO_TOPIC_ID } from '../../replicas/fetch-sessions.ts';
import { type Replica } from '../../replicas/replica.ts';
import { split, topicCode, whenAnswered } from '../access/refusals.ts';
import { type BrokerParts } from '../broker-parts.ts';
import { handler } from '../handler.ts';
import { findReplica } from './find-replica.ts';

type Answer = Encodable<typeof wire.deleteRecords.response>;

interface PartitionResult {
  partitionIndex: number;
  lowWatermark: number;
  errorCode: number;
}

const TO_HIGH_WATERMARK = -1;

export const deleteRecords = handler(wire.deleteRecords, {
  permissions: ['Delete Topic'],
  check: (request, access, proceed) => {
    const topics = split(request.topics, ({ name }) => access.may('Delete', 'Topic', name));
    if (topics.refused.length === 0) return proceed(request);
    const shown = topics.refused.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        lowWatermark: -1,
        ...topicCode,
      })),
    }));
    return whenAnswered(proceed({ ...request, topics: topics.allowed }), (answer) => ({
      ...answer,
      topics: [...(answer.topics ?? []), ...shown],
    }));
  },
  audit: {
    administers: true,
    operation: 'Delete',
    *outcomes(_request, { topics }) {
      for (const { name = '', partitions } of topics ?? []) {
        yield* ofPartitions(name, partitions ?? [], ({ partitionIndex }) => partitionIndex);
      }
    },
  },
  handle: (request, _context, broker) => new Deletion(request, broker).run(),
});

/** One request, with the partitions whose followers have not deleted their records yet. */
class Deletion implements Expiring {
  dueMs = 0;
  readonly #request: wire.DeleteRecordsRequest;
  readonly #broker: BrokerParts;
  readonly #later: Later<Answer> = new Later();
  readonly #waiting = new Set<PartitionResult>();
  #mustCheckpoint = false;
  /** Set when all partitions were handled. */
  #answer: Answer | undefined;

  constructor(request: wire.DeleteRecordsRequest, broker: BrokerParts) {
    this.#request = request;
    this.#broker = broker;
  }

  run(): Answer | Later<Answer> {
    const topics = this.#request.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex, offset }) =>
        this.#deleteBefore(name, partitionIndex, offset),
      ),
    }));
    if (this.#mustCheckpoint) this.#broker.replicas.checkpointLogs();
    const answer = { topics };
    this.#answer = answer;
    if (this.#waiting.size === 0) return answer;
    const { expirations } = this.#broker.replicas;
    expirations.add(this, Math.max(0, this.#request.timeoutMs));
    return this.#later;
  }

  /** Called after the timeout. The records remain deleted here, and followers delete theirs later. */
  expire(): void {
    for (const result of this.#waiting) {
      result.errorCode = errorCode.REQUEST_TIMED_OUT;
      result.lowWatermark = -1;
    }
    this.#waiting.clear();
    this.#settle();
  }

  #deleteBefore(name: string, partition: number, offset: number): PartitionResult {
    const found = findReplica(this.#broker, { name, topicId: NO_TOPIC_ID, partition });
    const code = typeof found === 'number' ? found : deleteHere(found, offset);
    if (typeof found === 'number' || code !== errorCode.NONE) {
      return { partitionIndex: partition, lowWatermark: -1, errorCode: code };
    }
    const { logStartOffset, leadership } = found;
    const result = { partitionIndex: partition, lowWatermark: logStartOffset, errorCode: 0 };
    if (leadership === undefined) {
      // No follower remembers the new start, so the records would be back after a crash.
      this.#mustCheckpoint = true;
      return result;
    }
    const target = offset === TO_HIGH_WATERMARK ? found.highWatermark : offset;
    this.#waiting.add(result);
    leadership.whenDeleted(target, logStartOffset, (failure) => {
      if (failure === errorCode.NONE) {
        result.lowWatermark = leadership.leader.lowWatermark(found.logStartOffset);
      } else {
        result.errorCode = failure;
        result.lowWatermark = -1;
      }
      this.#done(result);
    });
    return result;
  }

  #done(result: PartitionResult): void {
    if (!this.#waiting.delete(result) || this.#waiting.size > 0) return;
    this.#broker.replicas.expirations.remove(this, Math.max(0, this.#request.timeoutMs));
    this.#settle();
  }

  #settle(): void {
    if (this.#answer !== undefined) this.#later.settle(this.#answer);
  }
}

/** Deletes the records before `offset` on this node. Returns 0 or an error code. */
function deleteHere(replica: Replica, offset: number): number {
  const { cleanupDelete, cleanupCompact } = replica.log.config;
  if (replica.isReadOnly || (cleanupCompact && !cleanupDelete)) return errorCode.POLICY_VIOLATION;
  if (replica.internal) return errorCode.INVALID_TOPIC_EXCEPTION;
  const target = offset === TO_HIGH_WATERMARK ? replica.highWatermark : offset;
  if (target < 0 || target > replica.highWatermark) return errorCode.OFFSET_OUT_OF_RANGE;
  replica.log.deleteRecordsBefore(target);
  replica.deletedOffset = Math.max(replica.deletedOffset, target);
  replica.log.remote.save();
  return errorCode.NONE;
}
