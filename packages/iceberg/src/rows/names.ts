/** The names of columns. They are those of SQL's tables, except that Iceberg keeps `_partition` for itself. */
import type { Field } from '../format/schema.ts';

export const recordColumns = {
  key: '_key',
  partition: '_kafka_partition',
  offset: '_offset',
  timestamp: '_timestamp',
  headers: '_headers',
} as const;

/** The whole value, if it has no fields. */
export const VALUE = '_value';

/** Spark adds these to every table. */
const ofSpark = [
  '_partition',
  '_file',
  '_pos',
  '_deleted',
  '_spec_id',
  '_row_id',
  '_last_updated_sequence_number',
];

/** Whether a column at the top is not that of a field of the value. */
export function isRecordColumn(column: string): boolean {
  return column === VALUE || Object.values<string>(recordColumns).includes(column);
}

/** Engines ignore the case of names, so a second spelling gets an ending, as in SQL. */
export function columnNameFor(field: string, siblings: readonly Field[], isAtTop: boolean): string {
  const base = field.toWellFormed().replaceAll('\0', '_') || '_';
  const isTaken = (name: string): boolean =>
    siblings.some((each) => each.name.toLowerCase() === name) ||
    (isAtTop && (isRecordColumn(name) || ofSpark.includes(name)));
  let name = base;
  for (let ending = 1; isTaken(name.toLowerCase()); ending++) name = `${base}_${ending}`;
  return name;
}

/** Whether the path is that of the column, or of something in it. */
export function isWithin(path: string, column: string): boolean {
  return path.startsWith(column) && /^($|[.[])/.test(path.slice(column.length));
}

/** As in a `Misfit`: `lines[].price`. */
export function pathTo(parent: string, name: string): string {
  return parent === '' ? name : `${parent}.${name}`;
}
