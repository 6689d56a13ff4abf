/**
 * Writes each upload and deletion to `__remote_log_metadata`, in Kafka's format, for the tools that read
 * it. Brokers do not: the store is their catalog, so no record depends on this topic.
 *
 * Spec: KIP-405.
 */
import { narrowed } from '@odradek/client/connection';
import { REMOTE_METADATA_TOPIC } from '@odradek/machines/cluster';
import { type Encodable, encode, errorName, type MessageDefinition } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { BatchBuilder, partitionForKey } from '@odradek/wire/records';
import type { World } from '@odradek/world';
import { InternalTopic, type InternalTopicParts } from '../coordination/internal-topic.ts';
import type { Peers } from '../peers/peers.ts';
import type { ReplicaIdentity } from '../replicas/replica.ts';
import type { RemoteSegment } from './layout.ts';

interface JournalParts extends InternalTopicParts {
  readonly world: World;
  readonly peers: Peers;
}

interface Event {
  readonly key: Buffer;
  readonly values: readonly Buffer[];
}

/** Later versions name topics by their ids. */
const produce = narrowed(wire.produce, { highest: 12 });
const states = { copyStarted: 0, copyFinished: 1, deleteStarted: 2, deleteFinished: 3 } as const;
const FRAME_VERSION = 1;
const EVENTS_MAX = 10_000;
const TIMEOUT_MS = 10_000;
/** A topic that was just created has no leaders yet. */
const FAILURES_BEFORE_WARNING = 3;

export class Journal {
  readonly #parts: JournalParts;
  readonly #topic: InternalTopic;
  readonly #events: Event[] = [];
  #droppedCount = 0;
  #failures = 0;
  #isWriting = false;
  #isStopped = false;

  constructor(parts: JournalParts) {
    this.#parts = parts;
    this.#topic = new InternalTopic(REMOTE_METADATA_TOPIC, parts);
  }

  uploaded(replica: ReplicaIdentity, segment: RemoteSegment): void {
    const { startOffset, endOffset, epoch, size, maxTimestamp } = segment;
    const started = framed(wire.remoteLogSegmentMetadataRecord, {
      ...this.#common(replica, segment, states.copyStarted),
      startOffset,
      endOffset: endOffset - 1,
      maxTimestampMs: maxTimestamp,
      segmentLeaderEpochs: [{ leaderEpoch: epoch, offset: startOffset }],
      segmentSizeInBytes: size,
    });
    this.#add(replica, [started, this.#update(replica, segment, states.copyFinished)]);
  }

  deleted(replica: ReplicaIdentity, segment: RemoteSegment): void {
    this.#add(
      replica,
      [states.deleteStarted, states.deleteFinished].map((state) =>
        this.#update(replica, segment, state),
      ),
    );
  }

  /** Writes the events that wait. After a failure they stay for the next call. */
  async flush(): Promise<void> {
    if (this.#isWriting) return;
    this.#isWriting = true;
    try {
      for (
        let [event] = this.#events;
        event !== undefined && !this.#isStopped;
        [event] = this.#events
      ) {
        await this.#write(event);
        this.#events.shift();
        this.#failures = 0;
      }
    } catch (error) {
      if (++this.#failures === FAILURES_BEFORE_WARNING)
        this.#parts.world.report.warn(`${REMOTE_METADATA_TOPIC} cannot be written; retrying`, {
          reason: String(error),
        });
    } finally {
      this.#isWriting = false;
    }
    this.#reportDropped();
  }

  stop(): void {
    this.#isStopped = true;
    this.#droppedCount += this.#events.length;
    this.#reportDropped();
  }

  #reportDropped(): void {
    if (this.#droppedCount === 0) return;
    const message = `events are missing in ${REMOTE_METADATA_TOPIC}; tiered records are not affected`;
    this.#parts.world.report.warn(message, { count: this.#droppedCount });
    this.#droppedCount = 0;
  }

  #add(replica: ReplicaIdentity, values: readonly Buffer[]): void {
    if (this.#events.length >= EVENTS_MAX) this.#droppedCount++;
    else this.#events.push({ key: partitionKey(replica), values });
    if (this.#failures === 0) void this.flush();
  }

  async #write({ key, values }: Event): Promise<void> {
    const { world, peers } = this.#parts;
    if (!this.#topic.exists) await this.#topic.create();
    const index = partitionForKey(key, this.#topic.partitionCount);
    const leader = this.#topic.leaderOf(index);
    if (leader < 0 || this.#isStopped) throw new Error(`partition ${index} has no leader`);
    const batch = new BatchBuilder();
    for (const value of values) batch.append({ timestamp: world.clock.nowMs(), key: null, value });
    const topicData = [
      { name: REMOTE_METADATA_TOPIC, partitionData: [{ index, records: batch.build() }] },
    ];
    const { responses } = await peers
      .broker(leader, 'tier')
      .ask(produce, { acks: -1, timeoutMs: TIMEOUT_MS, topicData }, { timeoutMs: 2 * TIMEOUT_MS });
    const code = responses[0]?.partitionResponses[0]?.errorCode ?? -1;
    if (code !== 0) throw new Error(errorName(code));
  }

  #update(replica: ReplicaIdentity, segment: RemoteSegment, state: number): Buffer {
    return framed(wire.remoteLogSegmentMetadataUpdateRecord, this.#common(replica, segment, state));
  }

  #common({ topic, topicId, partition }: ReplicaIdentity, { id }: RemoteSegment, state: number) {
    return {
      remoteLogSegmentId: { topicIdPartition: { name: topic, id: topicId, partition }, id },
      brokerId: this.#parts.metadata.nodeId,
      eventTimestampMs: this.#parts.world.clock.nowMs(),
      remoteLogSegmentState: state,
    };
  }
}

function framed<Definition extends MessageDefinition>(
  definition: Definition,
  fields: Encodable<Definition>,
): Buffer {
  return Buffer.concat([
    Buffer.of(FRAME_VERSION, definition.apiKey, 0),
    encode(definition, 0, fields),
  ]);
}

/** Kafka partitions by Java's hash code of the low and high half of the topic id, and the partition. */
function partitionKey({ topicId, partition }: ReplicaIdentity): Buffer {
  const id = Buffer.from(topicId, 'base64url');
  const half = (at: number): number => id.readInt32BE(at) ^ id.readInt32BE(at + 4);
  const key = Buffer.alloc(4);
  key.writeInt32BE(
    [half(8), half(0), partition].reduce((hash, value) => (Math.imul(hash, 31) + value) | 0, 1),
  );
  return key;
}
