/** The three ways to read a topic, each as a query over its scan: all records, the latest rows, and raw bytes. */

import {
  changedColumns,
  keyColumnOf,
  type ScanColumn,
  scanColumns,
  UNCHANGED,
  unusedName,
} from '@odradek/records';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { type Column, quotedName, quotedText, type SqlType } from '../model/types.ts';
import type { Table } from '../scan/table.ts';
import { type Expression, masked, maskedHeaders } from './masks.ts';

type Output = Column & Expression;

/** The name of the parameter that `latestQuery` refers to. */
export const AS_OF = 'as_of';
const recordColumns = ['_key', '_partition', '_offset', '_timestamp', '_headers'];

export function tableColumns(table: Table): Column[] {
  const all =
    table.view?.kind === 'table' ? viewColumns(table) : outputs(table, valueColumns(table));
  return all.map(({ name, type }) => ({ name, type }));
}

/** The columns of the captured table, if the topic has change events. A materialized view never has. */
export function capturedRow({ view, value }: Table): readonly Column[] | undefined {
  return view?.kind === 'table' ? undefined : changedColumns(value.type);
}

/** The columns of a scan that have the fields of the value. */
export function fieldColumns(table: Table): ScanColumn[] {
  return scanColumns(table).filter(({ source }) => typeof source === 'object');
}

/** A materialized view, from a table that has the `fieldColumns` of its present rows. */
export function viewQuery(table: Table, rows: string): string {
  return `SELECT ${selectList(viewColumns(table))} FROM ${rows} AS record`;
}

/** The `fieldColumns` of the present rows of a materialized view. */
export function presentQuery(table: Table, scan: string): string {
  const names = fieldColumns(table).map(({ name }) => quotedName(name));
  return `SELECT ${names.join(', ')} FROM (${lastOfEachKey(`FROM ${scan}`, '_identity')}) WHERE _has_value`;
}

export function recordsQuery(table: Table, scan: string): string {
  return `SELECT ${selectList(outputs(table, valueColumns(table)))} FROM ${scan} AS record`;
}

export function rawQuery({ topic, maskedFields }: Table, scan: string): string {
  if (maskedFields.length > 0)
    throw new SqlError(
      sqlStates.notPermitted,
      `raw() cannot read ${topic}, because the topic has masked fields. Read it as a table.`,
    );
  return `SELECT _value_bytes AS _value, _key_bytes AS _key, _partition, _offset, _timestamp, _headers FROM ${scan}`;
}

/**
 * Within a partition the last offset of a key wins, as in compaction. A key that has moved, because
 * the topic got more partitions, has records in several, and there the later time wins.
 */
export function latestQuery(table: Table, scan: string, when: 'now' | 'as of'): string {
  // The user's expression stands to the left of the scan, where it cannot name the unmasked columns.
  const records =
    when === 'now'
      ? `FROM ${scan} AS record`
      : `FROM (SELECT (${AS_OF})::TIMESTAMPTZ AS "as of") AS given, ${scan} AS record WHERE record._timestamp <= given."as of"`;
  const row = capturedRow(table);
  if (row !== undefined) return latestChanges(table, records, row);
  const list = selectList(outputs(table, valueColumns(table)));
  return `SELECT ${list} FROM (${lastOfEachKey(records, '_identity')}) AS record WHERE _has_value`;
}

/** The rows that a view keeps of each key: those of the scan, and for change events the columns of `after`. */
export function keptColumns(table: Table): Column[] {
  const row = capturedRow(table) ?? [];
  return [...scanColumns(table), ...row.map(({ type }, index) => ({ name: `row ${index}`, type }))];
}

/** What `latestQuery` gives, from a table with the `keptColumns`. */
export function keptQuery(table: Table, kept: string): string {
  const row = capturedRow(table);
  const columns =
    row === undefined ? valueColumns(table) : capturedColumns(table, row, (value) => value);
  return `SELECT ${selectList(outputs(table, columns))} FROM ${kept} AS record`;
}

function lastOfEachKey(records: string, key: string): string {
  const last = (group: string, order: string) =>
    `QUALIFY row_number() OVER (PARTITION BY ${group} ORDER BY ${order}) = 1`;
  const inPartitions = `${records} ${last(`_partition, ${key}`, '_offset DESC')}`;
  return `FROM (${inPartitions}) ${last(key, '_timestamp DESC, _partition DESC')}`;
}

/** The event that truncates a table has no key, so this cannot use `_identity`. */
function latestChanges(table: Table, records: string, row: readonly Column[]): string {
  const { topic } = table;
  const key = keyColumnOf(table);
  const placeholders = [UNCHANGED, ...(table.value.schemas?.placeholders ?? [])];
  const values = row.map(
    (column, index) => `${knownValue(column, key, placeholders)} AS "row ${index}"`,
  );
  const columns = capturedColumns(table, row, (value, column) =>
    unlessLeftOut(value, column, topic, placeholders),
  );
  const latest = lastOfEachKey(`SELECT *, ${values.join(', ')} ${records}`, key);
  const place = '(_timestamp, _offset)';
  const truncated = `max(${place}) FILTER (record.op = 't') OVER ()`;
  const noKey = quotedText(
    `latest() needs keys, but a change event in ${topic} has none, at partition `,
  );
  return `SELECT ${selectList(outputs(table, columns))} FROM (${latest}) AS record QUALIFY CASE
    WHEN record.op = 't' OR NOT _has_value THEN false
    WHEN ${key} IS NULL THEN error(concat(${noKey}, _partition, ', offset ', _offset))
    ELSE record.op <> 'd' AND coalesce(${place} > ${truncated}, true) END`;
}

function capturedColumns(
  { maskedFields, maskRefusal }: Table,
  row: readonly Column[],
  checked: (value: string, column: Column) => string,
): Output[] {
  const taken = recordColumns.map((name) => ({ name }));
  return row.map((column, index) => {
    const { name, type } = column;
    const value = { text: checked(`record."row ${index}"`, column), type };
    const shown = masked(
      maskedFields.includes('after') ? 'after' : name,
      value,
      maskedFields,
      maskRefusal,
    );
    return { name: unusedName(name, taken), ...shown };
  });
}

/** Where an event has left out a value, that of the last event which has it. */
function knownValue({ name, type }: Column, key: string, placeholders: readonly string[]): string {
  const value = `record.after[${quotedText(name)}]`;
  const isLeftOut = leftOutTest(value, type, placeholders);
  if (isLeftOut === undefined) return value;
  // In a list, so that a null is not ignored too.
  const earlier = `first_value(CASE WHEN ${isLeftOut} THEN NULL ELSE [${value}] END IGNORE NULLS) OVER (
    PARTITION BY _partition, ${key} ORDER BY _offset DESC ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING)`;
  return `coalesce(${earlier}, [${value}])[1]`;
}

/** The placeholder is never a value. */
function unlessLeftOut(
  value: string,
  { name, type }: Column,
  topic: string,
  placeholders: readonly string[],
): string {
  const isLeftOut = leftOutTest(value, type, placeholders);
  if (isLeftOut === undefined) return value;
  const problem = `The value of ${name} is not in ${topic}: an update has left it out, and no earlier event has it. The row is at partition `;
  const advice = `. Leave out that column, or give the table REPLICA IDENTITY FULL and take a snapshot with odradek connect snapshot.`;
  const failure = `error(concat(${quotedText(problem)}, record._partition, ', offset ', record._offset, ${quotedText(advice)}))`;
  return `(CASE WHEN ${isLeftOut} THEN ${failure} ELSE ${value} END)`;
}

/** `undefined` for a type whose values are never large. A container holds the placeholder as an item. */
function leftOutTest(
  value: string,
  { kind }: SqlType,
  placeholders: readonly string[],
): string | undefined {
  const anyOf = (test: (text: string) => string) =>
    placeholders.map(quotedText).map(test).join(' OR ');
  if (kind === 'varchar') return anyOf((text) => `${value} = ${text}`);
  if (kind === 'blob') return anyOf((text) => `${value} = encode(${text})`);
  const isContainer = kind === 'list' || kind === 'map' || kind === 'json';
  return isContainer ? anyOf((text) => `contains(${value}::VARCHAR, ${text})`) : undefined;
}

function valueColumns(table: Table): Output[] {
  return scanColumns(table)
    .filter(({ source }) => source === 'value' || typeof source === 'object')
    .map((column) => {
      const field = typeof column.source === 'object' ? column.source.field : column.name;
      return {
        name: column.name,
        ...masked(field, expressionOf(column), table.maskedFields, table.maskRefusal),
      };
    });
}

/** A view has no columns of its records, so a field may keep a name such as `_key`. */
function viewColumns(table: Table): Output[] {
  return fieldColumns(table).map((column) => {
    const name = typeof column.source === 'object' ? column.source.field : column.name;
    return { name, ...masked(name, expressionOf(column), table.maskedFields, table.maskRefusal) };
  });
}

function outputs(table: Table, values: readonly Output[]): Output[] {
  const { maskedFields, maskRefusal } = table;
  const own = scanColumns(table)
    .filter(({ name }) => recordColumns.includes(name))
    .sort((a, b) => recordColumns.indexOf(a.name) - recordColumns.indexOf(b.name))
    .map((column) => {
      const { name, source } = column;
      const value = expressionOf(column);
      if (source === 'headers') return { name, ...maskedHeaders(value, maskedFields, maskRefusal) };
      return {
        name,
        ...(source === 'key' ? masked(name, value, maskedFields, maskRefusal) : value),
      };
    });
  return [...values, ...own];
}

function expressionOf({ name, type }: ScanColumn): Expression {
  return { text: `record.${quotedName(name)}`, type };
}

function selectList(columns: readonly Output[]): string {
  return columns.map(({ text, name }) => `${text} AS ${quotedName(name)}`).join(', ');
}
