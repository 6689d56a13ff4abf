/**
 * The audit topic `__odradek_audit`, with a record for each line, whose key is the node id. It is
 * created when it is first needed. Each node writes to the first partition that it leads, which keeps
 * its lines in order. Clients cannot write to the topic (`api/records/produce.ts`).
 *
 * There is one batch at a time, so a slow log delays the audit and nothing else.
 */
import { AUDIT_TOPIC } from '@odradek/machines/cluster';
import { errorCode, errorName } from '@odradek/wire/errors';
import { BatchBuilder } from '@odradek/wire/records';
import { InternalTopic, type InternalTopicParts } from '../coordination/internal-topic.ts';
import type { Replica } from '../replicas/replica.ts';
import type { AuditLine } from './audit-line.ts';
import type { AuditOutlet } from './audit-queue.ts';

const UNCOMPRESSED = 0;
/** The most bytes that a record needs besides key and value. */
const RECORD_OVERHEAD_MAX = 31;

export class AuditTopic implements AuditOutlet {
  readonly name = 'topic';
  /** While the topic is created, gains replicas or changes its leaders, a node may lead no partition. */
  readonly failureMsUsual = 60_000;
  readonly #topic: InternalTopic;
  readonly #key: Buffer;

  constructor(parts: InternalTopicParts) {
    this.#topic = new InternalTopic(AUDIT_TOPIC, parts);
    this.#key = Buffer.from(String(parts.metadata.nodeId));
  }

  async write(lines: readonly AuditLine[]): Promise<number> {
    const replica = await this.#replica();
    const { records, count } = this.#batchOf(lines, replica);
    const { leaderEpoch } = replica;
    const result = replica.append(records, { origin: 'coordinator', leaderEpoch });
    if (result.errorCode !== errorCode.NONE) throw failure(result.errorCode);
    const committed = Promise.withResolvers<void>();
    replica.whenCommitted(result.lastOffset + 1, (code) => {
      if (code === errorCode.NONE) committed.resolve();
      else committed.reject(failure(code));
    });
    await committed.promise;
    return count;
  }

  close(): void {
    // There is nothing to close.
  }

  async #replica(): Promise<Replica> {
    if (!this.#topic.exists) {
      const error = await this.#topic.create();
      if (error !== errorCode.NONE) throw failure(error);
    }
    for (let partition = 0; partition < this.#topic.partitionCount; partition++) {
      const replica = this.#topic.led(partition);
      if (replica !== undefined && !replica.closed) return replica;
    }
    throw new Error(`this node leads no partition of ${AUDIT_TOPIC}`);
  }

  #batchOf(
    lines: readonly AuditLine[],
    { log: { config } }: Replica,
  ): { readonly records: Buffer; readonly count: number } {
    const bytesMax = Math.min(config.maxMessageBytes, config.segmentBytes);
    const builder = new BatchBuilder({ compression: UNCOMPRESSED });
    let count = 0;
    for (const { timeMs: timestamp, bytes } of lines) {
      const value = bytes.subarray(0, -1);
      const size = RECORD_OVERHEAD_MAX + this.#key.length + value.length;
      // A single line is tried even if it is too large, so that the log's error gives the reason.
      if (count > 0 && builder.plainSize + size > bytesMax) break;
      builder.append({ timestamp, key: this.#key, value });
      count++;
    }
    return { records: builder.build(), count };
  }
}

function failure(code: number): Error {
  return new Error(`cannot write to ${AUDIT_TOPIC}: ${errorName(code)}`);
}
