import assert from 'node:assert/strict';
import test from 'node:test';
import { PackedMap } from '../stores/packed-map.ts';
import { KeyFilter } from './key-filter.ts';

const SEED = 7;
const keysFrom = (start: number) => Array.from({ length: 1000 }, (_, index) => `${start + index}`);

function mapOf(keys: readonly string[]): PackedMap {
  const map = new PackedMap(SEED);
  for (const key of keys) map.set(key, '');
  return map;
}

test('a filter lacks no key that was added and most others, until it is full', () => {
  const filter = new KeyFilter(SEED);
  for (let start = 0; start < 8000; start += 1000) filter.add(mapOf(keysFrom(start)));
  for (let key = 0; key < 8000; key++) assert.equal(filter.lacks(`${key}`), false);
  assert.ok(keysFrom(8000).filter((key) => filter.lacks(key)).length > 900);
  assert.equal(filter.isFull, false);
  for (let start = 8000; start < 24_000; start += 1000) filter.add(mapOf(keysFrom(start)));
  assert.equal(filter.isFull, true);
});

test('a filter lacks the keys that were deleted before their map was added', () => {
  const map = mapOf([...keysFrom(0), ...keysFrom(1000)]);
  for (const key of keysFrom(0)) map.set(key, undefined);
  const filter = new KeyFilter(SEED);
  filter.add(map);
  assert.ok(keysFrom(0).filter((key) => filter.lacks(key)).length > 900);
  assert.ok(!keysFrom(1000).some((key) => filter.lacks(key)));
});
