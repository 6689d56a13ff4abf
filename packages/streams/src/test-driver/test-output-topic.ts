/** A topic from which a test reads the output of a topology. */

import { Reader } from '../records/codec.ts';
import type { Headers } from '../records/headers.ts';
import type { Deserializer } from '../records/serde.ts';

/** A record as it was written, in bytes. */
export interface WrittenRecord {
  readonly topic: string;
  readonly partition: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly timestamp: number;
  readonly headers: Headers;
}

export interface OutputRecord<Key, Value> {
  readonly key: Key | null;
  readonly value: Value | null;
  readonly timestamp: number;
  readonly headers: Headers;
}

export class TestOutputTopic<Key, Value> {
  readonly #topic: string;
  readonly #key: Reader<Key>;
  readonly #value: Reader<Value>;
  readonly #written: () => readonly WrittenRecord[];
  #next = 0;

  constructor(
    topic: string,
    serdes: { readonly key: Deserializer<Key>; readonly value: Deserializer<Value> },
    written: () => readonly WrittenRecord[],
  ) {
    this.#topic = topic;
    this.#key = new Reader(serdes.key, { topic, part: 'key' });
    this.#value = new Reader(serdes.value, { topic, part: 'value' });
    this.#written = written;
  }

  /** How many records have not been read yet. */
  get size(): number {
    return this.#written().length - this.#next;
  }

  /** The next record, or undefined after the last. */
  readRecord(): OutputRecord<Key, Value> | undefined {
    const offset = this.#next;
    const record = this.#written()[offset];
    if (record === undefined) return undefined;
    this.#next += 1;
    const { key, value, timestamp, headers } = record;
    const size = (key?.length ?? 0) + (value?.length ?? 0);
    const whole = { ...record, topic: this.#topic, offset, hasLogAppendTime: false, size };
    return {
      key: key === null ? null : this.#key.read(key, whole),
      value: value === null ? null : this.#value.read(value, whole),
      timestamp,
      headers,
    };
  }

  /** All that have not been read yet. */
  readAll(): OutputRecord<Key, Value>[] {
    const records: OutputRecord<Key, Value>[] = [];
    for (let next = this.readRecord(); next !== undefined; next = this.readRecord()) {
      records.push(next);
    }
    return records;
  }
}
