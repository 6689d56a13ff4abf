/**
 * The records of one partition that wait for a task. The first of them is deserialized already: which
 * partition comes next depends on its time.
 */
import type { ConsumerRecord } from '@odradek/client/any-world';
import { Reader } from '../records/codec.ts';
import type { Headers } from '../records/headers.ts';
import { NO_HEADERS } from '../records/headers.ts';
import type { SourceNode } from '../topology/nodes.ts';
import type { Timed } from './earliest-first.ts';
import type { Failures } from './failures.ts';
import type { NodeContext } from './node-context.ts';

/** A record as it was read from a topic. */
export interface InputRecord {
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: Headers;
}

/** Gives records one after the other, and undefined after the last: a fetched block does. */
export interface InputRecords {
  next(): InputRecord | undefined;
}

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
  readonly #key: Reader<unknown>;
  readonly #value: Reader<unknown>;
  /** The first record, as bytes. */
  readonly whole: WholeRecord;
  readonly #failures: Failures;
  readonly #waiting: InputRecords[] = [];
  /** The latest time of the partition so far. */
  partitionTimeMs = -1;
  /** The offset after all records that were added; -1 if unknown. The runtime sets it. */
  endOffset = -1;
  processedCount = 0;
  isEmpty = true;
  timeMs = -1;
  offset = -1;
  key: unknown = null;
  value: unknown = null;
  headers: Headers = NO_HEADERS;
  /** Records whose time was below 0. */
  droppedCount = 0;

  constructor(
    source: SourceNode,
    reader: NodeContext,
    topic: string,
    partition: number,
    failures: Failures,
  ) {
    this.#failures = failures;
    this.reader = reader;
    this.topic = topic;
    this.partition = partition;
    this.source = source;
    this.#key = new Reader(source.key, { topic, part: 'key' });
    this.#value = new Reader(source.value, { topic, part: 'value' });
    this.whole = new WholeRecord(topic, partition);
  }

  /** The offset of the next record to process; -1 if unknown. */
  get position(): number {
    return this.isEmpty ? this.endOffset : this.offset;
  }

  get blockCount(): number {
    return this.#waiting.length;
  }

  add(records: InputRecords): void {
    this.#waiting.push(records);
    if (this.isEmpty) this.#read();
  }

  /** Goes on to the next record. Whoever wants something of the first has taken it. */
  advance(): void {
    this.processedCount++;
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

  /** Returns false if the record is skipped. */
  #take(record: InputRecord): boolean {
    const { key, value, headers, offset } = record;
    this.offset = offset;
    this.whole.view = record;
    this.headers = headers;
    try {
      this.key = key === null ? null : this.#key.read(key, this.whole);
      this.value = value === null ? null : this.#value.read(value, this.whole);
      this.timeMs = this.#timeOf(record);
    } catch (error) {
      this.#skipOrThrow(record, error);
      return false;
    }
    this.isEmpty = this.timeMs < 0;
    if (this.isEmpty) this.droppedCount++;
    return !this.isEmpty;
  }

  #skipOrThrow({ key, value, headers, offset, timestamp }: InputRecord, error: unknown): void {
    const { topic, partition, source } = this;
    const record = { topic, partition, offset, timestamp, headers, key, value };
    this.#failures.handle({ stage: 'deserialization', node: source.name, record, error });
  }

  #timeOf({ timestamp, headers, offset }: InputRecord): number {
    const { key, value, source } = this;
    if (source.timestamp !== undefined) {
      return source.timestamp({ key, value, timestamp, headers }, this.partitionTimeMs);
    }
    if (timestamp >= 0) return timestamp;
    const where = `${this.topic}-${this.partition} at offset ${offset}`;
    throw new RangeError(
      `the record of ${where} has no time; give its source a function for it (\`timestamp\`)`,
    );
  }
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
