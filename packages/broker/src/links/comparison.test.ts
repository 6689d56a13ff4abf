/** The search for the first difference, on logs with a known one, and the batches that fill gaps. */
import assert from 'node:assert/strict';
import test from 'node:test';
import {
  BatchBuilder,
  batchBaseOffset,
  batchLastOffset,
  batchRecordCount,
} from '@odradek/wire/records';
import { batchesIn } from '@odradek/wire/stored-batches';
import fc from 'fast-check';
import { type BatchLog, divergedOffsetOf } from './comparison.ts';
import { continuing, wholeBatches } from './copied-batches.ts';

const sizes = fc.array(fc.integer({ min: 1, max: 4 }), { maxLength: 12 });
const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);
const endOf = (batch: Buffer): number => batchLastOffset(batch, 0) + 1;

function batchesOf(writer: string, fromOffset: number, counts: readonly number[]): Buffer[] {
  let offset = fromOffset;
  return counts.map((count) => {
    const builder = new BatchBuilder({ baseOffset: offset });
    for (const end = offset + count; offset < end; offset++) {
      const value = Buffer.from(`${writer} ${offset}`);
      builder.appendAt(offset, { timestamp: 1, key: value, value, headers: [] });
    }
    return builder.build();
  });
}

function logOf(batches: readonly Buffer[], startOffset: number, endOffset: number): BatchLog {
  const read = async (offset: number) =>
    Buffer.concat(batches.filter((batch) => endOf(batch) > offset).slice(0, 2));
  return { startOffset, endOffset, read };
}

test('two logs differ from where their writers do', async () => {
  const cases = fc.record({ common: sizes, own: sizes, theirs: sizes, isCopy: fc.boolean() });
  await fc.assert(
    fc.asyncProperty(cases, async ({ common, own, theirs, isCopy }) => {
      const fork = sum(common);
      const logWith = (writer: string, counts: readonly number[]) =>
        logOf(
          [...batchesOf('both', 0, common), ...batchesOf(writer, fork, counts)],
          0,
          fork + sum(counts),
        );
      const logs = { own: logWith('own', own), source: logWith('source', theirs) };
      assert.equal(
        await divergedOffsetOf({ ...logs, isCopy, isCompacted: false }),
        own.length === 0 ? undefined : fork,
      );
    }),
  );
});

test('a copy has not diverged because either side has compacted or deleted records', async () => {
  const batch = fc.record({
    count: fc.integer({ min: 1, max: 4 }),
    ...{ isOwn: fc.boolean(), isTheirs: fc.boolean() },
  });
  await fc.assert(
    fc.asyncProperty(fc.array(batch), fc.nat(), fc.nat(), async (kept, one, other) => {
      const counts = kept.map(({ count }) => count);
      const all = batchesOf('both', 0, counts);
      const end = sum(counts.slice(0, one % (counts.length + 1)));
      const own = all.filter((each, index) => kept[index]?.isOwn && endOf(each) <= end);
      const theirs = all.filter((_, index) => kept[index]?.isTheirs);
      const logs = {
        own: logOf(own, 0, end),
        source: logOf(theirs, other % (sum(counts) + 1), sum(counts)),
      };
      assert.equal(await divergedOffsetOf({ ...logs, isCopy: true, isCompacted: true }), undefined);
    }),
  );
});

test('what is appended has no gap and no cut batch, and all whole batches with their bytes', () => {
  fc.assert(
    fc.property(sizes, fc.array(fc.boolean()), fc.nat(30), (counts, isGone, cutBytes) => {
      const sent = batchesOf('source', 3, counts).filter((_, index) => isGone[index] !== true);
      const cut = batchesOf('source', 99, [1])[0]?.subarray(0, cutBytes) ?? Buffer.of();
      const appended = [
        ...batchesIn(continuing(wholeBatches(Buffer.concat([...sent, cut])), 0, 7)),
      ];
      assert.deepEqual(
        appended.map((each) => batchBaseOffset(each, 0)),
        [0, ...appended.map(endOf)].slice(0, -1),
      );
      for (const each of sent) each.writeInt32BE(7, 12);
      assert.deepEqual(
        appended.filter((each) => batchRecordCount(each, 0) > 0),
        sent,
      );
    }),
  );
});
