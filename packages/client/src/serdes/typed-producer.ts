/**
 * A producer for typed keys and values. It serializes them in order, and passes the bytes to the
 * actual producer.
 *
 * Synchronous serializers need no promise. While an asynchronous one runs, later records wait.
 */

import { ruleTopicOf } from '@odradek/wire/delays';
import type { Content, NewHeader } from '@odradek/wire/records';
import * as shapes from '../arguments/shapes.ts';
import type { AskOptions } from '../cluster/cluster.ts';
import { asError } from '../errors/errors.ts';
import type { ProducerMetrics } from '../metrics/producer-counters.ts';
import type { OffsetToCommit } from '../offsets/committed.ts';
import type { GroupMembership } from '../offsets/transactional-offsets.ts';
import type { Acknowledgement, RangeAcknowledgement } from '../producer/delivery.ts';
import type { Producer as BytesProducer } from '../producer/producer.ts';
import { type ProducerRecord, toHeaders } from '../producer/record.ts';
import { checkEnvelope } from '../producer/record-shape.ts';
import type { Turns } from '../producer/turns.ts';
import type { WaitOptions } from '../waiting/abort.ts';
import { SerializationError } from './errors.ts';
import type { RecordPart, Serializer } from './serde.ts';

/** Sends records with keys and values of these types; strings or bytes by default. */
export interface Producer<Key = Content, Value = Content>
  extends Omit<BytesProducer, 'send' | 'sendAll' | 'sendEach' | 'enqueue'> {
  /** Sends one record. Resolves when it is written as `acks` requires. */
  send(record: ProducerRecord<Key, Value>, options?: WaitOptions): Promise<Acknowledgement>;
  /** Sends records in order. Resolves when all are written; rejects with the first failure. */
  sendAll(
    records: Iterable<ProducerRecord<Key, Value>>,
    options?: WaitOptions,
  ): Promise<readonly RangeAcknowledgement[]>;
  /** Sends records in order, and resolves with the result or the error of each. */
  sendEach(records: readonly ProducerRecord<Key, Value>[]): Promise<(Acknowledgement | Error)[]>;
  /**
   * Accepts one record without a promise for its result. Returns undefined if the record was
   * accepted, else a promise to await before the next call. `flush` throws the failures.
   */
  enqueue(record: ProducerRecord<Key, Value>, options?: WaitOptions): Promise<void> | undefined;
}

export interface Serializers<Key, Value> {
  /** Serializes keys, which are strings or bytes by default. */
  readonly key?: Serializer<Key> | undefined;
  /** Serializes values, which are strings or bytes by default. */
  readonly value?: Serializer<Value> | undefined;
}

export class TypedProducer<Key, Value> implements Producer<Key, Value> {
  readonly #producer: BytesProducer;
  readonly #key: Serializer<Key>;
  readonly #value: Serializer<Value>;
  /** The serializers' second argument, cached by topic. */
  readonly #parts = new Map<string, { readonly key: RecordPart; readonly value: RecordPart }>();

  constructor(
    producer: BytesProducer,
    serializers: { key: Serializer<Key>; value: Serializer<Value> },
  ) {
    this.#producer = producer;
    this.#key = serializers.key;
    this.#value = serializers.value;
  }

  get turns(): Turns {
    return this.#producer.turns;
  }

  get bufferedBytes(): number {
    return this.#producer.bufferedBytes;
  }

  metrics(): ProducerMetrics {
    return this.#producer.metrics();
  }

  send(record: ProducerRecord<Key, Value>, options?: WaitOptions): Promise<Acknowledgement> {
    try {
      const written = this.#serialize(record);
      if (this.turns.pending === undefined && !(written instanceof Promise)) {
        return this.#producer.send(written, options);
      }
      return this.turns.take(written, (bytes) => this.#producer.send(bytes, options));
    } catch (error) {
      return Promise.reject(error);
    }
  }

  async sendAll(
    records: Iterable<ProducerRecord<Key, Value>>,
    options?: WaitOptions,
  ): Promise<readonly RangeAcknowledgement[]> {
    shapes.check(records, shapes.iterable, 'records');
    const written: Written[] = [];
    try {
      for (const record of records) written.push(this.#serialize(record));
    } catch (error) {
      written.forEach(abandon);
      throw error;
    }
    const isReady = (each: Written): each is ProducerRecord => !(each instanceof Promise);
    if (this.turns.pending === undefined && written.every(isReady))
      return this.#producer.sendAll(written, options);
    const all = Promise.all(written.map((each) => Promise.resolve(each)));
    return this.turns.take(all, (bytes) => this.#producer.sendAll(bytes, options));
  }

  async sendEach(
    records: readonly ProducerRecord<Key, Value>[],
  ): Promise<(Acknowledgement | Error)[]> {
    shapes.check(records, shapes.iterable, 'records');
    return Promise.all(Array.from(records, (record) => this.send(record).catch(asError)));
  }

  enqueue(record: ProducerRecord<Key, Value>, options?: WaitOptions): Promise<void> | undefined {
    const written = this.#serialize(record);
    if (this.turns.pending === undefined && !(written instanceof Promise)) {
      return this.#producer.enqueue(written, options);
    }
    return this.turns.take(written, (bytes) => this.#producer.enqueue(bytes, options));
  }

  flush(options?: WaitOptions): Promise<void> {
    return this.#producer.flush(options);
  }

  initTransactions(options?: AskOptions): Promise<void> {
    return this.#producer.initTransactions(options);
  }

  beginTransaction(): void {
    this.#producer.beginTransaction();
  }

  sendOffsets(
    offsets: readonly OffsetToCommit[],
    group: GroupMembership,
    options?: AskOptions,
  ): Promise<void> {
    return this.#producer.sendOffsets(offsets, group, options);
  }

  commitTransaction(options?: AskOptions): Promise<void> {
    return this.#producer.commitTransaction(options);
  }

  abortTransaction(options?: AskOptions): Promise<void> {
    return this.#producer.abortTransaction(options);
  }

  transaction<Result>(work: () => Promise<Result>, options?: AskOptions): Promise<Result> {
    return this.#producer.transaction(work, options);
  }

  close(options?: Parameters<BytesProducer['close']>[0]): Promise<void> {
    return this.#producer.close(options);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #serialize(record: ProducerRecord<Key, Value>): Written {
    checkEnvelope(record);
    const parts = this.#partsOf(record.topic);
    const growing = this.#headersForSerializers(record);
    const headers = growing ?? record.headers;
    const key = serialized(this.#key, record.key, parts.key, growing);
    let value: ReturnType<typeof serialized>;
    try {
      value = serialized(this.#value, record.value, parts.value, growing);
    } catch (error) {
      abandon(key);
      throw error;
    }
    if (!(key instanceof Promise) && !(value instanceof Promise))
      return { ...record, key, value, headers };
    return Promise.all([key, value]).then(([keyBytes, valueBytes]) => ({
      ...record,
      key: keyBytes,
      value: valueBytes,
      headers,
    }));
  }

  #headersForSerializers({ headers }: ProducerRecord<Key, Value>): NewHeader[] | undefined {
    const ofKey = this.#key.headerNames?.key;
    const ofValue = this.#value.headerNames?.value;
    if (ofKey === undefined && ofValue === undefined) return undefined;
    return headers === undefined
      ? []
      : toHeaders(headers).filter(({ key }) => key !== ofKey && key !== ofValue);
  }

  #partsOf(topic: string): { readonly key: RecordPart; readonly value: RecordPart } {
    const known = this.#parts.get(topic);
    if (known !== undefined) return known;
    const of = { topic: ruleTopicOf(topic) };
    const made = { key: { ...of, part: 'key' }, value: { ...of, part: 'value' } } as const;
    this.#parts.set(topic, made);
    return made;
  }
}

type Written = ProducerRecord | Promise<ProducerRecord>;

/** After another failure nobody waits for this result, and a rejection would end the process. */
function abandon(result: unknown): void {
  if (result instanceof Promise) result.catch(() => undefined);
}

function serialized<Type>(
  serializer: Serializer<Type>,
  content: Type | null | undefined,
  where: RecordPart,
  headers: NewHeader[] | undefined,
): Content | null | Promise<Content> {
  if (content === null || content === undefined) return null;
  try {
    const bytes = serializer.serialize(content, where, headers);
    if (!(bytes instanceof Promise)) return bytes;
    return bytes.catch((error: unknown) => {
      throw new SerializationError(where, error);
    });
  } catch (error) {
    throw new SerializationError(where, error);
  }
}
