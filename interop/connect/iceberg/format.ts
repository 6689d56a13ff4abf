/** What the formats of a history have in common. They share no code with the decoders that they test. */
import type { SchemaDefinition } from '@odradek/client/schema-registry';
import type { Row } from './cells.ts';
import type { Dice } from './dice.ts';

/** A key or a value. With a schema, it still lacks the schema's id. */
export interface Payload {
  readonly bytes: Buffer;
  readonly schema?: SchemaDefinition & { readonly schema: string };
}

export interface Made extends Payload {
  /** With the names and types that the table has after the last version. */
  readonly row: Row;
}

/** Each has the columns `id`, `region`, `at` and `count`, by which tables are partitioned. */
export interface Format {
  value(dice: Dice, version: number): Made;
  /** A change event. */
  event?(dice: Dice, version: number, op: 'c' | 'u' | 'd' | 't'): Made;
}

export const VERSION_COUNT = 4;

/** Protobuf's, and after zigzag Avro's. */
export function varint(value: bigint): Buffer {
  const bytes: number[] = [];
  let rest = BigInt.asUintN(64, value);
  for (; rest > 127n; rest >>= 7n) bytes.push(Number(rest & 127n) | 128);
  return Buffer.from([...bytes, Number(rest)]);
}

export function zigzag(value: bigint | number): Buffer {
  return varint((BigInt(value) << 1n) ^ (BigInt(value) >> 63n));
}

export function bytesOf(numbers: Float32Array | Float64Array | Uint32Array): Buffer {
  return Buffer.from(numbers.buffer);
}
