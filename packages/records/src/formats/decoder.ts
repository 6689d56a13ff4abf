/** From the bytes of a key or a value to a builder, in whichever format they are. */

import type { ParsedAvroSchema, ParsedJsonSchema, ParsedSchema } from '@odradek/schemas';
import type { Builder } from '../columns/builder.ts';
import { fromBytes, fromFloat, fromInteger } from '../columns/conversions.ts';
import { avroDecoder } from './avro/reader.ts';
import { type ConnectSchema, connectDraft, declaredSchema } from './connect/schema.ts';
import type { Draft } from './draft.ts';
import type { Hints } from './hints.ts';
import { Envelopes } from './json/envelope.ts';
import { jsonReader } from './json/reader.ts';
import { expectEnd, isJson, skipStart } from './json/scanner.ts';
import type { ReadJson } from './json/strings.ts';
import { protobufDecoder } from './protobuf/reader.ts';

/** Appends exactly one value, or throws a `Misfit`, after which the builder must be truncated. */
export type Decode = (bytes: Buffer, start: number, end: number) => void;

/** Gives the hints for a writer's schema, and what must be called before each of its records. */
export type Follow = (writer: Draft) => {
  readonly hints: Hints | undefined;
  readonly check: (() => void) | undefined;
};

/**
 * The bytes start after the schema id, if there is a `writer`. A struct may have only some of the
 * fields. `hints` are those of the shape that the target's type was taken from. `follow` is for the schemas in envelopes.
 */
export function decoderOf(
  writer: ParsedSchema | undefined,
  target: Builder,
  hints?: Hints,
  follow?: Follow,
): Decode {
  switch (writer?.type) {
    case 'AVRO':
      return avroDecoder((writer as ParsedAvroSchema).avroTree().root, target, hints);
    case 'PROTOBUF':
      return protobufDecoder(writer, target, hints);
    case 'JSON': {
      const schema = declaredSchema((writer as ParsedJsonSchema).jsonTree());
      const read = jsonReader(target, hints, schema);
      return (bytes, start, end) =>
        expectEnd(bytes, read(bytes, skipStart(bytes, start, end), end), end);
    }
    case undefined:
      return plainDecoder(target, hints, follow);
  }
}

function plainDecoder(
  target: Builder,
  hints: Hints | undefined,
  follow: Follow | undefined,
): Decode {
  const { kind } = target.type;
  if (kind === 'blob') return fromBytes(target);
  if (kind === 'varchar') return textDecoder(target);
  const decodeJson = jsonDecoder(target, hints, follow);
  if (kind !== 'integer' && kind !== 'bigint' && kind !== 'double') return decodeJson;
  const decodeJava = javaDecoder(target);
  return (bytes, start, end) => {
    const first = bytes[start] ?? 0;
    // The test of the first byte spares most numbers the cost of an exception.
    const isJava =
      (end - start === 4 || end - start === 8) &&
      (first < 0x09 ||
        first > 0xef ||
        (first > 0x39 && first < 0x5b) ||
        !isJson(bytes, start, end));
    (isJava ? decodeJava : decodeJson)(bytes, start, end);
  };
}

function jsonDecoder(
  target: Builder,
  hints: Hints | undefined,
  follow: Follow | undefined,
): Decode {
  const read = jsonReader(target, hints);
  const envelopes = new Envelopes();
  const readPayload = payloadReader(target, hints, envelopes, follow);
  return (bytes, start, end) => {
    const at = skipStart(bytes, start, end);
    const payload = envelopes.payloadOf(bytes, at, end);
    if (payload === undefined) expectEnd(bytes, read(bytes, at, end), end);
    else readPayload(bytes, payload, end);
  };
}

function textDecoder(target: Builder): Decode {
  const append = fromBytes(target);
  const envelopes = new Envelopes();
  const readPayload = payloadReader(target, undefined, envelopes);
  return (bytes, start, end) => {
    const payload = envelopes.payloadIfAny(bytes, start, end);
    if (payload === undefined) append(bytes, start, end);
    else readPayload(bytes, payload, end);
  };
}

/** Reads the payload of the last envelope by the schema that came with it. */
function payloadReader(
  target: Builder,
  hints: Hints | undefined,
  envelopes: Envelopes,
  follow?: Follow,
): ReadJson {
  const reads = new WeakMap<ConnectSchema | Envelopes, ReadJson>();
  return (bytes, at, end) => {
    const { schema } = envelopes;
    let read = reads.get(schema ?? envelopes);
    if (read === undefined) {
      const followed = schema && follow?.(connectDraft(schema));
      read = checked(
        jsonReader(target, followed ? followed.hints : hints, schema),
        followed?.check,
      );
      reads.set(schema ?? envelopes, read);
    }
    return read(bytes, at, end);
  };
}

export function checked<Result>(
  read: (bytes: Buffer, start: number, end: number) => Result,
  check: (() => void) | undefined,
): typeof read {
  if (check === undefined) return read;
  return (bytes, start, end) => {
    check();
    return read(bytes, start, end);
  };
}

/** Java's serializers write a number in 4 or 8 bytes, with the highest first. */
function javaDecoder(target: Builder): Decode {
  if (target.type.kind === 'double') {
    const append = fromFloat(target, 'double');
    return (bytes, start, end) =>
      append(end - start === 4 ? bytes.readFloatBE(start) : bytes.readDoubleBE(start));
  }
  const append = fromInteger(target);
  return (bytes, start, end) => {
    const high = bytes.readInt32BE(start);
    const value = end - start === 4 ? high : high * 2 ** 32 + bytes.readUInt32BE(start + 4);
    append(Number.isSafeInteger(value) ? value : bytes.readBigInt64BE(start));
  };
}
