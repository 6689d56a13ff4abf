import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { LEASE_MS, SERVICES_STOP_MS } from '@odradek/wire/sites';
import { type AbortSignalLike, sleepOn } from '@odradek/world';
import { ManualClock } from '../../../log/src/testing/fixture.ts';
import type { Admin } from '../admin/admin.ts';
import type { SiteStatus } from '../admin/site.ts';
import { SiteWatch, type Tenure } from './site-watch.ts';

class SleepingClock extends ManualClock {
  override sleep(delayMs = 0, signal?: AbortSignalLike): Promise<void> {
    return sleepOn(this, delayMs, signal);
  }
}

const active: SiteStatus = { role: 'active', term: 0, leaseMs: LEASE_MS, pointAgeMs: 1000 };

async function stage() {
  const clock = new SleepingClock();
  const broker: { status: SiteStatus | undefined } = { status: active };
  const status = async () => broker.status ?? assert.fail('down');
  const watch = new SiteWatch(
    { site: { status, servers: async () => ['east:9092'] } } as unknown as Admin,
    clock,
  );
  const tenures: Tenure[] = [];
  void watch.whileActive(new AbortController().signal, async (tenure) => {
    tenures.push(tenure);
    await once(tenure.expired, 'abort');
  });
  const pass = async (ms: number): Promise<void> => {
    clock.pass(ms);
    await nextTurn();
  };
  await pass(0);
  return { clock, broker, tenures, first: tenures[0] ?? assert.fail('no run'), pass };
}

test('without a lease a service stops, has time to flush, and begins again with the next one', async () => {
  const { broker, tenures, first, pass } = await stage();
  broker.status = undefined;
  await pass(LEASE_MS + 1);
  assert.deepEqual([first.signal.aborted, first.writableMs()], [true, SERVICES_STOP_MS - 1]);
  await pass(SERVICES_STOP_MS);
  assert.ok(first.expired.aborted);
  broker.status = active;
  await pass(500);
  assert.deepEqual([tenures.length, first.writableMs()], [2, 0]);
});

test('a process that was paused may not write, even before a timer has fired', async () => {
  const { clock, first } = await stage();
  clock.pass(LEASE_MS + SERVICES_STOP_MS);
  assert.equal(first.writableMs(), 0);
});

test('one broker without a lease stops nothing, but a switchover does', async () => {
  const { broker, first, pass } = await stage();
  broker.status = { ...active, leaseMs: 0 };
  await pass(500);
  assert.ok(!first.signal.aborted);
  broker.status = { ...active, role: 'draining', leaseMs: 0 };
  for (const ms of [500, 1000]) await pass(ms);
  assert.deepEqual([first.signal.aborted, first.writableMs()], [true, SERVICES_STOP_MS - 1000]);
});

test('a new term leaves no time to flush, and has no standby to wait for', async () => {
  const { clock, broker, tenures, first, pass } = await stage();
  assert.deepEqual(
    [999, 1000].map((ageMs) => first.isAtStandby(clock.monotonicMs() - ageMs)),
    [false, true],
  );
  broker.status = { ...active, term: 1, pointAgeMs: undefined };
  await pass(500);
  assert.equal(first.writableMs(), 0);
  await pass(0);
  assert.ok(tenures[1]?.isAtStandby(clock.monotonicMs()));
});

test('only in a pair are the clients of a service kept at the site that gave the lease', async () => {
  const { broker, first, pass } = await stage();
  assert.deepEqual(first.clientOptions(), { bootstrapServers: ['east:9092'] });
  broker.status = { ...active, role: 'unpaired' };
  await pass(1000);
  assert.deepEqual(first.clientOptions(), {});
});
