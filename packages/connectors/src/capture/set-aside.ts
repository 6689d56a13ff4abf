/**
 * The tables whose schema the registry refuses. The log is one for all tables, so their changes cannot
 * wait in it. They are left out, and a snapshot is tried at intervals until its first rows are taken.
 */
import {
  isStruct,
  type Position,
  type SchemaRefusedError,
  type SourceRecord,
} from '@odradek/connect';
import type { CaptureTask } from './change-log.ts';
import { snapshotNeeded, tableSetAside } from './problems.ts';
import { mendsBySnapshot, reportSurplus } from './remedies.ts';
import type { Scope } from './scope.ts';
import { topicOf } from './table-events.ts';
import type { TableStates } from './table-states.ts';

const RETRY_MS = 10_000;
const RETRY_MS_MAX = 600_000;

interface Parts {
  readonly states: TableStates;
  readonly scope: Scope;
  /** Must put `state` into the offset of the last batch. */
  onChange(): void;
}

export class SetAsideTables {
  readonly #task: CaptureTask;
  readonly #parts: Parts;
  /** When each may be tried again. */
  readonly #retryAt = new Map<string, number>();
  /** Those whose snapshot has yet to be asked for, or to start again. */
  readonly #refused = new Set<string>();
  /** The pause doubles with each release: if only some rows are refused, each attempt sends the others again. */
  readonly #pausesMs = new Map<string, number>();

  /** `stored` is the main offset. */
  constructor(task: CaptureTask, stored: Position | undefined, parts: Parts) {
    this.#task = task;
    this.#parts = parts;
    const tables: readonly string[] = JSON.parse(String(stored?.['set_aside'] ?? '[]'));
    for (const table of tables) this.#add(table, 0);
    task.setProblems(
      tableSetAside,
      tables.map((table) => [table, messageOf(table, 'the registry has refused its schema')]),
    );
    task.onSchemaRefused?.((records, error) => this.#takeRefusal(records, error));
  }

  /**
   * For the main offset. A table's own state would not do: a crash in the middle of a commit can store
   * the position behind the changes that were left out, and not that state.
   */
  get state(): Position | undefined {
    if (this.#retryAt.size === 0) return undefined;
    return { set_aside: JSON.stringify([...this.#retryAt.keys()]) };
  }

  has(table: string): boolean {
    return this.#retryAt.has(table);
  }

  /** Zero for a table that is not set aside. */
  retryAt(table: string): number {
    return this.#retryAt.get(table) ?? 0;
  }

  /** Whether it was refused since the last `takeRefused`. */
  isNewlyRefused(table: string): boolean {
    return this.#refused.has(table);
  }

  /** Each needs a snapshot of all its rows, from the start. */
  takeRefused(): readonly string[] {
    const tables = [...this.#refused];
    this.#refused.clear();
    return tables;
  }

  /** A snapshot makes up for these events, unless they remove rows. */
  leaveOut(table: string, records: readonly SourceRecord[]): void {
    if (records.some(removesRows))
      reportSurplus(this.#task, table, `rows were removed from ${table} while it was set aside`);
  }

  /** Its changes are sent again from here on. */
  release(table: string): void {
    if (!this.#retryAt.delete(table)) return;
    this.#pausesMs.set(table, Math.min(2 * this.#pauseMsOf(table), RETRY_MS_MAX));
    this.#task.setProblem(tableSetAside(table), undefined);
    this.#parts.onChange();
  }

  /** For a table that can have no snapshot, because it is no longer captured. */
  abandon(table: string): void {
    if (!this.has(table)) return;
    this.#task.setProblem(
      snapshotNeeded(table),
      `${table} was set aside and is no longer captured, so copies lack its last changes`,
    );
    this.release(table);
  }

  /** If no snapshot can make up for the records, the task has to fail, so that the log keeps them. */
  #takeRefusal(records: readonly SourceRecord[], { reason }: SchemaRefusedError): boolean {
    const task = this.#task;
    const { states, scope, onChange } = this.#parts;
    // The names of several tables can give the same topic.
    const tables = [...states].flatMap(([table]) =>
      topicOf(task.config, table) === records[0]?.topic ? table : [],
    );
    const isMendable = (table: string): boolean =>
      this.has(table) || mendsBySnapshot(task, { hasKey: scope.hasKey(table) });
    if (tables.length === 0 || !tables.every(isMendable)) return false;
    for (const table of tables) {
      this.#add(table, Date.now() + this.#pauseMsOf(table));
      task.setProblem(tableSetAside(table), messageOf(table, reason));
      this.leaveOut(table, records);
    }
    onChange();
    return true;
  }

  #add(table: string, retryAt: number): void {
    this.#retryAt.set(table, retryAt);
    this.#refused.add(table);
  }

  #pauseMsOf(table: string): number {
    return this.#pausesMs.get(table) ?? RETRY_MS;
  }
}

function messageOf(table: string, reason: string): string {
  return `the changes of ${table} are left out, because ${reason}`;
}

function removesRows({ value }: SourceRecord): boolean {
  return !isStruct(value) || value['op'] === 'd' || value['op'] === 't';
}
