import assert from 'node:assert/strict';
import test from 'node:test';
import { TopologyTestDriver } from '@odradek/streams';
import { clicks, clickstreamTopology } from './topology.ts';

test('pages count at once, and a visit when it has ended', () => {
  using driver = new TopologyTestDriver(clickstreamTopology(), { idleTimeoutMs: 2000 });
  const input = driver.createInputTopic('clickstream.clicks', clicks);
  const rowsOf = (store: string): string[] =>
    driver
      .query<string, number>({ store, type: 'range' })
      .rows.map(({ key, value }) => `${key} ${value}`);
  for (const [minute, value] of ['/a', '/b', '/a', '/cart'].entries())
    input.pipeInput({ key: 'v1', value, timestamp: minute * 60_000 });
  assert.deepEqual(rowsOf('pages'), ['/a 2', '/b 1', '/cart 1']);
  assert.deepEqual(rowsOf('funnel'), []);

  driver.advanceWallClock(32 * 60_000);
  assert.deepEqual(rowsOf('funnel'), ['/cart 1', 'visits 1']);
  assert.deepEqual(rowsOf('also-viewed'), ['/a\t/b 1', '/b\t/a 1']);
});

test('a record without a value ends visits, even ahead of the clock, and is no visit itself', () => {
  using driver = new TopologyTestDriver(clickstreamTopology(), { idleTimeoutMs: 2000, nowMs: 0 });
  const input = driver.createInputTopic('clickstream.clicks', clicks);
  input.pipeInput({ key: 'v1', value: '/a', timestamp: 0 });
  for (const hour of [1, 2])
    input.pipeInput({ key: 'time', value: null, timestamp: hour * 3_600_000 });
  assert.equal(driver.query({ store: 'funnel', type: 'key', key: 'visits' }).rows[0]?.value, 1);
});
