/** All that a registry does with a parsed schema. Arguments and results can pass between threads. */
import {
  type CompatibilityLevel,
  type CompatibilityPolicy,
  conflicts,
  type Incompatibility,
  type ParsedSchema,
  type SchemaTags,
  type SchemaType,
} from '@odradek/schemas';

/** All that is needed to parse a schema. */
export interface Source {
  /** The same for as long as the registry has the schema in its cache. */
  readonly key: number;
  readonly type: SchemaType;
  readonly text: string;
  readonly references: ReadonlyMap<string, string>;
  readonly isNew: boolean;
}

/** In characters, with its references. */
export function sizeOf({ text, references }: Pick<Source, 'text' | 'references'>): number {
  return references.values().reduce((sum, each) => sum + each.length, text.length);
}

interface Signatures {
  /** The canonical text. */
  describe: { argument: undefined; result: string };
  recordNames: { argument: undefined; result: readonly string[] };
  /** Those of the schema's field names that are among the given ones. */
  fieldsAmong: { argument: ReadonlySet<string>; result: readonly string[] };
  normalize: { argument: undefined; result: string };
  format: { argument: string; result: string };
  tags: { argument: undefined; result: readonly SchemaTags[] };
  retag: {
    argument: { add: readonly SchemaTags[]; remove: readonly SchemaTags[] };
    result: string;
  };
  /** The second schema is the earlier version. */
  compare: {
    argument: { level: CompatibilityLevel; policy: CompatibilityPolicy | undefined };
    result: readonly Incompatibility[];
  };
}

export type TaskName = keyof Signatures;
export type Argument<Name extends TaskName> = Signatures[Name]['argument'];
export type Result<Name extends TaskName> = Signatures[Name]['result'];
export type OneOrTwo<Item> = readonly [Item, Item?];

const tasks: {
  readonly [Name in TaskName]: (
    schemas: OneOrTwo<ParsedSchema>,
    argument: Argument<Name>,
  ) => Result<Name>;
} = {
  describe: ([schema]) => schema.text,
  recordNames: ([schema]) => schema.recordNames(),
  fieldsAmong: ([schema], names) => schema.fieldNames().filter((name) => names.has(name)),
  normalize: ([schema]) => schema.normalizedText(),
  format: ([schema], format) => schema.formatted(format),
  tags: ([schema]) => schema.tags(),
  retag: ([schema], { add, remove }) => schema.withTags(add, remove),
  compare: ([next, earlier = next], { level, policy }) =>
    conflicts(next, [earlier], level, (reader, writer, side) =>
      reader.incompatibilities(writer, side, policy),
    ).flatMap(({ incompatibilities }) => incompatibilities.slice(0, FAULTS_MAX)),
};

/** For a comparison, and for the payloads of a batch. */
export const FAULTS_MAX = 100;

/** Throws a `SchemaError`. */
export function runTask<Name extends TaskName>(
  name: Name,
  schemas: OneOrTwo<ParsedSchema>,
  argument: Argument<Name>,
): Result<Name> {
  return tasks[name](schemas, argument);
}
