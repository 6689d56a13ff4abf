/**
 * After a failover, a table may have records that its topic has lost, and the topic other records at their offsets.
 * The table then gets the files of its last snapshot without such records, in a new commit.
 */
import { Status } from '../format/manifests.ts';
import {
  ancestorsOf,
  currentSchema,
  type Snapshot,
  type TableMetadata,
} from '../format/metadata.ts';
import { allFields } from '../format/schema.ts';
import { TableFailure } from '../format/table-error.ts';
import { type Progress, progressIn } from '../table/progress.ts';
import type { NewFile } from '../table/snapshot-writer.ts';
import type { Base, Change, Table } from '../table/table.ts';
import type { CopyOptions } from './options.ts';
import type { TopicState } from './topic.ts';

interface Failover {
  /** By partition, up to where the topic still has the records of the table's term. */
  readonly keptEnds: readonly number[];
  /** Undefined if no snapshot is left to return to. */
  readonly target: { readonly snapshot: Snapshot; readonly progress: Progress } | undefined;
}

/** Undefined unless the table has records that a failover has lost. */
export async function findFailover(
  { client, topic: name, signal }: CopyOptions,
  topic: TopicState,
  { metadata, progress: last }: Table,
): Promise<Failover | undefined> {
  if (last?.term === undefined || last.topicId !== topic.id || last.term === topic.term)
    return undefined;
  if (last.term > topic.term)
    throw new TableFailure(
      'iceberg.fenced',
      'a site that has replaced this one has taken the table',
    );
  const { terms } = client.admin();
  const endsOf = (term: number): Promise<number[]> =>
    Promise.all(
      topic.ranges.map(({ partition }) =>
        terms.stableEndOf({ topic: name, partition }, term, { signal }),
      ),
    );
  const keptEnds = await endsOf(last.term);
  if (isWithin(last, keptEnds)) return undefined;
  const known = new Map([[last.term, keptEnds]]);
  for (const snapshot of ancestorsOf(metadata)) {
    const progress = progressIn(snapshot);
    if (progress?.topicId !== topic.id || !hasColumnsOf(metadata, snapshot)) continue;
    const { term = 0 } = progress;
    const ends = known.get(term) ?? (await endsOf(term));
    known.set(term, ends);
    if (isWithin(progress, ends)) return { keptEnds, target: { snapshot, progress } };
  }
  return { keptEnds, target: undefined };
}

/** What gives the table the files of that snapshot. */
export async function changeBackTo(
  { contents }: Table,
  base: Base,
  snapshot: Snapshot,
): Promise<Change> {
  const manifests = await contents.manifestsOf(snapshot);
  const wanted = await contents.filesOf(manifests);
  const wantedPaths = new Set(wanted.map(({ path }) => path));
  const presentPaths = new Set(base.files.map(({ path }) => path));
  const missing = wanted.filter(({ path }) => !presentPaths.has(path));
  const needed = new Set(missing.map(({ manifestPath }) => manifestPath));
  const added: NewFile[] = [];
  for (const manifest of manifests.filter((each) => needed.has(each.manifest_path)))
    for (const { status, data_file: file, sequence_number: sequence } of await contents.entriesOf(
      manifest,
    ))
      if (status !== Status.deleted && !presentPaths.has(file.file_path))
        added.push({ specId: manifest.partition_spec_id, file, sequence });
  const removed = base.files.filter(({ path }) => !wantedPaths.has(path));
  return { operation: 'overwrite', added, removed };
}

function isWithin({ positions }: Progress, ends: readonly number[]): boolean {
  return positions.every(({ next }, partition) => next <= (ends[partition] ?? 0));
}

/** A column that has got another type is a new one, and the snapshot's files have no values for it. */
function hasColumnsOf(metadata: TableMetadata, snapshot: Snapshot): boolean {
  const present = new Set(allFields(currentSchema(metadata).fields).map(({ id }) => id));
  const schema = metadata.schemas.find((each) => each['schema-id'] === snapshot['schema-id']);
  return schema !== undefined && allFields(schema.fields).every(({ id }) => present.has(id));
}
