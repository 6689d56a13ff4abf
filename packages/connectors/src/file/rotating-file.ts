/** A file that is appended to, and renamed to `NAME.TIME` when it is large or old enough. */
import { existsSync, statSync } from 'node:fs';
import { type FileHandle, open, rename } from 'node:fs/promises';
import { unprotected } from '@odradek/connect';

interface Limits {
  readonly bytes: number;
  readonly ageMs: number;
}

export class RotatingFile {
  readonly #path: string;
  readonly #limits: Limits;
  #handle: FileHandle | undefined;
  #size = 0;
  #inode = 0;
  #openedMs = 0;
  /** A pipe or a terminal can be neither synced nor renamed. */
  #isRegular = true;

  constructor(path: string, limits: Limits) {
    this.#path = path;
    this.#limits = limits;
  }

  async open(): Promise<FileHandle> {
    const handle = await open(unprotected(this.#path), 'a+');
    this.#handle = handle;
    const stats = await handle.stat();
    this.#size = stats.size;
    this.#inode = stats.ino;
    this.#isRegular = stats.isFile();
    this.#openedMs = Date.now();
    if (this.#isRegular && stats.size > 0) {
      // After a crash the last line may be cut off. It comes again, and must not be joined to that.
      const { buffer } = await handle.read(Buffer.alloc(1), 0, 1, stats.size - 1);
      if (buffer.toString() !== '\n') await handle.appendFile('\n');
    }
    return handle;
  }

  async append(text: string): Promise<void> {
    const isDue =
      this.#size >= this.#limits.bytes || Date.now() - this.#openedMs >= this.#limits.ageMs;
    if (this.#isMoved()) await this.#finish();
    else if (isDue && this.#size > 0 && this.#isRegular) await this.#rotate();
    const handle = this.#handle ?? (await this.open());
    const bytes = Buffer.from(text);
    // `appendFile` writes in pieces, between which another task could write.
    for (let at = 0; at < bytes.length;) at += (await handle.write(bytes, at)).bytesWritten;
    this.#size += bytes.length;
  }

  async sync(): Promise<void> {
    if (this.#isRegular) await this.#handle?.datasync();
  }

  async close(): Promise<void> {
    await this.#handle?.close();
    this.#handle = undefined;
  }

  /** Lines for a file that another program has renamed would be lost when it is deleted. */
  #isMoved(): boolean {
    // Synchronous, so that the write begins before the worker converts the next batch.
    return this.#isRegular && statSync(this.#path, { throwIfNoEntry: false })?.ino !== this.#inode;
  }

  async #finish(): Promise<void> {
    await this.sync();
    await this.close();
  }

  async #rotate(): Promise<void> {
    await this.#finish();
    const nameAt = (ms: number): string =>
      `${this.#path}.${new Date(ms).toISOString().replaceAll(/[-:]/g, '')}`;
    let ms = Date.now();
    while (existsSync(nameAt(ms))) ms++;
    await rename(this.#path, nameAt(ms));
  }
}
