import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { serdes } from '@odradek/client/any-world';
import * as fc from 'fast-check';
import {
  StreamsBuilder,
  TopologyError,
  TopologyTestDriver,
  versionedKeyValueStore,
} from '../index.ts';

const texts = { key: serdes.string, value: serdes.string };
const bytes = { key: serdes.buffer, value: serdes.buffer };

function driverWithTable(historyMs: number): TopologyTestDriver {
  const builder = new StreamsBuilder();
  builder.table('prices', { ...texts, store: 'kept', historyMs });
  return new TopologyTestDriver(builder.build());
}

interface Step {
  readonly key: string;
  readonly value: string | null;
  readonly timestamp: number;
}

const steps = fc
  .array(
    fc.record({
      key: fc.constantFrom('a', 'ab', 'b'),
      value: fc.option(fc.constantFrom('', '1', '2', '3')),
      timestamp: fc.nat(40),
    }),
    { maxLength: 60 },
  )
  .map((all) => all.filter((step, index) => !leavesNoTrace(step, all.slice(0, index))));

/** As in Java, a tombstone with the timestamp of the value that it deletes is not kept. */
function leavesNoTrace({ key, value, timestamp }: Step, earlier: readonly Step[]): boolean {
  return value === null && earlier.some((step) => step.key === key && step.timestamp === timestamp);
}

/** What a key had at a time, from all records: the last one with the latest time until then. */
function valueAt(records: readonly Step[], key: string, timestamp: number): string | null {
  let found: Step | undefined;
  for (const record of records) {
    if (record.key !== key || record.timestamp > timestamp) continue;
    if (found === undefined || record.timestamp >= found.timestamp) found = record;
  }
  return found?.value ?? null;
}

suite('a table with a history', () => {
  test('has the same rows after a restore from its compacted changelog', async () => {
    await fc.assert(
      fc.property(steps, fc.constantFrom(5, 100), (records, historyMs) => {
        using driver = driverWithTable(historyMs);
        driver.createInputTopic('prices', texts).pipeAll(records);
        const logged = driver.createOutputTopic('test-kept-changelog', texts).readAll();
        using restored = driverWithTable(historyMs);
        restored
          .createInputTopic('prices', texts)
          .pipeAll(
            logged.filter(({ key }, at) => at === logged.findLastIndex((each) => each.key === key)),
          );
        const rowsOf = (each: TopologyTestDriver) =>
          ['a', 'ab', 'b'].map((key) => each.getVersionedKeyValueStore('kept').get(key));
        assert.deepEqual(rowsOf(restored), rowsOf(driver));
      }),
      { seed: 1 },
    );
  });

  test('knows the value of each time, in whatever order records come', async () => {
    await fc.assert(
      fc.property(steps, (records) => {
        using driver = driverWithTable(100);
        driver.createInputTopic('prices', texts).pipeAll(records);
        const store = driver.getVersionedKeyValueStore<string, string>('kept');
        for (const key of ['a', 'ab', 'b']) {
          for (let timestamp = 0; timestamp <= 41; timestamp++) {
            assert.equal(store.getAsOf(key, timestamp), valueAt(records, key, timestamp));
          }
          assert.equal(store.get(key), valueAt(records, key, 41));
        }
      }),
      { seed: 1 },
    );
  });

  test('is the same again when it is read from its changelog', async () => {
    await fc.assert(
      fc.property(steps, (records) => {
        using first = driverWithTable(15);
        first.createInputTopic('prices', texts).pipeAll(records);
        using second = driverWithTable(15);
        second.restore('kept', first.createOutputTopic('test-kept-changelog', bytes).readAll());
        const [own, other] = [first, second].map((driver) =>
          driver.getVersionedKeyValueStore<string, string>('kept'),
        );
        for (let timestamp = 0; timestamp <= 41; timestamp++) {
          assert.equal(other?.getAsOf('a', timestamp), own?.getAsOf('a', timestamp));
        }
      }),
    );
  });

  test('drops what is older than its history, and finds there only what still holds', () => {
    using driver = driverWithTable(10);
    const input = driver.createInputTopic('prices', texts);
    input.pipeAll([
      { key: 'a', value: '1', timestamp: 1 },
      { key: 'b', value: '1', timestamp: 1 },
      { key: 'a', value: '2', timestamp: 20 },
      { key: 'a', value: 'late', timestamp: 9 },
    ]);
    const store = driver.getVersionedKeyValueStore<string, string>('kept');
    assert.equal(driver.droppedCount, 1);
    assert.deepEqual([store.getAsOf('a', 10), store.getAsOf('a', 9)], ['1', null]);
    assert.equal(store.getAsOf('b', 2), '1');
  });

  test('says what it cannot do', () => {
    const builder = new StreamsBuilder();
    const table = builder.table('prices', { ...texts, store: 'kept', historyMs: 10 });
    const stream = builder.stream('orders', texts);
    const join = (graceMs: number) => () =>
      stream.joinTable(table, (order, price) => order + price, { graceMs });
    assert.throws(
      join(11),
      (error) => error instanceof TopologyError && /11 ms/.test(error.message),
    );
    assert.doesNotThrow(join(10));
    assert.throws(() => table.suppress({ forMs: 1 }), /has a history/);
    assert.throws(
      () => versionedKeyValueStore({ ...texts, name: 'x', historyMs: -1 }),
      /historyMs/,
    );
  });
});

test('records of a stream wait for the table, also over a restart', () => {
  const builder = new StreamsBuilder();
  const prices = builder.table('prices', { ...texts, store: 'kept', historyMs: 10 });
  builder
    .stream('orders', texts)
    .leftJoinTable(prices, (order, price) => `${order} for ${price}`, {
      name: 'priced',
      graceMs: 5,
    })
    .to('priced', texts);
  const topology = builder.build();
  using first = new TopologyTestDriver(topology);
  first.createInputTopic('orders', texts).pipeInput({ key: 'tea', value: 'one', timestamp: 3 });
  first.createInputTopic('prices', texts).pipeInput({ key: 'tea', value: '2', timestamp: 2 });
  assert.equal(first.createOutputTopic('priced', texts).size, 0);
  using second = new TopologyTestDriver(topology);
  for (const store of ['kept', 'priced-Buffer']) {
    second.restore(store, first.createOutputTopic(`test-${store}-changelog`, bytes).readAll());
  }
  const orders = second.createInputTopic('orders', texts);
  orders.pipeInput({ key: 'tea', value: 'two', timestamp: 8 });
  orders.pipeInput({ key: 'tea', value: 'too late', timestamp: 2 });
  const written = second.createOutputTopic('priced', texts).readAll();
  assert.deepEqual(
    written.map(({ value, timestamp }) => [value, timestamp]),
    [
      ['one for 2', 3],
      ['too late for 2', 2],
    ],
  );
});
