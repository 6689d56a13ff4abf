/**
 * An open file of this machine: transfers that are small are done at once, large ones by Node's
 * thread pool, gathered into as few system calls as there can be.
 *
 * The promises are written in `../disk.ts`.
 */
import * as fs from 'node:fs';
import { DiskError, type DiskFile, type LentRange } from '../disk.ts';
import { LentRanges } from './lent-ranges.ts';
import { syncLane } from './pool-syncs.ts';
import { systemCalls } from './system-calls.ts';
import { readAll, readAllNow, writeAll, writeAllNow } from './whole-transfers.ts';
import type { WriteStalls } from './write-stalls.ts';

export interface TransferLimits {
  readonly writeBytesMax: number;
  readonly readBytesMax: number;
}

/** For less, a copy costs no more than the calls that avoid it. */
const LENT_BYTES_MIN = 64 * 1024;
/** Smaller writes are done at once even on a slow disk. */
const UNTIMED_BYTES_MAX = 128 * 1024;

export class NodeDiskFile implements DiskFile {
  readonly path: string;
  readonly #fd: number;
  readonly #limits: TransferLimits;
  readonly #stalls: WriteStalls;
  #closed = false;
  /** Transfers that the thread pool has not finished, and ranges that are lent. */
  #underWay = 0;
  /** Made when one is lent. */
  #lent: LentRanges | undefined;

  constructor(path: string, fd: number, limits: TransferLimits, stalls: WriteStalls) {
    this.#stalls = stalls;
    this.path = path;
    this.#fd = fd;
    this.#limits = limits;
  }

  size(): number {
    this.#check('size', 0);
    try {
      return fs.fstatSync(this.#fd).size;
    } catch (error) {
      throw diskError(error, this.path, 'size');
    }
  }

  write(chunks: readonly Uint8Array[], position: number): void | Promise<void> {
    let bytes = 0;
    for (const chunk of chunks) bytes += chunk.byteLength;
    if (bytes <= this.#limits.writeBytesMax) {
      if (bytes <= UNTIMED_BYTES_MAX) return this.writeNow(chunks, position);
      if (this.#stalls.runUnlessStalled(() => this.writeNow(chunks, position))) return;
    }
    return this.writeLater(chunks, position);
  }

  writeLater(chunks: readonly Uint8Array[], position: number): Promise<void> {
    this.#check('write', position);
    this.#underWay += 1;
    return new Promise((resolve, reject) => {
      writeAll(this.#fd, chunks, position, (error) => {
        this.#settled();
        if (error === null) resolve();
        else reject(diskError(error, this.path, 'write'));
      });
    });
  }

  writeNow(chunks: readonly Uint8Array[], position: number): void {
    this.#check('write', position);
    try {
      writeAllNow(this.#fd, chunks, position);
    } catch (error) {
      throw diskError(error, this.path, 'write');
    }
  }

  read(target: Uint8Array, position: number): number | Promise<number> {
    if (target.byteLength <= this.#limits.readBytesMax) return this.readNow(target, position);

    this.#check('read', position);
    this.#underWay += 1;
    return new Promise((resolve, reject) => {
      readAll(this.#fd, target, position, (error, count) => {
        this.#settled();
        if (error === null) resolve(count);
        else reject(diskError(error, this.path, 'read'));
      });
    });
  }

  readNow(target: Uint8Array, position: number): number {
    this.#check('read', position);
    try {
      return readAllNow(this.#fd, target, position);
    } catch (error) {
      throw diskError(error, this.path, 'read');
    }
  }

  lend(position: number, length: number): LentRange | undefined {
    this.#check('read', position);
    if (length < LENT_BYTES_MIN) return undefined;
    const calls = systemCalls();
    if (calls === undefined) return undefined;
    // What is between them was written or read with them: the system gives up old pages first.
    const isCached =
      calls.isCached(this.#fd, position) && calls.isCached(this.#fd, position + length - 1);
    if (!isCached) return undefined;
    this.#lent ??= new LentRanges(this.#fd, () => this.#settled());
    this.#underWay += 1;
    return this.#lent.lend(position, length);
  }

  async sync(): Promise<void> {
    this.#check('sync', 0);
    this.#underWay += 1;
    // The size is all that a reader needs of what `fdatasync` may leave out, and it keeps that.
    return new Promise((resolve, reject) => {
      syncLane.enter((done) => {
        fs.fdatasync(this.#fd, (error) => {
          done();
          this.#settled();
          if (error === null) resolve();
          else reject(diskError(error, this.path, 'sync'));
        });
      });
    });
  }

  syncNow(): void {
    this.#check('sync', 0);
    try {
      fs.fdatasyncSync(this.#fd);
    } catch (error) {
      throw diskError(error, this.path, 'sync');
    }
  }

  truncate(size: number): void {
    this.#check('truncate', size);
    try {
      this.#lent?.keepBytesBehind(size);
      fs.ftruncateSync(this.#fd, size);
    } catch (error) {
      throw diskError(error, this.path, 'truncate');
    }
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    if (this.#underWay === 0) fs.closeSync(this.#fd);
  }

  // The number of a closed file is given to the next one that is opened. A transfer that still
  // runs in the thread pool would then reach the wrong file: the last one to end closes.
  #settled(): void {
    this.#underWay -= 1;
    if (this.#closed && this.#underWay === 0) fs.closeSync(this.#fd);
  }

  #check(operation: string, position: number): void {
    if (this.#closed) throw new DiskError('EBADF', this.path, operation);
    if (!Number.isSafeInteger(position) || position < 0) {
      throw new DiskError('EINVAL', this.path, operation);
    }
  }
}

/** Any failure of `node:fs` as the one kind of error that a `Disk` has. */
export function diskError(error: unknown, path: string, operation: string): DiskError {
  if (error instanceof DiskError) return error;
  const code = error instanceof Error && 'code' in error ? String(error.code) : 'EIO';
  return new DiskError(code, path, operation);
}
