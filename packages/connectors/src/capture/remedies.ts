/** The one answer to each change of a table: a snapshot, and a problem for what no snapshot can mend. */
import { isStruct } from '@odradek/connect';
import type { CaptureTask, ChangeLog } from './change-log.ts';
import { isIncluded } from './filters.ts';
import {
  keysRewritten,
  logGap,
  outboxGap,
  repeatedRows,
  snapshotNeeded,
  staleColumn,
  surplusRows,
  usedTopic,
} from './problems.ts';
import type { TableChange } from './table-model.ts';

export interface SnapshotRequest {
  readonly table: string;
  /** In SQL. */
  readonly condition?: string | undefined;
  /** By `odradek connect snapshot`. */
  readonly isAsked?: boolean | undefined;
  /** No reader has these rows yet. */
  readonly isFirst?: boolean | undefined;
  /** The table had another name. */
  readonly isRenamed?: boolean | undefined;
  /** A truncate event comes before the rows. */
  readonly empties?: boolean | undefined;
  /** These have other names or other values. If the key has one, the rows may come under other keys. */
  readonly newColumns?: readonly string[] | undefined;
}

interface Effect {
  /** What has happened, as a clause. */
  readonly cause: string;
  /** The rows that copies lack, or have in an older form. */
  readonly missing?: Omit<SnapshotRequest, 'table'>;
  /** Whether copies may have rows that the table has not: `all` are of another table. */
  readonly surplus?: 'some' | 'all';
}

/** The message of a problem has room for about so many. */
const NAMED_MAX = 30;

/** Returns the snapshot that mends the copies, if there is one. */
export function remedyFor(
  task: CaptureTask,
  { table, hasKey }: { readonly table: string; readonly hasKey: boolean },
  change: TableChange,
): SnapshotRequest | undefined {
  const { config } = task;
  if ('column' in change && !isIncluded(config, 'column', `${table}.${change.column}`))
    return undefined;
  const { cause, missing, surplus } = effectOf(table, change);
  if (change.type === 'column-generated') {
    const message = `${cause}, so events lack it and copies keep its old values`;
    task.setProblem(staleColumn(`${table}.${change.column}`), message);
    return undefined;
  }
  if (isOutbox(task)) {
    if ('column' in change || /^(key-|rebuilt)/.test(change.type)) return undefined;
    const message = `${cause}, so events that were inserted meanwhile may be missing or out of order`;
    task.setProblem(outboxGap(table), message);
    return missing?.isFirst && wantsRows(task) ? { table, ...missing } : undefined;
  }
  // Without a key, a snapshot doubles the rows of a copy, which is worse than some old values.
  const doubles = !hasKey && /^column-(filled|converted|rewritten)/.test(change.type);
  const reads = missing !== undefined && wantsRows(task) && !doubles;
  const empties = reads && surplus === 'all' && !config['skipped.operations'].includes('t');
  if (surplus !== undefined && !empties) reportSurplus(task, table, cause);
  else if (!reads && change.type !== 'listed')
    task.setProblem(snapshotNeeded(table), `${cause}, so copies lack rows or values`);
  if (!reads) return undefined;
  if (change.type === 'renamed' && isMerging(task))
    task.setProblem(
      repeatedRows(table),
      `${cause}. If the router had its rows under their former table's name, copies now have them twice`,
    );
  task.log.info(`taking a snapshot, because ${cause}`, { table });
  return { table, ...missing, empties };
}

function effectOf(table: string, change: TableChange): Effect {
  const column = 'column' in change ? `the column ${change.column} of ${table}` : '';
  const newColumns = 'column' in change ? [change.column] : [];
  const moved = { isFirst: true, isRenamed: true };
  switch (change.type) {
    case 'listed':
      return { cause: `${table} had existed before it was captured`, missing: { isFirst: true } };
    case 'renamed':
      return { cause: `a table was renamed to ${table}`, missing: moved };
    case 'returned':
      return {
        cause: `${table} was not captured for a time`,
        missing: { isFirst: true },
        surplus: 'some',
      };
    case 'replaced':
      return { cause: `another table has taken the name ${table}`, missing: moved, surplus: 'all' };
    case 'rebuilt':
      return { cause: `an online schema change has rebuilt ${table}`, missing: {} };
    case 'key-added':
      return { cause: `${table} has got a key`, missing: {} };
    case 'key-changed':
      return { cause: `the key of ${table} has other columns`, missing: {}, surplus: 'some' };
    case 'key-converted':
      return { cause: `the keys of ${table} have other names or types`, surplus: 'some' };
    case 'rows-added':
      return { cause: `${change.cause} (${table})`, missing: { condition: change.condition } };
    case 'rows-removed':
      return { cause: change.cause, surplus: 'some' };
    case 'column-renamed':
      return { cause: `${column} was renamed`, missing: { newColumns } };
    case 'column-replaced':
      return { cause: `${column} was dropped and added again`, missing: { newColumns } };
    case 'column-converted':
      return { cause: `${column} has another type`, missing: { newColumns } };
    case 'column-rewritten':
      return { cause: `${column} was rewritten`, missing: {} };
    case 'column-filled':
      return { cause: `${column} was added with values`, missing: {} };
    case 'column-generated':
      return { cause: `${column} is now generated` };
  }
}

export function wantsRows({ config }: Pick<CaptureTask, 'config'>): boolean {
  return !['no_data', 'never', 'schema_only'].includes(config['snapshot.mode']);
}

/** Whether a snapshot can stand in for changes that were left out. Without a key, it doubles rows. */
export function mendsBySnapshot(
  task: CaptureTask,
  { hasKey }: { readonly hasKey: boolean },
): boolean {
  const followsLog = task.config['snapshot.mode'] !== 'initial_only';
  return hasKey && followsLog && wantsRows(task) && !isOutbox(task);
}

export function reportSurplus(
  task: Pick<CaptureTask, 'setProblem'>,
  table: string,
  cause: string,
): void {
  task.setProblem(surplusRows(table), `${cause}, so copies may have rows that ${table} has not`);
}

/** After a truncate event, no copy has earlier rows. */
export function clearSurplus(task: Pick<CaptureTask, 'setProblem'>, table: string): void {
  task.setProblem(surplusRows(table), undefined);
  task.setProblem(keysRewritten(table), undefined);
}

/** Names the tables that were captured before a gap in the log, as a sentence after a space. */
export async function affectedTables({ states }: ChangeLog): Promise<string> {
  await states.load();
  const names = [...states].flatMap(([name, { presence }]) =>
    presence === 'dropped' || presence === 'absent' ? [] : name,
  );
  if (names.length === 0) return '';
  const rest = names.length > NAMED_MAX ? `, and ${names.length - NAMED_MAX} more` : '';
  return ` The gap is in these tables: ${names.sort().slice(0, NAMED_MAX).join(', ')}${rest}.`;
}

/** For a gap in the log, which a new snapshot of all tables follows. */
export function reportLostChanges(task: CaptureTask, cause: string, tables: string): void {
  const effect = isOutbox(task)
    ? 'Events that were deleted from the outbox in the gap are missing, and those still in it are sent again'
    : 'Rows that were deleted in the gap get no event, so copies may keep them';
  task.setProblem(logGap(), `a new snapshot was started, because ${cause}.${tables} ${effect}`);
}

/** A connector that has begun without offsets may be an earlier one under a new name. */
export async function watchUsedTopics(
  task: CaptureTask,
  step: 'begin' | 'continue',
): Promise<void> {
  const missed = wantsRows(task) ? 'deletes' : 'changes';
  await task.watchTopics?.(step, (topic, { value }) => {
    // Connectors may share the topics of heartbeats, transactions and schema changes.
    if (!isStruct(value) || !('op' in value)) return;
    task.setProblem(
      usedTopic(topic),
      `the connector began without offsets, and ${topic} had records already. If they are of this table, as after a failover, or after a connector was renamed or its offsets were deleted, the ${missed} in between may be missing`,
    );
  });
}

/** Its rows are events, which a snapshot would publish again. */
export function isOutbox({ properties }: CaptureTask): boolean {
  return Object.values(properties).some((value) => /(^|\.)EventRouter$/.test(value.trim()));
}

function isMerging({ properties }: CaptureTask): boolean {
  return Object.values(properties).some((value) =>
    /(^|\.)(ByLogicalTableRouter|ToLogicalTopicRouter)$/.test(value.trim()),
  );
}
