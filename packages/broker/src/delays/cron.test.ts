/// <reference lib="esnext.temporal" />
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { Cron, CronError } from './cron.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 1440 * MINUTE_MS;

function timesOf(cron: Cron, fromMs: number, toMs: number): number[] {
  const times: number[] = [];
  for (let time = cron.after(fromMs); time < toMs; time = cron.after(time)) times.push(time);
  return times;
}

test('fields have lists, ranges, steps and names, and a day or a weekday is enough', () => {
  const next = (expression: string) =>
    new Date(new Cron(expression).after(Date.UTC(2027, 0, 1))).toISOString();
  assert.deepEqual(
    [
      '*/20 * * * * *',
      '30 9 * * MON-fri',
      '0 0 13 * 0',
      '0 0 * * 7',
      '5/30 1-3,7 * feb *',
      '0 0 29 2 *',
      '@monthly',
    ].map(next),
    [
      '2027-01-01T00:00:20',
      '2027-01-01T09:30:00',
      '2027-01-03T00:00:00',
      '2027-01-03T00:00:00',
      '2027-02-01T01:05:00',
      '2028-02-29T00:00:00',
      '2027-02-01T00:00:00',
    ].map((time) => `${time}.000Z`),
  );
  for (const wrong of [
    '',
    '* * * *',
    '60 * * * *',
    '*/0 * * * *',
    '5-1 * * * *',
    '0 0 L * *',
    '0 0 31 4 *',
  ])
    assert.throws(() => new Cron(wrong), CronError, wrong);
});

// Temporal's default is the same rule: a skipped time moves forward, and of a repeated one the first counts.
test('around changes of summer time, the times are those of Temporal', async () => {
  const zone = fc.constantFrom(
    'Europe/Prague',
    'America/New_York',
    'America/Santiago',
    'Australia/Lord_Howe',
  );
  const hours = fc.option(fc.uniqueArray(fc.constantFrom(0, 1, 2, 3, 23), { minLength: 1 }));
  const minutes = fc.uniqueArray(fc.constantFrom(0, 15, 30, 59), { minLength: 1 });
  const property = fc.property(
    zone,
    hours,
    minutes,
    fc.constantFrom(1, 7),
    (timeZone, hours, minutes, month) => {
      const start = Temporal.ZonedDateTime.from({ year: 2027, month, day: 1, timeZone });
      const change = start.getTimeZoneTransition('next') ?? start;
      const expected = new Set<number>();
      for (let days = -3; days <= 3; days++)
        for (const hour of hours ?? Array(24).keys())
          for (const minute of minutes) {
            const local = change.toPlainDate().add({ days }).toPlainDateTime({ hour, minute });
            const both = (['earlier', 'later'] as const).map((disambiguation) =>
              local.toZonedDateTime(timeZone, { disambiguation }),
            );
            const times = hours
              ? [local.toZonedDateTime(timeZone)]
              : both.filter((time) => time.toPlainDateTime().equals(local));
            for (const time of times) expected.add(time.epochMilliseconds);
          }
      const [fromMs, toMs] = [change.epochMilliseconds - DAY_MS, change.epochMilliseconds + DAY_MS];
      const cron = new Cron(`${minutes} ${hours ?? '*'} * * *`, timeZone);
      const wanted = [...expected]
        .filter((time) => time > fromMs && time < toMs)
        .sort((a, b) => a - b);
      assert.deepEqual(timesOf(cron, fromMs, toMs), wanted);
      // A broker that starts asks from any moment.
      for (
        let time = change.epochMilliseconds - 70 * MINUTE_MS;
        time < change.epochMilliseconds + 70 * MINUTE_MS;
        time += 20 * MINUTE_MS
      )
        assert.equal(cron.after(time), Math.min(...[...expected].filter((each) => each > time)));
    },
  );
  await fc.assert(property, { numRuns: 60 });
});
