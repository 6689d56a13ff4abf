/**
 * Files. Calls that return at once are synchronous: a write into the page cache takes a few
 * microseconds, a way through a thread pool takes ten times as long. Large transfers return a
 * promise instead, so that the event loop goes on meanwhile.
 *
 * Every failure is a `DiskError`; nothing else is thrown. What may return a promise may throw at
 * once or reject: whoever awaits it need not care.
 *
 * What a crash leaves: after the *process* dies, everything written is there. After *power* is
 * lost, the bytes of a file up to its last completed `sync` are there, later ones may be there, in
 * part or not at all; a file's name is there after `syncDirectory` of its directory.
 */
export interface Disk {
  /** Opens a file. `create` makes an empty one where none is; `truncate` empties it. */
  open(path: string, options: OpenOptions): DiskFile;

  /** What the directory holds, sorted by name. */
  list(path: string): readonly DirectoryEntry[];

  /** `undefined` when nothing is there. */
  status(path: string): FileStatus | undefined;

  /** Sets the time at which the file is said to have been changed last. */
  setModified(path: string, modifiedMs: number): void;

  /** Makes the directory and those above it; content when it is there already. */
  makeDirectory(path: string): void;

  /** Renames a file or a directory, replacing a file that has the name. Atomic. */
  rename(from: string, to: string): void;

  /** Removes a file; content when there is none. */
  remove(path: string): void;

  /** Removes a directory with all that is in it; content when there is none. */
  removeDirectory(path: string): void;

  /**
   * Like `removeDirectory`, done when the promise is. For a log: removing thousands of segments can take
   * the disk many seconds. Nothing else may use the path meanwhile.
   */
  removeDirectoryInBackground(path: string): Promise<void>;

  /** After this, the names in the directory survive a loss of power. */
  syncDirectory(path: string): void;

  /**
   * Like `syncDirectory`, done when the promise is. It may take as long as all that the file system
   * has yet to write: nothing that serves requests should stand still for that.
   */
  syncDirectoryInBackground(path: string): Promise<void>;

  /**
   * After this, all that was written below the directory, and all names there, survive a loss of
   * power. What else is on the same disk may be synced with it: for the end of a process that has
   * thousands of files to sync.
   */
  syncAll(path: string): Promise<void>;

  /** The whole content of a small file; `undefined` when there is none. */
  readFile(path: string): Uint8Array | undefined;

  /**
   * Puts a small file in place of another, all or nothing: written beside it as `<path>.tmp`,
   * synced, renamed, and the directory synced unless `durable` is false.
   */
  replaceFile(path: string, content: Uint8Array, options?: { durable?: boolean }): void;

  /** Takes the lock file for this process, or answers `undefined` when another holds it. */
  lock(path: string): DiskLock | undefined;

  /** Bytes of the file system that holds `path`. */
  space(path: string): { readonly totalBytes: number; readonly usableBytes: number };
}

export interface OpenOptions {
  readonly create?: boolean;
  readonly truncate?: boolean;
  readonly readOnly?: boolean;
  /** Only who owns the file may read and write it, also when it was there before. */
  readonly isPrivate?: boolean;
  /** No write is done at once, however small: whoever writes is never held up by the disk. */
  readonly writesInBackground?: boolean;
}

export interface DirectoryEntry {
  readonly name: string;
  readonly type: 'file' | 'directory';
}

export interface FileStatus {
  readonly type: 'file' | 'directory';
  readonly size: number;
  readonly modifiedMs: number;
}

export interface DiskLock {
  release(): void;
}

export interface DiskFile {
  readonly path: string;

  /** Bytes in the file, as the system sees it now. */
  size(): number;

  /**
   * Writes `chunks`, one after the other, from `position` on, all of them. Done when it returns
   * nothing; else when the promise resolves. The caller leaves the bytes alone until then, and
   * starts no second write to the same range.
   */
  write(chunks: readonly Uint8Array[], position: number): void | Promise<void>;

  /** Like `write`, but always done on return. */
  writeNow(chunks: readonly Uint8Array[], position: number): void;

  /** Like `write`, but never blocks. A disk in memory has no need for it. */
  writeLater?(chunks: readonly Uint8Array[], position: number): Promise<void>;

  /** Fills `target` from `position` on. Answers how many bytes there were: fewer only at the end. */
  read(target: Uint8Array, position: number): number | Promise<number>;

  /** Like `read`, but always done on return. */
  readNow(target: Uint8Array, position: number): number;

  /**
   * A part of the file for a connection that `takesFiles`, which then sends it without a copy in this
   * process. `undefined` where reading is better: it is small, or the system has not got it in memory.
   */
  lend(position: number, length: number): LentRange | undefined;

  /** After this, all that was written before the call survives a loss of power. */
  sync(): Promise<void>;

  /** Like `sync`, but done on return. */
  syncNow(): void;

  /** Cuts the file, or fills it up with zeros, to `size` bytes. */
  truncate(size: number): void;

  /** Further calls on a closed file throw. Closing twice does nothing. */
  close(): void;
}

/** A part of a file, in place of its bytes. */
export interface FileRange {
  readonly type: 'file range';
  readonly length: number;
}

/**
 * Its bytes stay as they were, also when the file is truncated, closed or removed meanwhile. One
 * exception: the system sends from its own memory of the file. What it has taken already and the other
 * side has not read yet can change behind the place where the file is truncated, as in Apache Kafka.
 * Only checksums protect from that.
 */
export interface LentRange extends FileRange {
  /** Leaves only the first `length` bytes of it. To be called before it is written. */
  cutTo(length: number): void;
  /** To be called once, when its bytes have been sent or are not needed. */
  release(): void;
}

/** A failed disk operation. `code` is the system's own, such as ENOSPC. */
export class DiskError extends Error {
  readonly code: string;
  readonly path: string;
  readonly operation: string;

  constructor(code: string, path: string, operation: string) {
    super(`${operation} ${path}: ${code}`);
    this.name = 'DiskError';
    this.code = code;
    this.path = path;
    this.operation = operation;
  }
}
