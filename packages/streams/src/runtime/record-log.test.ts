import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { serdes } from '@odradek/client/any-world';
import type { World } from '@odradek/world';
import * as fc from 'fast-check';
import { z } from 'zod';
import {
  JoinWindows,
  type KStream,
  LocalDayWindows,
  SessionWindows,
  SlidingWindows,
  type StreamsBuilder,
  sessionStore,
  TimeWindows,
  windowStore,
} from '../index.ts';
import { playApplication, texts, topologyOf } from '../testing/application.ts';

type Texts = KStream<string | null, string | null>;
type Facts = Readonly<Record<string, unknown>>;

function logOf(t: TestContext, { report }: World): Facts[] {
  const lines: Facts[] = [];
  for (const level of ['warn', 'info'] as const)
    t.mock.method(report, level, (message: string, facts: Facts) => {
      lines.push({ level, message, ...facts });
    });
  return lines;
}

/** Each calls `take` for a record that it has used. None has a reason of its own to ignore one. */
const operators: Record<
  string,
  (stream: Texts, take: () => string, builder: StreamsBuilder) => unknown
> = {
  repartition: (stream, take) => stream.repartition(texts).foreach(() => void take()),
  table: (stream, take) =>
    stream
      .toTable(texts)
      .toStream()
      .foreach(() => void take()),
  'versioned table': (stream, take) =>
    stream
      .toTable({ ...texts, store: 'rows', historyMs: 5 })
      .toStream()
      .foreach(() => void take()),
  aggregate: (stream, take) => stream.groupByKey().aggregate(() => '', take, texts),
  ...Object.fromEntries(
    Object.entries({
      tumbling: new TimeWindows({ sizeMs: 5 }),
      sliding: new SlidingWindows({ differenceMs: 5 }),
      days: new LocalDayWindows({ timeZone: '-23:59' }),
    }).map(([name, windows]) => [
      name,
      (stream: Texts, take: () => string) =>
        stream
          .groupByKey()
          .windowedBy(windows)
          .aggregate(() => '', take, texts),
    ]),
  ),
  sessions: (stream, take) =>
    stream
      .groupByKey()
      .windowedBy(new SessionWindows({ gapMs: 2 }))
      .aggregate(
        () => '',
        take,
        () => '',
        texts,
      ),
  'regrouped table': (stream, take) =>
    stream
      .mapValues((value) => value ?? 'none')
      .toTable({ ...texts, store: 'rows', historyMs: 1e6 })
      .groupBy((value) => [value === 'none' ? null : value, value] as [string, string], texts)
      .aggregate(
        () => '',
        take,
        () => '',
        texts,
      ),
  'join with a table': (stream, take, builder) =>
    stream.joinTable(builder.table('other', { ...texts, store: 'rows', historyMs: 5 }), take),
  'join of streams': (stream, take, builder) =>
    stream.join(builder.stream('other', texts), take, new JoinWindows({ beforeMs: 1e6 })),
  pattern: (stream, take) => {
    const { matches } = stream.match((pattern) =>
      pattern('any')
        .where(() => true)
        .within({ minutes: 1 }),
    );
    matches.foreach(() => void take());
  },
  failing: (stream, take) => stream.foreach((value) => void (value!.length > 0 && take())),
};

const records = fc.array(
  fc.record({
    key: fc.constantFrom('a', 'a', 'b', null),
    value: fc.constantFrom('x', 'x', 'y', null),
    timeMs: fc.constantFrom(-1, 1, 2, 9, 20, 21, 100_000),
  }),
  { minLength: 40, maxLength: 40 },
);

for (const [name, define] of Object.entries(operators)) {
  test(`every record is used, or else counted and logged: ${name}`, (t) =>
    playApplication(async (app) => {
      const log = logOf(t, app.world);
      const [inputs = []] = await fc.sample(records, { numRuns: 1 });
      await app.write('other', 'a=old@0 b=old@0 a=new@15 b=new@15');
      const usedOffsets = new Set<number>();
      let offset = -1;
      const take = (): string => `${usedOffsets.add(offset).size}`;
      const timestamp = (record: { timestamp: number }): number => record.timestamp - 1;
      const topology = topologyOf((builder) =>
        define(builder.stream('in', { ...texts, timestamp }), take, builder),
      );
      await using streams = await app.start(topology, { onProcessingError: 'continue' });
      await using producer = app.client.producer();
      const counted = (): number =>
        streams
          .metrics()
          .reduce((sum, each) => sum + (each.name === 'dropped-records-total' ? each.value : 0), 0);
      for (const { key, value, timeMs } of inputs) {
        await app.caughtUp(streams);
        const before = counted();
        offset++;
        await producer.send({ topic: 'in', key, value, timestamp: timeMs + 1 });
        await app.until(() => usedOffsets.has(offset) || counted() > before);
      }
      await app.caughtUp(streams);
      const total = counted();
      await streams.close();
      const lines = log.filter(({ total }) => total !== undefined);
      const totals = new Map(
        lines.map((each) => [`${each['node']} ${each['reason']}`, each['total']]),
      );
      assert.ok(total > 0 && usedOffsets.size > 0);
      assert.equal(
        totals.values().reduce((sum: number, each) => sum + Number(each), 0),
        total,
      );
    }));
}

test('a flood of dropped records gets ever fewer lines, and the last has the total', (t) =>
  playApplication(async (app) => {
    const log = logOf(t, app.world);
    await using streams = await app.start(
      topologyOf((builder) => builder.stream('in', texts).groupByKey().count()),
    );
    await using producer = app.client.producer();
    for (let second = 0; second < 60; second++) {
      await producer.sendAll(Array.from({ length: 10 }, () => ({ topic: 'in', value: 'x' })));
      await app.world.clock.sleep(1000);
    }
    await streams.close();
    const lines = log.filter(({ reason }) => reason === 'null-key');
    assert.equal(lines.length, 4);
    assert.partialDeepStrictEqual(lines[0], { level: 'warn', record: 'in-0, offset 0' });
    assert.equal(lines[3]?.['total'], 600);
  }));

test('a store of a processor says that it has not kept an expired window', (t) =>
  playApplication(async (app) => {
    const log = logOf(t, app.world);
    const windows = windowStore({ name: 'windows', ...texts, retentionMs: 10 });
    const sessions = sessionStore({ name: 'sessions', ...texts, retentionMs: 10 });
    await app.write('in', 'a=x@1000000 a=x@1');
    await app.runThrough(
      topologyOf((builder) =>
        builder.stream('in', texts).process(
          (context) => ({
            process({ timestamp }) {
              context.store(windows).put('a', timestamp, 'x', timestamp);
              context.store(sessions).put({ key: 'a', startMs: timestamp, endMs: timestamp }, 'x');
            },
          }),
          { stores: [windows, sessions] },
        ),
      ),
    );
    const late = log.filter(({ reason }) => reason === 'late');
    assert.equal(late.map(({ node, total }) => [node, total]).join(), 'windows,1,sessions,1');
  }));

test('a global table says that it leaves out records without a key', (t) =>
  playApplication(async (app) => {
    const log = logOf(t, app.world);
    await app.client.producer().send({ topic: 'other', value: 'x' });
    await app.runThrough(topologyOf((builder) => builder.globalTable('other', texts)));
    assert.equal(log.find(({ reason }) => reason === 'null-key')?.['total'], 1);
  }));

for (const [unitMs, count] of [
  [1, 0],
  [1000, 1],
] as const) {
  test(`timestamps in units of ${unitMs} ms get ${count} warnings`, (t) =>
    playApplication(async (app) => {
      const log = logOf(t, app.world);
      await app.write('in', 'a=1600000000000 a=1600000001000 a=5000');
      const timestamp = ({ value }: { value: string | null }): number => Number(value) / unitMs;
      await app.runThrough(
        topologyOf((builder) => builder.stream('in', { ...texts, timestamp }).to('out')),
      );
      assert.equal(log.filter(({ message }) => /in seconds/.test(`${message}`)).length, count);
    }));
}

const wide = Object.fromEntries(Array.from({ length: 100 }, (_, index) => [`f${index}`, 1]));
const line = z.object({ tax: z.number().optional() });
const validator = z.object({
  ...Object.fromEntries(Object.keys(wide).map((name) => [name, z.number().optional()])),
  tax: z.number().optional(),
  lines: z.array(line).optional(),
});
const { serialize, deserialize } = serdes.json(validator);
const binary: typeof serdes.string = {
  serialize: (value, where) => Buffer.from(`!${serialize(value as never, where)}`),
  deserialize: (bytes, ...rest) => deserialize(bytes.subarray(1), ...rest) as never,
};
const many = Array.from({ length: 100 }, () => ({ tax: 1 }));
const places: Record<
  string,
  (stream: Texts, value: typeof serdes.string, builder: StreamsBuilder) => unknown
> = {
  table: (stream, value) => stream.toTable({ value, store: 'rows' }),
  repartition: (stream, value) => stream.repartition({ value }),
  windows: (stream, value) =>
    stream
      .groupByKey()
      .windowedBy(new TimeWindows({ sizeMs: 1000 }))
      .reduce((_, last) => last, { value }),
  'regrouped table': (stream, value) =>
    stream
      .toTable({ value: serdes.json<string>(), store: 'rows' })
      .groupBy((row, key) => [key, row], { ...texts, value })
      .count(),
};

for (const [what, usual, odd] of [
  ['with a name like another', { tax: 1 }, { tip: 1 }],
  ['at the end of a wide object', wide, { ...wide, tip: 1 }],
  ['at the start of a long array', { lines: many }, { lines: [{ tip: 1 }, ...many] }],
] as const) {
  test(`a field that a schema lacks is named wherever it is written: ${what}`, (t) =>
    playApplication(async (app) => {
      const log = logOf(t, app.world);
      await app.write('in', 'a=usual a=usual a=odd a=usual');
      for (const [place, define] of Object.entries(places))
        for (const [kind, serde] of Object.entries({ validator, binary })) {
          const topology = topologyOf((builder) => {
            const stream = builder
              .stream('in', texts)
              .mapValues((text) => (text === 'odd' ? odd : usual));
            define(stream as never, serde as never, builder);
          });
          log.length = 0;
          await app.runThrough(topology, { applicationId: `${place}-${kind}`.replace(' ', '-') });
          const changes = log.flatMap(({ change }) => change ?? []);
          assert.match(changes.join(), /^([\w.[\]]+\.tip is lost,?)+$/, `${place} ${kind}`);
        }
    }));
}
