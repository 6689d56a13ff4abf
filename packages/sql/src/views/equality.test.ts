/** A view equals its query, run once by DuckDB over the same records. `ODRADEK_VIEW_CASES` asks for more cases. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { isLongRun } from '@odradek/world/testing/run-length';
import { SqlError } from '../model/sql-error.ts';
import { hasHint, withHint } from '../postgres/hint.ts';
import { testCluster } from '../testing/test-cluster.ts';
import { cellWriter } from './expressions/cells.ts';
import { planLines, planWarnings } from './plan/explain.ts';
import { type Plan, type PlanOptions, parseStored, storedText } from './plan/plan.ts';
import { waitsForTime } from './plan/properties.ts';
import { at, relationsIn } from './plan/relation.ts';
import { Dice } from './testing/dice.ts';
import { Oracle, sortedTexts } from './testing/oracle.ts';
import { randomQuery, referenceOf, type TestQuery } from './testing/random-query.ts';
import { randomRecords, type TestRecord, TIME_INDEX } from './testing/random-records.ts';
import { END_MS, SimulatedView } from './testing/simulated-view.ts';

const firstSeed = Number(process.env['ODRADEK_SEED'] ?? 1);
const SHORT_CASE_COUNT = 30;
const caseCount = Number(process.env['ODRADEK_VIEW_CASES'] ?? (isLongRun ? 200 : SHORT_CASE_COUNT));

test(`${caseCount} random views equal their queries`, async (t) => {
  const cluster = await testCluster();
  t.after(() => cluster.stop());
  using oracle = await Oracle.open(cluster.client);
  const counts = { withRows: 0, withLate: 0, waiting: 0, forgetting: 0, lean: 0 };
  for (let seed = firstSeed; seed < firstSeed + caseCount; seed++) {
    const dice = new Dice(seed);
    const written = randomQuery(dice, END_MS);
    const query = seed % 2 === 0 ? { ...written, text: withHint(written.text) } : written;
    const records = randomRecords(dice, dice.pick([0, 20, 60, 60, 120, 120, 120, 160, 160, 300]));
    try {
      for (const kind of await check(oracle, query, records, dice)) counts[kind]++;
    } catch (error) {
      t.diagnostic(`ODRADEK_SEED=${seed}: ${JSON.stringify(query.options)}\n${query.text}`);
      throw error;
    }
    // A diagnostic would appear only at the end of the test, which takes half an hour as a proof.
    const doneCount = seed - firstSeed + 1;
    if (doneCount % 100 === 0) console.log(`${doneCount} of ${caseCount} views`);
  }
  t.diagnostic(JSON.stringify(counts));
  // The cases must not become trivial unnoticed.
  if (caseCount >= SHORT_CASE_COUNT)
    for (const [kind, count] of Object.entries(counts)) assert.ok(count > caseCount / 25, kind);
});

test('a subquery may compare now() with columns of the outer row', async (t) => {
  const cluster = await testCluster();
  t.after(() => cluster.stop());
  using oracle = await Oracle.open(cluster.client);
  const isDue = (seconds: string) =>
    `now() > TIMESTAMPTZ '2100-01-01T00:00:00Z' + to_seconds(${seconds})`;
  const conditions = [
    `EXISTS (FROM b WHERE b.k = a.k AND ${isDue('a.d + b.d')})`,
    `NOT EXISTS (FROM b WHERE b.k = a.k AND ${isDue('a.d')})`,
    `NOT EXISTS (FROM (SELECT (${isDue('d')})::INTEGER AS due FROM b) WHERE due = a.k)`,
    `s IN (SELECT s FROM b WHERE ${isDue('a.d - b.d')})`,
  ];
  const options: PlanOptions = {
    kind: 'table',
    emitsOnClose: false,
    key: [],
    timeZone: 'UTC',
    graceMs: undefined,
    partitionCount: undefined,
  };
  for (const [seed, condition] of conditions.entries()) {
    const dice = new Dice(seed);
    const text = `SELECT k, v FROM a WHERE ${condition}`;
    const kinds = await check(
      oracle,
      { text, reference: text, options },
      randomRecords(dice, 60),
      dice,
    );
    assert.ok(kinds.includes('withRows'), text);
  }
});

async function check(oracle: Oracle, query: TestQuery, records: readonly TestRecord[], dice: Dice) {
  const plan = await planOf(oracle, query);
  const { timeZone, output } = plan;
  const writers = output.columns.map(({ type }) => cellWriter(type, timeZone));
  const view = new SimulatedView(plan, dice);
  const compare = async (produced: readonly TestRecord[]): Promise<void> => {
    const late = new Set(
      view.rejections.map(({ topic, partition, offset }) => `${topic} ${partition} ${offset}`),
    );
    const isLate = ({ topic, partition, offset }: TestRecord) =>
      late.has(`${topic} ${partition} ${offset}`);
    assert.equal(late.size, view.rejections.length, 'no record is rejected twice');
    for (const record of produced.filter(isLate)) checkLate(plan, record, produced);
    const reference = referenceOf(query, view.latestMs);
    const expected = await oracle.answer(
      hasHint(query.text) ? withHint(reference) : reference,
      timeZone,
      produced.filter((each) => !isLate(each)),
    );
    const rows = view.rows.map((row) => row.map((value, index) => at(writers, index)(value)));
    assert.deepEqual(sortedTexts(rows), sortedTexts(expected), planLines(plan).join('\n'));
  };

  const isWaiting = waitsForTime(plan.relation);
  for (const [index, record] of records.entries()) {
    view.produce(record);
    for (let count = dice.below(4); count > 0; count--) view.step();
    if (isWaiting || index !== 30) continue;
    view.settle();
    await compare(records.slice(0, index + 1));
  }
  view.closeAll();
  await compare(records);
  view.checkKeptRows();
  if (relationsIn(plan.relation).some(({ op }) => op === 'clock')) {
    view.settle(dice.pick([10_000, 86_400_000, 89 * 86_400_000]));
    await compare(records);
  }

  // State that is not named at creation must end. Only a global result and rows without a time stay.
  const isForgetting =
    isWaiting &&
    ![...planWarnings(plan), ...planLines(plan)].some((line) =>
      /State grows|keeps its (result|last)|clock for/.test(line),
    );
  if (isForgetting) assert.equal(view.operatorEntryCount, 0, planLines(plan).join('\n'));
  const kinds = {
    withRows: view.rows.length > 0,
    withLate: view.rejections.length > 0,
    waiting: isWaiting,
    forgetting: isForgetting,
    lean: /"(panes|scanned|mergesRows|borrowsRows)"/.test(storedText(plan)),
  };
  return (Object.keys(kinds) as (keyof typeof kinds)[]).filter((kind) => kinds[kind]);
}

/** As it is stored. A query whose rows are never final is tried as a plain table. */
async function planOf(oracle: Oracle, { text, options }: TestQuery): Promise<Plan> {
  const plan = await oracle.plan(text, options).catch((error: unknown) => {
    if (!(error instanceof SqlError && /may change|no window|only once/.test(error.message)))
      throw error;
    return oracle.plan(text, { ...options, kind: 'table', emitsOnClose: false });
  });
  return parseStored(storedText(plan)) as Plan;
}

function checkLate(
  { graceMs = Infinity }: Plan,
  record: TestRecord,
  all: readonly TestRecord[],
): void {
  const timeOf = ({ value }: TestRecord) => Number(value?.[TIME_INDEX] ?? -Infinity);
  const earlier = all.filter(
    ({ topic, partition, offset }) =>
      topic === record.topic && partition === record.partition && offset < record.offset,
  );
  const times = earlier.map(timeOf).sort((a, b) => b - a);
  // One time that is far ahead of all others makes nothing late.
  const isStray = (times[0] ?? 0) - (times[1] ?? -Infinity) > 61_000_000;
  const behindMicros = (times[isStray ? 1 : 0] ?? -Infinity) - timeOf(record);
  assert.ok(
    timeOf(record) === -Infinity || behindMicros > graceMs * 1000,
    'only a record beyond the grace is late',
  );
}
