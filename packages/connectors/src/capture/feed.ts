/** Collects the records of a log's changes, and takes the signals out of them. */
import type { SourceRecord, Struct } from '@odradek/connect';
import type { CaptureTask } from './change-log.ts';
import type { HiddenColumns } from './hidden-columns.ts';
import { reportLosses } from './losses.ts';
import { reportPlaceholdersOf } from './placeholder.ts';
import { clearSurplus, reportSurplus, type SnapshotRequest } from './remedies.ts';
import type { SetAsideTables } from './set-aside.ts';
import type { Change, Row, TableEvents } from './table-events.ts';
import type { TableStates } from './table-states.ts';
import type { Transactions } from './transactions.ts';

interface FeedParts {
  readonly transactions?: Transactions | undefined;
  /** The signal table's rows are published only if the lists have it. */
  readonly publishesSignals: boolean;
  onSignal(row: Row): void;
  readonly hidden?: HiddenColumns;
  readonly setAside?: SetAsideTables;
  readonly states?: TableStates;
  waitMsMax(): number;
  snapshotOf?(table: string): SnapshotRequest | undefined;
}

export class Feed {
  readonly #task: Pick<CaptureTask, 'config' | 'setProblem'>;
  readonly #parts: FeedParts;
  readonly #signalTable: string | undefined;
  #records: SourceRecord[] = [];

  constructor(task: Pick<CaptureTask, 'config' | 'setProblem'>, parts: FeedParts) {
    this.#task = task;
    this.#parts = parts;
    this.#signalTable = task.config['signal.data.collection'] ?? undefined;
  }

  get isFull(): boolean {
    return this.#records.length >= this.#task.config['max.batch.size'];
  }

  /** How long the log may wait for changes before it yields. */
  readonly waitMsMax = (): number => this.#parts.waitMsMax();

  /** The snapshot that the table is waiting for, if any. */
  snapshotOf(table: string): SnapshotRequest | undefined {
    return this.#parts.snapshotOf?.(table);
  }

  /** `transactionId` is called only if transactions are reported. */
  change(events: TableEvents, change: Change, source: Struct, transactionId: () => string): void {
    const { table } = events;
    if (table === this.#signalTable) {
      if (change.op === 'c' && change.after !== undefined) this.#parts.onSignal(change.after);
      if (!this.#parts.publishesSignals) return;
    }
    if (events.states === undefined) {
      this.hidden?.follow(events, Number(source['ts_ms']));
      events.states = this.#parts.states;
    }
    const records = events.changed(change, source);
    const { setAside, transactions } = this.#parts;
    if (records.length > 0 && setAside?.has(table)) return setAside.leaveOut(table, records);
    reportLosses(this.#task, events);
    if (events.takeFirstPlaceholder()) reportPlaceholdersOf(this.#task, table);
    if (change.op === 't') this.#noteTruncated(table, { isSent: records.length > 0 });
    for (const record of records) {
      if (transactions === undefined || record.value === null) this.#records.push(record);
      else this.#records.push(...transactions.add(record, table, transactionId()));
    }
  }

  /** The log tells it of renames, in their order among the changes. */
  get hidden(): HiddenColumns | undefined {
    return this.#parts.hidden;
  }

  commit(): void {
    const end = this.#parts.transactions?.end();
    if (end !== undefined) this.#records.push(end);
  }

  add(record: SourceRecord): void {
    this.#records.push(record);
  }

  take(): SourceRecord[] {
    const records = this.#records;
    this.#records = [];
    return records;
  }

  #noteTruncated(table: string, { isSent }: { readonly isSent: boolean }): void {
    if (isSent) clearSurplus(this.#task, table);
    else
      reportSurplus(this.#task, table, `${table} was truncated, and skipped.operations hides that`);
  }
}
