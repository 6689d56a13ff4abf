/** The search for the first difference, on logs with a known one, and the batches that fill gaps. */
import assert from 'node:assert/strict';
import test from 'node:test';
import {
  BatchBuilder,
  batchBaseOffset,
  batchLastOffset,
  batchRecordCount,
  Compression,
} from '@odradek/wire/records';
import { batchesIn } from '@odradek/wire/stored-batches';
import * as fc from 'fast-check';
import { type BatchLog, divergedOffsetOf } from './comparison.ts';
import { continuing, DamagedBatch, wholeBatches } from './copied-batches.ts';
import { batchesFrom } from './other-batches.ts';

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
    fc.property(cases, async ({ common, own, theirs, isCopy }) => {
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
    fc.property(fc.array(batch), fc.nat(), fc.nat(), async (kept, one, other) => {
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

test('equal records in other batches are no difference, unless batches must be kept', async () => {
  const cases = fc.record({
    common: sizes,
    own: sizes,
    theirs: sizes,
    more: fc.nat(3),
    isCompacted: fc.boolean(),
  });
  await fc.assert(
    fc.property(cases, async ({ common, own, theirs, more, isCompacted }) => {
      const fork = sum(common);
      const ownBatches = [...batchesOf('both', 0, common), ...batchesOf('own', fork, own)];
      const end = fork + sum(theirs) + more;
      const size = 1 + (sum(theirs) % 5);
      const read = async (offset: number): Promise<Buffer> => {
        const baseOffset = offset - (offset % size);
        const builder = new BatchBuilder({ baseOffset });
        for (let at = baseOffset; at < Math.min(end, baseOffset + size); at++) {
          const value = Buffer.from(`${at < fork ? 'both' : 'source'} ${at}`);
          builder.appendAt(at, { timestamp: 1, key: value, value, headers: [] });
        }
        return builder.build();
      };
      const logs = {
        own: logOf(ownBatches, 0, fork + sum(own)),
        source: { startOffset: 0, endOffset: end, read },
      };
      assert.equal(
        await divergedOffsetOf({ ...logs, isCopy: true, isCompacted }),
        own.length === 0 ? undefined : fork,
      );
    }),
  );
  const own = logOf(batchesOf('both', 0, [1, 1]), 0, 2);
  const source = logOf(batchesOf('both', 0, [2]), 0, 2);
  const how = { isCopy: true, isCompacted: false, keepsBatches: true };
  assert.equal(await divergedOffsetOf({ own, source, ...how }), 0);
});

test('a batch may lose its transactional bit at the source, but not change its producer', async () => {
  const logWith = (producerId: number, isTransactional: boolean): BatchLog => {
    const producer = { producerId, producerEpoch: 0, baseSequence: 0, isTransactional };
    const builder = new BatchBuilder({ producer });
    builder.append({ timestamp: 1, key: 'k', value: 'v' });
    return logOf([builder.build()], 0, 1);
  };
  const diverged = (own: BatchLog, source: BatchLog) =>
    divergedOffsetOf({ own, source, isCopy: true, isCompacted: true });
  assert.equal(await diverged(logWith(7, true), logWith(7, false)), undefined);
  assert.equal(await diverged(logWith(7, false), logWith(7, true)), 0);
  assert.equal(await diverged(logWith(7, true), logWith(8, true)), 0);
});

test("copying goes on from the middle of a source's batch, if that has the last local records", () => {
  const batchOf = (values: string, baseOffset = 0): Buffer => {
    const producer = {
      producerId: 7,
      producerEpoch: 1,
      baseSequence: 10 + baseOffset,
      isTransactional: true,
    };
    const builder = new BatchBuilder({ baseOffset, producer, compression: Compression.gzip });
    for (const value of values)
      builder.append({ timestamp: 1, key: null, value, headers: [{ key: 'h', value }] });
    return builder.build();
  };
  const end = { endOffset: 2, isCompacted: false, last: batchOf('b', 1) };
  const next = batchOf('e', 4);
  assert.deepEqual(
    batchesFrom(Buffer.concat([batchOf('abcd'), next]), end),
    Buffer.concat([batchOf('cd', 2), next]),
  );
  assert.equal(batchesFrom(batchOf('axcd'), end), undefined);
  assert.equal(batchesFrom(batchOf('ab'), end), undefined);
  const damaged = batchOf('abcd');
  damaged.writeInt32BE(0, 17);
  assert.throws(() => batchesFrom(damaged, end), DamagedBatch);
});

test('what is appended has no gap and no cut batch, and all whole batches with their bytes', async () => {
  await fc.assert(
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
