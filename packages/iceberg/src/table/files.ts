/** The files of one table, by their locations. The names of those that we write say who wrote them. */

import type { ByteRange, ObjectStore } from '@odradek/world';
import { normalized, type OpenStore } from '../catalog/stores.ts';
import type { Properties, TableMetadata } from '../format/metadata.ts';
import { TableFailure } from '../format/table-error.ts';

export interface OwnName {
  readonly epoch: number;
  /** Counts the files of an epoch. */
  readonly number: number;
  readonly tag: string;
}

export class Files {
  /** From the catalog. */
  access: Properties = {};
  readonly #location: string;
  /** Has a part of the table's UUID, since two tables can share a folder. */
  readonly #prefix: string;
  readonly #openStore: OpenStore;
  readonly #stores = new Map<string, ObjectStore>();

  constructor({ location, 'table-uuid': uuid }: TableMetadata, openStore: OpenStore) {
    this.#location = location.replace(/\/+$/, '');
    this.#prefix = `odradek-${uuid.replace(/\W/g, '').slice(-12)}-`;
    this.#openStore = openStore;
  }

  async read(path: string, range?: ByteRange): Promise<Buffer> {
    const [store, key] = this.#placeOf(path);
    const bytes = await store.get(key, range);
    if (bytes === undefined)
      throw new TableFailure(
        'iceberg.file-unreadable',
        `the table refers to ${path}, which does not exist`,
      );
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Returns its location. */
  async write(
    kind: 'parquet' | 'avro',
    { epoch, number, tag }: OwnName,
    bytes: Uint8Array,
  ): Promise<string> {
    const key = `${kind === 'avro' ? 'metadata' : 'data'}/${this.#prefix}${epoch}-${number}-${tag}.${kind}`;
    await this.#storeAt(this.#location).put(key, bytes);
    return `${this.#location}/${key}`;
  }

  /** Undefined for the files of other writers. */
  ownNameOf(path: string): OwnName | undefined {
    const name = baseName(path);
    if (!name.startsWith(this.#prefix)) return undefined;
    const [, epoch, number, tag] =
      /^(\d+)-(\d+)-(\w+)\.\w+$/.exec(name.slice(this.#prefix.length)) ?? [];
    return tag === undefined ? undefined : { epoch: Number(epoch), number: Number(number), tag };
  }

  async listOwn(): Promise<string[]> {
    const store = this.#storeAt(this.#location);
    const paths: string[] = [];
    for (const prefix of ['data', 'metadata'].map((folder) => `${folder}/${this.#prefix}`))
      for await (const { key } of store.keys?.(prefix) ?? store.list(prefix))
        paths.push(`${this.#location}/${key}`);
    return paths;
  }

  delete(path: string): Promise<void> {
    const [store, key] = this.#placeOf(path);
    return store.delete(key);
  }

  close(): void {
    for (const store of this.#stores.values()) store.close();
  }

  /** Other writers may keep files outside of the table's folder. */
  #placeOf(path: string): [ObjectStore, key: string] {
    const [place, root] = [normalized(path), `${normalized(this.#location)}/`];
    if (place.startsWith(root)) return [this.#storeAt(this.#location), place.slice(root.length)];
    return [this.#storeAt(place.slice(0, place.lastIndexOf('/'))), baseName(place)];
  }

  #storeAt(location: string): ObjectStore {
    const store = this.#stores.get(location) ?? this.#openStore(location, () => this.access);
    this.#stores.set(location, store);
    return store;
  }
}

export function baseName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}
