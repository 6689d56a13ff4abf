/**
 * Takes deleted rows and dropped columns out of the files of the current snapshot, whoever wrote them.
 * When the earlier snapshots have expired and a sweep has followed, no file has those values any more.
 */
import { Content } from '../format/manifests.ts';
import { currentSchema, type TableMetadata } from '../format/metadata.ts';
import { allFields } from '../format/schema.ts';
import { hasDroppedColumns, withoutDropped } from '../parquet/projection.ts';
import type { Rows } from '../parquet/rows.ts';
import type { LiveFile } from '../table/contents.ts';
import type { Purge } from '../table/progress.ts';
import type { Base } from '../table/table.ts';
import { type Rewritten, replacement, rewritten, type Upkeep } from './rewrite.ts';

interface PurgeOrder {
  readonly request: string | undefined;
  /** The table when no rows waited for a commit. Later ones may still have a column that was dropped since. */
  readonly settled: TableMetadata;
}

/** Whether the current snapshot may still have values that the table no longer shows. */
export function hasRemains({ metadata, manifests, files }: Base, last: Purge | undefined): boolean {
  return (
    files.some(({ content }) => content === Content.positionDeletes) ||
    manifests.some((each) => each.deleted_files_count > 0) ||
    droppedCountOf(metadata) !== (last?.droppedCount ?? 0)
  );
}

/** Returns false if another commit has removed a file meanwhile, so that it must be repeated. */
export async function* purge(
  upkeep: Upkeep,
  { request, settled }: PurgeOrder,
  onProgress: (doneCount: number, count: number) => void,
): AsyncGenerator<void, boolean> {
  const { table, deletes } = upkeep;
  const timeMs = table.world.clock.nowMs();
  const base = await table.refresh();
  const ids = new Set(allFields(currentSchema(base.metadata).fields).map(({ id }) => id));
  const convert = (rows: Rows): Rows => withoutDropped(rows, ids);
  const sources = yield* filesToPurge(upkeep, base, ids);
  let isComplete = true;
  for (let index = 0; index < sources.length;) {
    const done: Rewritten[] = [];
    for (
      let size = 0, source;
      size < table.rules.fileBytesMax && (source = sources[index]);
      size += source.size
    ) {
      onProgress(index++, sources.length);
      done.push(yield* rewritten(upkeep, base, [source], { convert }));
    }
    if (!(await table.commit((newest) => replacement(upkeep, newest, done)))) isComplete = false;
  }
  if (!isComplete) return false;
  // Another engine's delete file may repeat the rows that it deletes.
  await table.commit(async (newest) => {
    const removed = await deletes.unusedIn(newest);
    return removed.length === 0 ? undefined : { operation: 'replace', removed };
  });
  return table.commit(({ metadata }) => {
    const sequence = metadata['last-sequence-number'] + 1;
    const last = request === undefined ? table.progress?.purge?.request : { id: request, sequence };
    const done = {
      timeMs,
      sequence,
      droppedCount: droppedCountOf(settled),
      ...(last && { request: last }),
    };
    return { operation: 'replace', forgetsRemoved: true, reached: { purge: done } };
  });
}

async function* filesToPurge(
  { table, deletes }: Upkeep,
  base: Base,
  ids: ReadonlySet<number>,
): AsyncGenerator<void, LiveFile[]> {
  const hasNewDrops = droppedCountOf(base.metadata) !== (table.progress?.purge?.droppedCount ?? 0);
  // Our files with the same tag have the same columns.
  const verdicts = new Map<string, boolean>();
  const hasDropped = async (file: LiveFile): Promise<boolean> => {
    const kind = table.files.ownNameOf(file.path)?.tag ?? file.path;
    if (!verdicts.has(kind))
      for await (const { layout } of table.rowsOf(file, () => false)) {
        verdicts.set(kind, hasDroppedColumns(layout, ids));
        break;
      }
    return verdicts.get(kind) ?? false;
  };
  const files: LiveFile[] = [];
  for (const file of base.files.filter(({ content }) => content === Content.data)) {
    const hasDeletes = (await deletes.flagsOf(base, file)).includes(1);
    if (hasDeletes || (hasNewDrops && (await hasDropped(file)))) files.push(file);
    yield;
  }
  return files;
}

function droppedCountOf(metadata: TableMetadata): number {
  return metadata['last-column-id'] - allFields(currentSchema(metadata).fields).length;
}
