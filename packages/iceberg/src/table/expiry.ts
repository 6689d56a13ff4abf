/** Which snapshots a commit removes. */
import { ancestorsOf, type Long, type TableMetadata } from '../format/metadata.ts';
import { PROGRESS } from './progress.ts';

const MAX_AGE = 'history.expire.max-snapshot-age-ms';
const MIN_COUNT = 'history.expire.min-snapshots-to-keep';
/** Iceberg's default. */
const AGE_MS_MAX = 5 * 24 * 3_600_000;
/** Every commit and every query reads all snapshots, and five days have thousands. */
const OWN_COUNT_MAX = 100;

export function mayRemoveFiles({ properties }: TableMetadata): boolean {
  return properties?.['gc.enabled']?.toLowerCase() !== 'false';
}

/** Tags, and all snapshots of other branches, stay. A table that states an age keeps all of that age. */
export function expiredSnapshots(metadata: TableMetadata, nowMs: number): Long[] {
  if (!mayRemoveFiles(metadata)) return [];
  const { properties = {}, refs = {}, snapshots = [] } = metadata;
  const newest = ancestorsOf(metadata).take(Math.max(1, Number(properties[MIN_COUNT]) || 1));
  const referenced = Object.entries(refs).flatMap(([name, { type, 'snapshot-id': id }]) => [
    ...ancestorsOf(metadata, id).take(type === 'branch' && name !== 'main' ? Infinity : 1),
  ]);
  const kept = new Set([...newest, ...referenced]);
  const own = snapshots
    .filter(({ summary }) => summary?.[PROGRESS] !== undefined)
    .sort((one, other) => (other['sequence-number'] ?? 0) - (one['sequence-number'] ?? 0));
  const surplus = new Set(MAX_AGE in properties ? [] : own.slice(OWN_COUNT_MAX - 1));
  const oldestMs = nowMs - Number(properties[MAX_AGE] ?? AGE_MS_MAX);
  return snapshots
    .filter((each) => !kept.has(each) && (surplus.has(each) || each['timestamp-ms'] < oldestMs))
    .map((each) => each['snapshot-id']);
}
