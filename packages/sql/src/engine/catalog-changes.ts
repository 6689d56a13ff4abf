/** Checks `CREATE TABLE` and `DROP TABLE`. Columns change what everybody reads, so they count as settings of the topic. */
import type { Admin } from '@odradek/client';
import { allows, findTopic } from '../catalog/topics.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import type { Column } from '../model/types.ts';
import type { Binder } from './binder.ts';
import type { Command } from './commands.ts';
import type { CatalogChange } from './messages.ts';

const fixedColumns = ['_partition', '_offset', '_timestamp', '_headers'];

export async function declaration(
  admin: Admin,
  binder: Binder,
  { path, columns: written, ifDeclared }: Extract<Command, { type: 'create table' }>,
): Promise<CatalogChange> {
  const topic = await alterableTopic(admin, path);
  const bound = await binder
    .bind(written.within('SELECT NULL::STRUCT', ''))
    .catch((error: unknown) => {
      if (!(error instanceof SqlError && error.code === sqlStates.syntaxError)) throw error;
      const message = `${error.message}. A column has a name and a type, and no constraint.`;
      throw new SqlError(error.code, message, error.position);
    });
  const type = bound.columns[0]?.type;
  const columns = type?.kind === 'struct' ? type.fields : [];
  checkColumns(columns);
  return { type: 'declare', topic, columns, ifDeclared };
}

export async function removal(
  admin: Admin,
  { path, ifMissing }: Extract<Command, { type: 'drop table' }>,
): Promise<CatalogChange | undefined> {
  try {
    return { type: 'drop', topic: await alterableTopic(admin, path), ifMissing };
  } catch (error) {
    const isMissing = error instanceof SqlError && error.code === sqlStates.unknownTable;
    if (isMissing && ifMissing === 'ignore') return undefined;
    throw error;
  }
}

async function alterableTopic(admin: Admin, path: readonly string[]): Promise<string> {
  const topic = await findTopic(admin, path);
  if (allows(topic, 'alter_configs')) return topic.name;
  throw new SqlError(
    sqlStates.notPermitted,
    `You may not declare the columns of ${topic.name}. That needs an ACL that allows AlterConfigs on the topic.`,
  );
}

function checkColumns(columns: readonly Column[]): void {
  const names = columns.map(({ name }) => name);
  const refuse = (message: string): never => {
    throw new SqlError(sqlStates.invalidStatement, message);
  };
  if (names.length === 0) refuse('A table needs at least one column.');
  const fixed = names.find((name) => fixedColumns.includes(name));
  if (fixed !== undefined) refuse(`Every table has the column ${fixed}. Leave it out.`);
  if (names.includes('_value') && names.some((name) => name !== '_value' && name !== '_key'))
    refuse(
      'The column _value is the whole value. Declare either that, or the fields of the value.',
    );
}
