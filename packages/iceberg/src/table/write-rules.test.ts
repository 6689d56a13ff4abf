import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Restrictions, unrestricted } from '../catalog/restrictions.ts';
import type { Properties } from '../format/metadata.ts';
import { writeRulesOf } from './write-rules.ts';

const withoutDeletes = { ...unrestricted, catalog: 'Unity', readsPositionDeletes: false };

function rulesOf(properties: Properties, restrictions: Restrictions = unrestricted) {
  return writeRulesOf(properties, restrictions);
}

test('a property that readers depend on and that cannot be followed is refused, with the remedy', () => {
  for (const [name, value, remedy] of [
    ['write.format.default', 'ORC', 'Set it to parquet'],
    ['write.delete.format.default', 'avro', 'Set it to parquet'],
    ['write.merge.mode', 'other', 'Set it to copy-on-write or merge-on-read'],
    ['write.location-provider.impl', 'com.example.Locations', 'Remove it'],
    ['encryption.key-id', 'key-1', 'Remove it'],
  ] as const)
    assert.throws(() => rulesOf({ [name]: value }), {
      code: 'iceberg.needs-change',
      message: `the sink cannot follow the table's property ${name}=${value}. ${remedy}, or use another table`,
    });
});

test('Parquet is accepted as the format of data files and delete files, in any case', () => {
  const properties = {
    'write.format.default': 'PARQUET',
    'write.delete.format.default': 'parquet',
  };
  assert.deepEqual(rulesOf(properties), { ...rulesOf({}), properties });
});

test('files are copied on write if the table asks for it, or its catalog reads no position deletes', () => {
  const mode = (value: string) => ({ 'write.merge.mode': value });
  for (const [properties, restrictions, expected] of [
    [{}, unrestricted, false],
    [mode('merge-on-read'), unrestricted, false],
    [mode('Copy-On-Write'), unrestricted, true],
    [{}, withoutDeletes, true],
    [mode('copy-on-write'), withoutDeletes, true],
  ] as const)
    assert.equal(rulesOf(properties, restrictions).copiesOnWrite, expected);
  assert.throws(() => rulesOf(mode('merge-on-read'), withoutDeletes), {
    code: 'iceberg.needs-change',
    message: /merge-on-read, but Unity does not read position deletes\. Set it to copy-on-write$/,
  });
});

test('the size of a row group is honored up to 16 MiB', () => {
  const sizeWith = (value: string) =>
    rulesOf({ 'write.parquet.row-group-size-bytes': value }).groupBytesMax;
  assert.deepEqual(['1000', '134217728', '0'].map(sizeWith), [1000, 2 ** 24, 2 ** 24]);
});

test('manifests are joined unless the table turns that off', () => {
  const mergesWith = (value: string) =>
    rulesOf({ 'commit.manifest-merge.enabled': value }).mergesManifests;
  assert.deepEqual(['true', 'false', 'FALSE'].map(mergesWith), [true, false, false]);
});

test('a tuning that is not followed is reported, unless it is turned off', () => {
  const reported = {
    'write.parquet.bloom-filter-enabled.column.id': 'true',
    'write.parquet.bloom-filter-enabled.column.compression-codec': 'true',
    'write.parquet.compression-codec.column.id': 'gzip',
    'write.parquet.row-group-size-bytes.column.id': '1000',
    'write.parquet.example-a': 'none,id',
    'write.parquet.example-b': 'id,none',
    'write.delete.parquet.page-size-bytes': '1024',
    'write.metadata.compression-codec': 'gzip',
  };
  assert.deepEqual(
    rulesOf(reported).notFollowed,
    Object.entries(reported).map((pair) => pair.join('=')),
  );
  const silent = {
    'write.parquet.compression-codec': 'gzip',
    'write.parquet.row-group-size-bytes': '1000',
    'write.parquet.bloom-filter-enabled.column.id': 'FALSE',
    'write.metadata.compression-codec': 'none',
    'write.metadata.compression-codec-owner': 'ops',
    'former.write.metadata.compression-codec': 'gzip',
    'former.write.delete.parquet.page-size-bytes': '1024',
    'former.write.parquet.page-size-bytes': '1024',
  };
  assert.deepEqual(rulesOf(silent).notFollowed, []);
});

test('a codec or a size of row groups for delete files alone is not followed, and is reported', () => {
  const properties = {
    'write.delete.parquet.compression-codec': 'gzip',
    'write.delete.parquet.row-group-size-bytes': '1000',
  };
  const notFollowed = Object.entries(properties).map((pair) => pair.join('='));
  assert.deepEqual(rulesOf(properties), { ...rulesOf({}), properties, notFollowed });
});
