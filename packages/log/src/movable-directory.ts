/**
 * A disk on which one directory can be renamed while its files are in use: a log uses the same
 * paths all the time, and every call maps them to the current name.
 *
 * So a log can be written as a future one, and become the current one while it stays open. And the
 * directory of a deleted log is renamed at once: a topic that is created again under the same name
 * gets a directory of its own, which the deleted log cannot reach any more.
 *
 * Other paths are not changed.
 * Spec: KIP-113 (`-future` directories).
 */
import type {
  DirectoryEntry,
  Disk,
  DiskFile,
  DiskLock,
  FileStatus,
  OpenOptions,
} from '@odradek/world';

export class MovableDirectory implements Disk {
  readonly #disk: Disk;
  readonly #name: string;
  #realName: string;

  /** `name` is the path that the log uses, `realName` the one on the disk. */
  constructor(disk: Disk, name: string, realName: string = name) {
    this.#disk = disk;
    this.#name = name;
    this.#realName = realName;
  }

  get realName(): string {
    return this.#realName;
  }

  /** Throws a `DiskError`. */
  renameTo(realName: string): void {
    this.#disk.rename(this.#realName, realName);
    this.#realName = realName;
  }

  open(path: string, options: OpenOptions): DiskFile {
    return this.#disk.open(this.#real(path), options);
  }

  list(path: string): readonly DirectoryEntry[] {
    return this.#disk.list(this.#real(path));
  }

  status(path: string): FileStatus | undefined {
    return this.#disk.status(this.#real(path));
  }

  setModified(path: string, modifiedMs: number): void {
    this.#disk.setModified(this.#real(path), modifiedMs);
  }

  makeDirectory(path: string): void {
    this.#disk.makeDirectory(this.#real(path));
  }

  rename(from: string, to: string): void {
    this.#disk.rename(this.#real(from), this.#real(to));
  }

  remove(path: string): void {
    this.#disk.remove(this.#real(path));
  }

  removeDirectory(path: string): void {
    this.#disk.removeDirectory(this.#real(path));
  }

  removeDirectoryInBackground(path: string): Promise<void> {
    return this.#disk.removeDirectoryInBackground(this.#real(path));
  }

  syncDirectory(path: string): void {
    this.#disk.syncDirectory(this.#real(path));
  }

  syncDirectoryInBackground(path: string): Promise<void> {
    return this.#disk.syncDirectoryInBackground(this.#real(path));
  }

  syncAll(path: string): Promise<void> {
    return this.#disk.syncAll(this.#real(path));
  }

  readFile(path: string): Uint8Array | undefined {
    return this.#disk.readFile(this.#real(path));
  }

  replaceFile(path: string, content: Uint8Array, options?: { durable?: boolean }): void {
    this.#disk.replaceFile(this.#real(path), content, options);
  }

  lock(path: string): DiskLock | undefined {
    return this.#disk.lock(this.#real(path));
  }

  space(path: string): { readonly totalBytes: number; readonly usableBytes: number } {
    return this.#disk.space(this.#real(path));
  }

  #real(path: string): string {
    if (this.#realName === this.#name || !path.startsWith(this.#name)) return path;
    const rest = path.slice(this.#name.length);
    return rest === '' || rest.startsWith('/') ? this.#realName + rest : path;
  }
}
