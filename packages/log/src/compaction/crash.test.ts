/**
 * A machine that stops after every single operation on its disk while a log is compacted. What the
 * log says of every key is the same at every moment, whether the old segments are left, the new
 * ones, or some of both; no deleted key comes back, and the next compaction finishes the work.
 */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { type Crash, type DiskImage, Drive, SimulatedDisk, SimulatedRandom } from '@odradek/sim';
import type { LogConfig } from '../config.ts';
import type { Log } from '../logs/log.ts';
import { allCommitted, lastValues } from '../testing/committed.ts';
import { compact, compactAll, compactConfig, endMarker, keyed, put } from '../testing/compacted.ts';
import { openLog, testWorld } from '../testing/fixture.ts';

const config: Partial<LogConfig> = {
  ...compactConfig,
  segmentBytes: 500,
  deleteRetentionMs: 0,
  fileDeleteDelayMs: 0,
};
const KEYS = 6;

function producerOf(producerId: number, baseSequence: number, isTransactional: boolean) {
  return { producer: { producerId, producerEpoch: 0, baseSequence, isTransactional } };
}

/** Values, tombstones and transactions, over a dozen segments. */
function fill(log: Log, round: number): void {
  const sequenceOf = (id: number): number => (log.producers.get(id)?.lastSequence ?? -1) + 1;
  for (let index = 0; index < 7; index++) {
    const key = `k${(round + index) % KEYS}`;
    put(log, keyed(`${key}=${round}.${index} k${index % 3}=∅`));
    put(log, keyed(`${key}=${round}.${index}`, producerOf(5, sequenceOf(5), false)));
    if (index % 4 !== 0) continue;
    put(log, keyed(`k5=${round}.${index}`, producerOf(6, sequenceOf(6), true)));
    put(log, endMarker(6, index === 4 ? 'commit' : 'abort'), 'coordinator');
  }
}

interface Run {
  readonly recording: ReturnType<Drive['record']>;
  readonly values: Map<string, string>;
  readonly endOffset: number;
  readonly startOffset: number;
}

/** All is durable before the second compaction begins, of which every operation is recorded. */
async function recordCompaction(): Promise<Run> {
  const drive = new Drive({ random: new SimulatedRandom(11) });
  const disk = new SimulatedDisk({ drive });
  disk.makeDirectory('data');
  disk.syncDirectory('.');
  const world = testWorld(disk);
  const log = openLog(world, config);
  fill(log, 0);
  await compactAll(log);
  world.clock.pass(1000);
  fill(log, 1);
  log.deleteRecordsBefore(3);
  log.roll();
  await log.sync();
  disk.syncDirectory('data/orders-0');
  const values = lastValues(allCommitted(log));
  const { endOffset, logStartOffset } = log;
  const recording = drive.record();
  assert.equal((await compact(log)).type, 'done');
  world.clock.pass(0);
  assert.deepEqual(lastValues(allCommitted(log)), values);
  await log.sync();
  return { recording, values, endOffset, startOffset: logStartOffset };
}

function reopen(run: Run, image: DiskImage, recoveryPoint: number): Log {
  const drive = new Drive({ random: new SimulatedRandom(12), image });
  const world = testWorld(new SimulatedDisk({ drive }));
  world.clock.pass(1000);
  const options = { recoveryPoint, logStartOffset: run.startOffset };
  return openLog(world, config, options);
}

function check(
  run: Run,
  image: DiskImage,
  { count, isScanned }: { count: number; isScanned: boolean },
): void {
  const log = reopen(run, image, isScanned ? 0 : run.endOffset);
  const found = allCommitted(log);
  assert.deepEqual(sorted(lastValues(found)), sorted(run.values), `operation ${count}`);
  assert.equal(log.endOffset, run.endOffset, `operation ${count}`);
  for (const [index, { offset }] of found.entries()) {
    assert.ok(offset > (found[index - 1]?.offset ?? -1), `operation ${count}: offsets rise`);
  }
}

function sorted(values: ReadonlyMap<string, string>): [string, string][] {
  return [...values].sort(([a], [b]) => (a < b ? -1 : 1));
}

const crashes: readonly Crash[] = [
  { type: 'kill' },
  { type: 'powerOff', unsynced: 'lost' },
  { type: 'powerOff', unsynced: 'kept' },
  { type: 'powerOff', unsynced: 'scattered' },
];

suite('a compaction whose machine stops', () => {
  test('loses no key and brings none back', async () => {
    const run = await recordCompaction();
    assert.ok(run.recording.operations.length > 40);
    for (const moment of run.recording.moments()) {
      for (const [index, crash] of crashes.entries()) {
        const isScanned = (moment.count + index) % 2 === 0;
        check(run, moment.after(crash), { count: moment.count, isScanned });
      }
      const torn = moment.afterTornWrite();
      if (torn !== undefined) check(run, torn, { count: moment.count, isScanned: true });
    }
  });

  test('keeps a synced value until the one that replaces it is synced', async () => {
    const drive = new Drive({ random: new SimulatedRandom(11) });
    const disk = new SimulatedDisk({ drive });
    disk.makeDirectory('data');
    disk.syncDirectory('.');
    const world = testWorld(disk);
    // The sync that follows a roll is late.
    world.clock.atEndOfTurn = () => undefined;
    // Segments of this size are compacted one by one.
    const log = openLog(world, { ...config, segmentBytes: 100 });
    put(log, keyed('k=old'));
    await log.sync();
    const recording = drive.record();
    put(log, keyed('k=new'));
    log.roll();
    assert.equal((await compact(log)).type, 'done');
    const run = { recording, values: new Map(), endOffset: 2, startOffset: 0 };
    for (const moment of recording.moments()) {
      const left = reopen(run, moment.after({ type: 'powerOff', unsynced: 'lost' }), 0);
      assert.equal(lastValues(allCommitted(left)).size, 1, `operation ${moment.count}`);
    }
  });

  test('is followed by one that finishes the work', async () => {
    const run = await recordCompaction();
    for (const moment of run.recording.moments()) {
      const log = reopen(run, moment.after({ type: 'kill' }), run.endOffset);
      put(log, keyed('k0=new'));
      assert.equal((await compactAll(log)).type, 'done');
      const left = allCommitted(log);
      const expected = new Map(run.values).set('k0', 'new');
      assert.deepEqual(sorted(lastValues(left)), sorted(expected), `operation ${moment.count}`);
      const values = left.filter(({ value }) => value !== undefined);
      assert.equal(values.length, expected.size, `operation ${moment.count}`);
    }
  });
});
