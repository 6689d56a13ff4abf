/** Follows the log, and does between its batches what is due: signals, chunks, heartbeats, surveys. */
import { isDeepStrictEqual } from 'node:util';
import type { Position } from '@odradek/connect';
import { eachUnlessSilent, unlessSilent } from '../tasks/silence.ts';
import type { Batch, CaptureTask, ChangeLog } from './change-log.ts';
import { adoptEarlierKeys } from './earlier-keys.ts';
import { Feed } from './feed.ts';
import { tableFilterOf } from './filters.ts';
import { Heartbeats } from './heartbeats.ts';
import { IncrementalSnapshots, type SnapshotParts } from './incremental.ts';
import { snapshotNeeded } from './problems.ts';
import { SignalTopic } from './signal-topic.ts';
import { obeySignal } from './signals.ts';
import type { Row } from './table-events.ts';
import { Transactions } from './transactions.ts';

const SURVEY_MS = 10_000;
/** With very many tables, surveys are rarer: the pause is this many times their duration. */
const SURVEY_PAUSE_FACTOR = 20;

/** `state` is the stored offset, for what it has besides the position in the log. */
export async function* stream(
  task: CaptureTask,
  log: ChangeLog,
  parts: SnapshotParts,
  { from, state }: { readonly from: Position; readonly state: Position },
): AsyncGenerator<Batch> {
  const { config } = task;
  const { scope, hidden, setAside } = parts;
  const snapshots = new IncrementalSnapshots(task, log, parts, state);
  const heartbeats = new Heartbeats(task, log);
  const transactions = config['provide.transaction.metadata']
    ? new Transactions(config, state)
    : undefined;
  const signals: Row[] = [];
  const channels = config['signal.enabled.channels'];
  await using topic =
    channels.includes('kafka') && !task.isTrial ? new SignalTopic(task) : undefined;
  let surveyAt = 0;
  const feed = new Feed(task, {
    ...parts,
    transactions,
    publishesSignals: listsSignalTable(task, log),
    onSignal: (row) => channels.includes('source') && signals.push(row),
    states: log.states,
    snapshotOf: (table) => snapshots.pendingFor(table),
    waitMsMax: () =>
      Math.min(
        snapshots.waitMs,
        heartbeats.waitMs,
        topic?.waitMs ?? Infinity,
        Math.max(0, surveyAt - Date.now()),
      ),
  });
  const survey = async (): Promise<void> => {
    const startedAt = Date.now();
    for (const request of await scope.review()) snapshots.add(request);
    hidden.learn();
    surveyAt = Date.now() + Math.max(SURVEY_MS, (Date.now() - startedAt) * SURVEY_PAUSE_FACTOR);
  };
  reportHandover(task, state);
  for (const request of scope.unanswered(state)) snapshots.add(request);
  await survey();
  await adoptEarlierKeys(task, log, scope);

  const offsetAt = (position: Position): Position => ({
    ...position,
    ...scope.answered,
    ...snapshots.state,
    ...transactions?.state,
  });
  let latest = offsetAt(from);
  yield { records: [], offset: latest };
  for await (const position of eachUnlessSilent(task, log.changes(from, feed))) {
    signals.push(...(topic?.take() ?? []));
    // A signal may name a table that has just been created.
    if (signals.length > 0 || log.states.needsReview || Date.now() >= surveyAt)
      await unlessSilent(task, survey());
    for (const row of signals.splice(0)) obeySignal(task, snapshots, row);
    if (heartbeats.waitMs === 0) feed.add(await unlessSilent(task, heartbeats.beat()));
    const batch = { records: feed.take(), offset: offsetAt(position) };
    if (batch.records.length > 0 || !isDeepStrictEqual(batch.offset, latest)) yield batch;
    latest = batch.offset;
    topic?.confirm();
    for (const table of setAside.takeRefused()) snapshots.add({ table });
    if (snapshots.waitMs > 0) continue;
    for await (const records of eachUnlessSilent(task, snapshots.step())) {
      latest = offsetAt(position);
      yield { records, offset: latest };
    }
  }
}

function reportHandover(task: CaptureTask, state: Position): void {
  if (state['incremental_snapshot_collections'])
    task.setProblem(
      snapshotNeeded(),
      "Debezium's incremental snapshot was not finished, so copies may lack rows of its tables",
    );
}

function listsSignalTable({ config, properties }: CaptureTask, log: ChangeLog): boolean {
  const name = config['signal.data.collection'] ?? '';
  return tableFilterOf(log.spaceKind, properties)({ space: name.split('.')[0] ?? '', name });
}
