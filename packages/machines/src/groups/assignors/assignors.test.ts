/**
 * What the assignors promise, for any members and topics: everything is given, to those who want it,
 * evenly, and as far as possible to whom it was given before.
 */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as fc from 'fast-check';
import { NO_PARTITIONS, type Partitions } from '../modern/partitions.ts';
import { assignedPartitions } from '../modern/subscribed-groups.ts';
import type { AssignmentInput, Assignor } from './assignor.ts';
import { range } from './range.ts';
import { simple } from './simple.ts';
import { uniform } from './uniform.ts';

/** Topics with their partitions, and members with what they are subscribed to. */
interface Group {
  readonly topics: Readonly<Record<string, number>>;
  readonly members: Readonly<Record<string, readonly string[]>>;
}

function assign(
  assignor: Assignor,
  group: Group,
  before: ReadonlyMap<string, Partitions> = new Map(),
  instances: Readonly<Record<string, string>> = {},
): ReadonlyMap<string, Partitions> {
  const assigned = assignedPartitions(before.values());
  const memberIds = Object.keys(group.members);
  const subscriptions = memberIds.map((memberId) => group.members[memberId]?.toSorted().join(' '));
  const input: AssignmentInput = {
    memberIds,
    isHomogeneous: new Set(subscriptions).size <= 1,
    subscription: (memberId) => new Set(group.members[memberId]),
    instanceId: (memberId) => instances[memberId] ?? null,
    target: (memberId) => before.get(memberId) ?? NO_PARTITIONS,
    isAssigned: (topicId, partition) => assigned.get(topicId)?.has(partition) ?? false,
    isAssignable: () => true,
    partitionCount: (topicId) => group.topics[topicId] ?? 0,
  };
  return assignor(input);
}

function shown(targets: ReadonlyMap<string, Partitions>): Record<string, string[]> {
  const all: Record<string, string[]> = {};
  for (const [memberId, partitions] of targets) {
    all[memberId] = [...partitions].flatMap(([topicId, ofTopic]) =>
      [...ofTopic].sort((a, b) => a - b).map((partition) => `${topicId}${partition}`),
    );
  }
  return all;
}

function sizes(targets: ReadonlyMap<string, Partitions>, memberIds: readonly string[]): number[] {
  const all = shown(targets);
  return memberIds.map((memberId) => all[memberId]?.length ?? 0);
}

/** What was given before, without members that are gone: their records are deleted. */
function remaining(
  targets: ReadonlyMap<string, Partitions>,
  { members }: Group,
): ReadonlyMap<string, Partitions> {
  return new Map([...targets].filter(([memberId]) => memberId in members));
}

/** Each partition once, and only to members who want its topic. */
function checkComplete(targets: ReadonlyMap<string, Partitions>, group: Group): void {
  const given = new Map<string, number>();
  for (const [memberId, partitions] of targets) {
    for (const [topicId, ofTopic] of partitions) {
      assert(group.members[memberId]?.includes(topicId), `${memberId} does not want ${topicId}`);
      assert(ofTopic.size > 0, 'no topic without partitions');
      for (const partition of ofTopic) {
        const name = `${topicId}${partition}`;
        given.set(name, (given.get(name) ?? 0) + 1);
      }
    }
  }
  const wanted = new Set(Object.values(group.members).flat());
  for (const topicId of wanted) {
    for (let partition = 0; partition < (group.topics[topicId] ?? 0); partition++) {
      assert.equal(given.get(`${topicId}${partition}`), 1, `${topicId}${partition} once`);
    }
  }
}

const topics = fc.record({
  a: fc.integer({ min: 1, max: 12 }),
  b: fc.integer({ min: 1, max: 7 }),
  c: fc.integer({ min: 1, max: 3 }),
});
const memberNames = fc.uniqueArray(fc.constantFrom(...'mnopqrstuvw'), { minLength: 1 });
const alike: fc.Arbitrary<Group> = fc
  .tuple(topics, memberNames, fc.subarray(['a', 'b', 'c'], { minLength: 1 }))
  .map(([counts, names, wanted]) => ({
    topics: counts,
    members: Object.fromEntries(names.map((name) => [name, wanted])),
  }));
const mixed: fc.Arbitrary<Group> = fc
  .tuple(topics, fc.dictionary(fc.constantFrom(...'mnopqrstuvw'), fc.subarray(['a', 'b', 'c'])))
  .filter(([, members]) => Object.keys(members).length > 0)
  .map(([counts, members]) => ({ topics: counts, members: { ...members } }));

suite('the assignor uniform', () => {
  test('gives everything, to members who want the same, give or take one', async () => {
    await fc.assert(
      fc.property(alike, alike, (first, second) => {
        const before = assign(uniform, first);
        checkComplete(before, first);
        const counts = sizes(before, Object.keys(first.members));
        assert(Math.max(...counts) - Math.min(...counts) <= 1);
        // Members and topics are others now, and some of what was given is there.
        const after = assign(uniform, second, remaining(before, second));
        checkComplete(after, second);
        const now = sizes(after, Object.keys(second.members));
        assert(Math.max(...now) - Math.min(...now) <= 1);
      }),
      { numRuns: 300 },
    );
  });

  test('moves nothing when nothing changes', async () => {
    await fc.assert(
      fc.property(fc.oneof(alike, mixed), (group) => {
        const before = assign(uniform, group);
        assert.deepEqual(shown(assign(uniform, group, before)), shown(before));
      }),
      { numRuns: 200 },
    );
  });

  test('takes from the others no more than a new member is to have', async () => {
    await fc.assert(
      fc.property(alike, (group) => {
        const before = assign(uniform, group);
        const wanted = Object.values(group.members)[0] ?? [];
        const grown = { ...group, members: { ...group.members, z: wanted } };
        const after = assign(uniform, grown, before);
        checkComplete(after, grown);
        const kept = shown(after);
        let moved = 0;
        for (const [memberId, had] of Object.entries(shown(before))) {
          moved += had.filter((name) => kept[memberId]?.includes(name) !== true).length;
        }
        assert.equal(moved, kept['z']?.length ?? 0);
      }),
      { numRuns: 200 },
    );
  });

  test('gives everything to members who want different things', async () => {
    await fc.assert(
      fc.property(mixed, mixed, (first, second) => {
        const before = assign(uniform, first);
        checkComplete(before, first);
        checkComplete(assign(uniform, second, remaining(before, second)), second);
      }),
      { numRuns: 500 },
    );
  });

  test('evens out what different members want, topic by topic', () => {
    const group = { topics: { a: 4, b: 2 }, members: { m: ['a'], n: ['a', 'b'] } };
    assert.deepEqual(shown(assign(uniform, group)), {
      m: ['a0', 'a1', 'a2'],
      n: ['b0', 'b1', 'a3'],
    });
  });

  test('a member that takes the place of another one takes what that was to have', () => {
    const group = { topics: { a: 4 }, members: { m: ['a'], n: ['a'] } };
    const before = assign(uniform, group);
    const replaced = { topics: { a: 4 }, members: { m: ['a'], x: ['a'] } };
    const taken = new Map([
      ['m', before.get('m') ?? new Map()],
      ['x', before.get('n') ?? new Map()],
    ]);
    assert.deepEqual(shown(assign(uniform, replaced, taken)), { m: ['a0', 'a1'], x: ['a2', 'a3'] });
  });
});

suite('the assignor range', () => {
  test('cuts each topic into pieces in order', () => {
    const group = { topics: { a: 5, b: 5 }, members: { n: ['a', 'b'], m: ['a', 'b'] } };
    assert.deepEqual(shown(assign(range, group)), {
      m: ['a0', 'a1', 'a2', 'b0', 'b1', 'b2'],
      n: ['a3', 'a4', 'b3', 'b4'],
    });
  });

  test('takes static members first, in the order of their instances', () => {
    const group = { topics: { a: 3 }, members: { m: ['a'], n: ['a'], o: ['a'] } };
    const targets = assign(range, group, new Map(), { o: '1', n: '2' });
    assert.deepEqual(shown(targets), { o: ['a0'], n: ['a1'], m: ['a2'] });
  });

  test('gives everything, whoever wants what', async () => {
    await fc.assert(
      fc.property(fc.oneof(alike, mixed), (group) => checkComplete(assign(range, group), group)),
      { numRuns: 300 },
    );
  });
});

suite('the assignor simple', () => {
  /** Each partition with somebody who wants it, and nobody with anything else. */
  function checkShared(targets: ReadonlyMap<string, Partitions>, group: Group): void {
    const holders = new Map<string, number>();
    for (const [memberId, names] of Object.entries(shown(targets))) {
      for (const name of names) {
        assert(group.members[memberId]?.includes(name.charAt(0)));
        holders.set(name, (holders.get(name) ?? 0) + 1);
      }
    }
    for (const topicId of new Set(Object.values(group.members).flat())) {
      for (let partition = 0; partition < (group.topics[topicId] ?? 0); partition++) {
        assert((holders.get(`${topicId}${partition}`) ?? 0) >= 1, `${topicId}${partition} shared`);
      }
    }
  }

  test('with fewer members than partitions each partition has one', () => {
    const group = { topics: { a: 4 }, members: { m: ['a'], n: ['a'] } };
    assert.deepEqual(sizes(assign(simple, group), ['m', 'n']), [2, 2]);
    checkComplete(assign(simple, group), group);
  });

  test('with more members than partitions each partition has as many as every other', () => {
    const group = { topics: { a: 2 }, members: { m: ['a'], n: ['a'], o: ['a'], p: ['a'] } };
    assert.deepEqual(sizes(assign(simple, group), ['m', 'n', 'o', 'p']), [1, 1, 1, 1]);
    checkShared(assign(simple, group), group);
  });

  test('shares everything, evenly, whatever was shared before', async () => {
    await fc.assert(
      fc.property(alike, alike, (first, second) => {
        const before = assign(simple, first);
        checkShared(before, first);
        const after = assign(simple, second, remaining(before, second));
        checkShared(after, second);
        const counts = sizes(after, Object.keys(second.members));
        assert(Math.max(...counts) - Math.min(...counts) <= 1, counts.join(' '));
      }),
      { numRuns: 500 },
    );
  });

  test('shares everything among members who want different things', async () => {
    await fc.assert(
      fc.property(mixed, mixed, (first, second) => {
        const before = assign(simple, first);
        checkShared(before, first);
        checkShared(assign(simple, second, remaining(before, second)), second);
      }),
      { numRuns: 500 },
    );
  });
});
