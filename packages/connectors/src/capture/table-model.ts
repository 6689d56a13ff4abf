/** A table as change capture knows it, and the changes of it that give no events for its rows. */
import { isSameName } from './released-names.ts';

/** As many as a table of PostgreSQL can ever have. */
const DROPPED_MAX = 1600;

export interface TableModel {
  /** Stays the same through a rename. Empty where the log's statements tell of renames. */
  readonly id: string;
  /** If the log has the table only since it was added: changes each time that it is. */
  readonly membership?: string | undefined;
  /** Changes when the server writes all rows again. */
  readonly file?: string | undefined;
  /** Also the names that were dropped or renamed, because copies may still have them. */
  readonly columns: readonly ColumnModel[];
  /** The ids of the key's columns. A table that has lost its key still has the last one here. */
  readonly key: readonly string[];
  readonly partitions?: readonly PartitionModel[] | undefined;
}

export interface ColumnModel {
  readonly id: string;
  readonly name: string;
  /** Events have only the `logged` ones. A publication's column list withholds the others. */
  readonly status: 'logged' | 'generated' | 'withheld' | 'dropped';
  /** The same for types that hold the same values in the same form, whatever their limits. */
  readonly type: string;
  /** Values may be cut if one of these falls. */
  readonly limits?: readonly number[] | undefined;
  readonly charset?: string | undefined;
  /** Of an enum. */
  readonly labels?: readonly string[] | undefined;
  /** Changes with each change of the column's definition. */
  readonly version?: string | undefined;
  /** The rows that are older than the column have got a value in it. */
  readonly isFilled?: boolean | undefined;
}

export interface PartitionModel {
  /** Changes each time that it is attached. */
  readonly id: string;
  /** `UNLOGGED`, or empty after a truncation that the log has shown. */
  readonly file: string;
  /** These two are not stored. The condition is SQL. */
  readonly name?: string | undefined;
  readonly condition?: string | undefined;
}

export const UNLOGGED = 'u';

type ColumnChange = {
  readonly type: `column-${'renamed' | 'replaced' | 'converted' | 'rewritten' | 'filled' | 'generated'}`;
  readonly column: string;
};

export type TableChange =
  | ColumnChange
  /** An existing table is captured, because of the lists or because of its new name. */
  | { readonly type: 'listed' | 'renamed' }
  /** The log has lacked the table for a time. */
  | { readonly type: 'returned' }
  /** Another table has the name now. A rebuilt one has got its rows from the former. */
  | { readonly type: 'replaced' | 'rebuilt' }
  | { readonly type: 'key-added' | 'key-changed' }
  /** Keys were sent in a form that no earlier schema has, so the same rows have other bytes. */
  | { readonly type: 'key-converted' }
  | { readonly type: 'rows-added'; readonly cause: string; readonly condition?: string | undefined }
  | { readonly type: 'rows-removed'; readonly cause: string };

export function diff(before: TableModel, after: TableModel): readonly TableChange[] {
  if (before.id !== after.id) return [{ type: 'replaced' }];
  if (after.membership !== undefined && before.membership !== after.membership)
    return [{ type: 'returned' }];
  const isRewritten = before.file !== after.file;
  const ofColumns = after.columns.flatMap((column) => {
    const type = columnChange(before.columns, column, { isRewritten });
    return type === undefined ? [] : { type, column: column.name };
  });
  // A new type gives each partition a new file.
  const explainsFiles = after.columns.some(
    ({ id, version }) => before.columns.find((each) => each.id === id)?.version !== version,
  );
  return [
    ...ofColumns,
    ...keyChanges(before.key, after.key),
    ...partitionChanges(before.partitions ?? [], after.partitions ?? [], {
      explainsFiles: explainsFiles && isRewrittenWhole(before, after),
    }),
  ];
}

/** The model to store: what the catalog has now, and what it has forgotten. */
export function remembered(before: TableModel | undefined, after: TableModel): TableModel {
  const same = before?.id === after.id ? before : undefined;
  const gone = (same?.columns ?? []).filter(
    ({ name }) => !after.columns.some((each) => isSameName(name, each.name)),
  );
  return {
    ...after,
    columns: [...after.columns, ...gone.map(({ name }) => droppedColumn(name)).slice(-DROPPED_MAX)],
    key: after.key.length > 0 ? after.key : (same?.key ?? []),
    partitions: after.partitions?.map(({ id, file }) => ({ id, file })),
  };
}

export function droppedColumn(name: string): ColumnModel {
  return { id: '', name, status: 'dropped', type: '' };
}

function columnChange(
  columns: readonly ColumnModel[],
  now: ColumnModel,
  { isRewritten }: { readonly isRewritten: boolean },
): ColumnChange['type'] | undefined {
  const old = columns.find(({ id }) => id === now.id);
  const isNameReused = columns.some((each) => each !== old && isSameName(each.name, now.name));
  if (now.status === 'generated' && isNameReused) return 'column-generated';
  if (now.status !== 'logged') return undefined;
  if (old === undefined && isNameReused) return 'column-replaced';
  if (old === undefined) return now.isFilled || isRewritten ? 'column-filled' : undefined;
  if (!isSameName(old.name, now.name)) return 'column-renamed';
  if (old.status !== 'logged') return 'column-filled';
  if (old.type !== now.type || old.labels?.some((label) => !now.labels?.includes(label)))
    return 'column-converted';
  const isNarrower = old.limits?.some((limit, at) => (now.limits?.[at] ?? limit) < limit);
  return isNarrower || old.charset !== now.charset || (isRewritten && old.version !== now.version)
    ? 'column-rewritten'
    : undefined;
}

function keyChanges(before: readonly string[], after: readonly string[]): readonly TableChange[] {
  if (after.length === 0 || new Set(before).symmetricDifference(new Set(after)).size === 0)
    return [];
  return [{ type: before.length === 0 ? 'key-added' : 'key-changed' }];
}

function isRewrittenWhole(before: TableModel, after: TableModel): boolean {
  const files = new Set(before.partitions?.map(({ file }) => file));
  return (after.partitions ?? []).every(({ file }) => file === UNLOGGED || !files.has(file));
}

function partitionChanges(
  before: readonly PartitionModel[],
  after: readonly PartitionModel[],
  { explainsFiles }: { readonly explainsFiles: boolean },
): readonly TableChange[] {
  const files = new Map(before.map(({ id, file }) => [id, file]));
  const changes = after.flatMap(({ id, file, name, condition }): TableChange[] => {
    const old = files.get(id);
    files.delete(id);
    if (old === undefined)
      return [{ type: 'rows-added', cause: `the partition ${name} is new`, condition }];
    if (old === file || old === '' || file === UNLOGGED) return [];
    const cause = `the partition ${name} was ${old === UNLOGGED ? 'unlogged' : 'truncated, or rewritten as by VACUUM FULL'}`;
    const removed = { type: 'rows-removed', cause } as const;
    if (old === UNLOGGED) return [{ type: 'rows-added', cause, condition }, removed];
    return explainsFiles ? [] : [removed];
  });
  if (files.size === 0) return changes;
  return [...changes, { type: 'rows-removed', cause: 'a partition was detached or dropped' }];
}
