/** Changes of a key's columns that only the catalog shows, and after which rows may come under other keys. */
import { isDeepStrictEqual } from 'node:util';
import type { CaptureTask } from './change-log.ts';
import { keysRewritten } from './problems.ts';
import { isOutbox, reportSurplus } from './remedies.ts';
import type { ColumnModel, TableModel } from './table-model.ts';
import type { TableState } from './table-states.ts';

/** The state has the model before `after`. */
export function reportKeyColumns(
  task: CaptureTask,
  table: string,
  { model: before, fields, keys }: Partial<TableState>,
  after: TableModel,
): void {
  const hasSentRows = fields !== undefined;
  if (!hasSentRows || before?.id !== after.id || isOutbox(task)) return;
  const chosen = task.config['message.key.columns'].find((each) => each.table(table));
  for (const now of after.columns) {
    // A column that has only now become part of the key is in no key that was sent.
    const isKey =
      chosen?.column(now.name) ?? (before.key.includes(now.id) && after.key.includes(now.id));
    const old = isKey ? before.columns.find(({ id }) => id === now.id) : undefined;
    // Another type is reported when the rows are sent with it.
    if (old?.type !== now.type) continue;
    const column = `the key column ${now.name} of ${table}`;
    const isRewritten = before.file !== after.file && old.version !== now.version;
    if (keys === undefined && (isRewritten || mayHaveOtherSchema(old, now)))
      reportSurplus(task, table, `${column} was changed before the connector had stored its type`);
    // A wider type and a USING clause leave the same catalog, and the log has neither.
    else if (isRewritten)
      task.setProblem(
        keysRewritten(table),
        `${column} was rewritten. If it has got other values, copies also have the rows under their former keys`,
      );
  }
}

/** The length of a text is not in the schema of a key. PostgreSQL gives a decimal more digits without a rewrite. */
function mayHaveOtherSchema(old: ColumnModel, now: ColumnModel): boolean {
  if (String(old.labels) !== String(now.labels)) return true;
  if (now.type.startsWith('numeric') && old.version !== now.version) return true;
  return /^(int|decimal)/.test(now.type) && !isDeepStrictEqual(old.limits, now.limits);
}
