/**
 * Dead-letter queues of share groups. When a group gives up a record, a dead letter is written to the
 * topic that the group's configuration names, in the partition that the record's partition maps to.
 *
 * Until the letter is written, the record stays in the state `archiving`, which is also stored. A failed
 * write is repeated, if necessary by the next leader, so letters may be duplicated but are not lost. If
 * the queue cannot be used (no such topic, or one that accepts no letters), the group goes on without
 * it.
 * Spec: KIP-1191, names and texts as in Kafka 4.4.
 */
import type { DeadLetter } from '@odradek/machines/shares';
import { errorCode } from '@odradek/wire/errors';
import { BatchBuilder, type NewRecord, RecordsError } from '@odradek/wire/records';
import { DiskError, exponentialMs, type World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { Metadata } from '../metadata/metadata.ts';
import type { Replica } from '../replicas/replica.ts';
import { NotLoaded, recordsBetween } from './records-between.ts';
import type { SharedPartition } from './shared-partition.ts';

export interface DeadLettersParts {
  readonly config: NodeConfig;
  readonly metadata: Pick<Metadata, 'state' | 'submit' | 'nodeId'>;
  readonly replicas: { byName(topic: string, partition: number): Replica | undefined };
}

/** The delay between attempts, which doubles each time. */
const FIRST_PAUSE_MS = 100;
const PAUSE_MS_MAX = 30_000;
/** The most letters that are created at once; the rest waits until these are written. */
const RECORDS_AT_ONCE = 500;
/** Bytes reserved in a batch for everything but its records. */
const BATCH_BYTES_SPARE = 1024;

const causes: Readonly<Record<DeadLetter['cause'], string>> = {
  rejected: 'Offset rejected by client.',
  'delivered-too-often': 'Offset delivery count exceeded the threshold.',
};

export class DeadLetters {
  readonly #world: World;
  readonly #parts: DeadLettersParts;
  /** Topics that are being created: concurrent requests wait for the same creation. */
  readonly #creations: Map<string, Promise<unknown>> = new Map();

  constructor(world: World, parts: DeadLettersParts) {
    this.#world = world;
    this.#parts = parts;
  }

  /** Writes the letters, and notifies the partition of each one written. */
  send(partition: SharedPartition, letters: readonly DeadLetter[]): void {
    for (const letter of letters) {
      for (let first = letter.firstOffset; first <= letter.lastOffset; first += RECORDS_AT_ONCE) {
        const last = Math.min(letter.lastOffset, first + RECORDS_AT_ONCE - 1);
        this.#write(partition, { ...letter, firstOffset: first, lastOffset: last }, 0);
      }
    }
  }

  #write(partition: SharedPartition, letter: DeadLetter, attempt: number): void {
    if (!partition.isCurrent) return;
    const topic = partition.settings.deadLetterTopic;
    const refusal = this.#refusal(topic);
    if (refusal === 'make-it') {
      this.#make(topic).then(
        () => this.#write(partition, letter, attempt),
        () => this.#later(partition, letter, attempt),
      );
      return;
    }
    if (refusal !== undefined) {
      this.#giveUp(partition, letter, refusal);
      return;
    }
    const queue = this.#queueFor(topic, partition.key.partition);
    if (queue === undefined) {
      this.#later(partition, letter, attempt);
      return;
    }
    try {
      const error = this.#append(queue, partition, letter, (failure) => {
        if (failure === errorCode.NONE) partition.deadLettersStored(letter);
        else this.#later(partition, letter, attempt);
      });
      if (error !== errorCode.NONE) this.#later(partition, letter, attempt);
    } catch (error) {
      if (!(error instanceof NotLoaded)) throw error;
      this.#later(partition, letter, attempt);
    }
  }

  /** The reason why the group's dead-letter queue cannot be used; undefined if it can. */
  #refusal(topic: string): string | undefined {
    const { config, metadata } = this.#parts;
    const prefix = config.get('errors.deadletterqueue.topic.name.prefix');
    if (topic === '') return 'the group names no topic any more';
    if (!topic.startsWith(prefix)) return `the topic's name does not begin with ${prefix}`;
    if (!metadata.state.topics.has(topic)) {
      const mayMake = config.get('errors.deadletterqueue.auto.create.topics.enable');
      return mayMake ? 'make-it' : 'there is no such topic';
    }
    const isEnabled = config.topic(topic).get('errors.deadletterqueue.group.enable');
    return isEnabled ? undefined : 'the topic does not take letters of groups';
  }

  #make(name: string): Promise<unknown> {
    const known = this.#creations.get(name);
    if (known !== undefined) return known;
    const configs = [{ name: 'errors.deadletterqueue.group.enable', value: 'true' }];
    const topic = { name, numPartitions: -1, replicationFactor: -1, assignments: [], configs };
    const made = this.#parts.metadata
      .submit({ type: 'createTopics', validateOnly: false, topics: [topic] })
      .then(({ topics: [created] }) => {
        const error = created?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
        const isThere = error === errorCode.NONE || error === errorCode.TOPIC_ALREADY_EXISTS;
        if (!isThere) throw new Error(created?.errorMessage ?? `error ${error}`);
      })
      .finally(() => this.#creations.delete(name));
    this.#creations.set(name, made);
    return made;
  }

  /** The partition of the queue for the letters of a partition, if this node leads it. */
  #queueFor(topic: string, partition: number): Replica | undefined {
    const { metadata, replicas } = this.#parts;
    const partitions = metadata.state.topics.get(topic)?.partitions ?? [];
    const number = partitions.length === 0 ? 0 : partition % partitions.length;
    if (partitions[number]?.leader !== metadata.nodeId) return undefined;
    const replica = replicas.byName(topic, number);
    return replica?.closed === false && replica.isLeader ? replica : undefined;
  }

  /** Appends a letter for each record, in one or more batches, and calls `done` once. */
  #append(
    queue: Replica,
    partition: SharedPartition,
    letter: DeadLetter,
    done: (error: number) => void,
  ): number {
    const bytesMax = Math.min(queue.log.config.maxMessageBytes, queue.log.config.segmentBytes);
    let batch: BatchBuilder | undefined;
    const flush = (): number => {
      if (batch === undefined || batch.recordCount === 0) return errorCode.NONE;
      const { errorCode: error } = queue.append(Buffer.from(batch.build()), queue.clientAppend);
      batch = undefined;
      return error;
    };
    for (const record of this.#letters(partition, letter, bytesMax - BATCH_BYTES_SPARE)) {
      batch ??= new BatchBuilder({ bytesMax: bytesMax - BATCH_BYTES_SPARE });
      if (!batch.hasRoomFor(record)) {
        const error = flush();
        if (error !== errorCode.NONE) return error;
        batch = new BatchBuilder({ bytesMax: bytesMax - BATCH_BYTES_SPARE });
      }
      batch.append(record);
    }
    const error = flush();
    if (error !== errorCode.NONE) return error;
    queue.whenCommitted(queue.endOffset, done);
    return errorCode.NONE;
  }

  #letters(partition: SharedPartition, letter: DeadLetter, bytesMax: number): NewRecord[] {
    const copies = partition.settings.copiesDeadLetters;
    const timestamp = this.#world.clock.nowMs();
    return this.#records(partition, letter).map(({ offset, key, value }) => {
      const headers = headersOf(partition, letter, offset);
      const without = { timestamp, key: null, value: null, headers };
      // A letter that the queue can never accept would be retried forever.
      const isTooLarge = (key?.length ?? 0) + (value?.length ?? 0) > bytesMax - BATCH_BYTES_SPARE;
      return copies && !isTooLarge ? { timestamp, key, value, headers } : without;
    });
  }

  /** The records that a letter is about; if the log cannot be read, all offsets of its range. */
  #records(
    { replica }: SharedPartition,
    { firstOffset, lastOffset }: DeadLetter,
  ): { offset: number; key: Uint8Array | null; value: Uint8Array | null }[] {
    const found: { offset: number; key: Uint8Array | null; value: Uint8Array | null }[] = [];
    const from = Math.max(firstOffset, replica.logStartOffset);
    for (let offset = firstOffset; offset < from && offset <= lastOffset; offset++) {
      found.push({ offset, key: null, value: null });
    }
    try {
      for (const { offset, key, value } of recordsBetween(replica, from, lastOffset)) {
        found.push({ offset, key, value });
      }
    } catch (error) {
      if (!(error instanceof RecordsError) && !(error instanceof DiskError)) throw error;
      const next = (found.at(-1)?.offset ?? firstOffset - 1) + 1;
      for (let offset = next; offset <= lastOffset; offset++) {
        found.push({ offset, key: null, value: null });
      }
    }
    return found;
  }

  #later(partition: SharedPartition, letter: DeadLetter, attempt: number): void {
    const pauseMs = exponentialMs(attempt, FIRST_PAUSE_MS, PAUSE_MS_MAX);
    this.#world.clock.after(pauseMs, () => this.#write(partition, letter, attempt + 1));
  }

  #giveUp(partition: SharedPartition, letter: DeadLetter, reason: string): void {
    const { groupId } = partition.key;
    const { firstOffset, lastOffset } = letter;
    const { topic: source, partition: number } = partition.replica;
    const where = { groupId, topic: source, partition: number, firstOffset, lastOffset };
    const queue = partition.settings.deadLetterTopic;
    this.#world.report.warn(
      'the dead-letter queue of a share group is unusable; no dead letters are written',
      { ...where, queue, reason },
    );
    partition.deadLettersStored(letter);
  }
}

function headersOf(
  { key, replica }: SharedPartition,
  { deliveryCount, cause }: DeadLetter,
  offset: number,
): { key: string; value: Uint8Array }[] {
  const texts: readonly (readonly [string, string])[] = [
    ['topic', replica.topic],
    ['partition', String(key.partition)],
    ['offset', String(offset)],
    ['group', key.groupId],
    ['delivery.count', String(deliveryCount)],
    ['message', causes[cause]],
  ];
  return texts.map(([name, text]) => ({ key: `__dlq.errors.${name}`, value: Buffer.from(text) }));
}
