/** `@odradek/schemas`: schemas of records, and which versions of them can read each other. */

export { compareAvro } from './avro/comparison/compare.ts';
export type { ParsedAvroSchema } from './avro/format.ts';
export { canonicalForm, fingerprint } from './avro/schema/canonical-form.ts';
export type { LogicalType } from './avro/schema/logical-types.ts';
export {
  type ParseOptions,
  parseAvro,
  parseDocument as parseAvroDocument,
} from './avro/schema/parse.ts';
export type {
  ArraySchema,
  AvroSchema,
  AvroTree,
  EnumSchema,
  FixedSchema,
  MapSchema,
  PrimitiveSchema,
  PrimitiveType,
  RecordField,
  RecordSchema,
  UnionSchema,
} from './avro/schema/schema.ts';
export { Union as AvroUnion } from './avro/values/unions.ts';
export type { ParsedJsonSchema } from './json/format.ts';
export type { SchemaNode as JsonSchemaNode } from './json/schema/node.ts';
export { loadFormat } from './load-format.ts';
export type { Codec, JsonStyle } from './model/codec.ts';
export {
  type CompatibilityLevel,
  type Conflict,
  compatibilityLevels,
  conflicts,
} from './model/compatibility.ts';
export {
  type CodecOptions,
  type CompatibilityPolicy,
  type FieldCheck,
  type FieldCheckOptions,
  type Format,
  type FormatOptions,
  type ParsedSchema,
  type SchemaType,
  schemaTypes,
} from './model/format.ts';
export type { Compare, Incompatibility, NewSide } from './model/incompatibility.ts';
export { parseJson, parseJsonExactly, stringifyExactly } from './model/json-text.ts';
export { TOO_LONG, withinSteps } from './model/limits.ts';
export { decodeMessageIndexes } from './model/message-indexes.ts';
export { type FoundReference, referenceKey, referenceTexts } from './model/references.ts';
export { SchemaError } from './model/schema-error.ts';
export type { SchemaTags } from './model/tags.ts';
export { ValueError } from './model/value-error.ts';
export type { ParsedProtobufSchema } from './protobuf/format.ts';
export { compileRules, inSequence, type RuleExtensions } from './rules/compile.ts';
export {
  type Rule,
  type RuleAction,
  type RuleContext,
  type RuleDirection,
  RuleError,
  type RuleExecutor,
  type RuleSet,
  type RuleStep,
} from './rules/rule.ts';
export { generateTypeScript, type TypedSubject } from './typescript/generate.ts';
