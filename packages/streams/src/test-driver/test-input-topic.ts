/** A topic that a test writes records to. */

import { contentBytes } from '../records/bytes.ts';
import { Writer } from '../records/codec.ts';
import { type Headers, NO_HEADERS } from '../records/headers.ts';
import type { Serializer } from '../records/serde.ts';
import type { InputRecord } from '../task/incoming.ts';

/** The defaults are a null key and value, timestamp 0, and no headers. */
export interface TestRecord<Key, Value> {
  readonly key?: Key | null;
  readonly value?: Value | null;
  /** Milliseconds since 1970. */
  readonly timestamp?: number;
  readonly headers?: Headers;
}

export class TestInputTopic<Key, Value> {
  readonly #key: Writer<Key>;
  readonly #value: Writer<Value>;
  readonly #pipe: (record: Omit<InputRecord, 'offset'>) => void;

  constructor(
    topic: string,
    serdes: { readonly key: Serializer<Key>; readonly value: Serializer<Value> },
    pipe: (record: Omit<InputRecord, 'offset'>) => void,
  ) {
    this.#key = new Writer(serdes.key, { topic, part: 'key' });
    this.#value = new Writer(serdes.value, { topic, part: 'value' });
    this.#pipe = pipe;
  }

  /** Returns when the record has passed through the whole topology. */
  pipeInput(record: TestRecord<Key, Value>): void {
    const { key = null, value = null, timestamp = 0, headers = NO_HEADERS } = record;
    this.#pipe({
      key: key === null ? null : contentBytes(this.#key.write(key)),
      value: value === null ? null : contentBytes(this.#value.write(value)),
      timestamp,
      headers,
    });
  }

  pipeAll(records: Iterable<TestRecord<Key, Value>>): void {
    for (const record of records) this.pipeInput(record);
  }
}
