import assert from 'node:assert/strict';
import test from 'node:test';
import { Drive, SimulatedDisk, SimulatedRandom } from '@odradek/sim';
import {
  batchBaseOffset,
  batchPositions,
  batchSize,
  ControlType,
  transactionMarkerBatch,
} from '@odradek/wire/records';
import * as fc from 'fast-check';
import { DamagedLog, type OffsetRange } from '../batches/damage.ts';
import type { LogConfig } from '../config.ts';
import { ErrorCode } from '../errors.ts';
import { offsetName } from '../file-names.ts';
import type { Log } from '../logs/log.ts';
import type { LogOptions } from '../options.ts';
import { writeSegmentList } from '../segment-list.ts';
import { listSetAside } from '../set-aside.ts';
import {
  batchOf,
  DIRECTORY,
  lastOffsetIn,
  openLog,
  produce,
  readAll,
  START_MS,
  testWorld,
} from '../testing/fixture.ts';
import type { Copy } from './repaired-segment.ts';
import { verifyLog } from './verify-directory.ts';

const END = 60;
const CLEAN = { cleanShutdown: true, recoveryPoint: END, highWatermark: END };
const KILLED = { cleanShutdown: false, recoveryPoint: 0, highWatermark: END };

interface Stored extends Copy {
  readonly path: string;
  readonly position: number;
}

/** A closed log of three epochs with 12 transactions of five offsets; every other one is aborted. */
async function closedLog(settings: Partial<LogConfig> = {}, world = testWorld()) {
  const config = { segmentBytes: 900, indexIntervalBytes: 200, ...settings };
  const log = openLog(world, config);
  const id = { producerId: 3, producerEpoch: 0 };
  for (let index = 0; index < 24; index++) {
    const leaderEpoch = 2 * (index >> 3) + 1;
    const producer = { ...id, baseSequence: 2 * index, isTransactional: true };
    const timestamp = START_MS + 10 * index;
    produce(
      log,
      batchOf({ count: 2, mark: index + 1, key: Buffer.from('k'), timestamp, producer }),
      leaderEpoch,
    );
    if (index % 2 === 0) continue;
    const type = index % 4 === 1 ? ControlType.abort : ControlType.commit;
    const marker = transactionMarkerBatch(
      { timestampMs: timestamp },
      { type, ...id, coordinatorEpoch: 0 },
    );
    log.append(Buffer.from(marker), { origin: 'coordinator', leaderEpoch });
    log.flushWrites();
  }
  const content = readAll(log);
  const aborted = log.abortedTransactions(0, END);
  const bases = log.segments.all.map(({ baseOffset }) => baseOffset);
  const stored = log.segments.all.flatMap(({ path }): Stored[] => {
    const bytes = Buffer.from(world.disk.readFile(path)!);
    return Array.from(batchPositions(bytes), (position) => {
      const batches = bytes.subarray(position, position + batchSize(bytes, position));
      return {
        path,
        position,
        batches,
        fromOffset: batchBaseOffset(batches, 0),
        toOffset: lastOffsetIn(batches) + 1,
      };
    });
  });
  await log.close({ clean: true });
  const copies = (range: OffsetRange): Stored[] =>
    stored.filter(
      ({ fromOffset, toOffset }) => toOffset > range.fromOffset && fromOffset < range.toOffset,
    );
  const write = (path: string, position: number, bytes: Uint8Array): void => {
    const file = world.disk.open(path, {});
    file.writeNow([bytes], position);
    file.close();
  };
  return {
    world,
    content,
    bases,
    stored,
    copies,
    write,
    open: (options: Partial<LogOptions> = CLEAN) => openLog(world, config, options),
    flip: ({ path, position, batches }: Stored, at: number, bit = 0) =>
      write(path, position + at, Uint8Array.of(batches[at]! ^ (1 << bit))),
    lose: (base: number, suffixes = ['log', 'index', 'timeindex', 'txnindex', 'snapshot']) => {
      for (const suffix of suffixes)
        world.disk.remove(`${DIRECTORY}/${offsetName(base)}.${suffix}`);
    },
    verified: async () => {
      const options = {
        ...CLEAN,
        name: '',
        directory: DIRECTORY,
        logStartOffset: 0,
        cleanedOffset: -1,
      };
      const findings = await Array.fromAsync(verifyLog(world.disk, options));
      return findings.flatMap((finding) => ('damage' in finding ? finding.damage.fromOffset : []));
    },
    assertRepairs: async (damaged: Log, { disk } = world) => {
      for (let round = 0; round < bases.length; round++) await damaged.integrity.repair(copies);
      assert.ok(readAll(damaged).equals(content));
      assert.deepEqual(damaged.abortedTransactions(0, END), aborted);
      assert.equal(damaged.lastStableOffset(END), END);
      assert.deepEqual(await checked(damaged), []);
      assert.equal(disk.status(`${DIRECTORY}/damaged-offsets`), undefined);
    },
  };
}

function known(log: Log): number[][] {
  return log.integrity.damages.map(({ fromOffset, toOffset }) => [fromOffset, toOffset]);
}

async function checked(log: Log): Promise<number[][]> {
  await log.integrity.check(async () => true);
  return known(log);
}

function readAt(log: Log, offset: number) {
  return log.read(offset, { bytesMax: 1, upTo: END, minOneBatch: true });
}

const anyBit = fc.record({
  index: fc.nat(35),
  at: fc.oneof(fc.nat(26), fc.nat(77)),
  bit: fc.nat(7),
});

test('a flipped bit costs one batch, whichever check finds it, and is repaired', async () => {
  const finders = fc.constantFrom('reader', 'seek', 'check');
  await fc.assert(
    fc.property(anyBit, finders, async ({ index, at, bit }, finder) => {
      const disk = await closedLog();
      const batch = disk.stored[index]!;
      disk.flip(batch, at, bit);
      assert.deepEqual(await disk.verified(), [batch.fromOffset]);
      const log = disk.open();
      assert.equal(log.endOffset, END);
      if (finder === 'reader') assert.equal(lastOffsetIn(readAll(log)) + 1, batch.fromOffset);
      if (finder === 'check') assert.equal((await checked(log)).length, 1);
      for (const other of disk.stored.toReversed()) {
        const { errorCode, records } = readAt(log, other.fromOffset);
        if (other === batch) assert.equal(errorCode, ErrorCode.CORRUPT_MESSAGE);
        else assert.deepEqual(records, other.batches);
      }
      assert.deepEqual(known(log), [[batch.fromOffset, batch.toOffset]]);
      await disk.assertRepairs(log);
    }),
    { seed: 1, numRuns: 150 },
  );
});

test('recovery keeps the committed batches behind a flipped bit', async () => {
  await fc.assert(
    fc.property(anyBit, async ({ index, at, bit }) => {
      const disk = await closedLog();
      const batch = disk.stored[index % 35]!;
      disk.flip(batch, at, bit);
      const log = disk.open(KILLED);
      assert.equal(log.endOffset, END);
      assert.deepEqual(known(log), [[batch.fromOffset, batch.toOffset]]);
      assert.ok(log.integrity.hidesAborts(0));
      await disk.assertRepairs(log);
    }),
    { seed: 2, numRuns: 100 },
  );
});

test('recovery cuts at a sector that was never written, and keeps the rest aside', async () => {
  const disk = await closedLog();
  disk.write(disk.stored[0]!.path, 0, Buffer.alloc(512));
  assert.equal(disk.open(KILLED).endOffset, 0);
  assert.deepEqual(
    listSetAside(disk.world.disk, 'data').map(({ bytes }) => bytes),
    [disk.content.length],
  );
});

test('recovery does not learn a damaged epoch at the end of a segment or of the log', async () => {
  const disk = await closedLog();
  const last = disk.stored.find(({ toOffset }) => toOffset === disk.bases[1])!;
  disk.flip(last, 14);
  disk.flip(disk.stored.at(-1)!, 14);
  disk.world.disk.remove(`${DIRECTORY}/leader-epoch-checkpoint`);
  const log = disk.open({ ...KILLED, leaderEpoch: 5 });
  assert.deepEqual(known(log), [[last.fromOffset, last.toOffset]]);
  assert.deepEqual([log.latestEpoch, log.endOffset], [5, END - 1]);
});

test('a log that must be whole is not cut at a damaged last batch', async () => {
  const disk = await closedLog();
  disk.flip(disk.stored.at(-1)!, 70);
  assert.throws(() => disk.open({ mustBeWhole: true }), DamagedLog);
  assert.throws(
    () => disk.open({ mustBeWhole: true }),
    /offsets from 59 on: a batch has a wrong checksum/,
  );
});

for (const cleanupCompact of [false, true]) {
  test(`any lost segment of a ${cleanupCompact ? 'compacted' : 'plain'} log is missed, also after a restart`, async () => {
    for (const [index, base] of (await closedLog()).bases.entries()) {
      const disk = await closedLog({ cleanupCompact });
      disk.lose(base, cleanupCompact ? ['log'] : undefined);
      assert.deepEqual(await disk.verified(), [base]);
      await disk.open().close({ clean: true });
      const log = disk.open();
      assert.deepEqual([log.logStartOffset, log.endOffset], [0, END]);
      assert.equal(readAt(log, base).errorCode, ErrorCode.CORRUPT_MESSAGE);
      assert.deepEqual(known(log), [[base, disk.bases[index + 1] ?? END]]);
      await disk.assertRepairs(log);
    }
  });
}

test('a lost first segment comes back although the log starts within a batch', async () => {
  const disk = await closedLog();
  disk.lose(0);
  const log = disk.open({ ...CLEAN, logStartOffset: 1 });
  await disk.assertRepairs(log);
  assert.equal(log.logStartOffset, 1);
});

test('of two segments that are deleted under a running log, the open one is restored', async () => {
  const disk = await closedLog();
  const log = disk.open();
  readAt(log, 0);
  disk.lose(0, ['log']);
  disk.lose(disk.bases[2]!);
  assert.deepEqual(await checked(log), [disk.bases.slice(2, 4)]);
  await disk.assertRepairs(log);
});

test('offsets without a copy stay missing, also after a crash', async () => {
  const disk = await closedLog();
  for (const batch of disk.stored.slice(3, 6)) disk.flip(batch, 70);
  const log = disk.open();
  assert.deepEqual(await checked(log), [[5, 10]]);
  await log.integrity.repair((damage) => disk.copies(damage).toSpliced(1, 1));
  await log.close({ clean: false });
  const again = disk.open(KILLED);
  assert.deepEqual(known(again), [[7, 9]]);
  await disk.assertRepairs(again);
});

test('a segment file that is put back from a backup ends the damage', async () => {
  const disk = await closedLog();
  const path = `${DIRECTORY}/${offsetName(disk.bases[1]!)}.log`;
  const backup = Buffer.from(disk.world.disk.readFile(path)!);
  disk.lose(disk.bases[1]!);
  const damaged = disk.open();
  await checked(damaged);
  await damaged.integrity.repair(() => []);
  await damaged.close({ clean: true });
  disk.world.disk.replaceFile(path, backup);
  const log = disk.open();
  assert.deepEqual(known(log), []);
  await disk.assertRepairs(log);
});

test('a crash at any moment of a repair loses nothing', async () => {
  const drive = new Drive({ random: new SimulatedRandom(1) });
  const disk = await closedLog({}, testWorld(new SimulatedDisk({ drive })));
  disk.flip(disk.stored[2]!, 70);
  disk.lose(disk.bases[2]!);
  const log = disk.open();
  await checked(log);
  await disk.world.disk.syncAll('data');
  const recording = drive.record();
  await log.integrity.repair(disk.copies);
  assert.ok(recording.operations.length > 20);
  for (const moment of recording.moments()) {
    for (const unsynced of ['kept', 'lost', 'scattered'] as const) {
      const image = moment.after({ type: 'powerOff', unsynced });
      const world = testWorld(
        new SimulatedDisk({ drive: new Drive({ random: new SimulatedRandom(2), image }) }),
      );
      const again = openLog(world, log.config, { ...KILLED, recoveryPoint: END });
      await disk.assertRepairs(again, world);
    }
  }
});

test('a truncation removes damage, and ends its repair', async () => {
  const disk = await closedLog();
  disk.flip(disk.stored[3]!, 10);
  const log = disk.open();
  await checked(log);
  await log.integrity.repair(async function* (damage) {
    yield* disk.copies(damage);
    await log.truncateTo(5);
  });
  assert.deepEqual(await checked(log), []);
  assert.deepEqual([log.endOffset, log.size], [5, disk.stored[3]!.position]);
});

test('a search by time notices the damage that it passes', async () => {
  const disk = await closedLog();
  disk.lose(disk.bases[1]!);
  const log = disk.open();
  const found = log.offsetForTimestamp(START_MS + 80);
  assert.equal(found?.offset, disk.bases[2]);
  assert.ok(log.integrity.isDamagedBefore(found?.offset));
});

test('the check rebuilds wrong indexes', async () => {
  for (const suffix of ['index', 'timeindex', 'txnindex']) {
    const disk = await closedLog();
    const path = `${DIRECTORY}/${offsetName(0)}.${suffix}`;
    const right = Buffer.from(disk.world.disk.readFile(path)!);
    disk.write(path, 7, Uint8Array.of(right[7]! ^ 1));
    // With its checksum there, the start would rebuild the index of aborted transactions.
    disk.world.disk.remove(`${DIRECTORY}/segment-list`);
    assert.deepEqual(await checked(disk.open()), []);
    assert.deepEqual(Buffer.from(disk.world.disk.readFile(path)!), right);
  }
});

test('a follower misses what its leader has skipped, unless the batches were compacted', async () => {
  for (const [lastOffset, expected] of [
    [11, [[1, 10]]],
    [15, []],
  ] as const) {
    const log = openLog(testWorld());
    produce(log, batchOf());
    const batches = Buffer.concat(
      [10, lastOffset, lastOffset + 1].map((baseOffset) => batchOf({ baseOffset, leaderEpoch: 0 })),
    );
    log.append(batches, { origin: 'replication', leaderEpoch: 0 });
    log.integrity.leaderSkipped(1, batches);
    log.flushWrites();
    assert.deepEqual(await checked(log), expected);
  }
});

test('a truncation right after a legal gap is no damage', async () => {
  const log = openLog(testWorld());
  produce(
    log,
    batchOf({
      producer: { producerId: 3, producerEpoch: 0, baseSequence: 0, isTransactional: false },
    }),
  );
  for (const baseOffset of [10, 11])
    log.append(batchOf({ baseOffset, leaderEpoch: 0 }), { origin: 'replication', leaderEpoch: 0 });
  await log.truncateTo(10);
  assert.deepEqual(await checked(log), []);
});

test('lost indexes of aborted transactions are rebuilt at the start', async () => {
  const disk = await closedLog();
  for (const base of disk.bases) disk.lose(base, ['txnindex']);
  assert.equal(disk.open().abortedTransactions(0, END).length, 6);
});

test('an index of aborted transactions with any byte changed is rebuilt at the start', async () => {
  const disk = await closedLog();
  const path = `${DIRECTORY}/${offsetName(0)}.txnindex`;
  const right = Buffer.from(disk.world.disk.readFile(path)!);
  for (const [at, byte] of right.entries()) {
    disk.write(path, at, Uint8Array.of(byte ^ 1));
    await disk.open().close({ clean: true });
    assert.deepEqual(Buffer.from(disk.world.disk.readFile(path)!), right, `byte ${at}`);
  }
});

test('a segment of a compacted log is missed without its indexes, unless it was merged', async () => {
  for (const isMerged of [false, true]) {
    const disk = await closedLog({ cleanupCompact: true });
    const [first = 0, second = 0, third = 0] = disk.bases;
    const touch = (base: number, ms: number) =>
      disk.world.disk.setModified(`${DIRECTORY}/${offsetName(base)}.log`, START_MS + 10 * ms);
    for (const base of disk.bases) touch(base, base);
    writeSegmentList(disk.world, DIRECTORY, { cleanupCompact: true });
    disk.lose(second);
    if (isMerged) touch(first, second);
    assert.deepEqual(known(disk.open()), isMerged ? [] : [[second, third]]);
  }
});

test('files that a compaction has left do not hide a lost first segment', async () => {
  for (const merged of [0, 1]) {
    const disk = await closedLog({ cleanupCompact: true });
    disk.lose(0);
    disk.world.disk.replaceFile(`${DIRECTORY}/${offsetName(merged)}.log.deleted`, Uint8Array.of(1));
    assert.deepEqual(known(disk.open()), [[0, disk.bases[1]]]);
  }
});

test('a segment of a compacted log that has lost its content is missed', async () => {
  for (const options of [CLEAN, KILLED]) {
    const disk = await closedLog({ cleanupCompact: true });
    disk.world.disk.replaceFile(`${DIRECTORY}/${offsetName(0)}.log`, new Uint8Array(0));
    assert.deepEqual(known(disk.open(options)), [[0, disk.bases[1]]]);
  }
});

test('a compacted copy keeps its start, though its first epoch begins later', async () => {
  const disk = await closedLog({ cleanupCompact: true, cleanupDelete: false });
  disk.lose(0);
  const epochs = Buffer.from('0\n3\n1 4\n3 20\n5 40\n');
  disk.world.disk.replaceFile(`${DIRECTORY}/leader-epoch-checkpoint`, epochs);
  const log = disk.open(KILLED);
  assert.deepEqual([log.logStartOffset, known(log)], [0, [[0, disk.bases[1]]]]);
});

test('a raised offset of the last batch does not lengthen a compacted log', async () => {
  for (const options of [CLEAN, KILLED, { ...KILLED, highWatermark: 0 }]) {
    for (let bit = 0; bit < 32; bit++) {
      const disk = await closedLog({ cleanupCompact: true });
      const last = disk.stored.at(-1)!;
      disk.flip(last, 7 - (bit >> 3), bit % 8);
      const log = disk.open(options);
      const isCut = log.endOffset === last.fromOffset;
      const isDamaged = log.endOffset === END && known(log).at(-1)?.[1] === END;
      assert.ok(isCut || isDamaged, `bit ${bit}: it ends at ${log.endOffset}`);
    }
  }
});
