/** What is known about the columns of a topic, and the schema that a table needs for them. */

import { type RegistryClient, schemaIdOf } from '@odradek/client/schema-registry';
import {
  type Column,
  carriesSchema,
  changedColumns,
  type Hints,
  headersType,
  type Shapes,
  type SqlType,
  shapesOf,
} from '@odradek/records';
import type { RecordView } from '@odradek/wire/records';
import { allFields, type Field } from '../format/schema.ts';
import { TableError } from '../format/table-error.ts';
import type { Mode } from '../table/progress.ts';
import type { Retyping } from '../upkeep/retype.ts';
import { Declarations } from './declarations.ts';
import { Evolution } from './evolution.ts';
import { withFieldNames } from './field-names.ts';
import { demandComparableKeys } from './key-defaults.ts';
import { isRecordColumn, recordColumns, VALUE } from './names.ts';

export interface ColumnSources {
  readonly topic: string;
  readonly registry: RegistryClient | undefined;
  /** The columns of `CREATE TABLE`. */
  declared(): Promise<readonly Column[]>;
}

export interface Found extends Shapes {
  readonly declared: Declarations;
  readonly hasKeys: boolean;
  readonly hasValues: boolean;
  /** Whatever fields are declared. */
  readonly isValueBinary: boolean;
}

export interface Existing {
  readonly fields: readonly Field[];
  readonly lastId: number;
  /** The fields whose columns another engine has dropped, by the paths of their structs. */
  readonly dropped?: ReadonlyMap<string, readonly string[]>;
}

interface Widened {
  readonly fields: readonly Field[];
  readonly retyping: Retyping | undefined;
}

/** At all depths. An object whose keys are data would add fields for ever. */
export const FIELDS_MAX = 2000;
const DECLARATION_AGE_MS_MAX = 1000;

const ownColumns: readonly Column[] = [
  { name: recordColumns.partition, type: { kind: 'integer' } },
  { name: recordColumns.offset, type: { kind: 'bigint' } },
  { name: recordColumns.timestamp, type: { kind: 'timestamptz' } },
  { name: recordColumns.headers, type: headersType },
];

export class TopicColumns {
  /** The fields that have only been null, by the paths of their structs. */
  readonly waiting = new Map<string, string[]>();
  readonly #sources: ColumnSources;
  #hints: Partial<Record<'key' | 'value', Hints | undefined>> = {};
  #declared: { readonly columns: readonly Column[]; readonly readMs: number } | undefined;

  constructor(sources: ColumnSources) {
    this.#sources = sources;
  }

  /** The hints are those of all records so far. */
  async find(records: readonly RecordView[], { isSampleOfTopic = false } = {}): Promise<Found> {
    if (performance.now() - (this.#declared?.readMs ?? -Infinity) > DECLARATION_AGE_MS_MAX)
      this.#declared = { columns: await this.#sources.declared(), readMs: performance.now() };
    const declared = new Declarations(this.#declared?.columns ?? []);
    const shapes = await shapesOf(
      { ...this.#sources, columns: declared.ofParts, isSampleOfTopic },
      records,
    );
    const key = withFieldNames(shapes.key, this.#hints.key);
    const value = withFieldNames(shapes.value, this.#hints.value);
    this.#hints = { key: key.hints, value: value.hints };
    const first = records.find((record) => record.hasValue)?.value;
    return {
      key,
      value: declared.appliedTo(value),
      source: first && carriesSchema(first) ? 'schemas' : shapes.source,
      mayOutliveTombstones: shapes.mayOutliveTombstones,
      keyEnums: shapes.keyEnums,
      declared,
      isValueBinary: value.type.kind === 'blob',
      hasKeys: records.some((record) => record.hasKey),
      hasValues: records.some((record) => record.hasValue),
    };
  }

  /** A table of the bytes of such records would be of no use, and could not be changed. */
  demandSchemas(
    { source, declared, key, isValueBinary }: Found,
    records: readonly RecordView[],
  ): void {
    for (const part of ['key', 'value'] as const) {
      const present = records.filter((record) => record[part] !== null);
      const named = present.filter((record) => schemaIdOf(record, part));
      const isKnown =
        part === 'key'
          ? key.hasSchemaIds || key.type.kind !== 'blob'
          : source === 'schemas' || !isValueBinary;
      if (isKnown || 2 * named.length <= present.length || declared.has(`_${part}`)) continue;
      const cause = this.#sources.registry
        ? 'which the schema registry does not have. Check'
        : 'but the sink has no schema registry. Set';
      throw new TableError(
        `the ${part}s of the topic name schemas, ${cause} schema.registry.url. To keep their bytes instead, declare _${part} as BLOB with CREATE TABLE`,
      );
    }
  }

  /** Adds and renames fields. `withValues` are the paths of waiting fields that got a value. */
  evolved(
    existing: Existing,
    found: Found,
    mode: Mode,
    withValues: readonly string[] = [],
  ): readonly Field[] {
    const { evolution, fields } = evolve(existing, found, mode, {
      withValues: new Set(withValues),
    });
    if (mode !== 'append') demandComparableKeys(existing.fields, fields, found.key.hints);
    const waiting = new Map(this.waiting);
    for (const [path, names] of evolution.waiting)
      waiting.set(path, [...new Set([...(waiting.get(path) ?? []), ...names])]);
    const waitingCount = waiting.values().reduce((sum, names) => sum + names.length, 0);
    if (allFields(fields).length + waitingCount > FIELDS_MAX) return existing.fields;
    for (const [path, names] of waiting) this.waiting.set(path, names);
    return fields;
  }

  /** Changes only the type at this path, if the records show a wider one. */
  widened(existing: Existing, found: Found, mode: Mode, path: string): Widened {
    const { evolution, fields } = evolve(existing, found, mode, {
      withValues: new Set(),
      widenedPath: path,
    });
    return { fields, retyping: evolution.retyping };
  }
}

export function hasChangeEvents({ value }: Shapes): boolean {
  return changedColumns(value.type) !== undefined;
}

/** Whether the type at this path comes neither from a schema nor from a declaration. */
export function isGuessed({ source, declared }: Found, path: string): boolean {
  return source === 'records' && !declared.has(path);
}

function evolve(
  { fields, lastId, dropped = new Map() }: Existing,
  found: Found,
  mode: Mode,
  rules: { readonly withValues: ReadonlySet<string>; readonly widenedPath?: string },
) {
  const evolution = new Evolution({
    ...rules,
    lastId,
    dropped,
    isGuessed: (path) => isGuessed(found, path),
  });
  const { key, value, hasKeys, hasValues } = found;
  const row = rowOf(value, mode);
  // A table has either the fields of the value or `_value`, and never changes between them.
  const isWhole =
    fields.some(({ name }) => name === VALUE) ||
    (row === undefined && mode !== 'changes' && fields.every(({ name }) => isRecordColumn(name)));
  const parts = [
    ...(hasValues && isWhole ? [{ name: VALUE, ...value }] : []),
    ...(hasKeys ? [{ name: recordColumns.key, ...key }] : []),
  ];
  const hints = parts.map(({ name, hints: inner }) => ({ column: name, names: [name], inner }));
  const withValue =
    hasValues && !isWhole && row ? evolution.fields(fields, row.fields, row.hints) : fields;
  return { evolution, fields: evolution.recordFields(withValue, [...parts, ...ownColumns], hints) };
}

function rowOf(value: Shapes['value'], mode: Mode) {
  const fieldsOf = (type: SqlType | undefined) =>
    type?.kind === 'struct' ? type.fields : undefined;
  const own = fieldsOf(value.type);
  const fields =
    mode === 'changes' ? fieldsOf(own?.find(({ name }) => name === 'after')?.type) : own;
  return fields && { fields, hints: rowHintsOf(value, mode) };
}

export function rowHintsOf({ hints }: Shapes['value'], mode: Mode): Hints | undefined {
  return mode === 'changes' ? hints?.find(({ column }) => column === 'after')?.inner : hints;
}
