/** What a broker concludes from its own measurements. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { AgreedTime } from './agreed-time.ts';
import { LinkRecord } from './link-record.ts';
import { LoadRecord, type LoadTotals } from './load-record.ts';

const DAY_MS = 86_400_000;

/** The cause after a round trip every 200 ms. */
function linkAfter(roundTripsMs: readonly number[]): string | undefined {
  const record = new LinkRecord(2);
  for (const [index, ms] of roundTripsMs.entries())
    record.answered(200 * index, { wholeMs: ms, networkMs: ms });
  return record.symptom(200 * roundTripsMs.length, 0)?.cause;
}

const times = (count: number, ms: number): number[] => Array.from({ length: count }, () => ms);

test('a link is slow if it is slower than it was, and not because it is long', () => {
  assert.equal(linkAfter([1, ...times(10, 150)]), 'slow-network');
  assert.equal(linkAfter(times(10, 150)), undefined);
  assert.equal(linkAfter(times(10, 600)), 'slow-network');
  assert.equal(linkAfter([1, ...times(3, 900), ...times(10, 1)]), undefined);
  assert.equal(linkAfter([1, ...times(10, 150), ...times(40, 1)]), undefined);
});

test('an outage that is over leaves no symptom', () => {
  const record = new LinkRecord(2);
  for (const atMs of [3000, 6000]) record.timedOut(atMs, 3000);
  assert.equal(record.symptom(6000, 6000)?.cause, 'no-connection');
  record.connected();
  assert.equal(record.symptom(6500, 0), undefined);
});

/** The cause after each of these seconds has added its figures. */
function loadAfter(seconds: readonly Partial<LoadTotals>[]): string | undefined {
  const record = new LoadRecord();
  const counts = { writeCount: 0, slowWriteCount: 0, writtenBytes: 0 };
  const totals = { atMs: 0, stalledMs: 0, cpuMs: 0, writeMs: 0, waitingMs: 0, ...counts };
  record.add({ ...totals });
  for (const second of seconds) {
    for (const [name, more] of Object.entries({ atMs: 1000, ...second }))
      totals[name as keyof LoadTotals] += more;
    record.add({ ...totals });
  }
  const symptom = record.symptom();
  return symptom !== undefined && symptom.level >= 1 ? symptom.cause : undefined;
}

const lasting = (second: Partial<LoadTotals>) => [second, second, second, second];

test('a broker that is slow because it does much work has no symptom', () => {
  assert.equal(loadAfter(lasting({ stalledMs: 800, cpuMs: 50 })), 'slow-processor');
  assert.equal(loadAfter(lasting({ stalledMs: 800, cpuMs: 400 })), undefined);
  assert.equal(loadAfter(lasting({ writeCount: 2, writeMs: 600 })), 'slow-disk');
  assert.equal(loadAfter(lasting({ writeCount: 2, writeMs: 600, writtenBytes: 5e7 })), undefined);
});

test('one long pause is no symptom, but a write that does not end is', () => {
  const pause = { atMs: 9000, stalledMs: 8500, writeCount: 1, slowWriteCount: 1, writeMs: 8500 };
  assert.equal(loadAfter([...lasting({ writeCount: 9, writeMs: 1 }), pause]), undefined);
  assert.equal(loadAfter(lasting({ waitingMs: 1000 })), 'slow-disk');
});

test('many short writes that block the event loop are a slow disk, not a slow processor', () => {
  assert.equal(loadAfter(lasting({ stalledMs: 800, writeCount: 30, writeMs: 780 })), 'slow-disk');
});

test('a clock that jumps is ignored at once, and followed when most clocks have jumped', () => {
  const time = new AgreedTime();
  for (const id of [2, 3]) time.heard(id, DAY_MS, 0);
  time.decide(DAY_MS + 900, 0);
  assert.equal(time.timeOf(DAY_MS + 1000, 100), DAY_MS + 1000);
  assert.equal(time.timeOf(9 * DAY_MS, 100), DAY_MS + 1000);
  time.decide(9 * DAY_MS, 200);
  assert.equal(time.timeOf(9 * DAY_MS, 200), DAY_MS + 200);
  time.heard(2, 9 * DAY_MS, 300);
  time.decide(9 * DAY_MS, 300);
  assert.equal(time.timeOf(9 * DAY_MS, 300), 9 * DAY_MS);
});

test('of two clocks that disagree neither wins, until the other broker has been gone for long', () => {
  const time = new AgreedTime();
  time.heard(2, DAY_MS, 0);
  time.decide(DAY_MS, 0);
  time.decide(9 * DAY_MS, 100);
  assert.deepEqual([time.isDisputed, time.timeOf(9 * DAY_MS, 100)], [true, DAY_MS + 100]);
  time.decide(9 * DAY_MS, 700_000);
  assert.deepEqual([time.isDisputed, time.timeOf(9 * DAY_MS, 700_000)], [false, 9 * DAY_MS]);
});
