/**
 * Random views on a real node equal their queries, although their workers are killed, stopped and added.
 * `ODRADEK_VIEW_ROUNDS` asks for more rounds, with more views.
 */
// Runs in a process of its own, since it counts and kills the children of its process.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, until } from '@odradek/world/testing';
import { isLongRun } from '@odradek/world/testing/run-length';
import type { Session } from '../model/session.ts';
import { SqlError } from '../model/sql-error.ts';
import { type Cell, columnsText } from '../model/types.ts';
import { rowsOf, testCluster } from '../testing/test-cluster.ts';
import { quickGroups } from '../testing/views.ts';
import { Dice } from './testing/dice.ts';
import { Oracle, sortedTexts } from './testing/oracle.ts';
import { randomQuery, referenceOf, type TestQuery } from './testing/random-query.ts';
import {
  columnsOfTopic,
  jsonOf,
  MARKER_KEY,
  partitionCounts,
  randomRecords,
  type TestRecord,
  topicNames,
} from './testing/random-records.ts';

type Cluster = Awaited<ReturnType<typeof testCluster>>;

interface View extends TestQuery {
  readonly name: string;
  /** Its columns, without those that a stream has as a topic. */
  readonly columns: string;
}

const FAULTS_PER_ROUND = isLongRun ? 4 : 2;
const RECORD_COUNT = 120;
const firstSeed = Number(process.env['ODRADEK_SEED'] ?? 1);
const roundCount = Number(process.env['ODRADEK_VIEW_ROUNDS'] ?? 1);
const singleRoundViewCount = isLongRun ? 8 : 4;
const viewCount = roundCount > 1 ? 20 : singleRoundViewCount;

for (let seed = firstSeed; seed < firstSeed + roundCount; seed++)
  test(`${viewCount} views survive kills and rebalances, from seed ${seed}`, () =>
    round(new Dice(seed)));

async function round(dice: Dice): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const folder = mkdtempSync(join(tmpdir(), 'odradek-views-kills-'));
  stack.defer(() => rmSync(folder, { recursive: true }));
  // Tombstones and old times must stay for the whole test.
  const cluster = await testCluster({
    ...quickGroups,
    'sql.views.worker.enable': 'false',
    'log.retention.ms': '-1',
  });
  stack.defer(() => cluster.stop());
  const oracle = stack.use(await Oracle.open(cluster.client));
  const session = await cluster.sessionWith({ views: { hasWorker: false } });
  for (const topic of topicNames)
    await rowsOf(
      session,
      `CREATE TABLE ${topic} (_key VARCHAR, ${columnsText(columnsOfTopic(topic))})`,
    );
  const views: View[] = [];
  for (let index = 0; index < viewCount; index++)
    views.push(await create(session, `view${index}`, randomQuery(dice, Date.now())));

  const start = (index: number) =>
    cluster.serviceWith({ views: { stateDirectory: join(folder, `${index}`) } });
  const workers = [start(0), start(1)];
  const records = randomRecords(dice, RECORD_COUNT);
  const partSize = RECORD_COUNT / FAULTS_PER_ROUND;
  for (let fault = 0; fault < FAULTS_PER_ROUND; fault++) {
    await until('both workers run', () => workerProcesses().length === workers.length);
    await untilCaughtUp(session);
    // The fault comes while the records are on their way through the stages.
    const sending = send(cluster, records.slice(fault * partSize, (fault + 1) * partSize));
    await sleep(dice.below(600));
    const index = dice.below(workers.length);
    // A short run has one fault of each kind.
    if (isLongRun ? dice.oneIn(3) : fault === 1) {
      await workers[index]?.stop();
      if (dice.oneIn(2)) rmSync(join(folder, `${index}`), { recursive: true });
      workers[index] = start(index);
    } else process.kill(dice.pick(workerProcesses()), 'SIGKILL');
    await sending;
  }
  await send(cluster, markers());
  await untilCaughtUp(session);
  for (const view of views) await compare(session, oracle, view, records);
}

/** A query whose rows are never final is tried as a plain table. */
async function create(session: Session, name: string, query: TestQuery): Promise<View> {
  const { kind, emitsOnClose, graceMs, partitionCount, key, timeZone } = query.options;
  const options = [
    `partitions = ${partitionCount}`,
    ...(graceMs === undefined ? [] : [`grace = '${graceMs / 1000} seconds'`]),
    ...key.map((column) => `key = '${column}'`),
  ];
  const statement = `CREATE ${kind === 'stream' ? 'STREAM' : 'MATERIALIZED VIEW'} ${name} WITH (${options.join()})
    AS ${query.text} ${emitsOnClose ? 'EMIT ON WINDOW CLOSE' : ''}`;
  try {
    await rowsOf(session, statement, { timeZone });
    return { ...query, name, columns: /^SELECT (.*?) FROM/.exec(query.text)?.[1] ?? '' };
  } catch (error) {
    if (!(error instanceof SqlError && /may change|no window|only once/.test(error.message)))
      throw error;
    return create(session, name, {
      ...query,
      options: { ...query.options, kind: 'table', emitsOnClose: false },
    });
  }
}

async function send({ client }: Cluster, records: readonly TestRecord[]): Promise<void> {
  await using producer = client.producer();
  for (const record of records) {
    const { topic, partition, key, timestampMs: timestamp } = record;
    await producer.send({ topic, partition, key, timestamp, value: jsonOf(record) });
    await sleep(20);
  }
}

/** They close all windows. */
function markers(): TestRecord[] {
  const value = [MARKER_KEY, null, null, Date.now() * 1000, null, null, null];
  return (['a', 'b'] as const).flatMap((topic) =>
    Array.from({ length: partitionCounts[topic] }, (_, partition) => ({
      ...{ topic, partition, value, key: null },
      ...{ offset: -1, timestampMs: Date.now() },
    })),
  );
}

function untilCaughtUp(session: Session): Promise<void> {
  return eventually(
    async () => {
      const behind = (await session.views()).filter(
        ({ state, counts }) => state !== 'running' || counts?.lag !== 0,
      );
      assert.deepEqual(
        behind.map(({ name, state, error }) => [name, state, error]),
        [],
      );
    },
    { timeoutMs: 120_000, pauseMs: 500 },
  );
}

async function compare(
  session: Session,
  oracle: Oracle,
  view: View,
  records: readonly TestRecord[],
): Promise<void> {
  const { timeZone, graceMs } = view.options;
  const status = (await session.views()).find(({ name }) => name === view.name);
  const lateCount = status?.counts?.lateCount ?? 0;
  const late: readonly (readonly Cell[])[] =
    graceMs === undefined || lateCount === 0
      ? []
      : await rowsOf(
          session,
          `SELECT concat_ws(' ', topic, "partition", "offset") FROM "${view.name}-rejected"`,
        );
  assert.equal(late.length, lateCount, 'each late record is counted and written once');
  const inTime = records.filter(
    ({ topic, partition, offset }) => !late.flat().includes(`${topic} ${partition} ${offset}`),
  );
  await eventually(
    async () => {
      const expected = sortedTexts(
        await oracle.answer(referenceOf(view, Date.now()), timeZone, inTime),
      );
      const rows = await rowsOf(session, `SELECT ${view.columns} FROM ${view.name}`, { timeZone });
      assert.deepEqual(sortedTexts(rows), expected, JSON.stringify(view));
    },
    { timeoutMs: 60_000, pauseMs: 500 },
  );
}

function workerProcesses(): number[] {
  return execFileSync('ps', ['-eo', 'pid=,ppid=,args='], { encoding: 'utf8' })
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .filter((words) => Number(words[1]) === process.pid && words.join().includes('view-process'))
    .map(([pid]) => Number(pid));
}
