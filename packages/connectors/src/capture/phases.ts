/** The course of a change capture: a snapshot if one is due, and then the database's log. */
import { randomUUID } from 'node:crypto';
import { ConfigError, type Position, type SourceRecord } from '@odradek/connect';
import { eachUnlessSilent, unlessSilent } from '../tasks/silence.ts';
import type { Batch, CaptureTask, ChangeLog } from './change-log.ts';
import { HiddenColumns } from './hidden-columns.ts';
import { reportLosses } from './losses.ts';
import { snapshotNeeded } from './problems.ts';
import { affectedTables, reportLostChanges, watchUsedTopics } from './remedies.ts';
import { Scope } from './scope.ts';
import { SetAsideTables } from './set-aside.ts';
import { stream } from './streaming.ts';

export async function* capture(
  task: CaptureTask,
  log: ChangeLog,
): AsyncGenerator<readonly SourceRecord[]> {
  const sourcePartition = { server: task.config['topic.prefix'] };
  const stored = await task.offsetOf(sourcePartition);
  const scope = new Scope(task, log);
  let reached: Position = {};
  const setAside = new SetAsideTables(task, stored, {
    states: log.states,
    scope,
    onChange: () => task.advance(sourcePartition, { ...reached, ...setAside.state }),
  });
  for await (const batch of phases(task, log, { scope, setAside }, stored)) {
    // The registry and the topics remember a schema after a crash, so the next run must know it too.
    if (log.states.takeNewSchemas()) await task.storeOffsets?.();
    reached = batch.offset;
    const { records } = batch;
    const offset = { ...reached, ...setAside.state };
    const last = records.pop();
    if (last === undefined) task.advance(sourcePartition, offset);
    else records.push({ ...last, sourcePartition, sourceOffset: offset });
    yield records;
  }
}

async function* phases(
  task: CaptureTask,
  log: ChangeLog,
  { scope, setAside }: { readonly scope: Scope; readonly setAside: SetAsideTables },
  stored: Position | undefined,
): AsyncGenerator<Batch> {
  const mode = task.config['snapshot.mode'];
  // Debezium leaves `snapshot` in the offset until the first change.
  const isComplete =
    stored !== undefined && (!stored['snapshot'] || stored['snapshot_completed'] === true);
  if (mode === 'initial_only') {
    if (!isComplete) {
      const start = await unlessSilent(task, log.begin());
      await unlessSilent(task, scope.adopt('here'));
      // Without the log, the tables fit together only if one attempt reads them all.
      yield* eachUnlessSilent(task, snapshot(task, log, start, undefined));
    } else if ((stored['origin'] ?? log.origin) !== log.origin)
      throw new ConfigError(
        "the finished snapshot is of another server or database: reset the connector's offsets to take one of this",
      );
    return;
  }
  const resumed = stored && (await unlessSilent(task, log.resume(stored)));
  const lost = resumed !== undefined && 'lost' in resumed ? resumed.lost : undefined;
  if (lost !== undefined) acceptGap(task, lost, await unlessSilent(task, affectedTables(log)));
  const usable = resumed !== undefined && 'from' in resumed ? resumed.from : undefined;
  const isDue =
    mode === 'always' ||
    lost !== undefined ||
    (!isComplete && (mode === 'initial' || mode === 'when_needed'));
  const start = isDue || usable === undefined ? await unlessSilent(task, log.begin()) : usable;
  // The topics may be copies, which lack the last deletes that an earlier reader of the slot has confirmed.
  const isNew = stored === undefined && (isDue || log.followsEarlierReader !== true);
  await watchUsedTopics(task, isNew ? 'begin' : 'continue');
  const isKnown = await unlessSilent(task, scope.load(stored ?? {}));
  const interrupted = usable !== undefined && !isComplete ? stored?.['snapshot_id'] : undefined;
  const id = String(interrupted ?? randomUUID());
  if (start !== usable || !isKnown)
    await unlessSilent(task, scope.adopt(usable === undefined ? 'here' : 'earlier'));
  const hidden = new HiddenColumns(task, log);
  hidden.learn();
  // A repeated snapshot keeps the older offset: rows that were sent before may be deleted by now.
  const from = usable ?? start;
  // A whole snapshot answers the requests for single tables, but a resumed one leaves out tables.
  const { request = null } = stored ?? {};
  const answered = { ...scope.answered, ...(interrupted !== undefined && { request }) };
  const state = isDue ? answered : (stored ?? {});
  if (isDue)
    yield* eachUnlessSilent(task, snapshot(task, log, { ...from, ...state }, { id, hidden }));
  yield* stream(task, log, { scope, hidden, setAside }, { from, state });
}

/** Reads the tables that no attempt with this id has read. Keeps one batch back, to mark the last rows. */
async function* snapshot(
  task: CaptureTask,
  log: ChangeLog,
  offset: Position,
  attempt: { readonly id: string; readonly hidden: HiddenColumns } | undefined,
): AsyncGenerator<Batch> {
  const id = attempt?.id;
  const unfinished = { ...offset, snapshot: true, snapshot_id: id ?? null };
  const tables = log.snapshot(
    id === undefined ? id : (table) => log.states.get(table)?.readIn === id,
  );
  let records: SourceRecord[] = [];
  let latest: { snapshot: string } | undefined;
  /** The tables whose last rows are kept back. */
  const ended: string[] = [];
  function* flush(): Generator<Batch> {
    if (latest !== undefined && ended.length > 0) latest.snapshot = 'last_in_data_collection';
    yield { records, offset: unfinished };
    for (const table of ended.splice(0)) log.states.update(table, { readIn: id });
    records = [];
  }
  try {
    for await (const { events, source, preface = [], batches } of tables) {
      let mark = latest === undefined ? 'first' : 'first_in_data_collection';
      attempt?.hidden.checkSnapshot(events, undefined, false);
      events.states = log.states;
      task.setProblem(snapshotNeeded(events.table), undefined);
      records.push(...preface);
      for await (const { rows } of batches) {
        // The position is stored before the first row, so that a crash cannot skip that row's deletion.
        if (latest === undefined) yield { records: [], offset: unfinished };
        yield* flush();
        for (const row of rows) {
          latest = { ...source, snapshot: mark };
          records.push(events.read(row, latest));
          mark = 'true';
        }
        reportLosses(task, events);
      }
      ended.push(events.table);
    }
  } catch (error) {
    // Or else a table that is often rewritten would make each attempt read the one before it again.
    if (ended.length > 0) yield* flush();
    throw error;
  }
  if (latest !== undefined) latest.snapshot = 'last';
  yield { records, offset };
}

/** Throws unless the settings allow a new snapshot. */
function acceptGap(task: CaptureTask, cause: string, tables: string): void {
  const mode = task.config['snapshot.mode'];
  if (mode !== 'when_needed' && mode !== 'always') {
    throw new ConfigError(
      `changes are missing, because ${cause}.${tables} Set snapshot.mode=when_needed to take a new snapshot; it will not report rows that were deleted in the meantime`,
    );
  }
  reportLostChanges(task, cause, tables);
}
