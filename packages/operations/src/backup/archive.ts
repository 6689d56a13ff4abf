/** The backups of one cluster in an object store. */
import { gunzipSync, gzipSync } from 'node:zlib';
import { crc32c } from '@odradek/wire/records';
import type { ObjectStore, World } from '@odradek/world';
import type { Context } from '../context/context.ts';
import { OperationError } from '../context/errors.ts';
import { type Checkpoint, type Chunk, FORMAT, type Manifest } from './manifest.ts';
import { watched } from './watched-store.ts';

type Folder = 'backups' | 'unfinished';

const ID = String.raw`\d{8}T\d{6}\.\d{3}Z-[\da-f]{4}`;
const DOCUMENT_KEY = new RegExp(String.raw`^\w+/(${ID})\.json\.gz$`);
const CHUNK_KEY = new RegExp(String.raw`^records/${ID}/.+\.batches$`);

export function damagedBackup(message: string): OperationError {
  return new OperationError(
    'backup.damaged',
    message,
    'Choose another backup with --id. While the cluster exists, take a new one with --full.',
  );
}

/** Ids sort in the order in which backups began, also if the clock was set back. */
export function nextId({ clock, random }: World, newest: string | undefined): string {
  const newestMs =
    newest === undefined
      ? 0
      : Date.parse(newest.replace(/^(....)(..)(..T..)(..)(.*Z)-.*/, '$1-$2-$3:$4:$5'));
  const time = new Date(Math.max(clock.nowMs(), newestMs + 1)).toISOString();
  return `${time.replaceAll(/[-:]/g, '')}-${Buffer.from(random.bytes(2)).toString('hex')}`;
}

/** Calls reject with an `OperationError`, or with the store's `StoreError`. */
export class Archive {
  readonly #store: ObjectStore;
  #chunkCount = 0;

  constructor(context: Context, store: ObjectStore) {
    this.#store = watched(store, context);
  }

  get url(): string {
    return this.#store.url;
  }

  /** The oldest first. */
  async ids(folder: Folder): Promise<readonly string[]> {
    const objects = await Array.fromAsync(this.#store.list(`${folder}/`));
    return objects.flatMap(({ key }) => DOCUMENT_KEY.exec(key)?.[1] ?? []).sort();
  }

  /** The newest first; only the one with this id, if it is given. Throws if there is none. */
  async choose(id: string | undefined): Promise<readonly [string, ...string[]]> {
    const ids = await this.ids('backups');
    const [newest, ...older] = ids.filter((each) => each === (id ?? each)).reverse();
    if (newest !== undefined) return [newest, ...older];
    throw ids.length === 0
      ? new OperationError(
          'not-found',
          `there is no finished backup in ${this.url}`,
          'Check the URL. If the first backup was interrupted, run it again.',
        )
      : new OperationError(
          'not-found',
          `there is no backup "${id}" in ${this.url}`,
          `The newest is ${ids.at(-1)}.`,
        );
  }

  async manifest(id: string): Promise<Manifest> {
    const manifest = await this.#read<Manifest>('backups', id);
    if (manifest === undefined) throw damagedBackup(`the backup ${id} has just been deleted`);
    return manifest;
  }

  checkpoint(id: string): Promise<Checkpoint | undefined> {
    return this.#read('unfinished', id);
  }

  write(folder: Folder, id: string, document: Manifest | Checkpoint): Promise<void> {
    return this.#store.put(keyOf(folder, id), gzipSync(JSON.stringify(document)));
  }

  delete(folder: Folder, id: string): Promise<void> {
    return this.#store.delete(keyOf(folder, id));
  }

  /** By key. Other files in the same place are not listed, and so never deleted. */
  async chunkSizes(): Promise<ReadonlyMap<string, number>> {
    const sizes = new Map<string, number>();
    for await (const { key, size } of this.#store.list('records/'))
      if (CHUNK_KEY.test(key)) sizes.set(key, size);
    return sizes;
  }

  /** No key is used twice, so an upload that arrives late replaces nothing. */
  async writeChunk(
    id: string,
    topic: string,
    bytes: Buffer,
  ): Promise<Pick<Chunk, 'key' | 'size' | 'crc32c'>> {
    // Azure drops the dots at the end of a folder's name, and would list the chunk under another key.
    const folder = topic.endsWith('.') ? `${topic}_` : topic;
    const key = `records/${id}/${folder}/${this.#chunkCount++}.batches`;
    await this.#store.put(key, bytes);
    return { key, size: bytes.length, crc32c: crc32c(bytes) };
  }

  async readChunk(chunk: Chunk): Promise<Buffer> {
    const found = await this.#store.get(chunk.key);
    if (found === undefined) throw damagedBackup(`${chunk.key} is missing`);
    const bytes = Buffer.from(found.buffer, found.byteOffset, found.length);
    if (bytes.length !== chunk.size || crc32c(bytes) !== chunk.crc32c)
      throw damagedBackup(`${chunk.key} is damaged: its checksum differs`);
    return bytes;
  }

  deleteChunk(key: string): Promise<void> {
    return this.#store.delete(key);
  }

  async #read<Document extends Manifest | Checkpoint>(
    folder: Folder,
    id: string,
  ): Promise<Document | undefined> {
    const key = keyOf(folder, id);
    const bytes = await this.#store.get(key);
    if (bytes === undefined) return undefined;
    let document: Document | null;
    try {
      // The checksum of gzip shows that this is what was written.
      document = JSON.parse(gunzipSync(bytes).toString()) as Document | null;
    } catch (error) {
      throw damagedBackup(
        `${key} is damaged: ${error instanceof Error ? error.message : String(error)}`,
      );
    }
    if (document?.format === FORMAT) return document;
    throw new OperationError(
      'backup.unknown-format',
      `${key} has format ${document?.format}, and this version reads format ${FORMAT}`,
      'Use the version of Odradek that wrote it, or a later one.',
    );
  }
}

function keyOf(folder: Folder, id: string): string {
  return `${folder}/${id}.json.gz`;
}
