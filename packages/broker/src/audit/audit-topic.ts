/**
 * The audit topic `__odradek_audit`, with a record for each line, whose key is the node id. It is
 * created when it is first needed. A node writes to the first partition that it leads. One that leads
 * none, such as a controller, sends its lines to another broker. Clients cannot write to the topic
 * (`api/records/production.ts`).
 *
 * There is one batch at a time, so a slow log delays the audit and nothing else.
 */
import { AUDIT_TOPIC } from '@odradek/machines/cluster';
import { auditTags } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode, errorName } from '@odradek/wire/errors';
import { BatchBuilder } from '@odradek/wire/records';
import { InternalTopic, type InternalTopicParts } from '../coordination/internal-topic.ts';
import type { Peers } from '../peers/peers.ts';
import type { Replica } from '../replicas/replica.ts';
import type { AuditLine } from './audit-line.ts';
import type { AuditOutlet } from './audit-queue.ts';

interface AuditTopicParts extends InternalTopicParts {
  readonly peers: Peers;
}

const UNCOMPRESSED = 0;
/** The most bytes that a record needs besides key and value. */
const RECORD_OVERHEAD_MAX = 31;
const ALL_IN_SYNC = -1;
const SEND_MS_MAX = 10_000;

export class AuditTopic implements AuditOutlet {
  readonly name = 'topic';
  /** Writes fail while the cluster starts, and until a failed leader is replaced. */
  readonly failureMsUsual = 60_000;
  readonly #parts: AuditTopicParts;
  readonly #topic: InternalTopic;
  readonly #key: Buffer;

  constructor(parts: AuditTopicParts) {
    this.#parts = parts;
    this.#topic = new InternalTopic(AUDIT_TOPIC, parts);
    this.#key = Buffer.from(String(parts.metadata.nodeId));
  }

  async write(lines: readonly AuditLine[]): Promise<number> {
    if (!this.#topic.exists) check(await this.#topic.create());
    const { records, count } = this.#batchOf(lines);
    const replica = this.#ledReplica();
    check(await (replica === undefined ? this.#send(records) : append(replica, records)));
    return count;
  }

  close(): void {
    // There is nothing to close.
  }

  #ledReplica(): Replica | undefined {
    for (let partition = 0; partition < this.#topic.partitionCount; partition++) {
      const replica = this.#topic.led(partition);
      if (replica !== undefined && !replica.closed) return replica;
    }
    return undefined;
  }

  /** Resolves with the error code of the first other broker that leads a partition. */
  async #send(records: Buffer): Promise<number> {
    const { metadata, peers } = this.#parts;
    const { id: topicId, partitionCount } = this.#topic;
    for (let index = 0; topicId !== undefined && index < partitionCount; index++) {
      const leader = this.#topic.leaderOf(index);
      if (leader < 0 || leader === metadata.nodeId) continue;
      const request = {
        acks: ALL_IN_SYNC,
        timeoutMs: SEND_MS_MAX,
        topicData: [{ topicId, partitionData: [{ index, records }] }],
        unknownTags: auditTags,
      };
      const channel = peers.broker(leader, 'audit');
      const { responses } = await channel.ask(wire.produce, request, { timeoutMs: SEND_MS_MAX });
      return responses[0]?.partitionResponses[0]?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
    }
    return errorCode.LEADER_NOT_AVAILABLE;
  }

  #batchOf(lines: readonly AuditLine[]): { readonly records: Buffer; readonly count: number } {
    const { maxMessageBytes, segmentBytes } = this.#parts.config.topic(AUDIT_TOPIC).logConfig;
    const bytesMax = Math.min(maxMessageBytes, segmentBytes);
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

/** Resolves with an error code, or with none when the records are committed. */
async function append(replica: Replica, records: Buffer): Promise<number> {
  const { leaderEpoch } = replica;
  const result = replica.append(records, { origin: 'coordinator', leaderEpoch });
  if (result.errorCode !== errorCode.NONE) return result.errorCode;
  return new Promise((resolve) => replica.whenCommitted(result.lastOffset + 1, resolve));
}

function check(code: number): void {
  if (code !== errorCode.NONE)
    throw new Error(`cannot write to ${AUDIT_TOPIC}: ${errorName(code)}`);
}
