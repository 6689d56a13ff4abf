/**
 * The records of one partition that wait for a task. The first of them is deserialized already: which
 * partition comes next depends on its time.
 */

import {
  type ConsumerRecord,
  type Deserializer,
  isRetriableError,
  type RecordPart,
  serdes,
} from '@odradek/client/any-world';
import type { RecordView } from '@odradek/wire/records';
import { InfrastructureError } from '../errors.ts';
import type { Headers } from '../records/headers.ts';
import { NO_HEADERS } from '../records/headers.ts';
import { timestampOf } from '../records/results.ts';
import { deserializerOf } from '../records/serde.ts';
import type { SourceNode } from '../topology/nodes.ts';
import type { Timed } from './earliest-first.ts';
import { BROKER_AHEAD_MS, serdeFailure } from './failures.ts';
import type { NodeContext } from './node-context.ts';
import type { TaskState } from './task-state.ts';

/** A record as it was read from a topic. */
export interface InputRecord {
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: Headers;
  /** Shortcuts that fetched records have. */
  readonly keyText?: string | null;
  readonly valueText?: string | null;
  readonly headerCount?: number;
}

/** Gives records one after the other, and undefined after the last: a fetched block does. */
export interface InputRecords {
  next(): InputRecord | undefined;
}

const LOAD_RETRY_MS = 1000;
/** The years 2001 to 2096 in seconds. As milliseconds, they are five weeks of 1970. */
const SECONDS_MIN = 1e9;
const SECONDS_MAX = 4e9;

const NO_RECORD: InputRecord = {
  offset: -1,
  timestamp: -1,
  key: null,
  value: null,
  headers: NO_HEADERS,
};

export class Incoming implements Timed {
  readonly topic: string;
  readonly partition: number;
  readonly source: SourceNode;
  /** Where its records begin their way. */
  readonly reader: NodeContext;
  readonly #key: Deserializer<unknown>;
  readonly #value: Deserializer<unknown>;
  readonly #keyPart: RecordPart;
  readonly #valuePart: RecordPart;
  /** The first record, as bytes. */
  readonly whole: WholeRecord;
  readonly #task: TaskState;
  readonly #waiting: InputRecords[] = [];
  /** The latest time of the partition so far. */
  partitionTimeMs = -1;
  /** The earliest time among the records that were processed since `IdleTime` has reset it. */
  earliestRecentMs = Infinity;
  /** The offset after all records that were added; -1 if unknown. The runtime sets it. */
  endOffset = -1;
  processedCount = 0;
  /** Whether it has no record that is ready to be processed. */
  isEmpty = true;
  /** Set while a deserializer works on the first record, for example to load its schema. */
  #pending: { result?: PromiseSettledResult<unknown[]>; retryAtMs?: number } | undefined;
  /** Why the serde of the pending record is being tried again. */
  outage: string | undefined;
  /** Up to this time, no record is too far ahead. It saves reading the clock for each. */
  #checkedMs = -1;
  timeMs = -1;
  offset = -1;
  key: unknown = null;
  value: unknown = null;
  headers: Headers = NO_HEADERS;
  #hasWarnedOfSeconds = false;

  constructor(
    source: SourceNode,
    reader: NodeContext,
    topic: string,
    partition: number,
    task: TaskState,
  ) {
    this.#task = task;
    this.reader = reader;
    this.topic = topic;
    this.partition = partition;
    this.source = source;
    this.#key = deserializerOf(source.key);
    this.#value = deserializerOf(source.value);
    this.#keyPart = { topic, part: 'key' };
    this.#valuePart = { topic, part: 'value' };
    this.whole = new WholeRecord(topic, partition);
  }

  /** The offset of the next record to process; -1 if unknown. */
  get position(): number {
    return this.isEmpty && !this.isPending ? this.endOffset : this.offset;
  }

  get blockCount(): number {
    return this.#waiting.length;
  }

  add(records: InputRecords): void {
    this.#waiting.push(records);
    if (this.isEmpty && !this.isPending) this.#read();
  }

  get isPending(): boolean {
    return this.#pending !== undefined;
  }

  /** Continues if the deserializers have finished. */
  resume(): void {
    const result = this.#pending?.result;
    if (result === undefined) return;
    if (result.status === 'rejected' && this.#retries(result.reason)) return;
    this.#pending = undefined;
    this.outage = undefined;
    try {
      if (result.status === 'rejected') throw this.#loadFailure(result.reason);
      [this.key, this.value] = result.value;
      if (this.#accept(this.whole.view)) return;
    } catch (error) {
      this.#skipOrThrow(this.whole.view, error);
    }
    this.#read();
  }

  /** Goes on to the next record. Whoever wants something of the first has taken it. */
  advance(): void {
    this.processedCount++;
    if (this.timeMs < this.earliestRecentMs) this.earliestRecentMs = this.timeMs;
    this.partitionTimeMs = Math.max(this.partitionTimeMs, this.timeMs);
    this.#read();
  }

  #read(): void {
    for (let records = this.#waiting[0]; records !== undefined; records = this.#waiting[0]) {
      const record = records.next();
      if (record === undefined) this.#waiting.shift();
      else if (this.#take(record)) return;
    }
    this.isEmpty = true;
  }

  /** The record waits out an outage. A failure would repeat all work since the last commit, each time. */
  #retries(cause: unknown): boolean {
    const { environment } = this.#task;
    if (this.#pending === undefined || environment.retriesAtOnce === true) return false;
    if (!isRetriableError(cause)) return false;
    this.outage = cause.message;
    this.#pending.retryAtMs ??= environment.nowMs() + LOAD_RETRY_MS;
    // The wall clock may be set back.
    const restMs = this.#pending.retryAtMs - environment.nowMs();
    if (restMs > 0 && restMs <= LOAD_RETRY_MS) return true;
    this.#pending = undefined;
    if (!this.#take(this.whole.view)) this.#read();
    return true;
  }

  /** Returns false if the record is skipped. */
  #take(record: InputRecord): boolean {
    this.offset = record.offset;
    this.whole.view = record;
    this.headers = record.headerCount === 0 ? NO_HEADERS : record.headers;
    try {
      const { read } = this.source;
      if (read === undefined) this.#deserializeBoth(record);
      else this.value = read(record as RecordView, this.partition);
      if (!isPromise(this.key) && !isPromise(this.value)) return this.#accept(record);
      this.#await();
      return true;
    } catch (error) {
      if (isPromise(this.key)) this.key.catch(() => undefined);
      this.#skipOrThrow(record, error);
      return false;
    }
  }

  #deserializeBoth(record: InputRecord): void {
    this.key =
      (this.#key === serdes.string ? record.keyText : undefined) ??
      this.#deserialize(this.#key, this.#keyPart, record.key);
    this.value =
      (this.#value === serdes.string ? record.valueText : undefined) ??
      this.#deserialize(this.#value, this.#valuePart, record.value);
  }

  #deserialize(
    deserializer: Deserializer<unknown>,
    part: RecordPart,
    bytes: Buffer | null,
  ): unknown {
    return bytes === null ? null : deserializer.deserialize(bytes, part, this.whole);
  }

  #await(): void {
    this.isEmpty = true;
    this.#pending = {};
    void Promise.allSettled([Promise.all([this.key, this.value])]).then(([result]) => {
      this.#pending = { result };
      this.#task.environment.wake?.();
    });
  }

  /** The application has written its internal topics itself, so a schema that is missing there is no fault of the record. */
  #loadFailure(cause: unknown): unknown {
    const isUnknown = cause instanceof Error && 'status' in cause && cause.status === 404;
    return this.#isInternal && isUnknown
      ? new InfrastructureError('cannot load a schema', cause)
      : cause;
  }

  #accept(record: InputRecord): boolean {
    this.timeMs = this.#timeOf(record);
    if (this.timeMs > this.#checkedMs) this.#checkAhead();
    this.isEmpty = this.timeMs < 0;
    if (this.isEmpty) this.#task.drops.add(this.source.name, 'negative-timestamp', this);
    else if (this.timeMs < SECONDS_MAX && this.timeMs >= SECONDS_MIN) this.#warnOfSeconds();
    return !this.isEmpty;
  }

  get #isInternal(): boolean {
    return !this.source.topics.includes(this.topic);
  }

  #warnOfSeconds(): void {
    if (this.#hasWarnedOfSeconds) return;
    this.#hasWarnedOfSeconds = true;
    if (this.#isInternal) return;
    const origin = this.source.timestamp ? "the source's timestamp function" : 'the producer';
    this.reader.warnOnce('a timestamp is in early 1970, and seems to be in seconds', {
      record: `${this.topic}-${this.partition}, offset ${this.offset}`,
      timestamp: `${this.timeMs}`,
      todo: `have ${origin} give milliseconds`,
    });
  }

  #checkAhead(): void {
    const { timeMs, topic, partition, offset } = this;
    const { environment } = this.#task;
    const limitMs = environment.errors?.timestampAheadMsMax;
    const nowMs = environment.nowMs();
    this.#checkedMs = this.#isInternal ? Infinity : nowMs + (limitMs ?? BROKER_AHEAD_MS);
    if (timeMs <= this.#checkedMs) return;
    const ahead = `timestamp ${timeMs} is ${timeMs - nowMs} ms ahead of the clock`;
    if (limitMs !== undefined)
      throw new RangeError(
        `the ${ahead} (timestampAheadMsMax is ${limitMs}); onDeserializationError can skip such records`,
      );
    this.#task.ahead = `at ${topic}-${partition}, offset ${offset}, the ${ahead}; set timestampAheadMsMax to refuse such records at the source`;
    this.#checkedMs = timeMs + BROKER_AHEAD_MS;
  }

  #skipOrThrow({ key, value, headers, offset, timestamp }: InputRecord, cause: unknown): void {
    const error = serdeFailure(cause);
    const { topic, partition, source } = this;
    const record = { topic, partition, offset, timestamp, headers, key, value };
    this.#task.failures.handle({ stage: 'deserialization', node: source.name, record, error });
  }

  #timeOf({ timestamp, offset }: InputRecord): number {
    const { key, value, headers, source } = this;
    if (source.timestamp !== undefined) {
      return timestampOf(
        source.timestamp({ key, value, timestamp, headers }, this.partitionTimeMs),
      );
    }
    if (timestamp >= 0 || source.read !== undefined) return Math.max(0, timestamp);
    const where = `${this.topic}-${this.partition} at offset ${offset}`;
    throw new RangeError(
      `the record of ${where} has no time; give its source a function for it (\`timestamp\`)`,
    );
  }
}

function isPromise(content: unknown): content is Promise<unknown> {
  return typeof content === 'object' && content instanceof Promise;
}

/** What serdes are told besides the bytes: one object for all records of a partition. */
class WholeRecord implements ConsumerRecord {
  readonly topic: string;
  readonly partition: number;
  readonly hasLogAppendTime = false;
  view: InputRecord = NO_RECORD;

  constructor(topic: string, partition: number) {
    this.topic = topic;
    this.partition = partition;
  }

  get offset(): number {
    return this.view.offset;
  }

  get timestamp(): number {
    return this.view.timestamp;
  }

  get key(): Buffer | null {
    return this.view.key;
  }

  get value(): Buffer | null {
    return this.view.value;
  }

  get headers(): Headers {
    return this.view.headers;
  }

  get size(): number {
    return (this.key?.length ?? 0) + (this.value?.length ?? 0);
  }
}
