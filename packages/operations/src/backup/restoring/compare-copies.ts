/** Whether two backups have the same records at the same offsets of a partition. */
import { crc32c, type RecordView, readRecords } from '@odradek/wire/records';
import type { Archive } from '../archive.ts';
import type { PartitionCopy } from '../manifest.ts';

interface Comparison {
  readonly hasSame: boolean;
  /** The smallest timestamp of a later record that differs; infinite if none does. */
  readonly differentMs: number;
}

/** Compares the last records of `before`, as far as `after` has records at their offsets. */
export async function compareEnds(
  archive: Archive,
  before: PartitionCopy,
  after: PartitionCopy,
): Promise<Comparison> {
  const result = { hasSame: false, differentMs: Infinity };
  const last = before.chunks.at(-1);
  if (last === undefined) return result;
  const other =
    after.chunks.find(({ endOffset }) => endOffset >= last.endOffset) ?? after.chunks.at(-1);
  if (other === undefined) return result;
  if (other.key === last.key) return { ...result, hasSame: true };
  const known = new Map<number, string>();
  for (const record of readRecords(await archive.readChunk(last)))
    known.set(record.offset, fingerprintOf(record));
  for (const record of readRecords(await archive.readChunk(other))) {
    const expected = known.get(record.offset);
    if (expected === undefined) continue;
    if (expected === fingerprintOf(record)) result.hasSame = true;
    else result.differentMs = Math.min(result.differentMs, record.timestamp);
  }
  return result;
}

function fingerprintOf({ timestamp, key, value }: RecordView): string {
  return `${timestamp} ${key && crc32c(key)} ${value && crc32c(value)}`;
}
