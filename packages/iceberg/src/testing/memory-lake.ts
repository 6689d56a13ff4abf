/** One table with its catalog and its files in memory, for tests that need no topic. */
import type { ByteRange, ConditionalStore, StoredObject } from '@odradek/world';
import type { Catalog, Commit, LoadedTable } from '../catalog/catalog.ts';
import { normalized, type OpenStore } from '../catalog/stores.ts';
import { afterCommit } from '../catalog/updates.ts';
import { Content, type ContentFile } from '../format/manifests.ts';
import { NO_PARTITION_ID, type Properties, type TableMetadata } from '../format/metadata.ts';
import type { Field } from '../format/schema.ts';
import type { Reached } from '../table/progress.ts';
import type { NewFile } from '../table/snapshot-writer.ts';
import { Table } from '../table/table.ts';

export const idField: Field = { id: 1, name: 'id', required: false, type: 'int' };

export const emptyTable: TableMetadata = {
  'format-version': 2,
  'table-uuid': '00000000-1111-2222-3333-0123456789ab',
  location: '/lake/t',
  'last-sequence-number': 0,
  'last-updated-ms': 0,
  'last-column-id': 1,
  'current-schema-id': 0,
  schemas: [{ type: 'struct', 'schema-id': 0, fields: [idField] }],
  'default-spec-id': 0,
  'partition-specs': [{ 'spec-id': 0, fields: [] }],
  'last-partition-id': NO_PARTITION_ID,
};

export function reachedBy(writer: string): Reached {
  return { topic: 'orders', topicId: 'id', mode: 'append', positions: [{ next: 0 }], writer };
}

/** What a manifest says about a file, which need not exist. */
export function listedFile(path: string, more: Partial<ContentFile> = {}, specId = 0): NewFile {
  const facts = { file_format: 'PARQUET', record_count: 10, file_size_in_bytes: 100 };
  return {
    specId,
    file: { content: Content.data, file_path: path, partition: [], ...facts, ...more },
  };
}

export class MemoryLake implements Catalog {
  /** A test replaces it to act as another writer. */
  metadata: TableMetadata;
  access: Properties = {};
  /** By their whole paths. */
  readonly objects = new Map<string, Uint8Array>();
  readonly readPaths: string[] = [];
  readonly commits: Commit[] = [];
  readonly stores: MemoryStore[] = [];

  constructor(more: Partial<TableMetadata> = {}) {
    this.metadata = { ...emptyTable, ...more };
  }

  readonly openStore: OpenStore = (location, access) => {
    const store = new MemoryStore(this, normalized(location), access);
    this.stores.push(store);
    return store;
  };

  /** As a new process sees it, with nothing in its caches. */
  open(): Table {
    return new Table(this, { metadata: this.metadata, access: this.access }, this.openStore);
  }

  async take(writer = 'sink'): Promise<Table> {
    const table = this.open();
    await table.take(() => ({ operation: 'append', reached: reachedBy(writer) }));
    return table;
  }

  async load(): Promise<LoadedTable | undefined> {
    return { metadata: this.metadata, access: this.access };
  }

  async create(): Promise<void> {}

  async commit(base: TableMetadata, commit: Commit): Promise<TableMetadata | undefined> {
    if (base !== this.metadata) return undefined;
    this.commits.push(commit);
    return (this.metadata = afterCommit(base, commit));
  }

  close(): void {}
}

class MemoryStore implements ConditionalStore {
  readonly url: string;
  readonly access: () => Properties;
  isClosed = false;
  readonly #lake: MemoryLake;

  constructor(lake: MemoryLake, url: string, access: () => Properties) {
    this.#lake = lake;
    this.url = url;
    this.access = access;
  }

  async put(key: string, body: Uint8Array): Promise<void> {
    this.#lake.objects.set(`${this.url}/${key}`, body);
  }

  async create(key: string, body: Uint8Array): Promise<boolean> {
    if (this.#lake.objects.has(`${this.url}/${key}`)) return false;
    await this.put(key, body);
    return true;
  }

  async get(key: string, range?: ByteRange): Promise<Uint8Array | undefined> {
    this.#lake.readPaths.push(`${this.url}/${key}`);
    const bytes = this.#lake.objects.get(`${this.url}/${key}`);
    return range ? bytes?.subarray(range.position, range.position + range.length) : bytes;
  }

  async *list(prefix: string): AsyncGenerator<StoredObject> {
    for (const [path, { length: size }] of this.#lake.objects)
      if (path.startsWith(`${this.url}/${prefix}`))
        yield { key: path.slice(this.url.length + 1), size };
  }

  async delete(key: string): Promise<void> {
    this.#lake.objects.delete(`${this.url}/${key}`);
  }

  close(): void {
    this.isClosed = true;
  }
}
