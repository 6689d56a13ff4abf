/**
 * An open file that is read from an offset on. The offset has a checksum of the bytes before its
 * position, and every read includes them: so a file that was truncated and has grown again is noticed.
 */
import { type FileHandle, open } from 'node:fs/promises';
import { crc32 } from 'node:zlib';
import { DataError } from '@odradek/connect';
import { type FileEncoding, fileEncoding } from './encoding.ts';
import { csvFormat, type LineFormat, ndjsonFormat, textFormat } from './formats.ts';
import { type FoundFile, ifMissing } from './names.ts';
import type { SourceConfig } from './settings.ts';

const CHECKED_BYTES = 1024;
const CHUNK_BYTES = 262_144;
const HEADER_BYTES_MAX = 65_536;

/** Java's connector stores the position alone. */
export type FileOffset = {
  readonly position: number;
  readonly checksum?: number;
  readonly inode?: number;
};

/** Whole records, and the offset after them. */
export interface Piece {
  readonly text: string;
  readonly format: LineFormat;
  readonly offset: FileOffset;
}

export async function hasOffset({ path }: FoundFile, offset: FileOffset): Promise<boolean> {
  await using handle = await open(path).catch(ifMissing);
  return handle !== undefined && (await readAround(handle, offset, 0)) !== undefined;
}

/** Reads up to the size that the file had when it was found. Ends early if it is replaced. */
export async function* readPieces(
  { path, stats }: FoundFile,
  from: FileOffset,
  options: { readonly config: SourceConfig; readonly isFinished: boolean },
): AsyncGenerator<Piece> {
  const { config, isFinished } = options;
  await using handle = await open(path).catch(ifMissing);
  if (handle === undefined || (await handle.stat()).ino !== stats.ino) return;
  const { encoding, format } = await examine(handle, config);
  if (format === undefined) return;
  let offset = from.position < format.startPosition ? { position: format.startPosition } : from;
  for (let size = CHUNK_BYTES; offset.position < stats.size; ) {
    const { position } = offset;
    const isLast = position + size >= stats.size;
    const bytes = await readAround(handle, offset, Math.min(size, stats.size - position));
    if (bytes === undefined) return;
    const first = Math.min(position, CHECKED_BYTES);
    const units = encoding.units(bytes.subarray(first));
    const completed = isLast && isFinished && !units.endsWith('\n') ? `${units}\n` : units;
    let start = first;
    for (const index of batchEnds(completed, format, config['batch.size'])) {
      const end = Math.min(first + index * encoding.unitBytes, bytes.length);
      const text = encoding.decode(bytes.subarray(start, end));
      const checksum = crc32(bytes.subarray(Math.max(0, end - CHECKED_BYTES), end));
      offset = { position: position + end - first, checksum, inode: stats.ino };
      yield { text: text.endsWith('\n') ? text : `${text}\n`, format, offset };
      start = end;
    }
    if (bytes.length - start > config['max.line.bytes']) {
      throw new DataError(
        `the line at byte ${offset.position} is longer than max.line.bytes, or a quote is not closed`,
      );
    }
    if (isLast && isFinished && start < bytes.length)
      throw new DataError(`a quote in the row at byte ${offset.position} is not closed`);
    if (isLast) return;
    if (start === first) size *= 2;
  }
}

function* batchEnds(units: string, format: LineFormat, batchSize: number): Generator<number> {
  let at = 0;
  let count = 0;
  for (let end = format.endOf(units, at); end !== undefined; end = format.endOf(units, at)) {
    at = end;
    if (++count % batchSize === 0) yield at;
  }
  if (count % batchSize !== 0) yield at;
}

async function examine(
  handle: FileHandle,
  config: SourceConfig,
): Promise<{ encoding: FileEncoding; format: LineFormat | undefined }> {
  const start = await read(handle, 0, HEADER_BYTES_MAX);
  if (/^(1f8b08|504b0304)/.test(start.toString('hex', 0, 4))) {
    throw new DataError(
      'this is a compressed file or a spreadsheet: unpack it, or save it as text',
    );
  }
  const encoding = fileEncoding(start, config.encoding);
  if (config.format !== 'csv')
    return { encoding, format: (config.format === 'text' ? textFormat : ndjsonFormat)(encoding) };
  const format = csvFormat(encoding, start, config['csv.separator']);
  if (format === undefined && start.length === HEADER_BYTES_MAX)
    throw new DataError(`the header is longer than ${HEADER_BYTES_MAX} bytes`);
  return { encoding, format };
}

/** The checked bytes and `size` more, or undefined if the offset is not from this file. */
async function readAround(
  handle: FileHandle,
  { position, checksum }: FileOffset,
  size: number,
): Promise<Buffer | undefined> {
  const before = Math.min(position, CHECKED_BYTES);
  const bytes = await read(handle, position - before, before + size);
  const isSame = checksum === undefined || checksum === crc32(bytes.subarray(0, before));
  return isSame && bytes.length === before + size ? bytes : undefined;
}

async function read(handle: FileHandle, position: number, size: number): Promise<Buffer> {
  const { buffer, bytesRead } = await handle.read(Buffer.allocUnsafe(size), 0, size, position);
  return buffer.subarray(0, bytesRead);
}
