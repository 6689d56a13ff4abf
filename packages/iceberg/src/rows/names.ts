/** The names of columns. They are those of SQL's tables, except that Iceberg keeps `_partition` for itself. */

export const recordColumns = {
  key: '_key',
  partition: '_kafka_partition',
  offset: '_offset',
  timestamp: '_timestamp',
  headers: '_headers',
} as const;

/** The whole value, if it has no fields. */
export const VALUE = '_value';

/** With the columns that Spark adds to every table, and with any number of endings, so that no two names meet. */
const reserved =
  /^_(key|kafka_partition|offset|timestamp|headers|value|partition|file|pos|deleted|spec_id|row_id|last_updated_sequence_number)(_1)*$/i;

export function columnOf(field: string): string {
  return reserved.test(field) ? `${field}_1` : field;
}

export function fieldOf(column: string): string {
  return reserved.test(column) ? column.replace(/_1$/, '') : column;
}

export function isRecordColumn(column: string): boolean {
  return Object.values<string>(recordColumns).includes(column);
}

/** Whether the path is that of the column, or of something in it. */
export function isWithin(path: string, column: string): boolean {
  return path.startsWith(column) && /^($|[.[])/.test(path.slice(column.length));
}

/** As in a `Misfit`: `lines[].price`. */
export function pathTo(parent: string, name: string): string {
  return parent === '' ? name : `${parent}.${name}`;
}
