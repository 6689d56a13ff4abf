import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serdes } from '@odradek/client/any-world';
import * as fc from 'fast-check';
import { LocalDayWindows, TopologyTestDriver, timeWindowed } from '../index.ts';
import { playApplication, texts, topologyOf } from '../testing/application.ts';

const HOUR_MS = 3_600_000;

interface Zoned {
  readonly epochMilliseconds: number;
  readonly year: number;
  startOfDay(): Zoned;
  add(duration: { hours: number }): Zoned;
  getTimeZoneTransition(direction: 'next'): Zoned | null;
}

/** Temporal computes the days independently. */
function zoned(timeMs: number, timeZone: string): Zoned {
  const { Instant } = Reflect.get(globalThis, 'Temporal');
  return Instant.fromEpochMilliseconds(timeMs).toZonedDateTimeISO(timeZone);
}

function dayOf(timeMs: number, timeZone: string): [startMs: number, endMs: number] {
  const startAt = (ms: number): number => zoned(ms, timeZone).startOfDay().epochMilliseconds;
  // Where the clocks go back across midnight, the new day has begun all the same.
  const starts = [-36, -24, -12, 0, 12, 24, 36].map((hours) => startAt(timeMs + hours * HOUR_MS));
  return [starts.findLast((ms) => ms <= timeMs) ?? 0, starts.find((ms) => ms > timeMs) ?? 0];
}

test('days are those of Temporal around every change of the clocks', async () => {
  const unusual =
    'Europe/Berlin America/Sao_Paulo America/Havana America/St_Johns Pacific/Apia Australia/Lord_Howe Antarctica/Vostok Africa/Monrovia';
  const others = await fc.sample(fc.constantFrom(...Intl.supportedValuesOf('timeZone')), {
    numRuns: 10,
  });
  for (const timeZone of [...unusual.split(' '), ...others]) {
    const windows = new LocalDayWindows({ timeZone });
    let at: Zoned | null = zoned(100 * HOUR_MS, timeZone);
    for (; at !== null && at.year < 2030; at = at.getTimeZoneTransition('next'))
      for (const shiftMs of [-24 * HOUR_MS, -1, 0, 24 * HOUR_MS]) {
        const timeMs: number = at.epochMilliseconds + shiftMs;
        const day = [windows.firstStartMs(timeMs), windows.endMsOf(timeMs)] as const;
        assert.deepEqual(day, dayOf(timeMs, timeZone), `${timeZone} at ${timeMs}`);
        assert.ok(day[1] - day[0] <= windows.sizeMs);
      }
  }
});

for (const [first, hours] of [
  ['2026-03-28T00:00+01:00', [24, 23, 24]],
  ['2026-10-24T00:00+02:00', [24, 25, 24]],
] as const)
  for (const how of ['suppress', 'on-window-close'])
    test(`${how} emits each day when it ends, from ${first}`, () => {
      const days = new LocalDayWindows({ timeZone: 'Europe/Berlin' });
      const topology = topologyOf((builder) => {
        const windowed = builder.stream('in', texts).groupByKey().windowedBy(days);
        const counts =
          how === 'suppress'
            ? windowed.count().suppress({ until: 'window-closes' })
            : windowed.emitStrategy('on-window-close').count();
        counts.toStream().to('out');
      });
      using driver = new TopologyTestDriver(topology);
      const input = driver.createInputTopic('in', texts);
      const key = timeWindowed(serdes.string, days);
      const output = driver.createOutputTopic('out', { key, value: serdes.long });
      const pipe = (timestamp: number) => input.pipeInput({ key: 'a', value: 'x', timestamp });
      const read = () => output.readAll().map((each) => [each.key, Number(each.value)]);
      let startMs = Date.parse(first);
      pipe(startMs);
      for (const count of hours) {
        const endMs = startMs + count * HOUR_MS;
        for (let hour = 2; hour <= count; hour++) pipe(startMs + hour * HOUR_MS - 1);
        assert.deepEqual(read(), []);
        pipe(endMs);
        pipe(endMs - 1);
        assert.deepEqual(read(), [[{ key: 'a', startMs, endMs }, count]]);
        startMs = endMs;
      }
      assert.equal(driver.droppedCount, hours.length);
    });

test('an unknown or missing zone is refused', () => {
  for (const timeZone of ['Europe/Berlim', undefined])
    assert.throws(() => new LocalDayWindows({ timeZone } as never), /must be a time zone/);
});

test('days survive a restart, and another zone is refused', () =>
  playApplication(async (app) => {
    const daily = (timeZone: string) =>
      topologyOf((builder) =>
        builder
          .stream('in', texts)
          .groupByKey()
          .windowedBy(new LocalDayWindows({ timeZone }))
          .count({ store: 'days' })
          .suppress({ until: 'window-closes', name: 'final' })
          .toStream()
          .map((count, { startMs, endMs }) => [`${(endMs - startMs) / HOUR_MS}`, `${count}`])
          .to('out', texts),
      );
    for (const time of ['25T00:00+02:00', '25T23:59+01:00', '26T00:00+01:00']) {
      await app.write('in', `a=x@${Date.parse(`2020-10-${time}`)}`);
      await app.runThrough(daily('Europe/Berlin'));
    }
    assert.equal(await app.read('out'), '25=2');
    const changes = await app.create(daily('Asia/Tokyo')).check();
    const misread = changes.filter(({ outcome }) => outcome === 'misread');
    assert.equal(misread.length, 2);
    for (const each of misread) assert.match(JSON.stringify(each), /Europe.Berlin.*Asia.Tokyo/);
  }));
