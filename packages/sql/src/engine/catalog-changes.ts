/** Checks `CREATE TABLE` and `DROP TABLE`. Columns change what everybody reads, so they count as settings of the topic. */
import type { Admin, TopicDescription } from '@odradek/client';
import { declaredRow, foldCase } from '@odradek/records';
import { nearestName } from '@odradek/world/text';
import type { CatalogChange } from '../catalog/stored-catalog.ts';
import { describeTable, type TableSources } from '../catalog/table.ts';
import { allows, findTopic } from '../catalog/topics.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import type { Column } from '../model/types.ts';
import type { Table } from '../scan/table.ts';
import type { Binder } from './binder.ts';
import type { Command } from './commands.ts';

const fixedColumns = ['_partition', '_offset', '_timestamp', '_headers'];

interface CheckedChange {
  /** `undefined` if there is nothing to do. */
  readonly change: CatalogChange | undefined;
  readonly warnings: readonly string[];
}

export async function declaration(
  sources: TableSources,
  binder: Binder,
  { path, columns: written, ifDeclared }: Extract<Command, { type: 'create table' }>,
  database: string | undefined,
): Promise<CheckedChange> {
  const description = await alterableTopic(sources.client.admin(), path, database);
  if (sources.views.get(description.name)?.topicId === description.id)
    throw new SqlError(
      sqlStates.duplicateTable,
      `${description.name} is a view, whose query gives it its columns. Change that with CREATE OR REPLACE.`,
    );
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
  const found = await describeTable({ ...sources, declared: new Map() }, description);
  const change = { type: 'declare', topic: found.topic, columns, ifDeclared } as const;
  return { change, warnings: warningsAbout(columns, found) };
}

export async function removal(
  admin: Admin,
  { path, ifMissing }: Extract<Command, { type: 'drop table' }>,
  database: string | undefined,
): Promise<CheckedChange> {
  try {
    const { name: topic } = await alterableTopic(admin, path, database);
    return { change: { type: 'drop', topic, ifMissing }, warnings: [] };
  } catch (error) {
    const isMissing = error instanceof SqlError && error.code === sqlStates.unknownTable;
    if (isMissing && ifMissing === 'ignore') return { change: undefined, warnings: [] };
    throw error;
  }
}

async function alterableTopic(
  admin: Admin,
  path: readonly string[],
  database: string | undefined,
): Promise<TopicDescription> {
  const topic = await findTopic(admin, path, database);
  if (allows(topic, 'alter_configs')) return topic;
  throw new SqlError(
    sqlStates.notPermitted,
    `You may not declare the columns of ${topic.name}. That needs an ACL that allows AlterConfigs on the topic.`,
  );
}

/** A misspelled column would be null in every row. */
function warningsAbout(columns: readonly Column[], { topic, value: { type } }: Table): string[] {
  const found = declaredRow(type, columns) ?? (type.kind === 'struct' ? type.fields : []);
  const fields = found.map(({ name }) => name);
  return columns.flatMap(({ name }) => {
    const similar = nearestName(name, fields, 3);
    const isKnown =
      similar === undefined || foldCase(similar) === foldCase(name) || name.startsWith('_');
    return isKnown
      ? []
      : `No sampled record of ${topic} has a field ${name}. Did you mean ${similar}?`;
  });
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
