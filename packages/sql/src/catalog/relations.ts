/** The three ways to read a topic, each as a query over its scan: all records, the latest rows, and raw bytes. */
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { type Column, quotedName, quotedText } from '../model/types.ts';
import { type ScanColumn, scanColumns, unusedName } from '../scan/columns.ts';
import type { Table } from '../scan/table.ts';
import { type Expression, masked, maskedHeaders } from './masks.ts';

type Output = Column & Expression;

/** The name of the parameter that `latestQuery` refers to. */
export const AS_OF = 'as_of';
const recordColumns = ['_key', '_partition', '_offset', '_timestamp', '_headers'];

export function tableColumns(table: Table): Column[] {
  return outputs(table, valueColumns(table)).map(({ name, type }) => ({ name, type }));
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
  const row = changedRow(table);
  // The event that truncates a table has no key.
  const key = row === undefined ? '_identity' : '_key_bytes';
  const last = (group: string, order: string) =>
    `QUALIFY row_number() OVER (PARTITION BY ${group} ORDER BY ${order}) = 1`;
  const until = when === 'now' ? '' : `WHERE record._timestamp <= (${AS_OF})::TIMESTAMPTZ`;
  const inPartitions = `FROM ${scan} AS record ${until} ${last(`_partition, ${key}`, '_offset DESC')}`;
  const latest = `FROM (${inPartitions}) ${last(key, '_timestamp DESC, _partition DESC')}`;
  const list = selectList(outputs(table, row ?? valueColumns(table)));
  if (row === undefined) return `SELECT ${list} FROM (${latest}) AS record WHERE _has_value`;

  const place = '(_timestamp, _offset)';
  const truncated = `max(${place}) FILTER (op = 't') OVER ()`;
  const noKey = quotedText(
    `latest() needs keys, but a change event in ${table.topic} has none, at partition `,
  );
  return `SELECT ${list} FROM (${latest}) AS record QUALIFY CASE
    WHEN op = 't' OR NOT _has_value THEN false
    WHEN _key_bytes IS NULL THEN error(concat(${noKey}, _partition, ', offset ', _offset))
    ELSE op <> 'd' AND coalesce(${place} > ${truncated}, true) END`;
}

/** The columns of the row after the change, if the values are change events as Debezium defines them. */
function changedRow(table: Table): Output[] | undefined {
  const { type } = table.value;
  const fieldType = (name: string) =>
    type.kind === 'struct' ? type.fields.find((field) => field.name === name)?.type : undefined;
  const after = fieldType('after');
  if (after?.kind !== 'struct' || fieldType('op')?.kind !== 'varchar') return undefined;
  if (fieldType('before') === undefined && fieldType('source') === undefined) return undefined;
  const { maskedFields } = table;
  const taken = recordColumns.map((name) => ({ name }));
  return after.fields.map(({ name, type: own }) => {
    const value = { text: `record.after[${quotedText(name)}]`, type: own };
    const shown = masked(maskedFields.includes('after') ? 'after' : name, value, maskedFields);
    return { name: unusedName(name, taken), ...shown };
  });
}

function valueColumns(table: Table): Output[] {
  return scanColumns(table)
    .filter(({ source }) => source === 'value' || typeof source === 'object')
    .map((column) => {
      const field = typeof column.source === 'object' ? column.source.field : column.name;
      return { name: column.name, ...masked(field, expressionOf(column), table.maskedFields) };
    });
}

function outputs(table: Table, values: readonly Output[]): Output[] {
  const { maskedFields } = table;
  const own = scanColumns(table)
    .filter(({ name }) => recordColumns.includes(name))
    .sort((a, b) => recordColumns.indexOf(a.name) - recordColumns.indexOf(b.name))
    .map((column) => {
      const { name, source } = column;
      const value = expressionOf(column);
      if (source === 'headers') return { name, ...maskedHeaders(value, maskedFields) };
      return { name, ...(source === 'key' ? masked(name, value, maskedFields) : value) };
    });
  return [...values, ...own];
}

function expressionOf({ name, type }: ScanColumn): Expression {
  return { text: `record.${quotedName(name)}`, type };
}

function selectList(columns: readonly Output[]): string {
  return columns.map(({ text, name }) => `${text} AS ${quotedName(name)}`).join(', ');
}
