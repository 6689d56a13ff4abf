/** Objects as files below a directory. Every call is asynchronous, since it may be a network mount. */
import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  type ByteRange,
  type ConditionalStore,
  Limiter,
  type StoredObject,
  StoreError,
} from '@odradek/world';

/** Files are written here, and renamed when they are complete. */
const DRAFTS = '.drafts';
const DRAFT_AGE_MS_MAX = 24 * 60 * 60 * 1000;
const RENAMES_MAX = 5;
/** A mount that hangs keeps its threads. The other half of Node's pool stays free for the local disks. */
const THREADS_EACH = Math.max(1, Math.floor((Number(process.env['UV_THREADPOOL_SIZE']) || 4) / 4));

type Move = (draft: string, path: string) => Promise<void>;

export class DirectoryStore implements ConditionalStore {
  readonly url: string;
  readonly #root: string;
  readonly #writes = new Limiter(() => THREADS_EACH);
  readonly #reads = new Limiter(() => THREADS_EACH);
  /** From then on, a directory without the drafts' folder was unmounted or removed: it is not empty. */
  #isPrepared = false;

  constructor(url: string, root: string) {
    this.url = url;
    this.#root = root;
  }

  put(key: string, body: Uint8Array): Promise<void> {
    return this.#writes.run(() => this.#put(key, body, fs.rename));
  }

  async create(key: string, body: Uint8Array): Promise<boolean> {
    let isCreated = true;
    // Unlike a rename, a link never replaces a file.
    const link: Move = async (draft, path) => {
      await fs.link(draft, path).catch((error: unknown) => {
        if (asStoreError(error).code !== 'EEXIST') throw error;
        isCreated = false;
      });
      await fs.rm(draft);
    };
    await this.#writes.run(() => this.#put(key, body, link));
    return isCreated;
  }

  async get(key: string, range?: ByteRange): Promise<Uint8Array | undefined> {
    const path = this.#pathOf(key);
    return this.#read(() => (range === undefined ? fs.readFile(path) : readRange(path, range)));
  }

  async *list(prefix: string): AsyncGenerator<StoredObject> {
    for await (const { key } of this.keys(prefix)) {
      const status = await this.#read(() => fs.stat(this.#pathOf(key)));
      if (status !== undefined) yield { key, size: status.size };
    }
  }

  async *keys(prefix: string): AsyncGenerator<Pick<StoredObject, 'key'>> {
    const folder = prefix.slice(0, prefix.lastIndexOf('/') + 1);
    const entries = await this.#read(() =>
      fs.readdir(this.#pathOf(folder), { withFileTypes: true }),
    );
    for (const entry of entries ?? []) {
      const key = folder + entry.name;
      if (!key.startsWith(prefix) || entry.name === DRAFTS || key === 'lost+found') continue;
      if (entry.isDirectory()) yield* this.keys(`${key}/`);
      else yield { key };
    }
  }

  delete(key: string): Promise<void> {
    return this.#writes.run(() => this.#delete(key));
  }

  /** No file stays open between calls. */
  close(): void {}

  async #put(key: string, body: Uint8Array, move: Move): Promise<void> {
    const draft = join(this.#root, DRAFTS, randomUUID());
    try {
      await (this.#isPrepared ? this.#checkMounted() : this.#prepare());
      try {
        await fs.writeFile(draft, body, { flush: true, mode: 0o660 });
        await this.#publish(draft, this.#pathOf(key), move);
      } catch (error) {
        await fs.rm(draft, { force: true });
        throw error;
      }
    } catch (error) {
      throw asStoreError(error);
    }
  }

  async #delete(key: string): Promise<void> {
    const path = this.#pathOf(key);
    await this.#unlessAbsent(fs.unlink(path));
    for (let folder = dirname(path); folder !== this.#root; folder = dirname(folder)) {
      const wasEmpty = await fs.rmdir(folder).then(
        () => true,
        () => false,
      );
      if (!wasEmpty) return;
    }
  }

  #read<Result>(call: () => Promise<Result>): Promise<Result | undefined> {
    return this.#reads.run(() => this.#unlessAbsent(call()));
  }

  #pathOf(key: string): string {
    if (key.split(/[/\\]/).includes('..'))
      throw new StoreError(`the key ${key} leads out of ${this.url}`);
    return join(this.#root, key);
  }

  async #prepare(): Promise<void> {
    const drafts = join(this.#root, DRAFTS);
    const created = await fs.mkdir(drafts, { recursive: true });
    if (created !== undefined) await syncFolders(this.#root, dirname(created));
    for (const name of await fs.readdir(drafts)) {
      const status = await this.#unlessAbsent(fs.stat(join(drafts, name)));
      if (status !== undefined && Date.now() - status.mtimeMs > DRAFT_AGE_MS_MAX)
        await fs.rm(join(drafts, name), { force: true });
    }
    this.#isPrepared = true;
  }

  async #publish(draft: string, path: string, move: Move): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        await fs.mkdir(dirname(path), { recursive: true });
        await move(draft, path);
        break;
      } catch (error) {
        // A deletion may have removed the empty folder in between.
        if (asStoreError(error).code !== 'ENOENT' || attempt === RENAMES_MAX) throw error;
        await this.#checkMounted();
      }
    }
    await syncFolders(dirname(path), this.#root);
  }

  async #unlessAbsent<Result>(call: Promise<Result>): Promise<Result | undefined> {
    try {
      return await call;
    } catch (error) {
      const failure = asStoreError(error);
      if (failure.code !== 'ENOENT') throw failure;
      if (this.#isPrepared) await this.#checkMounted();
      return undefined;
    }
  }

  async #checkMounted(): Promise<void> {
    await fs.access(join(this.#root, DRAFTS)).catch(({ message, code }: NodeJS.ErrnoException) => {
      throw new StoreError(`${this.#root} was unmounted, moved or emptied (${message})`, code);
    });
  }
}

async function readRange(path: string, { position, length, into }: ByteRange): Promise<Uint8Array> {
  await using file = await fs.open(path);
  const buffer = into ?? Buffer.allocUnsafeSlow(length);
  let size = 0;
  while (size < length) {
    const { bytesRead } = await file.read(buffer, size, length - size, position + size);
    if (bytesRead === 0) break;
    size += bytesRead;
  }
  return buffer.subarray(0, size);
}

async function syncFolders(lowest: string, highest: string): Promise<void> {
  // Windows cannot sync a directory.
  if (process.platform === 'win32') return;
  for (let path = lowest; ; path = dirname(path)) {
    await using folder = await fs.open(path);
    await folder.sync();
    if (path === highest) return;
  }
}

function asStoreError(error: unknown): StoreError {
  const { message, code } = error as NodeJS.ErrnoException;
  return new StoreError(message, code);
}
