/** `@odradek/schemas`: schemas of records, and which versions of them can read each other. */
export { canonicalForm, fingerprint } from './avro/canonical-form.ts';
export { compareAvro } from './avro/compare.ts';
export type { LogicalType } from './avro/logical-types.ts';
export { type ParseOptions, parseAvro } from './avro/parse.ts';
export type {
  ArraySchema,
  AvroSchema,
  EnumSchema,
  FixedSchema,
  MapSchema,
  PrimitiveSchema,
  PrimitiveType,
  RecordField,
  RecordSchema,
  UnionSchema,
} from './avro/schema.ts';
export type { Compare, Incompatibility, NewSide } from './model/incompatibility.ts';
export { SchemaError } from './model/schema-error.ts';
export {
  type CompatibilityLevel,
  type Conflict,
  compatibilityLevels,
  conflicts,
} from './model/compatibility.ts';
export { loadFormat } from './load-format.ts';
export { type Format, type FormatOptions, type ParsedSchema, type SchemaType, schemaTypes } from './model/format.ts';
export type { SchemaTags } from './model/tags.ts';
