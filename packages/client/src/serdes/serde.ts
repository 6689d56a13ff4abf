/**
 * Serializers and deserializers for typed producers and consumers. `built-in.ts` has some; others,
 * such as those of a schema registry, can use the same interface.
 *
 * They are never called for null, which means a missing key, or a deleted one in a compacted topic.
 */
import type { Content, NewHeader } from '@odradek/wire/records';
import type { ReadRecord } from '../consumer/record.ts';

/** The topic and the part of a record. Schema registries use them to find a schema. */
export interface RecordPart {
  readonly topic: string;
  readonly part: 'key' | 'value';
}

/** If it returns a promise, later records wait for it to keep the order. */
export interface Serializer<Written> {
  /**
   * The headers that belong to this serializer. The producer drops them from a record, since those
   * of a forwarded record describe other bytes, and passes `headers` for it to append to.
   */
  readonly headerNames?: Readonly<Record<RecordPart['part'], string>>;
  serialize(content: Written, where: RecordPart, headers?: NewHeader[]): Content | Promise<Content>;
}

export interface Deserializer<Read> {
  /** `bytes` is a view of the answer's memory; `record` is the original record. */
  deserialize(bytes: Buffer, where: RecordPart, record: ReadRecord): Read | Promise<Read>;
}

/**
 * A serializer and deserializer. The types may differ, for example when a schema turns strings into
 * dates.
 */
export interface Serde<Read, Written = Read> extends Serializer<Written>, Deserializer<Read> {}

/** Without serdes, keys and values are bytes. */
export interface Untyped {
  readonly key?: undefined;
  readonly value?: undefined;
}
