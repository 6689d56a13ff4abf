import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as fc from 'fast-check';
import { ExampleCluster } from '../cluster/testing/example-cluster.ts';
import { Loads } from './load.ts';
import { type BalanceMove, planBalance } from './plan.ts';
import { type BalancedPartition, type BalanceView, balanceView, type Standing } from './view.ts';

const gibibyte = 1024 ** 3;
const mebibyte = 1024 ** 2;
const noLoad = { bytes: 0, bytesPerSecond: 0 };
const options = { movesMax: 1000 };

function brokers(count: number, racks = 1, standings: Readonly<Record<number, Standing>> = {}) {
  return Array.from({ length: count }, (_, index) => ({
    id: index + 1,
    rack: racks === 1 ? null : `rack-${index % racks}`,
    standing: standings[index + 1] ?? ('open' as const),
  }));
}

function partitionsOn(
  replicas: readonly (readonly number[])[],
  load: Partial<BalancedPartition> = {},
): BalancedPartition[] {
  return replicas.map((ids, partition) => ({
    topic: 'foo',
    partition,
    replicas: ids,
    isr: ids,
    leader: ids[0] ?? -1,
    isMoving: false,
    ...noLoad,
    ...load,
  }));
}

/** As the cluster is once all of it is done. */
function after(view: BalanceView, moves: readonly BalanceMove[]): BalanceView {
  const done = new Map(moves.map((move) => [`${move.topic}-${move.partition}`, move.after]));
  const partitions = view.partitions.map((partition) => {
    const replicas = done.get(`${partition.topic}-${partition.partition}`);
    return replicas === undefined
      ? partition
      : { ...partition, replicas, isr: replicas, leader: replicas[0] ?? -1 };
  });
  return { ...view, partitions };
}

function counts({ brokers: all, partitions }: BalanceView): number[] {
  return all.map(({ id }) => partitions.filter(({ replicas }) => replicas.includes(id)).length);
}

function leaders({ brokers: all, partitions }: BalanceView): number[] {
  return all.map(({ id }) => partitions.filter(({ replicas }) => replicas[0] === id).length);
}

const view: fc.Arbitrary<BalanceView> = fc
  .record({ brokerCount: fc.integer({ min: 1, max: 7 }), racks: fc.integer({ min: 1, max: 3 }) })
  .chain(({ brokerCount, racks }) => {
    const ids = Array.from({ length: brokerCount }, (_, index) => index + 1);
    const standings = fc.dictionary(
      fc.constantFrom(...ids).map(String),
      fc.constantFrom<Standing>('closed', 'leaving'),
      { maxKeys: 2 },
    );
    const partition = fc.record({
      replicas: fc.shuffledSubarray(ids, { minLength: 1, maxLength: Math.min(3, brokerCount) }),
      bytes: fc.oneof(fc.constant(0), fc.integer({ min: 0, max: 40 * gibibyte })),
      bytesPerSecond: fc.oneof(fc.constant(0), fc.integer({ min: 0, max: 20 * mebibyte })),
      isMoving: fc.integer({ min: 0, max: 9 }).map((chance) => chance === 0),
      isWhole: fc.integer({ min: 0, max: 9 }).map((chance) => chance > 0),
    });
    return fc
      .record({ standings, found: fc.array(partition, { maxLength: 60, size: 'max' }) })
      .map(({ standings: by, found }) => ({
        // Two on each host.
        brokers: brokers(brokerCount, racks, by).map((broker) => ({
          ...broker,
          host: `host-${Math.floor(broker.id / 2)}`,
        })),
        partitions: found.map(({ isWhole, ...rest }, number) => ({
          ...rest,
          topic: 'foo',
          partition: number,
          isr: isWhole ? rest.replicas : rest.replicas.slice(1),
          leader: (isWhole ? rest.replicas[0] : rest.replicas[1]) ?? -1,
        })),
      }));
  });

suite('a plan', () => {
  test('is bounded, allowed, and says why', async () => {
    await fc.assert(
      fc.property(view, fc.integer({ min: 0, max: 20 }), (found, movesMax) => {
        const { moves, isCut } = planBalance(found, { movesMax });
        assert.ok(moves.length <= movesMax);
        if (moves.length < movesMax) assert.equal(isCut, false);
        const standing = new Map(found.brokers.map(({ id, standing: of }) => [id, of]));
        const rack = new Map(found.brokers.map((broker) => [broker.id, broker.rack]));
        const racksOf = (ids: readonly number[]): number =>
          new Set(ids.map((id) => rack.get(id))).size;
        const host = new Map(found.brokers.map((broker) => [broker.id, broker.host]));
        const hostsOf = (ids: readonly number[]): number =>
          new Set(ids.map((id) => host.get(id))).size;
        const seen = new Set<number>();
        for (const move of moves) {
          const partition = found.partitions[move.partition]!;
          assert.equal(partition.isMoving, false);
          assert.deepEqual(move.before, partition.replicas);
          assert.equal(seen.has(move.partition), false, 'one move for a partition');
          seen.add(move.partition);
          assert.equal(move.after.length, move.before.length);
          assert.equal(new Set(move.after).size, move.after.length);
          const added = move.after.filter((id) => !move.before.includes(id));
          for (const id of added) assert.equal(standing.get(id), 'open');
          const removed = move.before.filter((id) => !move.after.includes(id));
          const isEvacuated = removed.some((id) => standing.get(id) === 'leaving');
          if (isEvacuated) assert.ok(partition.leader >= 0);
          else {
            assert.ok(racksOf(move.after) >= racksOf(move.before));
            assert.ok(hostsOf(move.after) >= hostsOf(move.before));
          }
          assert.equal(move.type, added.length > 0 ? 'replica' : 'leader');
          assert.equal(move.bytes, added.length * partition.bytes);
          assert.notEqual(move.reason, '');
        }
      }),
      { numRuns: 300 },
    );
  });

  test('makes the strain smaller with each step', async () => {
    await fc.assert(
      fc.property(view, (found) => {
        const isEmptied = found.brokers.every(({ standing }) => standing !== 'leaving');
        fc.pre(isEmptied);
        const { moves, strainBefore, strainAfter } = planBalance(found, options);
        let strain = new Loads(found).strain();
        assert.ok(Math.abs(strain - strainBefore) < 1e-6);
        for (let done = 1; done <= moves.length; done++) {
          const next = new Loads(after(found, moves.slice(0, done))).strain();
          assert.ok(next < strain, `${next} is not below ${strain}`);
          strain = next;
        }
        assert.ok(Math.abs(strain - strainAfter) < 1e-6);
      }),
      { numRuns: 300 },
    );
  });

  test('comes to rest, a few moves at a time', async () => {
    await fc.assert(
      fc.property(view, fc.integer({ min: 1, max: 10 }), (found, movesMax) => {
        let now = found;
        for (let round = 0; ; round++) {
          const { moves } = planBalance(now, { movesMax });
          if (moves.length === 0) return;
          assert.ok(round < 500, 'it goes on and on');
          now = after(now, moves);
        }
      }),
      { numRuns: 200 },
    );
  });
});

suite('balance', () => {
  test('gives a broker that joins its share of replicas and leaders', () => {
    const three = [
      [1, 2, 3],
      [2, 3, 1],
      [3, 1, 2],
    ];
    const replicas = Array.from({ length: 12 }, (_, index) => three[index % 3]!);
    const found = { brokers: brokers(4), partitions: partitionsOn(replicas) };
    const { moves, obstacles } = planBalance(found, options);
    const done = after(found, moves);
    assert.deepEqual(counts(done), [9, 9, 9, 9]);
    assert.ok(Math.max(...leaders(done)) - Math.min(...leaders(done)) <= 2);
    assert.equal(moves.length, 9, 'no more is copied than must be');
    assert.deepEqual(obstacles, []);
    assert.match(moves[0]!.reason, /broker 4 holds 0 replicas; even would be 9/);
    assert.deepEqual(planBalance(done, options).moves, []);
  });

  test('empties a broker that leaves, and names what cannot be helped', () => {
    const replicas = Array.from({ length: 12 }, (_, index) => [
      (index % 4) + 1,
      ((index + 1) % 4) + 1,
    ]);
    const found = { brokers: brokers(4, 1, { 4: 'leaving' }), partitions: partitionsOn(replicas) };
    const done = after(found, planBalance(found, options).moves);
    assert.deepEqual(counts(done), [8, 8, 8, 0]);
    const alone = partitionsOn([[4]], { leader: -1 });
    const lost = planBalance({ ...found, partitions: alone }, options);
    assert.deepEqual(lost.moves, []);
    assert.deepEqual(lost.obstacles, ['foo-0 has no leader to copy from']);
    const few = { brokers: brokers(2, 1, { 2: 'leaving' }), partitions: partitionsOn([[1, 2]]) };
    assert.match(planBalance(few, options).obstacles[0] ?? '', /no broker could take/);
  });

  test('keeps a replica in each rack, also when a broker is gone', () => {
    const replicas = Array.from({ length: 12 }, (_, index) => [(index % 2) + 1, (index % 2) + 3]);
    const racks = ['a', 'a', 'b', 'b', 'a'];
    const five = brokers(5).map((broker, index) => ({ ...broker, rack: racks[index] ?? null }));
    const found = { brokers: five, partitions: partitionsOn(replicas) };
    const rackOf = (id: number): string | undefined => racks[id - 1];
    const joined = after(found, planBalance(found, options).moves);
    const gone: BalanceView = {
      ...found,
      brokers: five.map((broker) =>
        broker.id === 1 ? { ...broker, standing: 'leaving' } : broker,
      ),
    };
    const left = after(gone, planBalance(gone, options).moves);
    for (const { partitions } of [joined, left]) {
      for (const partition of partitions) {
        assert.deepEqual(partition.replicas.map(rackOf).toSorted(), ['a', 'b']);
      }
    }
    assert.equal(counts(joined)[4], 4);
    assert.equal(counts(left)[0], 0);
  });

  test('moves bytes from a full broker, and leaders from a hot one', () => {
    const load = (partition: number) => (partition % 3 === 0 ? 30 * gibibyte : 3 * gibibyte);
    const replicas = Array.from({ length: 12 }, (_, index) => [(index % 3) + 1]);
    const full = {
      brokers: brokers(3),
      partitions: partitionsOn(replicas).map((p) => ({ ...p, bytes: load(p.partition) })),
    };
    const held = (of: BalanceView): number[] =>
      of.brokers.map(({ id }) =>
        of.partitions.reduce((all, p) => all + (p.replicas.includes(id) ? p.bytes : 0), 0),
      );
    const even = held(after(full, planBalance(full, options).moves));
    assert.ok(Math.max(...even) < 1.5 * Math.min(...even), String(even));

    const both = Array.from({ length: 12 }, (_, index) => (index % 2 === 0 ? [1, 2] : [2, 1]));
    const hot = {
      brokers: brokers(2),
      partitions: partitionsOn(both).map((p) => ({
        ...p,
        bytesPerSecond: p.partition % 2 === 0 ? 10 * mebibyte : 0,
      })),
    };
    const plan = planBalance(hot, options);
    assert.ok(plan.moves.length > 0);
    assert.deepEqual(new Set(plan.moves.map(({ type }) => type)), new Set(['leader']));
    assert.match(plan.moves[0]!.reason, /broker 1 leads 60 MiB a second/);
  });

  test('gives an empty broker something of each topic as soon as there is one for each', () => {
    const small = { brokers: brokers(3), partitions: partitionsOn([[1], [1], [1]]) };
    assert.deepEqual(counts(after(small, planBalance(small, options).moves)), [1, 1, 1]);
    const two = {
      brokers: brokers(2),
      partitions: ['bar', 'foo'].flatMap((topic) =>
        partitionsOn(
          Array.from({ length: 6 }, () => [1]),
          { topic },
        ),
      ),
    };
    const { moves } = planBalance(two, options);
    assert.deepEqual(moves.map(({ topic }) => topic).toSorted(), [
      ...['bar', 'bar', 'bar', 'foo', 'foo', 'foo'],
    ]);
  });

  test('lets be what Kafka has just placed, and small differences', () => {
    for (let seed = 0; seed < 20; seed++) {
      const cluster = new ExampleCluster().activate().withBrokers(3 + (seed % 3));
      for (let topic = 0; topic <= seed; topic++)
        cluster.createTopic(`t${topic}`, 1 + (topic % 7), 3);
      const found = balanceView(cluster.state, {
        leaving: new Set(),
        loadOf: () => noLoad,
        spreadsOverHosts: true,
      });
      assert.deepEqual(planBalance(found, options).moves, []);
    }
    const small = { brokers: brokers(3), partitions: partitionsOn([[1], [1]]) };
    assert.deepEqual(planBalance(small, options).moves, []);
    const alone = {
      brokers: brokers(1),
      partitions: partitionsOn(Array.from({ length: 50 }, () => [1])),
    };
    assert.deepEqual(planBalance(alone, options).moves, []);
    const none = { brokers: [], partitions: [] };
    assert.deepEqual(planBalance(none, options).moves, []);
  });

  test('moves nothing to a broker that is away or takes nothing, and nothing that moves already', () => {
    const replicas = Array.from({ length: 24 }, (_, index) => [(index % 3) + 1]);
    const away = { brokers: brokers(4, 1, { 4: 'closed' }), partitions: partitionsOn(replicas) };
    assert.deepEqual(planBalance(away, options).moves, []);
    const moving = { brokers: brokers(4), partitions: partitionsOn(replicas, { isMoving: true }) };
    assert.deepEqual(planBalance(moving, options).moves, []);
  });
});

test('a large cluster fills a new broker from the fullest ones, and keeps the racks', () => {
  const replicas = Array.from({ length: 12_000 }, (_, index) =>
    [0, 1, 2].map((step) => ((index + step) % 30) + 1),
  );
  const view = { brokers: brokers(31, 3), partitions: partitionsOn(replicas) };
  const { moves } = planBalance(view, { movesMax: 20 });
  const left = moves.map(({ before, after }) => before.find((id) => !after.includes(id)) ?? -1);
  assert.equal(moves.filter((move) => move.after.includes(31)).length, 20);
  // Each of the ten others of its rack gives two.
  assert.deepEqual(
    left.toSorted((a, b) => a - b),
    Array.from({ length: 20 }, (_, index) => Math.floor(index / 2) * 3 + 1),
  );
});
