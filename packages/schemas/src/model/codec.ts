/** Converts between the values of a schema and their bytes or JSON. */
import type { Registry } from '@bufbuild/protobuf';
import type { FieldMapper, FieldWalk } from './field-walk.ts';
import type { ValueType } from './value-type.ts';

/**
 * Only Avro has two forms. `standard` is the JSON encoding of its specification, which wraps every
 * union. `plain` wraps only ambiguous unions, and has dates and decimals as readable strings.
 * `exact` is `plain`, but refuses what would be dropped: an unknown field, or too fine a time.
 * `standard-exact` is `standard`, but refuses an unknown field.
 */
export type JsonStyle = 'plain' | 'standard' | 'exact' | 'standard-exact';

/** All conversions throw a `ValueError` for what does not match the schema. */
export interface Codec {
  /** The full name of the record or message, if it has one. */
  readonly name: string | undefined;
  /** Protobuf's encoded message indexes, which follow the schema id. Empty for other formats. */
  readonly messageIndexes: Uint8Array;
  /** Protobuf's descriptors, for the evaluation of rules. */
  readonly descriptors?: Registry;
  /** Returns `prefix` and the encoded value in one buffer. Does not write message indexes. */
  encode(value: unknown, prefix?: Uint8Array): Buffer;
  /** Decodes from `start` to the end. */
  decode(bytes: Buffer, start?: number): unknown;
  /** The result is for `JSON.stringify`. The default style is `plain`. */
  toJson(value: unknown, style?: JsonStyle): unknown;
  /** Use `parseJson` to keep the digits of integers past 2^53. */
  fromJson(json: unknown, style?: JsonStyle): unknown;
  valueType(): ValueType;
  /** For JSON Schema, where tags depend on more than the type of a value. Throws a `SchemaError`. */
  fieldMapper?(walk: FieldWalk): FieldMapper;
}
