/**
 * Finds the intact batches of a log on a simulated disk, also behind damage. It uses nothing of
 * `packages/log`, whose recovery is under test, and makes no disk call that a fault could hit.
 */
import {
  batchBaseOffset,
  batchLastOffset,
  batchSize,
  isBatchCrcValid,
} from '@odradek/wire/records';
import { DATA, SECOND_DISK } from '../cluster/node.ts';
import type { FileContent } from '../disk/file-content.ts';
import type { DiskImage } from '../disk/image.ts';

export const METADATA_LOG = '__cluster_metadata-0';

export interface StoredBatch {
  readonly path: string;
  readonly file: FileContent;
  readonly position: number;
  readonly baseOffset: number;
  readonly endOffset: number;
  readonly leaderEpoch: number;
  readonly bytes: Buffer;
}

/** On a disk or in the remote store. */
export type HeldBatch = Pick<StoredBatch, 'baseOffset' | 'endOffset' | 'bytes'>;

const HEADER_BYTES = 61;
const LEADER_EPOCH_AT = 12;
const MAGIC_AT = 16;
const MAGIC = 2;

/** The files of a log by path, in the order of their names; for '', those beside the logs. */
export function filesOf(image: DiskImage, log: string): ReadonlyMap<string, FileContent> {
  const files = new Map<string, FileContent>();
  for (const disk of [DATA, SECOND_DISK]) {
    const path = log === '' ? disk : `${disk}/${log}`;
    const folder = image.tree.find(path);
    if (folder?.type !== 'directory') continue;
    for (const name of [...folder.entries.keys()].toSorted()) {
      const entry = folder.entries.get(name);
      if (entry?.type === 'file') files.set(`${path}/${name}`, entry.file);
    }
  }
  return files;
}

export function intactBatches(image: DiskImage, log: string): readonly StoredBatch[] {
  const batches: StoredBatch[] = [];
  for (const [path, file] of filesOf(image, log)) {
    if (!/\/\d+\.log$/.test(path)) continue;
    const segment = Buffer.from(file.current.toBytes().buffer);
    for (let position = 0; position + HEADER_BYTES <= segment.length;) {
      if (!isIntact(segment, position)) {
        position += 1;
        continue;
      }
      const bytes = segment.subarray(position, position + batchSize(segment, position));
      batches.push({
        path,
        file,
        position,
        bytes,
        baseOffset: batchBaseOffset(bytes, 0),
        endOffset: batchLastOffset(bytes, 0) + 1,
        leaderEpoch: bytes.readInt32BE(LEADER_EPOCH_AT),
      });
      position += bytes.length;
    }
  }
  return batches;
}

/** The offsets in each leader epoch, such as `0-17 e0, 21-40 e2`. */
export function printedRanges(batches: readonly StoredBatch[]): string {
  const ranges: string[] = [];
  let start: number | undefined;
  for (const [index, { baseOffset, endOffset, leaderEpoch }] of batches.entries()) {
    start ??= baseOffset;
    const next = batches[index + 1];
    if (next?.baseOffset === endOffset && next.leaderEpoch === leaderEpoch) continue;
    ranges.push(`${start}-${endOffset - 1} e${leaderEpoch}`);
    start = undefined;
  }
  return ranges.length === 0 ? 'nothing' : ranges.join(', ');
}

function isIntact(segment: Buffer, position: number): boolean {
  // No simulated log reaches an offset above 32 bits.
  if (segment[position + MAGIC_AT] !== MAGIC || segment.readInt32BE(position) !== 0) return false;
  const size = batchSize(segment, position);
  return (
    size >= HEADER_BYTES && position + size <= segment.length && isBatchCrcValid(segment, position)
  );
}
