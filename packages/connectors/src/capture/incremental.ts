/**
 * Snapshots of single tables, in chunks between the batches of the log. A chunk is at least as new
 * as all changes before it, and the log brings all later ones, so the last event of each key is
 * right. That needs no writes to the database.
 */
import { DataError, type Position, type SourceRecord } from '@odradek/connect';
import type { CaptureTask, ChangeLog, Chunk } from './change-log.ts';
import type { HiddenColumns } from './hidden-columns.ts';
import type { KeyRange } from './key-range.ts';
import { reportLosses } from './losses.ts';
import {
  placeholderSent,
  repeatedRows,
  signalFailed,
  snapshotNeeded,
  snapshotWaits,
} from './problems.ts';
import { clearSurplus, reportSurplus, type SnapshotRequest } from './remedies.ts';
import type { Scope } from './scope.ts';
import type { SetAsideTables } from './set-aside.ts';

const BUSY_RETRY_MS = 50;
const BUSY_REPORT_MS = 30_000;
const FAILED_RETRY_MS = 10_000;

interface Request extends SnapshotRequest {
  isFirst?: boolean | undefined;
  isRenamed?: boolean | undefined;
  empties?: boolean | undefined;
  newColumns?: readonly string[] | undefined;
  range?: KeyRange | undefined;
}

export interface SnapshotParts {
  readonly scope: Scope;
  readonly hidden: HiddenColumns;
  readonly setAside: SetAsideTables;
}

export class IncrementalSnapshots {
  #isPaused = false;
  readonly #task: CaptureTask;
  readonly #log: ChangeLog;
  readonly #scope: Scope;
  readonly #hidden: HiddenColumns;
  readonly #setAside: SetAsideTables;
  /** At most one for each table and condition. */
  #requests: Request[];
  /** Changes from before a request must not follow its rows: DDL may have changed those without events. */
  readonly #ends = new WeakMap<Request, () => boolean>();
  #notBefore = 0;
  #busySince: number | undefined;

  constructor(
    task: CaptureTask,
    log: ChangeLog,
    { scope, hidden, setAside }: SnapshotParts,
    { pending, paused }: Position,
  ) {
    this.#task = task;
    this.#log = log;
    this.#scope = scope;
    this.#hidden = hidden;
    this.#setAside = setAside;
    this.#requests = typeof pending === 'string' ? JSON.parse(pending) : [];
    this.isPaused = paused === true;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  set isPaused(isPaused: boolean) {
    this.#isPaused = isPaused;
    // The time in which no snapshot could run does not count as waiting for the database.
    this.#busySince = undefined;
    const isShown = isPaused && this.#requests.length > 0;
    this.#task.setProblem(
      snapshotWaits(),
      isShown ? 'snapshots are paused until the signal resume-snapshot' : undefined,
    );
  }

  /** For the offset. */
  get state(): Position | undefined {
    if (this.#requests.length === 0) return undefined;
    return { pending: JSON.stringify(this.#requests), paused: this.isPaused };
  }

  /** The time until the next chunk is due. */
  get waitMs(): number {
    if (this.#requests.length === 0 || this.isPaused) return Number.POSITIVE_INFINITY;
    const dueAt = this.#requests.reduce(
      (first, { table }) => Math.min(first, this.#setAside.retryAt(table)),
      Number.POSITIVE_INFINITY,
    );
    return Math.max(0, Math.max(dueAt, this.#notBefore) - Date.now());
  }

  captured(matches: (table: string) => boolean): readonly string[] {
    return this.#scope.tables.map(({ name }) => name).filter(matches);
  }

  pendingFor(table: string): SnapshotRequest | undefined {
    const own = this.#requests.filter((each) => each.table === table);
    return own.find(({ isFirst }) => isFirst) ?? own[0];
  }

  /** A table that is being read starts again. */
  add(request: SnapshotRequest): void {
    const { table, condition } = request;
    if (this.#requests.length === 0) this.isPaused = false;
    const same = this.#requests.find(
      (each) => each.table === table && each.condition === condition,
    );
    if (same === undefined) this.#requests.push({ ...request });
    else {
      this.#ends.delete(same);
      same.range = undefined;
      same.isFirst ||= request.isFirst;
      same.isRenamed ||= request.isRenamed;
      same.empties ||= request.empties;
      same.newColumns = [...new Set([...(same.newColumns ?? []), ...(request.newColumns ?? [])])];
    }
  }

  /** A table that is set aside keeps its requests, since only a snapshot brings it back. */
  cancel(isNamed: (table: string) => boolean): void {
    const matches = (table: string): boolean => isNamed(table) && !this.#setAside.has(table);
    for (const { table } of this.#requests)
      if (matches(table)) this.#task.setProblem(snapshotWaits(table), undefined);
    this.#requests = this.#requests.filter(({ table }) => !matches(table));
    if (this.#requests.length === 0) this.isPaused = false;
    this.#notBefore = 0;
  }

  /** The records of the next chunk. `state` is right for the end of each batch. */
  async *step(): AsyncGenerator<SourceRecord[]> {
    const now = Date.now();
    const request = this.#requests.find(({ table }) => this.#setAside.retryAt(table) <= now);
    if (request === undefined) return;
    // It passes the tables that are set aside, and stays in front until it is complete.
    this.#requests.unshift(...this.#requests.splice(this.#requests.indexOf(request), 1));
    try {
      yield* this.#read(request);
    } catch (error) {
      this.#task.signal.throwIfAborted();
      // As in the log. Each retry would send the rows before this one again.
      if (error instanceof DataError) throw error;
      const reason = error instanceof Error ? error.message : error;
      this.#task.setProblem(
        snapshotWaits(request.table),
        `the snapshot of ${request.table} is retried: ${reason}`,
      );
      this.#postpone(FAILED_RETRY_MS);
    }
  }

  async *#read(request: Request): AsyncGenerator<SourceRecord[]> {
    const waits = snapshotWaits(request.table);
    const table = this.#scope.tables.find(({ name }) => name === request.table);
    if (table === undefined) {
      // Migrations drop and rename the tables that they have just changed.
      const message = `there is no snapshot of ${request.table}: it is not captured, or no longer exists`;
      this.#task.setProblem(waits, undefined);
      if (request.isAsked === true) this.#task.setProblem(signalFailed(), message);
      else this.#task.log.info(message);
      this.#requests.shift();
      this.#setAside.abandon(request.table);
      yield [];
      return;
    }
    const hasCaughtUp = this.#ends.get(request) ?? (await this.#log.markEnd());
    this.#ends.set(request, hasCaughtUp);
    const chunk = hasCaughtUp() ? await this.#log.chunk({ ...request, table }) : undefined;
    if (chunk === undefined) {
      this.#busySince ??= Date.now();
      if (Date.now() - this.#busySince > BUSY_REPORT_MS)
        this.#task.setProblem(
          waits,
          `the snapshot of ${table.name} waits for open transactions, or for earlier changes`,
        );
      this.#notBefore = Date.now() + BUSY_RETRY_MS;
      return;
    }
    this.#busySince = undefined;
    const [before, now] = [request.range?.order, chunk.rest?.order];
    if (before !== undefined && now !== undefined && before !== now)
      this.#task.log.warn('the key of a table has changed, so its snapshot starts again', {
        table: table.name,
      });
    this.#task.setProblem(waits, undefined);
    const source = { ...chunk.source, snapshot: 'incremental' };
    chunk.events.states = this.#log.states;
    const isStart = request.range === undefined;
    let records = isStart ? this.#begin(request, chunk) : [];
    for await (const { rows } of chunk.batches) {
      // Within the loop, so that an error ends the transaction of the batches.
      this.#hidden.checkSnapshot(chunk.events, table.oid, request.isRenamed === true);
      if (records.length > 0) yield records;
      records = rows.map((row) => chunk.events.read(row, source));
      reportLosses(this.#task, chunk.events);
    }
    request.range = chunk.rest;
    if (chunk.rest === undefined) this.#requests.shift();
    yield records;
    this.#conclude(request, { isStart });
  }

  /** After a chunk was yielded, it is known whether the converter has taken it. */
  #conclude(request: Request, { isStart }: { readonly isStart: boolean }): void {
    const { table, condition, range } = request;
    if (this.#setAside.isNewlyRefused(table)) return this.add(request);
    // This snapshot has all that was left out so far, so later changes can follow it.
    if (isStart && condition === undefined) this.#setAside.release(table);
    if (range === undefined) this.#task.log.info('the snapshot of a table is complete', { table });
  }

  /** Returns the truncate event, if there is one. */
  #begin(request: Request, { events, source }: Chunk): SourceRecord[] {
    const { table, condition, empties, newColumns = [] } = request;
    const task = this.#task;
    if (condition === undefined) task.setProblem(snapshotNeeded(table), undefined);
    if (request.isAsked === true) task.setProblem(placeholderSent(table), undefined);
    const records = empties === true ? [...events.changed({ op: 't' }, source)] : [];
    if (records.length > 0) clearSurplus(task, table);
    else if (events.hasKeyAmong(newColumns))
      reportSurplus(task, table, `a key column of ${table} was renamed or replaced`);
    else if (!events.hasKey && request.isFirst !== true)
      task.setProblem(
        repeatedRows(table),
        `${table} has no key, so copies get the rows of this snapshot beside those that they have`,
      );
    return records;
  }

  /** The other tables go first. */
  #postpone(ms: number): void {
    this.#requests.push(...this.#requests.splice(0, 1));
    this.#notBefore = Date.now() + ms;
  }
}
