import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { ancestorsOf, type Snapshot, type TableMetadata } from '../format/metadata.ts';
import { type ExpiryRules, expiryOf, snapshotAgeMsOf } from './expiry.ts';

const DAY_MS = 86_400_000;

/** Snapshot N is from second N. */
function snapshot(id: number, parent = id - 1, summary = {}): Snapshot {
  return {
    'snapshot-id': id,
    'parent-snapshot-id': parent,
    'sequence-number': id,
    'timestamp-ms': 1000 * id,
    'manifest-list': '',
    summary,
  };
}

const upTo = (last: number, first = 1) =>
  Array.from({ length: last - first + 1 }, (_, index) => first + index);
const chain = upTo(120).map((id) => snapshot(id));

function expiry(more: Partial<TableMetadata>, rules: Partial<ExpiryRules> = {}) {
  const metadata = { snapshots: chain, 'current-snapshot-id': 120, ...more } as TableMetadata;
  return expiryOf(metadata, { nowMs: 200_000, ...rules });
}

const expired = (...given: Parameters<typeof expiry>) =>
  expiry(...given).expired.map((each) => each['snapshot-id']);
const reasonsOf = (...given: Parameters<typeof expiry>) =>
  Object.fromEntries(
    Array.from(expiry(...given).reasons, ([each, reason]) => [each['snapshot-id'], reason]),
  );
const withProperty = (name: string, value: string) => expired({ properties: { [name]: value } });

test('a table keeps 100 snapshots, and none for more than five days after it was replaced', () => {
  assert.deepEqual(expired({}), upTo(20));
  assert.deepEqual(expired({ snapshots: chain.toReversed() }), upTo(20).reverse());
  assert.deepEqual(expired({}, { nowMs: 5 * DAY_MS + 50_000 }), upTo(48));
  assert.deepEqual(expired({}, { nowMs: 5 * DAY_MS + 50_001 }), upTo(49));
  assert.deepEqual(expired({}, { nowMs: 6 * DAY_MS }), upTo(119));
  assert.deepEqual(expired({}, { ageMsMax: 150_000 }), upTo(48));
  assert.deepEqual(expiryOf({} as TableMetadata, { nowMs: 0 }).expired, []);
});

test("the table's properties go before the defaults, and a branch's limits before those", () => {
  assert.deepEqual(withProperty('history.expire.max-snapshot-age-ms', '196500'), [1, 2]);
  assert.deepEqual(withProperty('history.expire.max-snapshot-age-ms', '30 days'), []);
  assert.deepEqual(withProperty('history.expire.min-snapshots-to-keep', '119'), [1]);
  assert.deepEqual(withProperty('gc.enabled', 'FALSE'), []);
  const properties = { 'history.expire.max-snapshot-age-ms': '1' };
  const main = { type: 'branch', 'snapshot-id': 120 } as const;
  const ofMain = (limits: object) =>
    expired({ properties, refs: { main: { ...main, ...limits } } });
  assert.deepEqual(ofMain({}), upTo(119));
  assert.deepEqual(ofMain({ 'max-snapshot-age-ms': 30 * DAY_MS }), []);
  assert.deepEqual(ofMain({ 'min-snapshots-to-keep': 110 }), upTo(10));
  assert.deepEqual(expired({}, { maintainer: 'S3 Tables' }), []);
});

test('tags and branches keep their snapshots until their own age is over', () => {
  const refs = {
    audit: {
      type: 'branch',
      'snapshot-id': 4,
      'max-snapshot-age-ms': 1,
      'min-snapshots-to-keep': 2,
    },
    release: { type: 'tag', 'snapshot-id': 7 },
    old: { type: 'tag', 'snapshot-id': 9, 'max-ref-age-ms': 1000 },
  } as const;
  assert.deepEqual(expired({ refs }), [1, 2, 5, 6, ...upTo(20, 8)]);
  assert.deepEqual(expiry({ refs }).expiredRefs, ['old']);
  const { reasons } = expiry({ refs }, { erasedBefore: 120 });
  assert.deepEqual(new Set(reasons.values()), new Set(['the branch audit', 'the tag release']));
});

test('a request to erase goes before the age and the count of the main branch', () => {
  const properties = {
    'history.expire.max-snapshot-age-ms': String(DAY_MS),
    'history.expire.min-snapshots-to-keep': '50',
  };
  assert.deepEqual(expired({ properties }, { erasedBefore: 119 }), upTo(118));
});

test('a snapshot behind a gap of 0.4.0 goes at once, but one that waits to be published stays', () => {
  const staged = [snapshot(2, 1, { 'wap.id': 'a' }), snapshot(3, 1, { 'wap.id': 'b' })];
  const publishing = snapshot(121, 120, { 'source-snapshot-id': '3' });
  const snapshots = [snapshot(1), ...staged, ...chain.slice(100), publishing];
  const properties = { 'history.expire.max-snapshot-age-ms': String(DAY_MS) };
  assert.deepEqual(expired({ snapshots, properties, 'current-snapshot-id': 121 }), [1, 3]);
});

test('whatever was rolled back or has expired before, no snapshot stays behind a gap', async () => {
  const steps = fc.array(fc.record({ back: fc.nat(3), isGone: fc.nat(9) }), {
    minLength: 1,
    maxLength: 130,
    size: 'max',
  });
  await fc.assert(
    fc.property(steps, fc.nat(140), fc.nat(20), (all, ageSeconds, count) => {
      const last = all.length;
      const snapshots = all
        .map(({ back }, index) => snapshot(index + 1, back === 3 ? index - 1 : index))
        .filter((_, index) => index + 1 === last || all[index]?.isGone !== 9);
      const properties = { 'history.expire.min-snapshots-to-keep': String(count) };
      const metadata = {
        snapshots,
        properties,
        'current-snapshot-id': last,
      } as unknown as TableMetadata;
      const gone = new Set(
        expiryOf(metadata, { nowMs: 1000 * last, ageMsMax: 1000 * ageSeconds }).expired,
      );
      const left = snapshots.filter((each) => !gone.has(each));
      const after = [...ancestorsOf({ ...metadata, snapshots: left })];
      const before = [...ancestorsOf(metadata)];
      assert.deepEqual(
        after,
        before.filter((each) => !gone.has(each)),
      );
      assert.ok(after.length >= Math.min(Math.max(1, count), before.length));
      const start = after.at(-1)?.['sequence-number'] ?? 0;
      assert.ok(left.every((each) => (each['sequence-number'] ?? 0) >= start));
    }),
    { seed: 1, numRuns: 300 },
  );
});

test('nothing expires if the catalog maintains the table or its owner forbids it, and that is the reason', () => {
  const refs = { old: { type: 'tag', 'snapshot-id': 9, 'max-ref-age-ms': 1 } } as const;
  for (const [properties, reason] of [
    [{}, 'S3 Tables, which expires snapshots itself'],
    [{ 'gc.enabled': 'false' }, "the table's property gc.enabled=false"],
  ] as const)
    assert.deepEqual(expiry({ refs, properties }, { maintainer: 'S3 Tables' }), {
      expired: [],
      expiredRefs: [],
      reasons: new Map(chain.map((each) => [each, reason])),
    });
});

test("a reference expires once it is older than its own limit or the table's, but the main branch never", () => {
  const tag = (id: number) => ({ type: 'tag', 'snapshot-id': id }) as const;
  const refs = {
    main: { type: 'branch', 'snapshot-id': 120, 'max-ref-age-ms': 1 },
    older: tag(9),
    exact: tag(10),
    lasting: { ...tag(8), 'max-ref-age-ms': DAY_MS },
    dangling: tag(999),
  } as const;
  const properties = { 'history.expire.max-ref-age-ms': '190000' };
  assert.deepEqual(expiry({ refs, properties }).expiredRefs, ['older']);
  assert.deepEqual(reasonsOf({ refs, properties }), { 8: 'the tag lasting', 10: 'the tag exact' });
});

test('the limit that keeps a snapshot is named, and a limit of null counts as absent', () => {
  const properties = { 'history.expire.max-snapshot-age-ms': '80000' };
  const limits = { 'max-snapshot-age-ms': null, 'min-snapshots-to-keep': 3 };
  const refs = { main: { type: 'branch', 'snapshot-id': 120, ...limits } } as const;
  const ofTable = "the table's property history.expire.max-snapshot-age-ms=80000";
  assert.deepEqual(reasonsOf({ properties, refs }), {
    118: 'the min-snapshots-to-keep of the branch main',
    119: ofTable,
    120: ofTable,
  });
});

test('the age of snapshots is that of the main branch, or else that of the table or of the sink', () => {
  const ageWith = (more: Partial<TableMetadata>, ageMsMax = 30) =>
    snapshotAgeMsOf(more as TableMetadata, { nowMs: 0, ageMsMax });
  const properties = { 'history.expire.max-snapshot-age-ms': '40' };
  const refs = { main: { type: 'branch', 'snapshot-id': 1, 'max-snapshot-age-ms': 50 } } as const;
  assert.deepEqual(
    [ageWith({ properties, refs }), ageWith({ properties }), ageWith({}), ageWith({}, Infinity)],
    [50, 40, 30, 5 * DAY_MS],
  );
});

test('a request to erase leaves the current snapshot, and the history of other branches', () => {
  const refs = { audit: { type: 'branch', 'snapshot-id': 3 } } as const;
  assert.deepEqual(expired({ refs }, { erasedBefore: 121 }), upTo(119, 4));
});

test("a snapshot outside of every branch stays for the table's age, whatever a branch's limits are", () => {
  const { summary: _, ...rolledBack } = snapshot(3, 1);
  const staged = [snapshot(4, 1, { 'wap.id': 'a' }), snapshot(5, 1, { 'wap.id': 'b' })];
  const table = {
    snapshots: [snapshot(1), snapshot(2), rolledBack, ...staged, snapshot(6, 1)],
    'current-snapshot-id': 6,
    properties: { 'history.expire.max-snapshot-age-ms': '197000' },
    refs: {
      review: { type: 'tag', 'snapshot-id': 5 },
      undefined: { type: 'branch', 'snapshot-id': 6, 'max-snapshot-age-ms': 1 },
    },
  } as const;
  const ofTable = "the table's property history.expire.max-snapshot-age-ms=197000";
  assert.deepEqual(expired(table), [2]);
  assert.deepEqual(reasonsOf(table), {
    1: ofTable,
    3: ofTable,
    4: 'the unpublished write a',
    5: 'the tag review',
    6: 'the branch undefined',
  });
});

test('a staged write that became part of the main branch expires with that branch', () => {
  const snapshots = chain.with(0, snapshot(1, 0, { 'wap.id': 'a' }));
  assert.deepEqual(expired({ snapshots }), upTo(20));
});

test('a snapshot of format 1 outside of the main branch goes, since it may lie behind a gap', () => {
  const snapshots = [snapshot(1), snapshot(3)].map((each) => ({ ...each, 'sequence-number': 0 }));
  assert.deepEqual(expiry({ snapshots, 'current-snapshot-id': 3 }), {
    expired: [snapshots[0]],
    expiredRefs: [],
    reasons: new Map(),
  });
});
