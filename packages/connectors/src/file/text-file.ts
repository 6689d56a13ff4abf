/** Reads the whole records of an open file, from an offset on. */
import { DataError } from '@odradek/connect';
import { type FileEncoding, fileEncoding } from './encoding.ts';
import { csvFormat, type LineFormat, ndjsonFormat, textFormat } from './formats.ts';
import { CHECKED_BYTES, type FileOffset, type OpenFile } from './open-file.ts';
import type { SourceConfig } from './settings.ts';

const CHUNK_BYTES = 262_144;
const HEADER_BYTES_MAX = 65_536;
const HOLE_BYTES_MIN = 4;

/** Whole records, and the offset after them. */
export interface Piece {
  readonly text: string;
  readonly format: LineFormat;
  readonly offset: FileOffset;
}

interface Reading {
  readonly config: SourceConfig;
  /** Whether a last line counts without a line end. */
  readonly isFinished: boolean;
  /** The line is skipped unless this throws. */
  onLongLine(error: DataError): void;
  /** A line that was read without a line end has gone on, and is read again. */
  onLineGrown(position: number): void;
  onZerosSkipped(count: number): void;
}

/** The file was truncated while it was read. */
export class FileChanged extends Error {}

/** Reads up to the size that the file had when it was opened. */
export async function* readPieces(
  file: OpenFile,
  from: FileOffset,
  reading: Reading,
): AsyncGenerator<Piece> {
  const { config, isFinished } = reading;
  const { size: fileSize } = file.stats;
  if (from.position >= fileSize) return;
  const { encoding, format } = await examine(file, config, { isNew: from.position === 0 });
  if (format === undefined) return;
  let offset = from.position < format.startPosition ? { position: format.startPosition } : from;
  if (offset.position === 0 && encoding.unitBytes === 1) {
    offset = { position: await endOfHole(file) };
    if (offset.position > 0) reading.onZerosSkipped(offset.position);
  }
  let summed = from;
  if (offset.unfinished !== undefined) {
    const [next] = /^\r?\n?/.exec(encoding.units(await file.read(offset.position, 4))) ?? [''];
    const position = offset.position + next.length * encoding.unitBytes;
    // The other half of CRLF may follow.
    if (next === '\r' && position === fileSize) return;
    if (next === '') reading.onLineGrown(offset.unfinished);
    offset = { position: next === '' ? offset.unfinished : position };
  }
  for (let size = CHUNK_BYTES; offset.position < fileSize;) {
    const { position } = offset;
    const isLast = position + size >= fileSize;
    const bytes = await file.readAround(offset, Math.min(size, fileSize - position));
    if (bytes === undefined) throw new FileChanged();
    const first = Math.min(position, CHECKED_BYTES);
    const units = encoding.units(bytes.subarray(first));
    const isCompleted = isLast && isFinished && !units.endsWith('\n');
    const completed = isCompleted ? `${units}\n` : units;
    let start = first;
    for (const [index, lastStart] of batchEnds(completed, format, config['batch.size'])) {
      const end = Math.min(first + index * encoding.unitBytes, bytes.length);
      const text = encoding.decode(bytes.subarray(start, end));
      offset = file.offsetAt(position + end - first, bytes.subarray(0, end));
      const total = await file.totalAt(offset.position, summed, bytes.subarray(0, end));
      if (total !== undefined) summed = offset = { ...offset, total };
      if (index > units.length && !units.endsWith('\r'))
        offset = { ...offset, unfinished: position + lastStart * encoding.unitBytes };
      yield { text: text.endsWith('\n') ? text : `${text}\n`, format, offset };
      start = end;
    }
    if (bytes.length - start > config['max.line.bytes']) {
      const long = `the line at byte ${offset.position} is longer than max.line.bytes`;
      // In CSV, it is not known where the next row starts.
      if (config.format === 'csv') throw new DataError(`${long}, or a quote is not closed`);
      const after = await afterLine(file, position + bytes.length - first, encoding, format);
      if (after === undefined) throw new DataError(long);
      reading.onLongLine(new DataError(long));
      offset = after;
      yield { text: '', format, offset };
      continue;
    }
    if (isLast && isFinished && start < bytes.length)
      throw new DataError(`a quote in the row at byte ${offset.position} is not closed`);
    if (isLast) return;
    if (start === first) size *= 2;
  }
}

/** A program that does not append goes on at its old position after a truncation, behind a run of zeros. */
async function endOfHole(file: OpenFile): Promise<number> {
  if (!(await file.read(0, HOLE_BYTES_MIN)).equals(Buffer.alloc(HOLE_BYTES_MIN))) return 0;
  const zeros = Buffer.alloc(CHUNK_BYTES);
  for (let at = 0; at < file.stats.size; at += CHUNK_BYTES) {
    const bytes = await file.read(at, CHUNK_BYTES);
    if (!bytes.equals(zeros.subarray(0, bytes.length)))
      return at + bytes.findIndex((byte) => byte !== 0);
  }
  return 0;
}

/** The index after each batch, and that of the batch's last record. */
function* batchEnds(
  units: string,
  format: LineFormat,
  batchSize: number,
): Generator<readonly [end: number, lastStart: number]> {
  const ends = format.endsIn(units);
  for (let first = 0; first < ends.length; first += batchSize) {
    const last = Math.min(first + batchSize, ends.length) - 1;
    yield [ends[last] ?? 0, ends[last - 1] ?? 0];
  }
}

/** The offset after the first line end from `from` on, if there is one yet. */
async function afterLine(
  file: OpenFile,
  from: number,
  encoding: FileEncoding,
  format: LineFormat,
): Promise<FileOffset | undefined> {
  const { unitBytes } = encoding;
  // Chunks overlap, since a CR at the end of one may be half of CRLF.
  for (let at = from - unitBytes; at < file.stats.size; at += CHUNK_BYTES - unitBytes) {
    const [end] = format.endsIn(encoding.units(await file.read(at, CHUNK_BYTES)));
    if (end === undefined) continue;
    const position = at + end * unitBytes;
    const before = await file.readAround({ position }, 0);
    return before && file.offsetAt(position, before);
  }
  return undefined;
}

async function examine(
  file: OpenFile,
  config: SourceConfig,
  { isNew }: { readonly isNew: boolean },
): Promise<{ encoding: FileEncoding; format: LineFormat | undefined }> {
  const start = await file.read(0, HEADER_BYTES_MAX);
  if (/^(1f8b08|504b0304|d0cf11e0)/.test(start.toString('hex', 0, 4))) {
    throw new DataError(
      'this is a compressed file or a spreadsheet: unpack it, or save it as text',
    );
  }
  const encoding = fileEncoding(start, config.encoding);
  if (config.format !== 'csv')
    return { encoding, format: (config.format === 'text' ? textFormat : ndjsonFormat)(encoding) };
  const format = csvFormat(encoding, start, config, { isNew });
  if (format === undefined && start.length === HEADER_BYTES_MAX)
    throw new DataError(`the header is longer than ${HEADER_BYTES_MAX} bytes`);
  return { encoding, format };
}
