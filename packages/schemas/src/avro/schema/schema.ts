/**
 * An Avro schema as a tree. Types that contain themselves make it a graph: whoever walks it remembers
 * the records that it has seen.
 */
import type { JsonObject } from '../../model/json-text.ts';
import type { LogicalType } from './logical-types.ts';

/** A parsed text: its type, and what is needed to write it as text again. */
export interface AvroDocument {
  readonly root: AvroSchema;
  /** The named types that do not come from a reference. */
  readonly ownTypes: ReadonlySet<NamedSchema>;
  /** The JSON that declared a type or field, with its documentation and custom properties. */
  readonly declarations: ReadonlyMap<AvroSchema | RecordField, JsonObject>;
}

export interface AvroTree {
  readonly root: AvroSchema;
  /** A field's default in the binary encoding; `undefined` if it has no valid one. */
  encodedDefault(field: RecordField): Buffer | undefined;
}

export type AvroSchema =
  PrimitiveSchema | RecordSchema | EnumSchema | FixedSchema | ArraySchema | MapSchema | UnionSchema;

export type NamedSchema = RecordSchema | EnumSchema | FixedSchema;

export const primitiveTypes = [
  'null',
  'boolean',
  'int',
  'long',
  'float',
  'double',
  'bytes',
  'string',
] as const;

export type PrimitiveType = (typeof primitiveTypes)[number];

export interface PrimitiveSchema {
  readonly type: PrimitiveType;
  /** `connect.name`, in which Kafka Connect's converters name their logical types. */
  readonly connectName?: string;
  /** `connect.parameters`, as it is written. */
  readonly connectParameters?: unknown;
  readonly logicalType?: LogicalType | undefined;
}

interface Name {
  /** With the namespace, as all names here. */
  readonly name: string;
  /** Earlier names, under which others may have written it. */
  readonly aliases: readonly string[];
}

export interface RecordSchema extends Name {
  readonly type: 'record';
  /** `connect.name`, if Kafka Connect has named it. */
  readonly connectName?: string;
  readonly fields: readonly RecordField[];
}

export interface RecordField {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly schema: AvroSchema;
  /** As JSON; `undefined` if there is none, since `null` is a default. */
  readonly default: unknown;
}

export interface EnumSchema extends Name {
  readonly type: 'enum';
  readonly symbols: readonly string[];
  /** What a reader takes for symbols that it does not know. */
  readonly default: string | undefined;
}

export interface FixedSchema extends Name {
  readonly type: 'fixed';
  readonly size: number;
  readonly logicalType?: LogicalType | undefined;
}

export interface ArraySchema {
  readonly type: 'array';
  readonly items: AvroSchema;
}

export interface MapSchema {
  readonly type: 'map';
  readonly values: AvroSchema;
}

export interface UnionSchema {
  readonly type: 'union';
  readonly branches: readonly AvroSchema[];
}

export function isPrimitive(name: string): name is PrimitiveType {
  return primitiveTypes.some((type) => type === name);
}

export function isNamed(schema: AvroSchema): schema is NamedSchema {
  return schema.type === 'record' || schema.type === 'enum' || schema.type === 'fixed';
}
