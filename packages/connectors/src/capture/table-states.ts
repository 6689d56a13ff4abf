/**
 * What a connector remembers of each table that it has ever captured. Each has a source partition of its
 * own, so it is stored with the offsets. See docs/internals/decisions/0051-a-state-for-each-table.md.
 */
import { ConfigError, type Position } from '@odradek/connect';
import type { CaptureTask } from './change-log.ts';
import type { HiddenState } from './hidden-columns.ts';
import type { SentKeys } from './key-schemas.ts';
import type { SnapshotRequest } from './remedies.ts';
import type { SentFields } from './sent-fields.ts';
import type { TableChange, TableModel } from './table-model.ts';

export const STATE_VERSION = 1;

export interface TableState {
  /** `absent` while it is not captured, and `dropped` when the log has shown that its name is free. */
  readonly presence: 'present' | 'absent' | 'dropped';
  /** As of the last review. */
  readonly model?: TableModel | undefined;
  /** Where the log ended when the first model was made. The catalog is ahead of the changes before that. */
  readonly learnedAt?: { readonly file: string; readonly pos: number } | undefined;
  /** The snapshots that a review has asked for. The main offset has the last revision that it has taken up. */
  readonly owed?: { readonly revision: number; readonly requests: readonly SnapshotRequest[] };
  /** The id of the last snapshot of all tables that has read this one to its end. */
  readonly readIn?: string | undefined;
  readonly fields?: SentFields;
  readonly keys?: SentKeys;
  /** Keys were sent in another form since the last review. Unlike other notes, a restart would not find this one again. */
  readonly hasConvertedKeys?: true | undefined;
  readonly hidden?: HiddenState | undefined;
  /** What the user may not select: a database, a table, and columns. */
  readonly denied?: readonly [db: string, table: string, selected: string] | undefined;
}

export class TableStates implements Iterable<[string, TableState]> {
  /** Whether the log has shown something that has to be reviewed before its offset is stored. */
  needsReview = false;
  readonly #task: Pick<CaptureTask, 'config' | 'advance' | 'storedOffsets'>;
  readonly #states = new Map<string, TableState>();
  readonly #noted = new Map<string, TableChange[]>();
  #hasNewSchemas = false;

  constructor(task: Pick<CaptureTask, 'config' | 'advance' | 'storedOffsets'>) {
    this.#task = task;
  }

  get size(): number {
    return this.#states.size;
  }

  async load(): Promise<void> {
    const server = this.#task.config['topic.prefix'];
    for (const { partition, offset } of await this.#task.storedOffsets()) {
      if (partition['server'] !== server || partition['part'] !== 'table') continue;
      checkVersion(offset);
      const table = String(partition['table']);
      const state: TableState = JSON.parse(String(offset['state']));
      this.#states.set(table, state);
      if (state.hasConvertedKeys) this.note(table, { type: 'key-converted' });
    }
  }

  get(table: string): TableState | undefined {
    return this.#states.get(table);
  }

  /** It is stored after the records that were yielded before. */
  update(table: string, changes: Partial<TableState>): void {
    const before = this.#states.get(table);
    const after: TableState = { presence: 'present', ...before, ...changes };
    const state = JSON.stringify(after);
    if (state === JSON.stringify(before)) return;
    this.#states.set(table, after);
    this.#hasNewSchemas ||= 'fields' in changes || 'keys' in changes;
    const partition = { server: this.#task.config['topic.prefix'], part: 'table', table };
    this.#task.advance(partition, { version: STATE_VERSION, state });
  }

  /** Whether the fields or keys of a table have changed since the last call. */
  takeNewSchemas(): boolean {
    const hasNew = this.#hasNewSchemas;
    this.#hasNewSchemas = false;
    return hasNew;
  }

  /** For a change that the log shows, and that the catalog may no longer show. */
  note(table: string, change: TableChange): void {
    this.#noted.set(table, [...(this.#noted.get(table) ?? []), change]);
    this.needsReview = true;
    if (change.type === 'key-converted') this.update(table, { hasConvertedKeys: true });
  }

  /** For notes that are taken, or whose rows a truncate event has removed. */
  forgetNotes(table: string): void {
    this.#noted.delete(table);
    if (this.get(table)?.hasConvertedKeys) this.update(table, { hasConvertedKeys: undefined });
  }

  takeNotes(): Map<string, TableChange[]> {
    const noted = new Map(this.#noted);
    for (const table of noted.keys()) this.forgetNotes(table);
    this.needsReview = false;
    return noted;
  }

  [Symbol.iterator](): MapIterator<[string, TableState]> {
    return this.#states.entries();
  }
}

export function checkVersion({ version }: Position): void {
  if (version !== STATE_VERSION)
    throw new ConfigError(
      `the connector's offsets have version ${version}, and this release knows ${STATE_VERSION}: run it on a newer release, or reset its offsets`,
    );
}
