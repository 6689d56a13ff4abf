/** Tells what a crash leaves of unsynced writes from damage to records that were on the disk. */
import { BATCH_HEADER_SIZE, BATCH_PREFIX_SIZE, isBatchCrcValid } from '@odradek/wire/records';
import type { Damage } from './damage.ts';
import type { FileWindow } from './file-window.ts';
import { PLAUSIBLE_BYTES_MAX } from './segment-check.ts';

const SECTOR_BYTES = 512;
const ZEROS: Buffer = Buffer.alloc(SECTOR_BYTES);
/** The base offset of an intact batch begins with zeros as well. */
const OFFSET_BYTES = 8;

/** Bytes that never reached the disk are missing at the end of the file, or are sectors of zeros. */
export function looksUnwritten(window: FileWindow, damage: Damage): boolean {
  const { position, endPosition, fault } = damage;
  if (endPosition === window.end && (fault === 'length' || fault === 'missing'))
    return !isCompleteBatch(window, position);
  for (let from = position; from < endPosition;) {
    const bytes = Math.min(SECTOR_BYTES - (from % SECTOR_BYTES), endPosition - from);
    const at = window.load(from, bytes);
    if (at < 0) return true;
    const isTelling = from > position || bytes > OFFSET_BYTES || fault === 'offset';
    if (isTelling && ZEROS.compare(window.buffer, at, at + bytes, 0, bytes) === 0) return true;
    from += bytes;
  }
  return false;
}

/** Whether the rest of the file is one batch, whatever its length field says. */
function isCompleteBatch(window: FileWindow, position: number): boolean {
  const size = window.end - position;
  if (size < BATCH_HEADER_SIZE || size > PLAUSIBLE_BYTES_MAX) return false;
  const at = window.load(position, size);
  if (at < 0) return false;
  const batch = Buffer.from(window.buffer.subarray(at, at + size));
  batch.writeInt32BE(size - BATCH_PREFIX_SIZE, OFFSET_BYTES);
  return isBatchCrcValid(batch, 0);
}

/** Whether the damage is only the unused space of a preallocated file. */
export function isBlank(window: FileWindow, { position, endPosition }: Damage): boolean {
  const bytes = Math.min(SECTOR_BYTES, endPosition - position);
  if (endPosition < window.end || bytes === 0) return false;
  const at = window.load(position, bytes);
  return at >= 0 && ZEROS.compare(window.buffer, at, at + bytes, 0, bytes) === 0;
}
