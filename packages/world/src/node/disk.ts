/**
 * Files of this machine, through `node:fs`: names, directories and small files. The calls of an
 * open file are in `disk-file.ts`, the lock file in `lock.ts`.
 *
 * The promises are written in `../disk.ts`; `contract/disk.ts` checks them.
 */
import * as fs from 'node:fs';
import { dirname } from 'node:path';
import {
  type DirectoryEntry,
  type Disk,
  DiskError,
  type DiskFile,
  type DiskLock,
  type FileStatus,
  type OpenOptions,
} from '../disk.ts';
import type { Report } from '../report.ts';
import { removeInBackground } from './background-removal.ts';
import { diskError, NodeDiskFile, type TransferLimits } from './disk-file.ts';
import { freeLater } from './late-freeing.ts';
import { takeLock } from './lock.ts';
import { syncLane } from './pool-syncs.ts';
import { rename } from './renames.ts';
import { CAN_SYNC_DIRECTORIES, syncAll } from './sync-all.ts';
import { writeAllNow } from './whole-transfers.ts';
import { WriteStalls } from './write-stalls.ts';

const FILE_MODE = 0o644;
const PRIVATE_FILE_MODE = 0o600;
const DIRECTORY_MODE = 0o755;

/**
 * Up to here a transfer is done at once; above, by the thread pool. Handing one over costs the
 * event loop as much as 100 KiB written, or 160 KiB read, when the pages are in memory (measured:
 * 12–16 µs), and the whole process as much as 500 KiB. Another core does not have the bytes in its
 * cache, either: batches of a megabyte are written faster at once.
 */
const LIMITS: TransferLimits = { writeBytesMax: 1280 * 1024, readBytesMax: 128 * 1024 };

export class NodeDisk implements Disk {
  readonly #stalls = new WriteStalls(() => performance.now());
  readonly #limits: TransferLimits;
  readonly #report: Report | undefined;

  constructor(limits: Partial<TransferLimits> = {}, report?: Report) {
    this.#report = report;
    this.#limits = { ...LIMITS, ...limits };
  }

  open(path: string, options: OpenOptions): DiskFile {
    const isPrivate = options.isPrivate === true;
    const fd = openNow(path, flagsOf(options), isPrivate ? PRIVATE_FILE_MODE : FILE_MODE);
    if (isPrivate) makePrivate(fd, path);
    // The system lets a directory be opened for reading, and fails at the first read only.
    if (options.readOnly === true && fs.fstatSync(fd).isDirectory()) {
      fs.closeSync(fd);
      throw new DiskError('EISDIR', path, 'open');
    }
    const limits =
      options.writesInBackground === true ? { ...this.#limits, writeBytesMax: -1 } : this.#limits;
    return new NodeDiskFile(path, fd, limits, this.#stalls);
  }

  list(path: string): readonly DirectoryEntry[] {
    const found = attempt('list', path, () => fs.readdirSync(path, { withFileTypes: true }));
    const entries: DirectoryEntry[] = [];
    for (const entry of found) {
      const type = entry.isSymbolicLink()
        ? this.status(`${path}/${entry.name}`)?.type
        : typeOf(entry);
      if (type !== undefined) entries.push({ name: entry.name, type });
    }
    return entries.sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0));
  }

  status(path: string): FileStatus | undefined {
    // The error for a missing file would cost several times as much as the call.
    const stats = orNothing('status', path, () => fs.statSync(path, { throwIfNoEntry: false }));
    if (stats === undefined) return undefined;
    return { type: typeOf(stats), size: stats.size, modifiedMs: Math.round(stats.mtimeMs) };
  }

  setModified(path: string, modifiedMs: number): void {
    const time = modifiedMs / 1000;
    attempt('set time', path, () => fs.utimesSync(path, time, time));
  }

  makeDirectory(path: string): void {
    attempt('make directory', path, () =>
      fs.mkdirSync(path, { recursive: true, mode: DIRECTORY_MODE }),
    );
  }

  rename(from: string, to: string): void {
    attempt('rename', from, () => rename(from, to));
  }

  remove(path: string): void {
    // Linux says EISDIR, POSIX and others EPERM: callers should see one of them only.
    if (this.status(path)?.type === 'directory') throw new DiskError('EISDIR', path, 'remove');
    orNothing('remove', path, () => freeLater([path], () => fs.unlinkSync(path)));
  }

  removeDirectory(path: string): void {
    const type = this.status(path)?.type;
    if (type === undefined) return;
    if (type === 'file') throw new DiskError('ENOTDIR', path, 'remove directory');
    attempt('remove directory', path, () => {
      const files = fs.readdirSync(path).map((name) => `${path}/${name}`);
      freeLater(files, () => fs.rmSync(path, { recursive: true, force: true }));
    });
  }

  async removeDirectoryInBackground(path: string): Promise<void> {
    // A link to a directory is removed without its target.
    const stats = orNothing('remove directory', path, () => fs.lstatSync(path));
    if (stats?.isDirectory() !== true) return this.removeDirectory(path);
    await removeInBackground(path).catch((error: unknown) => {
      throw diskError(error, path, 'remove directory');
    });
  }

  syncDirectory(path: string): void {
    const fd = openDirectory(path);
    try {
      if (CAN_SYNC_DIRECTORIES) attempt('sync directory', path, () => fs.fsyncSync(fd));
    } finally {
      fs.closeSync(fd);
    }
  }

  async syncDirectoryInBackground(path: string): Promise<void> {
    if (!CAN_SYNC_DIRECTORIES) return this.syncDirectory(path);
    const fd = openDirectory(path);
    return new Promise((resolve, reject) => {
      syncLane.enter((done) => {
        fs.fsync(fd, (error) => {
          done();
          fs.closeSync(fd);
          if (error === null) resolve();
          else reject(diskError(error, path, 'sync directory'));
        });
      });
    });
  }

  async syncAll(path: string): Promise<void> {
    const type = this.status(path)?.type;
    if (type === undefined) throw new DiskError('ENOENT', path, 'sync all');
    if (type === 'file') throw new DiskError('ENOTDIR', path, 'sync all');
    await syncAll(path);
  }

  readFile(path: string): Uint8Array | undefined {
    return orNothing('read', path, () => fs.readFileSync(path));
  }

  replaceFile(path: string, content: Uint8Array, options: { durable?: boolean } = {}): void {
    const beside = `${path}.tmp`;
    const fd = openNow(beside, flagsOf({ create: true, truncate: true }));
    try {
      attempt('write', beside, () => writeAllNow(fd, [content], 0));
      attempt('sync', beside, () => fs.fdatasyncSync(fd));
    } finally {
      fs.closeSync(fd);
    }
    this.rename(beside, path);
    if (options.durable !== false) this.syncDirectory(dirname(path));
  }

  lock(path: string): DiskLock | undefined {
    return attempt('lock', path, () => takeLock(path, this.#report));
  }

  space(path: string): { readonly totalBytes: number; readonly usableBytes: number } {
    const stats = attempt('space', path, () => fs.statfsSync(path));
    // The unit of the counts, which older versions of Node do not tell; it is mostly the same.
    const blockBytes = stats.frsize > 0 ? stats.frsize : stats.bsize;
    return { totalBytes: stats.blocks * blockBytes, usableBytes: stats.bavail * blockBytes };
  }
}

function openNow(path: string, flags: number, mode: number = FILE_MODE): number {
  return attempt('open', path, () => fs.openSync(path, flags, mode));
}

/** A mode counts only for a file that is made; this one may have been there. */
function makePrivate(fd: number, path: string): void {
  try {
    attempt('make private', path, () => fs.fchmodSync(fd, PRIVATE_FILE_MODE));
  } catch (error) {
    fs.closeSync(fd);
    throw error;
  }
}

function openDirectory(path: string): number {
  return openNow(path, fs.constants.O_RDONLY | fs.constants.O_DIRECTORY);
}

function flagsOf(options: OpenOptions): number {
  let flags = options.readOnly === true ? fs.constants.O_RDONLY : fs.constants.O_RDWR;
  if (options.create === true) flags |= fs.constants.O_CREAT;
  if (options.truncate === true) flags |= fs.constants.O_TRUNC;
  return flags;
}

function typeOf(entry: { isDirectory(): boolean }): 'file' | 'directory' {
  return entry.isDirectory() ? 'directory' : 'file';
}

function attempt<Result>(operation: string, path: string, task: () => Result): Result {
  try {
    return task();
  } catch (error) {
    throw diskError(error, path, operation);
  }
}

/** Like `attempt`, but that nothing is there is an answer. */
function orNothing<Result>(
  operation: string,
  path: string,
  task: () => Result,
): Result | undefined {
  try {
    return task();
  } catch (error) {
    const failure = diskError(error, path, operation);
    if (failure.code === 'ENOENT' || failure.code === 'ENOTDIR') return undefined;
    throw failure;
  }
}
