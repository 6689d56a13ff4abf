import assert from 'node:assert/strict';
import { mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import * as fc from 'fast-check';
import { DiskStore } from '../disk/disk-store.ts';
import { DamagedStoreError } from '../errors.ts';
import { SqliteDatabase } from './sqlite-database.ts';

const checkpoint = { identity: 'test', offsets: { 'log-0': 7 } };
const bytes = fc.string({ unit: fc.constantFrom('\0', '1', '\x80', '\xff'), maxLength: 3 });
const actions = fc.constantFrom(
  'set',
  'set',
  'set',
  'set',
  'delete',
  'get',
  'seek',
  'evict',
  'save',
  'crash',
);

function open(directory: string): DiskStore {
  return new DiskStore(directory, new SqliteDatabase(directory));
}

test('a store on disk acts like a sorted map that falls back to its last checkpoint', async () => {
  const steps = fc.array(fc.tuple(actions, bytes, bytes), { minLength: 100, maxLength: 200 });
  const property = fc.property(steps, (all) => {
    using directory = mkdtempDisposableSync(join(tmpdir(), 'odradek-store-'));
    let store = open(directory.path);
    let model = new Map<string, string>();
    let saved = new Map(model);
    for (const [action, key, value] of all) {
      const table = store.open('a "table"');
      const keys = [...model.keys()].sort();
      if (action === 'set')
        for (const each of [table, model]) each.set(key, value.repeat(value.length ** 6));
      else if (action === 'delete') for (const each of [table, model]) each.delete(key);
      else if (action === 'get')
        for (const each of [key, ...keys]) assert.equal(table.get(each), model.get(each));
      else if (action === 'evict') table.evict();
      else if (action === 'seek') {
        assert.deepEqual(
          [
            table.size,
            table.keyBefore(undefined),
            table.keyBefore(key),
            table.keyAfter(key),
            table.keyFrom(key),
          ],
          [
            keys.length,
            keys.at(-1),
            keys.findLast((each) => each < key),
            keys.find((each) => each > key),
            keys.find((each) => each >= key),
          ],
        );
      } else if (action === 'save') {
        store.save(checkpoint);
        saved = new Map(model);
      } else {
        store.close();
        store = open(directory.path);
        model = new Map(saved);
      }
    }
    store.close();
  });
  await fc.assert(property, { seed: 1, numRuns: 10 });
});

test('damage in the middle of the file is an error, after which nothing is saved', () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'odradek-store-'));
  const keys = Array.from({ length: 20_000 }, (_, index) => `key ${index}`);
  const first = open(directory.path);
  for (const key of keys) first.open('table').set(key, key);
  first.save(checkpoint);
  first.close();
  const file = join(directory.path, 'store.sqlite');
  writeFileSync(file, readFileSync(file).fill(0x55, 32 * 4096, 48 * 4096));
  const second = open(directory.path);
  assert.deepEqual(second.checkpoint?.offsets, checkpoint.offsets);
  assert.throws(() => {
    for (const key of keys) assert.equal(second.open('table').get(key), key);
  }, DamagedStoreError);
  assert.throws(() => second.save(checkpoint), DamagedStoreError);
  second.close();
});

test('deleted entries leave the files of an open store within ten checkpoints', () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'odradek-store-'));
  const isStored = (text: string): boolean =>
    readdirSync(directory.path).some((name) =>
      readFileSync(join(directory.path, name)).includes(text),
    );
  const store = open(directory.path);
  const table = store.open('table');
  const saveTenTimes = (): void => {
    for (let count = 0; count < 10; count++) store.save(checkpoint);
  };
  table.set('first key', 'kept value');
  table.set('second key', 'deleted value'.repeat(2000));
  saveTenTimes();
  const texts = ['first key', 'kept value', 'second key', 'deleted value'];
  assert.deepEqual(texts.filter(isStored), texts);
  table.delete('second key');
  saveTenTimes();
  assert.deepEqual(texts.filter(isStored), ['first key', 'kept value']);
  store.close();
});
