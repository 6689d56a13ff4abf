/** Values that are change events, as Debezium defines them. */
import type { Column, SqlType } from '../model/types.ts';

/** Stands for a large value that an update has not changed, and that the database has left out. */
export const UNCHANGED = '__debezium_unavailable_value';

/** The columns of the captured table, or `undefined` for other values. */
export function changedColumns(type: SqlType): readonly Column[] | undefined {
  const fieldType = (name: string) =>
    type.kind === 'struct' ? type.fields.find((field) => field.name === name)?.type : undefined;
  const after = fieldType('after');
  const isEvent =
    fieldType('op')?.kind === 'varchar' && (fieldType('before') ?? fieldType('source'));
  return isEvent && after?.kind === 'struct' ? after.fields : undefined;
}
