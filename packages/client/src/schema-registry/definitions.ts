/** Schemas as the registry's API has them. */
import type {
  CompatibilityLevel,
  CompatibilityPolicy,
  RuleSet,
  SchemaType,
} from '@odradek/schemas';

export interface SchemaDefinition {
  /** `AVRO` by default. */
  readonly schemaType?: SchemaType | undefined;
  /** The text; for Avro and JSON Schema also the parsed JSON. */
  readonly schema: string | object;
  readonly references?: readonly (SchemaReference | InlineReference)[] | undefined;
  readonly metadata?: SchemaMetadata | undefined;
  readonly ruleSet?: RuleSet | undefined;
}

export interface SchemaReference {
  /** The full name of an Avro type, the path of a Protobuf import, or the URL in a `$ref`. */
  readonly name: string;
  readonly subject: string;
  readonly version: number;
}

/** A reference that is registered, or looked up, together with the schema that uses it. */
export interface InlineReference extends Pick<SchemaDefinition, 'schema' | 'references'> {
  readonly name: string;
  /** `name` by default, as with Confluent's serializers. */
  readonly subject?: string;
}

export interface SchemaMetadata {
  /** By patterns of field names, such as `**.email`. */
  readonly tags?: Readonly<Record<string, readonly string[]>>;
  readonly properties?: Readonly<Record<string, string>>;
  readonly sensitive?: readonly string[];
}

export interface StoredSchema extends SchemaDefinition {
  readonly schema: string;
  readonly references?: readonly SchemaReference[];
  /** Older registries have none. */
  readonly guid?: string;
}

export interface RegisteredSchema extends StoredSchema {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
}

/** `metadata` selects the latest version that has these properties. */
export type VersionChoice =
  | number
  | 'latest'
  | { readonly id: number }
  | { readonly metadata: Readonly<Record<string, string>> };

export interface SubjectConfig {
  readonly compatibility?: CompatibilityLevel | undefined;
  readonly compatibilityPolicy?: CompatibilityPolicy;
  /** A metadata property. Only versions with the same value for it must be compatible. */
  readonly compatibilityGroup?: string;
  readonly normalize?: boolean;
  readonly alias?: string;
  readonly defaultMetadata?: SchemaMetadata;
  readonly overrideMetadata?: SchemaMetadata;
  readonly defaultRuleSet?: RuleSet;
  readonly overrideRuleSet?: RuleSet;
}

export function textOf({ schema }: Pick<SchemaDefinition, 'schema'>): string {
  return typeof schema === 'string' ? schema : JSON.stringify(schema);
}
