import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { Message } from './message.ts';
import { Page } from './page.ts';

/** A timestamp for each offset that matches. */
const log = fc.array(fc.option(fc.nat(500), { freq: 2 }), { maxLength: 300, size: 'max' });

test('pages show each message once, and in the order of time if the logs have that order', async () => {
  const property = fc.property(
    fc.array(log, { maxLength: 4 }),
    fc.boolean(),
    fc.boolean(),
    (given, isBackward, isSorted) => {
      const logs = isSorted ? given.map((each) => each.toSorted((a, b) => a! - b!)) : given;
      const all = logs.map((times, partition) =>
        times.flatMap((timestamp, offset) =>
          timestamp === null
            ? []
            : { partition, offset, timestamp, key: null, value: null, headers: [] },
        ),
      );
      const seen: Message[] = [];
      let ranges = logs.map(({ length }, partition) => ({
        topic: 't',
        partition,
        start: 0,
        end: length,
      }));
      while (ranges.length > 0) {
        const page = new Page(ranges, isBackward ? 'backward' : 'forward');
        for (let windows = page.windows(); windows.length > 0; windows = page.windows()) {
          for (const { partition, start, end } of windows)
            page.add(all[partition]!.filter(({ offset }) => offset >= start && offset < end));
          page.advance(windows);
        }
        seen.push(...page.messages);
        const { next = {} } = page;
        ranges = ranges
          .filter(({ partition }) => partition in next)
          .map((each) => ({ ...each, [isBackward ? 'end' : 'start']: next[each.partition] }));
      }
      if (isBackward) seen.reverse();
      assert.deepEqual(
        logs.map((_, index) => seen.filter(({ partition }) => partition === index)),
        all,
      );
      if (isSorted)
        assert.deepEqual(
          seen,
          seen.toSorted((a, b) => a.timestamp - b.timestamp),
        );
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 60 });
});
