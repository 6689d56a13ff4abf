import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TableMetadata } from '../format/metadata.ts';
import { expiredSnapshots } from './expiry.ts';
import { PROGRESS } from './progress.ts';

const DAY_MS = 86_400_000;

/** Snapshot N is from second N, and every tenth is another writer's. */
function expired(more: Partial<TableMetadata>, nowMs = 200_000) {
  const snapshots = Array.from({ length: 120 }, (_, index) => ({
    'snapshot-id': index + 1,
    'parent-snapshot-id': index,
    'sequence-number': index + 1,
    'timestamp-ms': 1000 * (index + 1),
    'manifest-list': '',
    summary: (index + 1) % 10 === 0 ? {} : { [PROGRESS]: '' },
  }));
  return expiredSnapshots(
    { snapshots, 'current-snapshot-id': 120, ...more } as TableMetadata,
    nowMs,
  );
}

test("the sink keeps 100 snapshots of its own, and others' for five days", () => {
  assert.deepEqual(expired({}), [1, 2, 3, 4, 5, 6, 7, 8, 9]);
  assert.equal(expired({}, 6 * DAY_MS).length, 119);
});

test('tags, branches and the properties of the table go first', () => {
  const refs = {
    audit: { type: 'branch', 'snapshot-id': 3 },
    release: { type: 'tag', 'snapshot-id': 7 },
  } as const;
  assert.deepEqual(expired({ refs }), [4, 5, 6, 8, 9]);
  const withProperty = (name: string, value: string) => expired({ properties: { [name]: value } });
  assert.deepEqual(withProperty('history.expire.max-snapshot-age-ms', '197500'), [1, 2]);
  assert.deepEqual(withProperty('history.expire.min-snapshots-to-keep', '119'), [1]);
  assert.deepEqual(withProperty('gc.enabled', 'false'), []);
});

test('a snapshot expires when it is older than five days, unless it is the current one', () => {
  const ofOthers = (nowMs: number) => expired({}, nowMs).filter((id) => Number(id) % 10 === 0);
  assert.deepEqual(ofOthers(5 * DAY_MS + 20_000), [10]);
  assert.deepEqual(ofOthers(5 * DAY_MS + 20_001), [10, 20]);
  const properties = { 'history.expire.min-snapshots-to-keep': '-1', 'gc.enabled': 'true' };
  assert.equal(expired({ properties }, 6 * DAY_MS).length, 119);
});

test('the main branch keeps only its newest snapshot, and gc.enabled may have any case', () => {
  assert.equal(expired({ refs: { main: { type: 'branch', 'snapshot-id': 120 } } }).length, 9);
  assert.deepEqual(expired({ properties: { 'gc.enabled': 'FALSE' } }), []);
});

test('a table may have no snapshots, and a snapshot of format 1 no summary', () => {
  assert.deepEqual(expiredSnapshots({} as TableMetadata, 0), []);
  const snapshots = [{ 'snapshot-id': 1, 'timestamp-ms': 0, 'manifest-list': '' }];
  assert.deepEqual(expired({ snapshots }, 6 * DAY_MS), [1]);
});

test('the oldest snapshots of the sink go, in whichever order a catalog lists them', () => {
  const snapshots = Array.from({ length: 101 }, (_, index) => ({
    'snapshot-id': 1 + ((index * 37) % 101),
    'sequence-number': 1 + ((index * 37) % 101),
    'timestamp-ms': 0,
    'manifest-list': '',
    summary: { [PROGRESS]: '' },
  }));
  assert.deepEqual(expired({ snapshots }), [1, 2]);
});
