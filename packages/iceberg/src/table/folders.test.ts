import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { Properties } from '../format/metadata.ts';
import { foldersOf } from './folders.ts';

const usual = { data: '/t/data', metadata: '/t/metadata', isSpread: false };

function recordedIn(properties: Properties): unknown {
  return JSON.parse(properties['odradek.folders'] ?? '[]');
}

test('a table without properties has the usual folders, and records nothing', () => {
  const used = new Map([
    ['/t/data', false],
    ['/t/metadata', false],
  ]);
  assert.deepEqual(foldersOf('/t', {}), { current: usual, used, updates: {} });
});

test('the properties name the folders, and write.data.path takes precedence over its older names', () => {
  const oldest = { 'write.folder-storage.path': '/c' };
  const older = { ...oldest, 'write.object-storage.path': '/b' };
  for (const [properties, expected] of [
    [oldest, { data: '/c' }],
    [older, { data: '/b' }],
    [{ ...older, 'write.data.path': 's3://bucket/a//' }, { data: 's3://bucket/a' }],
    [{ ...older, 'write.data.path': '' }, { data: '/b' }],
    [{ 'write.metadata.path': '/m/' }, { metadata: '/m' }],
    [{ 'write.object-storage.enabled': 'TRUE' }, { isSpread: true }],
  ] as const)
    assert.deepEqual(recordedIn(foldersOf('/t', properties).updates), [{ ...usual, ...expected }]);
});

test('data files go to a place only once it is recorded, and no place is ever forgotten', async () => {
  const place = fc.record({
    data: fc.constantFrom(usual.data, '/a', '/both'),
    metadata: fc.constantFrom(usual.metadata, '/m', '/both'),
    isSpread: fc.boolean(),
  });
  await fc.assert(
    fc.property(fc.array(place, { maxLength: 8 }), (places) => {
      let properties: Properties = {};
      const history = [usual];
      for (const wanted of places) {
        properties = {
          ...properties,
          'write.data.path': wanted.data,
          'write.metadata.path': wanted.metadata,
          'write.object-storage.enabled': String(wanted.isSpread),
        };
        const before = foldersOf('/t', properties);
        assert.deepEqual(before.current, { ...history.at(-1), metadata: wanted.metadata });
        history.push(wanted);
        const isSpread = (folder: string) =>
          history.some((each) => each.isSpread && each.data === folder);
        const folders = history.flatMap(({ data, metadata }) => [data, metadata]);
        const used = new Map(folders.map((each) => [each, isSpread(each)]));
        assert.deepEqual(before.used, used);
        properties = { ...properties, ...before.updates };
        assert.deepEqual(foldersOf('/t', properties), {
          current: { ...wanted },
          used,
          updates: {},
        });
      }
    }),
    { seed: 1, numRuns: 50 },
  );
});

test('a place that is used again is recorded once, as the newest', () => {
  const other = { ...usual, data: '/a' };
  const { updates } = foldersOf('/t', {
    'odradek.folders': JSON.stringify([other, usual]),
    'write.data.path': '/a',
  });
  assert.deepEqual(recordedIn(updates), [usual, other]);
});

test('a damaged record of the folders is refused', () => {
  for (const text of ['[', '[{"data":"/a"}]'])
    assert.throws(() => foldersOf('/t', { 'odradek.folders': text }), {
      code: 'iceberg.needs-change',
      message: /^the table's property odradek\.folders is damaged/,
    });
});
