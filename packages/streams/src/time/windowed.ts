/**
 * Keys of windows, and how Java writes them: the key, then the start; of a session, the key, then
 * its end and its start.
 */

import type { Deserializer, Serde, Serializer } from '@odradek/client/any-world';
import type { Content } from '@odradek/wire/records';
import { bufferOf, byteString, longBytes } from '../records/bytes.ts';
import { type Serde as SerdeOrValidator, serdeOf } from '../records/serde.ts';

/** A key in a window. The end of a session and of a sliding window is in it, that of others is not. */
export interface Windowed<Key> {
  readonly key: Key;
  readonly startMs: number;
  readonly endMs: number;
}

const TIME_SIZE = 8;
const WORD = 2 ** 32;

/** For keys of windows with a fixed size, as `WindowedSerdes.timeWindowedSerdeFrom` has them. */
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
        key: atOnce(key.deserialize(bytes.subarray(0, at), where, record)),
        startMs,
        endMs: startMs + sizeMs,
      };
    },
  };
}

/** For keys of sessions, as `WindowedSerdes.sessionWindowedSerdeFrom` has them. */
export function sessionWindowed<Key>(given: SerdeOrValidator<Key>): WindowedSerde<Key> {
  const key = serdeOf(given);
  return {
    key,
    serialize: ({ key: inner, startMs, endMs }, where) =>
      bufferOf(keyBytes(key, inner, where) + longBytes(endMs) + longBytes(startMs)),
    deserialize: (bytes, where, record) => {
      const at = bytes.length - 2 * TIME_SIZE;
      return {
        key: atOnce(key.deserialize(bytes.subarray(0, at), where, record)),
        startMs: readLong(bytes, at + TIME_SIZE),
        endMs: readLong(bytes, at),
      };
    },
  };
}

/** A serde that tells what it is for a key without its window: records are partitioned by that. */
export interface WindowedSerde<Key> extends Serde<Windowed<Key>> {
  readonly key: Serde<Key>;
}

type Where = Parameters<Deserializer<unknown>['deserialize']>[1];

function keyBytes<Key>(serializer: Serializer<Key>, key: Key, where: Where): string {
  return byteString(atOnce<Content>(serializer.serialize(key, where)));
}

function atOnce<Type>(result: Type | Promise<Type>): Type {
  if (result instanceof Promise) {
    throw new TypeError('keys of windows need a serde that answers at once');
  }
  return result;
}

function readLong(bytes: Buffer, at: number): number {
  return bytes.readInt32BE(at) * WORD + bytes.readUInt32BE(at + 4);
}
