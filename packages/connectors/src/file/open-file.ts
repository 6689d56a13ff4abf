/**
 * A file that stays readable when it is renamed or deleted. An offset has a checksum of the bytes before
 * its position, and every read includes them: so a file that was truncated and has grown again is noticed.
 */
import type { Stats } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { crc32 } from 'node:zlib';
import { unprotected } from '@odradek/connect';
import type { FoundFile } from './names.ts';

export const CHECKED_BYTES = 1024;
/** Beyond this, an offset has no `total`, since checking that would hold up the task. */
const TOTAL_BYTES_MAX = 256 * 1024 * 1024;
const READ_BYTES = 1024 * 1024;

/** Java's connector stores the position alone. */
export type FileOffset = {
  readonly position: number;
  readonly checksum?: number;
  /** The checksum of all bytes before the position, which shows an edit further back. */
  readonly total?: number;
  readonly inode?: number;
  /** The file's time of modification. If it is deleted, this tells which rotated files are newer. */
  readonly modified?: number;
  /** Where the last line starts, if that was read without a line end. */
  readonly unfinished?: number;
  /** The setting with which the file was read, and for CSV the lines before its first record. */
  readonly format?: string;
  readonly skippedLines?: number;
};

export class OpenFile implements AsyncDisposable {
  readonly path: string;
  /** As of the opening. */
  readonly stats: Stats;
  readonly openedMs = Date.now();
  readonly #handle: FileHandle;
  /** The first bytes at the opening, since a read from the start has none before it to check. */
  #head: Buffer = Buffer.alloc(0);

  static async open(path: string): Promise<OpenFile | undefined> {
    const handle = await open(unprotected(path)).catch(ifMissing);
    if (handle === undefined) return undefined;
    for (let stats = await handle.stat(); ;) {
      const file = new OpenFile(path, stats, handle);
      const headBytes = Math.min(stats.size, CHECKED_BYTES);
      file.#head = await file.read(0, headBytes);
      if (file.#head.length === headBytes) return file;
      // After a truncation in between, the short head would fit whatever is written later.
      stats = await handle.stat();
      if (stats.size === file.stats.size && stats.mtimeMs === file.stats.mtimeMs) return file;
    }
  }

  /** Undefined if another file has the name now. */
  static async reopen({ path, stats }: FoundFile): Promise<OpenFile | undefined> {
    const file = await OpenFile.open(path);
    if (file?.stats.ino === stats.ino) return file;
    await file?.[Symbol.asyncDispose]();
    return undefined;
  }

  private constructor(path: string, stats: Stats, handle: FileHandle) {
    this.path = path;
    this.stats = stats;
    this.#handle = handle;
  }

  get head(): Buffer {
    return this.#head;
  }

  async has(offset: FileOffset): Promise<boolean> {
    return (await this.readAround(offset, 0)) !== undefined;
  }

  /** Adds none if the file is shorter. */
  async addFingerprint(fingerprints: Map<number, number>, position: number): Promise<void> {
    const before = await this.readAround({ position }, 0);
    if (before !== undefined) fingerprints.set(position, crc32(before));
  }

  /** The checked bytes and `size` more, or undefined if the offset is not from this file. */
  async readAround({ position, checksum }: FileOffset, size: number): Promise<Buffer | undefined> {
    const before = Math.min(position, CHECKED_BYTES);
    const bytes = await this.read(position - before, before + size);
    const head = this.#head.subarray(0, position === before ? bytes.length : 0);
    const isSame =
      (checksum === undefined || checksum === crc32(bytes.subarray(0, before))) &&
      head.equals(bytes.subarray(0, head.length));
    return isSame && bytes.length === before + size ? bytes : undefined;
  }

  /** The offset of `position`, given the bytes that end there. */
  offsetAt(position: number, before: Buffer): FileOffset {
    const checksum = crc32(before.subarray(Math.max(0, before.length - CHECKED_BYTES)));
    return { position, checksum, inode: this.stats.ino, modified: Math.ceil(this.stats.mtimeMs) };
  }

  /** Goes on from the `total` of an earlier offset, if it has one. `recent` ends at the position. */
  async totalAt(
    position: number,
    earlier?: FileOffset,
    recent?: Buffer,
  ): Promise<number | undefined> {
    if (position > TOTAL_BYTES_MAX) return undefined;
    const isUseful = earlier?.total !== undefined && earlier.position <= position;
    let [at, total] = isUseful ? [earlier.position, earlier.total] : [0, 0];
    if (recent !== undefined && recent.length >= position - at)
      return crc32(recent.subarray(recent.length - (position - at)), total);
    for (; at < position; at += READ_BYTES)
      total = crc32(await this.read(at, Math.min(READ_BYTES, position - at)), total);
    return total;
  }

  async read(position: number, size: number): Promise<Buffer> {
    const buffer = Buffer.allocUnsafe(size);
    const { bytesRead } = await this.#handle.read(buffer, 0, size, position);
    return buffer.subarray(0, bytesRead);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#handle.close();
  }
}

export async function hasOffset(path: string, offset: FileOffset): Promise<boolean> {
  await using file = await OpenFile.open(path);
  return file !== undefined && (await file.has(offset));
}

/** For `catch`: files come and go while we look at them. */
export function ifMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
  return undefined;
}
