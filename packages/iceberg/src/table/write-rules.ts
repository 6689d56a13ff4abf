/**
 * How a table's properties want its files written. Spec: Apache Iceberg, "Configuration".
 * A property that cannot be followed stops the table if its readers or its owner depend on it, and is reported otherwise.
 */
import type { Restrictions } from '../catalog/restrictions.ts';
import type { Properties } from '../format/metadata.ts';
import { TableError } from '../format/table-error.ts';
import { type Compression, compressionOf } from '../parquet/compression.ts';

export interface WriteRules {
  readonly properties: Properties;
  readonly compression: Compression;
  readonly fileBytesMax: number;
  readonly groupBytesMax: number;
  /** A file with a deleted row is written again, so the table has no delete files. */
  readonly copiesOnWrite: boolean;
  readonly mergesManifests: boolean;
  /** Each has `name=value`. */
  readonly notFollowed: readonly string[];
}

/** An upsert is what engines call a merge. */
const MERGE_MODE = 'write.merge.mode';

/** Files are built in memory, so the properties can only lower these. */
const FILE_BYTES_MAX = 128 * 1024 * 1024;
const GROUP_BYTES_MAX = 16 * 1024 * 1024;

/** The values that can be followed. */
const demands = new Map<string, readonly string[]>([
  ['write.format.default', ['parquet']],
  ['write.delete.format.default', ['parquet']],
  [MERGE_MODE, ['copy-on-write', 'merge-on-read']],
  ['write.location-provider.impl', []],
  ['encryption.key-id', []],
]);

/** These only tune the size of files or the speed of queries. */
const tunings = [
  /^write\.parquet\.(?!compression-codec$|row-group-size-bytes$)/,
  /^write\.delete\.parquet\./,
  /^write\.metadata\.compression-codec$/,
];

/** Throws a `TableError` that names the property. */
export function writeRulesOf(properties: Properties, restrictions: Restrictions): WriteRules {
  const valueOf = (name: string): string | undefined => properties[name]?.toLowerCase();
  for (const [name, allowed] of demands) {
    const value = valueOf(name);
    if (value === undefined || allowed.includes(value)) continue;
    const way = allowed.length > 0 ? `Set it to ${allowed.join(' or ')}` : 'Remove it';
    throw new TableError(
      `the sink cannot follow the table's property ${name}=${properties[name]}. ${way}, or use another table`,
    );
  }
  const mode = valueOf(MERGE_MODE);
  if (mode === 'merge-on-read' && !restrictions.readsPositionDeletes)
    throw new TableError(
      `the table has ${MERGE_MODE}=${mode}, but ${restrictions.catalog} does not read position deletes. Set it to copy-on-write`,
    );
  const lowered = (name: string, max: number): number =>
    Number(properties[name]) > 0 ? Math.min(Number(properties[name]), max) : max;
  return {
    properties,
    compression: compressionOf(properties['write.parquet.compression-codec']),
    fileBytesMax: lowered('write.target-file-size-bytes', FILE_BYTES_MAX),
    groupBytesMax: lowered('write.parquet.row-group-size-bytes', GROUP_BYTES_MAX),
    copiesOnWrite: mode === 'copy-on-write' || !restrictions.readsPositionDeletes,
    mergesManifests: valueOf('commit.manifest-merge.enabled') !== 'false',
    notFollowed: Object.entries(properties)
      .filter(([name, value]) => tunings.some((each) => each.test(name)) && !isOff(value))
      .map(([name, value]) => `${name}=${value}`),
  };
}

function isOff(value: string): boolean {
  return /^(false|none)$/i.test(value);
}
