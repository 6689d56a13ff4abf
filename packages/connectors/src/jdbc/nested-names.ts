/**
 * A column of JSON has no table that could be altered, so a renamed field in it gets one name in the records of
 * all versions. In a value that is the newest, and in a key the first, since the text identifies the row.
 */
import { isStruct, type Schema } from '@odradek/connect';
import type { FieldHistory } from '@odradek/records/field-history';
import {
  type Convert,
  eachField,
  eachItem,
  entriesOf,
  orNull,
  type Reader,
  same,
} from '../registry/mapping.ts';
import type { Database, TableName } from './database.ts';
import type { RowField } from './row-shape.ts';

type Use = 'key' | 'value';

const ROWS_AT_ONCE = 100;

const renamings = {
  key: new WeakMap<FieldHistory, Reader | null>(),
  value: new WeakMap<FieldHistory, Reader | null>(),
};

export function withNestedNames(field: RowField, use: Use): RowField {
  const { schema, history, read } = field;
  if (schema === undefined || history === undefined || history.inner.length === 0) return field;
  let renaming = renamings[use].get(history);
  if (renaming === undefined)
    renamings[use].set(history, (renaming = renamingOf(schema, history.inner, use)));
  if (renaming === null) return field;
  const { convert } = renaming;
  return { ...field, schema: renaming.schema, read: (record) => convert(read(record)) };
}

/** At any depth, the names that the sink no longer writes. */
export function outdatedNamesIn(histories: readonly FieldHistory[], use: Use): string[] {
  return histories.flatMap((each) => [
    ...outdatedNamesOf(each, use),
    ...outdatedNamesIn(each.inner, use),
  ]);
}

/** A pair of names such as `a in place of b`, if a row has one. It may read the whole table. */
export async function findOutdatedName(
  database: Database,
  { table, column }: { readonly table: TableName; readonly column: string },
  histories: readonly FieldHistory[],
  use: Use,
): Promise<string | undefined> {
  // The one cast to text that all databases have.
  const text = `CONCAT(${database.quote(column)}, '')`;
  const conditions = outdatedNamesIn(histories, use).map(
    (name) => `${text} LIKE '%"${name.replace(/\W/g, '%')}":%'`,
  );
  const sql = `SELECT ${text} FROM ${table.map(database.quote).join('.')} WHERE ${conditions.join(' OR ')}`;
  const search = async (limit: string) => {
    let found: string | undefined;
    let count = 0;
    // To its end, since a result that is left open would keep its transaction.
    for await (const { rows } of database.select(sql + limit, ROWS_AT_ONCE)) {
      count += rows.length;
      for (const [json] of rows) found ??= outdatedIn(parsed(String(json)), histories, use);
    }
    return { found, count };
  };
  // Another field may have the name too, so the first rows need not be outdated.
  const { found, count } = await search(` LIMIT ${ROWS_AT_ONCE}`);
  return found ?? (count < ROWS_AT_ONCE ? undefined : (await search('')).found);
}

function nameOf({ names, firstName }: FieldHistory, use: Use): string {
  return use === 'key' ? firstName : names[0];
}

function outdatedNamesOf(history: FieldHistory, use: Use): string[] {
  return [history.names[0], ...history.formerNames].filter((name) => name !== nameOf(history, use));
}

/** Null if the schema has the right names. */
function renamingOf(schema: Schema, histories: readonly FieldHistory[], use: Use): Reader | null {
  const inner = schema.items ?? schema.values;
  if (inner !== undefined) {
    const own = renamingOf(inner, histories, use);
    if (own === null) return null;
    if (schema.items)
      return { schema: { ...schema, items: own.schema }, convert: eachItem(own.convert) };
    const convert: Convert = (map) => new Map(entriesOf(map, same, own.convert));
    return { schema: { ...schema, values: own.schema }, convert: orNull(convert) };
  }
  const fields = (schema.fields ?? []).map(({ name: from, schema: given }) => {
    const history = histories.find(({ writtenName }) => writtenName === from);
    const own = history && renamingOf(given, history.inner, use);
    return {
      from,
      name: history ? nameOf(history, use) : from,
      schema: given,
      convert: same,
      ...own,
    };
  });
  const isChanged = fields.some(({ name, from, convert }) => name !== from || convert !== same);
  // Two fields may have had one name, and neither may lose its value.
  if (!isChanged || new Set(fields.map(({ name }) => name)).size < fields.length) return null;
  const convert = orNull(eachField(fields));
  const renamed = {
    ...schema,
    fields: fields.map(({ name, schema: own }) => ({ name, schema: own })),
  };
  return {
    schema:
      schema.default === undefined ? renamed : { ...renamed, default: convert(schema.default) },
    convert,
  };
}

function outdatedIn(
  json: unknown,
  histories: readonly FieldHistory[],
  use: Use,
): string | undefined {
  if (histories.length === 0 || typeof json !== 'object' || json === null) return undefined;
  for (const [name, value] of Object.entries(json)) {
    const renamed =
      isStruct(json) &&
      histories.find(
        (each) =>
          outdatedNamesOf(each, use).includes(name) && !Object.hasOwn(json, nameOf(each, use)),
      );
    // A member that is no field is an item of a list or a map.
    const inner = histories.find((each) => nameOf(each, use) === name)?.inner ?? histories;
    const found = renamed
      ? `${name} in place of ${nameOf(renamed, use)}`
      : outdatedIn(value, inner, use);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** A column of text may have anything from other writers. */
function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
