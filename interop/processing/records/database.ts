/** Plays a history in a table of PostgreSQL. */
import { type Change, type Field, type History, type Value, type Write } from './model.ts';

const types = {
  int: 'integer',
  long: 'bigint',
  text: 'text',
  decimal: 'numeric(12, 2)',
  time: 'timestamp(6)',
};

const columnOf = ({ names, type }: Field): string => `${names[0]} ${types[type]}`;
const literalOf = (value: Value): string =>
  value === null ? 'NULL' : `'${value.replaceAll("'", "''")}'`;

export function creationOf(table: string, { newest }: History): string {
  return `CREATE TABLE ${table} (id integer PRIMARY KEY, ${newest.fields.map(columnOf).join(', ')})`;
}

export function migrationOf(table: string, change: Change): string {
  const alter = (action: string): string => `ALTER TABLE ${table} ${action}`;
  switch (change.type) {
    case 'add':
      return alter(`ADD ${columnOf(change.field)}`);
    case 'remove':
      return alter(`DROP ${change.field.names[0]}`);
    case 'widen':
      return alter(`ALTER ${change.field.names[0]} TYPE bigint`);
    case 'rename':
      return alter(`RENAME ${change.field.names[0]} TO ${change.name}`);
    case 'widen key':
      return alter('ALTER id TYPE bigint');
    default:
      throw new Error(`a database has no change "${change.type}"`);
  }
}

export function statementOf(table: string, { id, version, values }: Write): string {
  if (values === undefined) return `DELETE FROM ${table} WHERE id = ${id}`;
  const names = version.fields.map((field) => field.names[0]);
  const given = version.fields.map((field) => literalOf(values.get(field.id) ?? null));
  const updates = names.map((name) => `${name} = excluded.${name}`);
  return `INSERT INTO ${table} (id, ${names.join()}) VALUES (${id}, ${given.join()}) ON CONFLICT (id) DO UPDATE SET ${updates.join()}`;
}
