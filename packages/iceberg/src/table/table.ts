/**
 * A table as its one writer sees it. The writer takes it with a snapshot of its own, and each later commit
 * demands that the progress is still the one that this writer stored last. After any failure, the
 * caller drops this object and takes the table again, which also voids a commit that is still under way.
 */

import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { exponentialMs } from '@odradek/world';
import { assert } from '@odradek/world/assert';
import type { Catalog, Commit, LoadedTable } from '../catalog/catalog.ts';
import type { OpenStore } from '../catalog/stores.ts';
import { withSchemaAndSpec } from '../catalog/updates.ts';
import type { ManifestFile } from '../format/manifests.ts';
import {
  currentSchema,
  currentSnapshot,
  type PartitionField,
  specOf,
  type TableMetadata,
} from '../format/metadata.ts';
import type { Field } from '../format/schema.ts';
import { TableFailure } from '../format/table-error.ts';
import type { PartitionValue } from '../format/transforms.ts';
import { compressionOf } from '../parquet/compression.ts';
import { rowGroupsOf } from '../parquet/file-reader.ts';
import { FileWriter, type ParquetFile } from '../parquet/file-writer.ts';
import type { Layout, LeafColumn } from '../parquet/layout.ts';
import type { Rows } from '../parquet/rows.ts';
import { Contents, type LiveFile } from './contents.ts';
import { expiredSnapshots } from './expiry.ts';
import { Files } from './files.ts';
import { ORIGINS, originsText, schemaWithOrigins, withoutOrigins } from './origins.ts';
import { PROGRESS, type Progress, progressOf, type Reached } from './progress.ts';
import { type NewFile, writeSnapshot } from './snapshot-writer.ts';

/** The table at one moment. */
export interface Base {
  readonly metadata: TableMetadata;
  readonly manifests: readonly ManifestFile[];
  readonly files: readonly LiveFile[];
}

export interface Change {
  /** `replace` changes files, but no rows. */
  readonly operation: 'append' | 'overwrite' | 'replace';
  readonly added?: readonly NewFile[];
  readonly removed?: readonly LiveFile[];
  readonly reached?: Partial<Reached>;
  readonly fields?: readonly Field[] | undefined;
  readonly partitionFields?: readonly PartitionField[] | undefined;
}

/** Is called again after a conflict. Without a change, nothing is committed. */
type Prepare = (base: Base) => Change | undefined | Promise<Change | undefined>;

type Taking = Change & { readonly reached: Reached };

export interface Partition {
  readonly specId: number;
  readonly partition: readonly PartitionValue[];
}

const ATTEMPTS_MAX = 20;
const FILE_BYTES_MAX = 128 * 1024 * 1024;
/** Credentials from a catalog usually last an hour. */
const ACCESS_AGE_MS_MAX = 5 * 60_000;

export class Table {
  metadata: TableMetadata;
  /** Called just before each commit, and may throw to prevent it. */
  checkCommit: (() => void) | undefined;
  readonly files: Files;
  readonly contents: Contents;
  readonly #catalog: Catalog;
  #progress: Progress | undefined;
  #isTaken = false;
  #epoch = 0;
  #fileCount = 0;
  #loadedMs = performance.now();

  constructor(catalog: Catalog, { metadata, access }: LoadedTable, openStore: OpenStore) {
    this.#catalog = catalog;
    this.metadata = metadata;
    this.files = new Files(metadata, openStore);
    this.files.access = access;
    this.contents = new Contents(this.files);
    this.#progress = progressOf(metadata);
  }

  get progress(): Progress | undefined {
    return this.#progress;
  }

  /** Since it was last loaded. */
  get ageMs(): number {
    return performance.now() - this.#loadedMs;
  }

  /** Of this writer's next file. */
  get nextName(): { readonly epoch: number; readonly number: number } {
    return { epoch: this.#epoch, number: this.#fileCount };
  }

  /** Files are built in memory, so the table's property can only lower it. */
  get fileBytesMax(): number {
    const wanted = Number(this.metadata.properties?.['write.target-file-size-bytes']);
    return wanted > 0 ? Math.min(wanted, FILE_BYTES_MAX) : FILE_BYTES_MAX;
  }

  /** From then on, no earlier writer can commit. */
  async take(prepare: (base: Base) => Taking | Promise<Taking>): Promise<void> {
    await this.commit(prepare);
    this.#isTaken = true;
  }

  /** Returns whether there was a change. */
  async commit(prepare: Prepare): Promise<boolean> {
    for (let attempt = 1; ; attempt++) {
      const base = await this.refresh();
      const change = await prepare(base);
      if (change === undefined) return false;
      const { commit, progress } = await this.#write(base, change);
      this.checkCommit?.();
      const metadata = await this.#catalog.commit(base.metadata, commit);
      if (metadata !== undefined) {
        [this.metadata, this.#progress] = [metadata, progress];
        return true;
      }
      if (attempt === ATTEMPTS_MAX)
        throw new TableFailure(
          'iceberg.commit-conflict',
          `other writers have changed the table during each of ${attempt} commits`,
        );
      await sleep(Math.random() * exponentialMs(attempt, 10, 1000));
    }
  }

  async refresh(): Promise<Base> {
    const loaded = await this.#catalog.load();
    if (loaded?.metadata['table-uuid'] !== this.metadata['table-uuid'])
      throw new TableFailure('iceberg.table-gone', 'the table was dropped or replaced');
    const { metadata, access } = loaded;
    const progress = progressOf(metadata);
    if (progress?.sequence !== this.#progress?.sequence) throw this.#failureFor(progress);
    [this.metadata, this.files.access, this.#loadedMs] = [metadata, access, performance.now()];
    const manifests = await this.contents.manifestsOf(currentSnapshot(metadata));
    return { metadata, manifests, files: await this.contents.filesOf(manifests) };
  }

  newFile(layout: Layout): FileWriter {
    const codec = this.metadata.properties?.['write.parquet.compression-codec'];
    return new FileWriter(layout, compressionOf(codec));
  }

  /** It belongs to the table only after a commit. */
  async store(
    { bytes, tag, facts }: ParquetFile,
    place: Partition,
    content: number,
  ): Promise<NewFile> {
    assert(this.#isTaken, 'only the writer of a table stores files');
    if (this.ageMs > ACCESS_AGE_MS_MAX) await this.refresh();
    const path = await this.#store('parquet', tag, bytes);
    const { specId, partition } = place;
    return { specId, file: { ...facts, content, file_path: path, partition } };
  }

  async *rowsOf(
    { path, size }: LiveFile,
    isWanted?: (column: LeafColumn) => boolean,
  ): AsyncGenerator<Rows> {
    try {
      yield* rowGroupsOf(
        size,
        (position, length) => this.files.read(path, { position, length }),
        isWanted,
      );
    } catch (error) {
      throw new TableFailure(
        'iceberg.file-unreadable',
        `cannot read ${path} as Parquet: ${(error as Error).message}`,
        {
          cause: error,
        },
      );
    }
  }

  #store(kind: 'parquet' | 'avro', tag: string, bytes: Uint8Array): Promise<string> {
    return this.files.write(kind, { epoch: this.#epoch, number: this.#fileCount++, tag }, bytes);
  }

  async #write(base: Base, change: Change): Promise<{ commit: Commit; progress: Progress }> {
    const { operation, added = [], removed = [] } = change;
    const sequence = base.metadata['last-sequence-number'] + 1;
    if (!this.#isTaken) this.#epoch = sequence;
    const id = randomInt(1, 2 ** 48);
    const timeMs = Math.max(Date.now(), base.metadata['last-updated-ms']);
    const reached = { ...this.#progress, ...change.reached } as Reached;
    const progress: Progress = { ...reached, version: 1, epoch: this.#epoch, sequence, timeMs };
    const forms = formsOf(base.metadata, {
      ...change,
      fields: change.fields && withoutOrigins(change.fields),
    });
    const metadata = withSchemaAndSpec(base.metadata, forms);
    const { list, summary } = await writeSnapshot({
      ...{
        contents: this.contents,
        manifests: base.manifests,
        added,
        removed,
        metadata,
        id,
        sequence,
      },
      store: (bytes) => this.#store('avro', String(id), bytes),
    });
    const properties = { [PROGRESS]: JSON.stringify(progress) };
    const snapshot = {
      'snapshot-id': id,
      'parent-snapshot-id': currentSnapshot(metadata)?.['snapshot-id'],
      'sequence-number': sequence,
      'timestamp-ms': timeMs,
      'manifest-list': list,
      'schema-id': metadata['current-schema-id'],
      summary: { operation, ...summary, ...properties },
    };
    const expired = expiredSnapshots(metadata, timeMs);
    const fields =
      change.fields ?? (this.#isTaken ? undefined : schemaWithOrigins(metadata).fields);
    const origins = fields && { [ORIGINS]: originsText(base.metadata, fields) };
    return {
      commit: { ...forms, snapshot, expired, properties: { ...properties, ...origins } },
      progress,
    };
  }

  #failureFor(found: Progress | undefined): TableFailure {
    if (found === undefined || found.sequence < (this.#progress?.sequence ?? 0))
      return new TableFailure('iceberg.rolled-back', 'the table was rolled back');
    return found.epoch > this.#epoch
      ? new TableFailure(
          'iceberg.fenced',
          `another task, of the connector ${found.writer}, has taken the table`,
        )
      : new TableFailure(
          'iceberg.commit-unconfirmed',
          'a commit has succeeded, although the catalog did not confirm it',
        );
  }
}

/** As Iceberg's library does, an equal schema or spec of earlier times keeps its id. */
function formsOf(
  metadata: TableMetadata,
  { fields, partitionFields }: Change,
): Pick<Commit, 'schema' | 'spec'> {
  const { schemas, 'partition-specs': specs } = metadata;
  const schemaId = 1 + Math.max(...schemas.map((each) => each['schema-id']));
  const specId = 1 + Math.max(...specs.map((each) => each['spec-id']));
  const schema =
    fields &&
    (schemas.find((each) => isDeepStrictEqual(each.fields, fields)) ?? {
      ...currentSchema(metadata),
      'schema-id': schemaId,
      fields,
    });
  const spec =
    partitionFields &&
    (specs.find((each) => isDeepStrictEqual(each.fields, partitionFields)) ?? {
      'spec-id': specId,
      fields: partitionFields,
    });
  return { schema, spec: spec === specOf(metadata) ? undefined : spec };
}
