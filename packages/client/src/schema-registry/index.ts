/**
 * `@odradek/client/schema-registry`: a client for any registry with Confluent's API, and serdes for
 * Avro, JSON Schema and Protobuf. It needs the package `@odradek/schemas`.
 */
export { type Rule, RuleError, type RuleSet, SchemaError, ValueError } from '@odradek/schemas';
export type {
  InlineReference,
  RegisteredSchema,
  SchemaDefinition,
  SchemaMetadata,
  SchemaReference,
  StoredSchema,
  SubjectConfig,
  VersionChoice,
} from './definitions.ts';
export { RegistryClient, type RegistryClientOptions } from './registry-client.ts';
export { schemaIdOf } from './schema-id.ts';
export { RegistrySerde } from './serde.ts';
export type { RegistrySerdeOptions } from './serde-options.ts';
export { RegistryError } from './transport.ts';
export { loadWriteOf } from './writing.ts';
