/** The course of a change capture: a snapshot if one is due, and then the database's log. */
import {
  ConfigError,
  type Position,
  type SourceRecord,
  type SourceTask,
  type Struct,
} from '@odradek/connect';
import type { Rows } from '../sql/columns.ts';
import { type CaptureConfig, refuseMasks } from './settings.ts';
import type { TableEvents } from './table-events.ts';

export interface ChangeLog {
  /** Why the log cannot be read from this offset, or undefined if it can. */
  whyLost(offset: Position): Promise<string | undefined>;
  /** Fixes what `snapshot` sees. Returns an offset from which the log has all later changes. */
  begin(): Promise<Position>;
  snapshot(): AsyncIterable<TableRows>;
  changes(from: Position): AsyncIterable<Batch>;
}

export interface TableRows {
  readonly events: TableEvents;
  readonly source: Struct;
  readonly batches: AsyncIterable<{ readonly rows: Rows }>;
}

export interface Batch {
  readonly records: SourceRecord[];
  /** Where to go on after them. */
  readonly offset: Position;
}

type Task = SourceTask<CaptureConfig>;

export async function* capture(
  task: Task,
  log: ChangeLog,
): AsyncGenerator<readonly SourceRecord[]> {
  refuseMasks(task.properties);
  const sourcePartition = { server: task.config['topic.prefix'] };
  for await (const { records, offset } of phases(task, log, await task.offsetOf(sourcePartition))) {
    const last = records.pop();
    if (last === undefined) task.advance(sourcePartition, offset);
    else records.push({ ...last, sourcePartition, sourceOffset: offset });
    yield records;
  }
}

async function* phases(
  task: Task,
  log: ChangeLog,
  stored: Position | undefined,
): AsyncGenerator<Batch> {
  const mode = task.config['snapshot.mode'];
  const isComplete = stored !== undefined && !stored['snapshot'];
  if (mode === 'initial_only') {
    if (!isComplete) yield* snapshot(log, await log.begin());
    return;
  }
  const lost = stored && (await log.whyLost(stored));
  if (lost !== undefined) {
    if (mode !== 'when_needed' && mode !== 'always') {
      throw new ConfigError(
        `changes are missing, because ${lost}. Set snapshot.mode=when_needed to take a new snapshot; it will not report rows that were deleted in the meantime`,
      );
    }
    task.log.warn(`taking a new snapshot, because ${lost}`);
  }
  const usable = lost === undefined ? stored : undefined;
  const isDue =
    mode === 'always' ||
    lost !== undefined ||
    (!isComplete && (mode === 'initial' || mode === 'when_needed'));
  const start = isDue || usable === undefined ? await log.begin() : usable;
  // A repeated snapshot keeps the older offset: rows that were sent before may be deleted by now.
  const { snapshot: _, ...from } = usable ?? start;
  if (isDue) yield* snapshot(log, from);
  else yield { records: [], offset: from };
  yield* log.changes(from);
}

/** Keeps one batch back, because the last rows are marked as such. */
async function* snapshot(log: ChangeLog, offset: Position): AsyncGenerator<Batch> {
  let records: SourceRecord[] = [];
  let latest: { snapshot: string } | undefined;
  for await (const { events, source, batches } of log.snapshot()) {
    let mark = latest === undefined ? 'first' : 'first_in_data_collection';
    for await (const { rows } of batches) {
      if (latest !== undefined && mark !== 'true') latest.snapshot = 'last_in_data_collection';
      yield { records, offset: { ...offset, snapshot: true } };
      records = [];
      for (const row of rows) {
        latest = { ...source, snapshot: mark };
        records.push(events.read(row, latest));
        mark = 'true';
      }
    }
  }
  if (latest !== undefined) latest.snapshot = 'last';
  yield { records, offset };
}
