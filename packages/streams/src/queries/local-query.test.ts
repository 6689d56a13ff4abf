import assert from 'node:assert/strict';
import test from 'node:test';
import { serdes } from '@odradek/client/any-world';
import * as fc from 'fast-check';
import {
  type Query,
  SessionWindows,
  StreamsBuilder,
  TimeWindows,
  TopologyTestDriver,
} from '../index.ts';

const texts = { key: serdes.string, value: serdes.string };

/** Records are written `key=value@timestamp`; rows are returned as the values of their fields. */
function storesWith(records: string): (query: Query) => string[] {
  const builder = new StreamsBuilder();
  const stream = builder.stream('in', texts);
  const retentionMs = 100_000;
  stream.toTable({ store: 'table' });
  stream.toTable({ store: 'history', historyMs: 100 });
  stream
    .groupByKey()
    .windowedBy(new TimeWindows({ sizeMs: 10 }))
    .count({ store: 'windows', retentionMs });
  stream
    .groupByKey()
    .windowedBy(new SessionWindows({ gapMs: 5 }))
    .count({ store: 'sessions', retentionMs });
  const driver = new TopologyTestDriver(builder.build());
  for (const record of records.split(' ')) {
    const [key = '', value, time] = record.split(/[=@]/);
    driver
      .createInputTopic('in', texts)
      .pipeInput({ key, value: value || null, timestamp: Number(time) });
  }
  return (query) => driver.query(query).rows.map((row) => Object.values(row).join(' '));
}

test('windows and sessions are found for one key and for all, across segments', () => {
  const query = storesWith('b=x@1 a=x@2 a=x@6 a=x@25 a=x@70000');
  const windows = { type: 'windows', store: 'windows' } as const;
  assert.deepEqual(query({ ...windows, key: 'a', toMs: 20 }), ['a 0 2 6', 'a 20 1 25']);
  assert.deepEqual(query({ ...windows, limit: 3 }), ['a 0 2 6', 'a 20 1 25', 'a 70000 1 70000']);
  assert.deepEqual(query({ ...windows, fromMs: 1, toMs: 20 }), ['a 20 1 25']);
  const sessions = { type: 'sessions', store: 'sessions' } as const;
  assert.deepEqual(query({ ...sessions, key: 'a', fromMs: 6, toMs: 25 }), ['a 2 6 2', 'a 25 25 1']);
  assert.deepEqual(query({ ...sessions, toMs: 2 }), ['a 2 6 2', 'b 1 1 1']);
});

test('a versioned store has the value at a time, and all values of a period', () => {
  const query = storesWith('a=one@10 a=three@30 a=two@20 a=@40 a=five@50');
  const a = { store: 'history', key: 'a' };
  assert.deepEqual(query({ ...a, type: 'key' }), ['a five 50']);
  assert.deepEqual(query({ ...a, type: 'key', asOfMs: 25 }), ['a two 20']);
  assert.deepEqual(query({ ...a, type: 'key', asOfMs: 45 }), []);
  assert.deepEqual(query({ ...a, type: 'versions' }), [
    'a one 10 20',
    'a two 20 30',
    'a three 30 40',
    'a five 50',
  ]);
  assert.deepEqual(query({ ...a, type: 'versions', fromMs: 20, toMs: 29 }), ['a two 20 30']);
});

test('a query that cannot be answered says why', () => {
  const query = storesWith('a=x@1');
  const a = { type: 'key', store: 'table', key: 'a' } as const;
  const bound = (topic: string, offset: number) => [{ topic, partition: 0, offset }];
  assert.deepEqual(query({ ...a, bound: bound('in', 1) }), ['a x 1']);
  assert.throws(() => query({ ...a, bound: bound('in', 2) }), { reason: 'behind' });
  assert.throws(() => query({ ...a, bound: bound('other', 1) }), /must name in, not other/);
  assert.throws(() => query({ ...a, partitions: [1] }), { reason: 'unavailable' });
  assert.throws(() => query({ ...a, store: 'tabel' }), /those are: table, history/);
  assert.throws(() => query({ ...a, store: 'windows' }), /answers windows queries, not key/);
  assert.throws(() => query({ ...a, asOfMs: 1 }), /needs a versioned store/);
});

test('a range has the keys that filtering a sorted list gives', async () => {
  const bytes = { key: serdes.buffer, value: serdes.string };
  const key = fc
    .array(fc.constantFrom(0, 1, 255), { maxLength: 3 })
    .map((list) => Buffer.from(list));
  const end = fc.option(key, { nil: undefined, freq: 2 });
  const ranges = fc.record({
    from: end,
    to: end,
    prefix: end,
    isReversed: fc.boolean(),
    limit: fc.integer({ min: 1, max: 9 }),
  });
  const keyLists = fc.uniqueArray(key, { selector: (each) => each.toString('hex'), maxLength: 20 });
  const property = fc.property(keyLists, ranges, (keys, range) => {
    const builder = new StreamsBuilder();
    builder.table('in', { ...bytes, store: 'table' });
    using driver = new TopologyTestDriver(builder.build());
    driver.createInputTopic('in', bytes).pipeAll(keys.map((each) => ({ key: each, value: 'v' })));
    const { from, to, prefix = Buffer.alloc(0), isReversed, limit } = range;
    const expected = keys
      .filter(
        (each) =>
          each.compare(from ?? each) >= 0 &&
          each.compare(to ?? each) <= 0 &&
          each.indexOf(prefix) === 0,
      )
      .sort((a, b) => (isReversed ? b.compare(a) : a.compare(b)));
    const { rows, isTruncated } = driver.query({ type: 'range', store: 'table', ...range });
    assert.deepEqual(
      rows.map((row) => row.key),
      expected.slice(0, limit),
    );
    assert.equal(isTruncated, expected.length > limit);
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});
