import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { serdes } from '@odradek/client/any-world';
import * as fc from 'fast-check';
import {
  type ErrorOptions,
  type KStream,
  keyValueStore,
  StreamsBuilder,
  TopologyTestDriver,
} from '../index.ts';

const texts = { key: serdes.string, value: serdes.string };

function drive(
  define: (input: KStream<string | null, number | null>) => void,
  options: ErrorOptions = {},
) {
  const builder = new StreamsBuilder();
  define(builder.stream('in', { key: serdes.string, value: serdes.json<number>() }));
  const driver = new TopologyTestDriver(builder.build(), options);
  const input = driver.createInputTopic('in', texts);
  return {
    driver,
    pipe: (key: string, value: unknown, timestamp = 0) =>
      input.pipeAll([{ key, value: `${value}`, timestamp }]),
    read: (topic: string) => driver.createOutputTopic(topic, texts).readAll(),
  };
}

suite('asynchronous operators', () => {
  test('limit the concurrency, call one key at a time, and keep the order', () =>
    fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.constantFrom(...'abcdef'), fc.nat(5)), { size: 'medium' }),
        async (records) => {
          const running = new Set<string | null>();
          const results: unknown[] = [];
          const lookUp = async (turns: number | null, key: string | null) => {
            assert.ok(!running.has(key) && running.add(key).size <= 3);
            for (let turn = 0; turn < turns!; turn++) await nextTurn();
            running.delete(key);
            return turns;
          };
          const { driver, pipe } = drive((input) =>
            input
              .mapAsync(lookUp, { concurrency: 3 })
              .filterAsync(async (turns) => turns !== 2, { concurrency: 1 })
              .foreach((turns, key) => results.push([key, turns])),
          );
          for (const [key, turns] of records) pipe(key, turns);
          await driver.settle();
          assert.deepEqual(
            results,
            records.filter(([, turns]) => turns !== 2),
          );
        },
      ),
      { seed: 1, numRuns: 30 },
    ));

  test('run calls together, and abort those that take too long', async () => {
    const signals: AbortSignal[] = [];
    const { driver, pipe } = drive((input) =>
      input.mapAsync((_value, _key, signal) => new Promise(() => signals.push(signal)), {
        timeoutMs: 50,
      }),
    );
    pipe('a', 1);
    pipe('b', 2);
    await nextTurn();
    assert.throws(() => driver.advanceWallClock(50), /in-0, offset 0: no result within 50 ms/);
    assert.deepEqual(
      signals.map(({ aborted }) => aborted),
      [true, true],
    );
  });

  test('fail with the last error once the retries are used up', async () => {
    let count = 0;
    const { driver, pipe } = drive((input) =>
      input.foreachAsync(async () => assert.fail(`attempt ${++count}`), { retries: 2 }),
    );
    pipe('a', 1);
    await assert.rejects(driver.settle(), /FOREACH.* in-0, offset 0: attempt 3/);
  });

  test('hold stream time back for the operators after them', async () => {
    const seen: string[] = [];
    const { driver, pipe } = drive((input) =>
      input
        .mapAsync(async (value) => value)
        .process((context) => {
          context.schedule({
            by: 'stream-time',
            everyMs: 100,
            startMs: 100,
            run: () => seen.push('tick'),
          });
          return { process: () => seen.push(`${context.streamTimeMs}`) };
        }),
    );
    for (const time of [10, 20, 100]) pipe('a', 1, time);
    await driver.settle();
    assert.deepEqual(seen, ['10', '20', '100', 'tick']);
  });
});

suite('error handlers', () => {
  const define: Parameters<typeof drive>[0] = (input) =>
    input.peek((value) => assert.notEqual(value, 0)).to('out', { ...texts, value: serdes.integer });

  test('send the input record to the dead-letter topic, from each stage', () => {
    const { driver, pipe, read } = drive(define, {
      deadLetterTopic: 'dead',
      onProductionError: 'continue',
    });
    for (const value of ['{', 0, 1.5, 2]) pipe('a', value);
    const letters = read('dead').map(({ value, headers }) => {
      const field = (name: string) =>
        String(headers.find(({ key }) => key === `__streams.errors.${name}`)?.value);
      assert.ok(field('stacktrace').includes(field('message')));
      return [value, ...['exception', 'topic', 'partition', 'offset'].map(field)].join(' ');
    });
    assert.deepEqual(letters, [
      '{ SyntaxError in 0 0',
      '0 AssertionError in 0 1',
      '1.5 RangeError in 0 2',
    ]);
    assert.deepEqual([read('out').length, driver.droppedCount], [1, 3]);
  });

  test('decide only about their own stage', () => {
    for (const value of ['{', 1.5]) {
      assert.throws(
        () => drive(define, { onProcessingError: 'continue' }).pipe('a', value),
        /in-0, offset 0/,
      );
    }
  });
});

test('an LRU store evicts the least recently used key, and logs that', () => {
  const recent = keyValueStore({ name: 'recent', ...texts, entriesMax: 2 });
  const { pipe, read } = drive((input) =>
    input.process(
      (context) => ({ process: ({ key }) => context.store(recent).putIfAbsent(key!, 'x') }),
      { stores: [recent] },
    ),
  );
  for (const key of 'abacd') pipe(key, 1);
  assert.equal(
    read('test-recent-changelog')
      .map(({ key, value }) => `${key}=${value}`)
      .join(' '),
    'a=x b=x c=x b=null d=x a=null',
  );
});
