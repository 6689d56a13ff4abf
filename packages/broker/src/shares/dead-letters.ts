/**
 * Dead-letter queues of share groups. When a group gives up a record, a dead letter is written to the
 * topic that the group's configuration names, in the partition that the record's partition maps to.
 *
 * Until the letter is written, the record stays in the state `archiving`, which is also stored. A failed
 * write is repeated, if necessary by the next leader, so letters may be duplicated but are not lost. If
 * the queue cannot be used (no such topic, or one that accepts no letters), the group goes on without
 * it. Unlike in Kafka, letters do not wait for `share.version=2`: Odradek 0.3.0 wrote them at level 1.
 * Spec: KIP-1191.
 */
import type { DeadLetter } from '@odradek/machines/shares';
import * as wire from '@odradek/wire/definitions';
import { errorCode, errorMessage } from '@odradek/wire/errors';
import { exponentialMs, type World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { Metadata } from '../metadata/metadata.ts';
import type { BrokerPeers } from '../peers/peers.ts';
import type { Replica } from '../replicas/replica.ts';
import { nextLetterBatch, type Unwritten } from './letter-batch.ts';
import { failed, type SharedPartition } from './shared-partition.ts';

export interface DeadLettersParts {
  readonly config: NodeConfig;
  readonly metadata: Pick<Metadata, 'state' | 'submit' | 'nodeId'>;
  readonly replicas: { byName(topic: string, partition: number): Replica | undefined };
  readonly peers: BrokerPeers;
}

interface DeadLetterCounts {
  /** Records in the queue. */
  written: number;
  /** Offsets that got no letter, because the queue was unusable. */
  dropped: number;
  requests: number;
  failedRequests: number;
}

/** The letters of one shared partition, which its limit of locked records bounds. */
interface Outbox extends Unwritten {
  readonly partition: SharedPartition;
  /** Attempts since the last write that succeeded. */
  attempts: number;
}

interface QueuePartition {
  readonly name: string;
  readonly topicId: string;
  readonly index: number;
  readonly leader: number;
}

/** Gets the reason of a failure, or nothing. */
type Done = (failure?: string) => void;

/** The delay between attempts, which doubles each time. */
const FIRST_PAUSE_MS = 100;
const PAUSE_MS_MAX = 30_000;
/** The pauses before this attempt add up to 25 s, which outlasts a leader election. */
const ATTEMPTS_BEFORE_WARNING = 8;
const COUNTED_GROUPS_MAX = 1000;
const ALL_REPLICAS = -1;

export class DeadLetters {
  readonly #world: World;
  readonly #parts: DeadLettersParts;
  /** A partition is here while its letters are being written, one batch at a time. */
  readonly #outboxes: Map<SharedPartition, Outbox> = new Map();
  readonly #counts: Map<string, DeadLetterCounts> = new Map();

  constructor(world: World, parts: DeadLettersParts) {
    this.#world = world;
    this.#parts = parts;
  }

  /** By group. */
  get counts(): ReadonlyMap<string, Readonly<DeadLetterCounts>> {
    return this.#counts;
  }

  /** Writes the letters, and notifies the partition of each one written. */
  send(partition: SharedPartition, letters: readonly DeadLetter[]): void {
    const busy = this.#outboxes.get(partition);
    if (busy !== undefined) return void busy.letters.push(...letters);
    const outbox = { partition, letters: [...letters], fromOffset: 0, attempts: 0 };
    this.#outboxes.set(partition, outbox);
    this.#proceed(outbox);
  }

  #proceed(outbox: Outbox): void {
    const { partition, letters } = outbox;
    // Without sessions, nothing else would notice a new leader.
    if (!partition.isCurrent) partition.end(failed(errorCode.NOT_LEADER_OR_FOLLOWER));
    if (!partition.isCurrent || letters.length === 0) return void this.#outboxes.delete(partition);
    const name = partition.settings.deadLetterTopic;
    const refusal = this.#refusal(name);
    if (refusal !== undefined) return this.#drop(outbox, refusal);
    const topic = this.#parts.metadata.state.topics.get(name);
    if (topic === undefined) return void this.#create(outbox, name);
    const { maxMessageBytes, segmentBytes } = this.#parts.config.topic(name).logConfig;
    const { builder, letterCount, fromOffset } = nextLetterBatch(partition, outbox, {
      bytesMax: Math.min(maxMessageBytes, segmentBytes),
      timestamp: this.#world.clock.nowMs(),
    });
    if (builder.recordCount === 0) {
      if (letterCount > 0) return this.#finish(outbox, letterCount, fromOffset);
      return this.#later(outbox, 'the records are not loaded from remote storage yet');
    }
    const counts = this.#countsOf(partition);
    counts.requests++;
    const index = partition.key.partition % topic.partitions.length;
    const leader = topic.partitions[index]?.leader ?? -1;
    const target = { name, topicId: topic.id, index, leader };
    this.#produce(target, Buffer.from(builder.build()), (failure) => {
      if (failure === undefined) {
        counts.written += builder.recordCount;
        return this.#finish(outbox, letterCount, fromOffset);
      }
      counts.failedRequests++;
      this.#later(outbox, failure);
    });
  }

  /** The reason why the group's dead-letter queue cannot be used; undefined if it can. */
  #refusal(topic: string): string | undefined {
    const { config, metadata } = this.#parts;
    const prefix = config.get('errors.deadletterqueue.topic.name.prefix');
    if (topic === '') return 'the group names no topic any more';
    if (!topic.startsWith(prefix)) return `the topic's name does not begin with ${prefix}`;
    if (!metadata.state.topics.has(topic)) {
      const mayCreate = config.get('errors.deadletterqueue.auto.create.topics.enable');
      return mayCreate ? undefined : 'there is no such topic';
    }
    const isEnabled = config.topic(topic).get('errors.deadletterqueue.group.enable');
    return isEnabled ? undefined : 'the topic does not have errors.deadletterqueue.group.enable';
  }

  async #create(outbox: Outbox, name: string): Promise<void> {
    const configs = [
      { name: 'errors.deadletterqueue.group.enable', value: 'true' },
      { name: 'message.timestamp.type', value: 'CreateTime' },
    ];
    const topic = { name, numPartitions: -1, replicationFactor: -1, assignments: [], configs };
    const reason = await this.#parts.metadata
      .submit({ type: 'createTopics', validateOnly: false, topics: [topic] })
      .then(({ topics: [created] }) => created?.errorMessage ?? 'it is not known here yet', String);
    this.#later(outbox, `the topic is being created: ${reason}`);
  }

  #produce({ name, topicId, index, leader }: QueuePartition, records: Buffer, done: Done): void {
    const { config, metadata, replicas, peers } = this.#parts;
    const answered = (code: number): void =>
      done(code === errorCode.NONE ? undefined : errorMessage(code));
    if (leader < 0) return answered(errorCode.LEADER_NOT_AVAILABLE);
    if (leader === metadata.nodeId) return append(replicas.byName(name, index), records, answered);
    const timeoutMs = config.get('request.timeout.ms');
    const topicData = [{ name, topicId, partitionData: [{ index, records }] }];
    peers.broker(leader, 'dead-letters').request(
      wire.produce,
      { acks: ALL_REPLICAS, timeoutMs, topicData },
      { timeoutMs },
      {
        receive: ({ responses: [topic] }) =>
          answered(topic?.partitionResponses[0]?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR),
        fail: ({ message }) => done(message),
      },
    );
  }

  #finish(outbox: Outbox, letterCount: number, fromOffset: number): void {
    outbox.attempts = 0;
    outbox.fromOffset = fromOffset;
    for (const letter of outbox.letters.splice(0, letterCount))
      outbox.partition.deadLettersStored(letter);
    this.#proceed(outbox);
  }

  #later(outbox: Outbox, reason: string): void {
    const { clock, report } = this.#world;
    if (outbox.attempts >= ATTEMPTS_BEFORE_WARNING) {
      report.warn(
        'dead letters cannot be written and are tried again; their share group stops at its limit of locked records',
        { ...placeOf(outbox.partition), reason },
      );
    }
    const pauseMs = exponentialMs(outbox.attempts++, FIRST_PAUSE_MS, PAUSE_MS_MAX);
    clock.after(pauseMs, () => this.#proceed(outbox));
  }

  #drop(outbox: Outbox, reason: string): void {
    const { partition, letters } = outbox;
    for (const { firstOffset, lastOffset } of letters) {
      this.#countsOf(partition).dropped += lastOffset - firstOffset + 1;
      this.#world.report.warn(
        'the dead-letter queue of a share group is unusable; no dead letters are written',
        { ...placeOf(partition), firstOffset, lastOffset, reason },
      );
    }
    this.#finish(outbox, letters.length, 0);
  }

  #countsOf({ key: { groupId } }: SharedPartition): DeadLetterCounts {
    const all = this.#counts;
    const counts = all.get(groupId) ?? { written: 0, dropped: 0, requests: 0, failedRequests: 0 };
    // The group that has had no letter for the longest time comes first, and is forgotten first.
    all.delete(groupId);
    all.set(groupId, counts);
    if (all.size > COUNTED_GROUPS_MAX) all.delete(all.keys().next().value ?? '');
    return counts;
  }
}

/** Like a Produce request with `acks=all`, but without ACLs. */
function append(queue: Replica | undefined, records: Buffer, done: (code: number) => void): void {
  if (queue === undefined || queue.closed || !queue.isLeader)
    return done(errorCode.NOT_LEADER_OR_FOLLOWER);
  if (queue.lacksInSync) return done(errorCode.NOT_ENOUGH_REPLICAS);
  const { errorCode: code } = queue.append(records, queue.clientAppend);
  if (code === errorCode.NONE) queue.whenCommitted(queue.endOffset, done);
  else done(code);
}

function placeOf({ key, replica, settings }: SharedPartition): Record<string, string | number> {
  const { groupId, partition } = key;
  return { groupId, topic: replica.topic, partition, queue: settings.deadLetterTopic };
}
