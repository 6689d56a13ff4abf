import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { planDirectories, planDirectoryDrain } from './directories.ts';
import { type BalanceMove, planBalance, planEvacuation } from './plan.ts';
import { planReplicaCounts } from './replica-counts.ts';
import { Room, spareBytes } from './room.ts';
import type { BalancedDirectory, BalancedPartition, BalanceView } from './view.ts';

const GIB = 1024 ** 3;

function partitionOf(partition: number, replicas: number[], gibibytes: number): BalancedPartition {
  const placed = { replicas, isr: replicas, leader: replicas[0] ?? -1, isMoving: false };
  return { topic: 't', partition, ...placed, bytes: gibibytes * GIB, bytesPerSecond: 0 };
}

function diskOf(path: string, gibibytes: number, held: readonly BalancedPartition[]) {
  const replicas = held.map(({ topic, partition, bytes }) => ({
    topic,
    partition,
    size: bytes,
    isFuture: false,
  }));
  const usableBytes = Math.max(0, gibibytes * GIB - held.reduce((sum, p) => sum + p.bytes, 0));
  return { path, totalBytes: gibibytes * GIB, usableBytes, isCordoned: false, replicas };
}

/** Broker n has one disk of `sizes[n - 1]` GiB. */
function viewOf(sizes: number[], partitions: BalancedPartition[], leaving = 0): BalanceView {
  const brokers = sizes.map((size, index) => {
    const id = index + 1;
    const held = partitions.filter(({ isr }) => isr.includes(id));
    const standing = id === leaving ? ('leaving' as const) : ('open' as const);
    return { id, rack: null, standing, directories: [diskOf('/data', size, held)] };
  });
  return { brokers, partitions };
}

const clusters = fc.integer({ min: 2, max: 6 }).chain((count) => {
  const ids = Array.from({ length: count }, (_, index) => index + 1);
  const placed = fc.tuple(fc.shuffledSubarray(ids, { minLength: 1, maxLength: 2 }), fc.nat(30));
  return fc.record({
    sizes: fc.array(fc.integer({ min: 20, max: 300 }), { minLength: count, maxLength: count }),
    partitions: fc
      .array(placed, { maxLength: 30, size: 'max' })
      .map((all) => all.map(([replicas, size], index) => partitionOf(index, replicas, size))),
    leaving: fc.nat(count),
  });
});

/** The share of a disk that is used if all copies arrive before anything is deleted. */
function peak({ brokers }: BalanceView, moves: readonly BalanceMove[], id: number, extra = 0) {
  const { totalBytes = 0, usableBytes = 0 } = brokers[id - 1]?.directories?.[0] ?? {};
  const arriving = moves
    .filter(({ before, after }) => after.includes(id) && !before.includes(id))
    .map(({ before, after, bytes }) => bytes / after.filter((to) => !before.includes(to)).length);
  return 1 - (usableBytes - extra - arriving.reduce((a, b) => a + b, 0)) / totalBytes;
}

test('no plan fills a disk beyond 85 %', async () => {
  await fc.assert(
    fc.property(clusters, ({ sizes, partitions, leaving }) => {
      const view = viewOf(sizes, partitions, leaving);
      for (const { moves } of [
        planBalance(view, { movesMax: 1000 }),
        planReplicaCounts(view, () => 3),
      ]) {
        for (const { before, after } of moves)
          for (const id of after.filter((to) => !before.includes(to)))
            assert.ok(peak(view, moves, id) <= 0.85 + 1e-9, `broker ${id}`);
      }
    }),
  );
});

test('a replica stays on a leaving broker only if it fits nowhere', async () => {
  await fc.assert(
    fc.property(clusters, ({ sizes, partitions, leaving }) => {
      const view = viewOf(sizes, partitions, leaving);
      const { moves, shortages } = planEvacuation(view);
      for (const { partition, bytes } of shortages)
        for (const { id } of view.brokers)
          if (!partitions[partition]?.replicas.includes(id))
            assert.ok(peak(view, moves, id, bytes) > 0.85 - 1e-9);
      const movable = partitions.filter(
        ({ replicas }) => replicas.includes(leaving) && replicas.length < sizes.length,
      );
      assert.equal(moves.length + shortages.length, movable.length);
    }),
  );
});

test('plans come to an end, although full disks give away what evenness would bring back', async () => {
  await fc.assert(
    fc.property(clusters, ({ sizes, partitions: first }) => {
      let partitions = first;
      for (let round = 0; round < 50; round++) {
        const { moves } = planBalance(viewOf(sizes, partitions), { movesMax: 1000 });
        if (moves.length === 0) return;
        partitions = partitions.map((each) => {
          const after = moves.find(({ partition }) => partition === each.partition)?.after;
          return after ? partitionOf(each.partition, [...after], each.bytes / GIB) : each;
        });
      }
      assert.fail('replicas go back and forth');
    }),
  );
});

test('a full broker gives away a replica that is out of sync on it', () => {
  const partitions = [partitionOf(0, [1, 2], 50), partitionOf(1, [1, 2], 45)];
  const view = viewOf([100, 200, 200], partitions);
  const behind = partitions.map((each) => ({ ...each, isr: [2], leader: 2 }));
  const { moves } = planBalance({ ...view, partitions: behind }, { movesMax: 10 });
  assert.deepEqual(
    moves.map(({ partition, after, reason }) => [partition, after, reason]),
    [[0, [3, 2], 'broker 1 is almost full']],
  );
});

test('growth and moves under way count, and only the latter cancel a move', () => {
  const moving = { ...partitionOf(0, [1], 60), replicas: [1, 2], isMoving: true, adding: [2] };
  const next = partitionOf(1, [1], 20);
  const view = viewOf([200, 100], [moving, next]);
  assert.equal(new Room(view).admit('t', 1, [2]), undefined);
  const growing = [moving, { ...next, bytesPerSecond: GIB }];
  const shortage = new Room({ ...view, partitions: growing, lookAheadMs: 8000 }).admit('t', 1, [2]);
  assert.equal(shortage?.missingBytes, 3 * GIB);

  const begun = (usableGibibytes: number): BalanceView => {
    const disk = diskOf('/data', 100, [{ ...moving, bytes: 10 * GIB }]);
    const directories = [{ ...disk, usableBytes: usableGibibytes * GIB }];
    const brokers = view.brokers.map((each) => (each.id === 2 ? { ...each, directories } : each));
    return { brokers, partitions: [{ ...moving, bytesPerSecond: GIB }], lookAheadMs: 100_000 };
  };
  assert.deepEqual(Room.overflowing(begun(60)), []);
  assert.equal(Room.overflowing(begun(55))[0]?.broker, 2);
});

test('a lack of room does not cost a partition its rack', () => {
  const view = viewOf([100, 100, 100, 20], [partitionOf(0, [1, 2], 50)], 1);
  const racks = ['a', 'b', 'b', 'a'];
  const brokers = view.brokers.map((each, index) => ({ ...each, rack: racks[index] ?? null }));
  const { moves, shortages } = planEvacuation({ ...view, brokers });
  assert.deepEqual([moves, shortages.map(({ broker }) => broker)], [[], [4]]);
});

test("what other programs store does not raise a directory's margin", () => {
  const laptop = { totalBytes: 1000 * GIB, usableBytes: 20 * GIB, storedBytes: 0 };
  assert.equal(spareBytes(laptop, 0.15), 17 * GIB);
});

function oneBroker(partitions: BalancedPartition[], directories: BalancedDirectory[]): BalanceView {
  return { brokers: [{ id: 1, rack: null, standing: 'open', directories }], partitions };
}

test('a new disk gets its share, as far as it has room', () => {
  const partitions = Array.from({ length: 8 }, (_, index) => partitionOf(index, [1], 10));
  const movesTo = (size: number) =>
    planDirectories(oneBroker(partitions, [diskOf('/a', 100, partitions), diskOf('/b', size, [])]))
      .moves;
  assert.deepEqual(
    movesTo(100).map(({ from, to }) => `${from} ${to}`),
    Array(4).fill('/a /b'),
  );
  assert.equal(movesTo(30).length, 2);
});

test('a disk is emptied into the others that are not cordoned, and says what stays', () => {
  const partitions = [partitionOf(0, [1], 10), partitionOf(1, [1], 30), partitionOf(2, [1], 20)];
  const cordoned = { ...diskOf('/c', 500, []), isCordoned: true };
  const view = oneBroker(partitions, [
    diskOf('/a', 100, partitions),
    diskOf('/b', 50, []),
    cordoned,
  ]);
  const { moves, obstacles } = planDirectoryDrain(view, 1, '/a');
  assert.deepEqual(
    moves.map(({ partition, to }) => `${partition} ${to}`),
    ['1 /b', '0 /b'],
  );
  assert.deepEqual(obstacles, ['there is no room for 1 replica (20 GiB) of /a of broker 1']);
});

test('a small disk is not filled for the sake of equal counts', () => {
  const partitions = Array.from({ length: 14 }, (_, index) => partitionOf(index, [1], 10));
  const disks = [diskOf('/a', 300, partitions.slice(2)), diskOf('/b', 100, partitions.slice(0, 2))];
  assert.equal(planDirectories(oneBroker(partitions, disks)).moves.length, 3);
});

test('one full disk of two gives replicas to another broker', () => {
  const [large, small] = [partitionOf(0, [1], 95), partitionOf(1, [1], 1)];
  const view = viewOf([100, 200], [large, small]);
  const directories = [diskOf('/a', 100, [large]), diskOf('/b', 50, [small])];
  const brokers = view.brokers.map((each) => (each.id === 1 ? { ...each, directories } : each));
  const [move] = planBalance({ ...view, brokers }, { movesMax: 1 }).moves;
  assert.deepEqual([move?.partition, move?.reason], [0, '/a of broker 1 is almost full']);
});
