/**
 * Windowed keys in Java's formats: the key and the start or, for a session, the key, the end and
 * the start.
 */

import type { Deserializer, Serde, Serializer } from '@odradek/client/any-world';
import type { Content } from '@odradek/wire/records';
import { bufferOf, byteString, longBytes } from '../records/bytes.ts';
import { type Serde as SerdeOrValidator, serdeOf } from '../records/serde.ts';

/** The end is inclusive for sessions and sliding windows, and exclusive otherwise. */
export interface Windowed<Key> {
  readonly key: Key;
  readonly startMs: number;
  readonly endMs: number;
}

const TIME_SIZE = 8;
const WORD = 2 ** 32;

/** The format of Java's `WindowedSerdes.timeWindowedSerdeFrom`. */
export function timeWindowed<Key>(
  given: SerdeOrValidator<Key>,
  sizeMs: number,
): WindowedSerde<Key> {
  const key = serdeOf(given);
  return {
    key,
    serialize: (windowed, where) =>
      bufferOf(keyBytes(key, windowed.key, where) + longBytes(windowed.startMs)),
    deserialize: (bytes, where, record) => {
      const at = bytes.length - TIME_SIZE;
      const startMs = readLong(bytes, at);
      return {
        key: synchronous(key.deserialize(bytes.subarray(0, at), where, record)),
        startMs,
        endMs: startMs + sizeMs,
      };
    },
  };
}

/** The format of Java's `WindowedSerdes.sessionWindowedSerdeFrom`. */
export function sessionWindowed<Key>(given: SerdeOrValidator<Key>): WindowedSerde<Key> {
  const key = serdeOf(given);
  return {
    key,
    serialize: ({ key: inner, startMs, endMs }, where) =>
      bufferOf(keyBytes(key, inner, where) + longBytes(endMs) + longBytes(startMs)),
    deserialize: (bytes, where, record) => {
      const at = bytes.length - 2 * TIME_SIZE;
      return {
        key: synchronous(key.deserialize(bytes.subarray(0, at), where, record)),
        startMs: readLong(bytes, at + TIME_SIZE),
        endMs: readLong(bytes, at),
      };
    },
  };
}

/** Exposes the serde of the inner key, by which records are partitioned. */
export interface WindowedSerde<Key> extends Serde<Windowed<Key>> {
  readonly key: Serde<Key>;
}

type Where = Parameters<Deserializer<unknown>['deserialize']>[1];

function keyBytes<Key>(serializer: Serializer<Key>, key: Key, where: Where): string {
  return byteString(synchronous<Content>(serializer.serialize(key, where)));
}

function synchronous<Type>(result: Type | Promise<Type>): Type {
  if (result instanceof Promise) {
    throw new TypeError('windowed keys need a synchronous serde');
  }
  return result;
}

function readLong(bytes: Buffer, at: number): number {
  return bytes.readInt32BE(at) * WORD + bytes.readUInt32BE(at + 4);
}
