/**
 * The checkpoint files of a log directory, which have one offset for each partition. A file is
 * replaced as a whole, and only if its content changes.
 */
import type { Disk, World } from '@odradek/world';
import {
  IGNORED_CHECKPOINT,
  type PartitionOffset,
  readOffsetCheckpoint,
  replaceOffsetCheckpoint,
  replaceOffsetCheckpointMeanwhile,
} from './checkpoint.ts';
import { parseDirectoryName, partitionDirectoryName } from './directory-names.ts';

/** The files, by what their offsets mean. */
const files = {
  recoveryPoint: 'recovery-point-offset-checkpoint',
  highWatermark: 'replication-offset-checkpoint',
  logStart: 'log-start-offset-checkpoint',
  cleaner: 'cleaner-offset-checkpoint',
} as const;

export type CheckpointKind = keyof typeof files;

/** What it means to do without each. */
const consequences: Readonly<Record<CheckpointKind, string>> = {
  recoveryPoint: 'after a crash, all logs are read from their start',
  highWatermark: 'replicas get their high watermarks from their leaders',
  logStart:
    'records removed by DeleteRecords return where this broker leads before it has followed; ' +
    'delete them again',
  cleaner: 'compacted logs are compacted from their start again',
};

/** The names of the files of a log directory that a start would ignore. */
export function damagedCheckpoints(disk: Disk, directory: string): string[] {
  return Object.values(files).filter(
    (name) => readOffsetCheckpoint(disk, `${directory}/${name}`) === undefined,
  );
}

export class OffsetCheckpoints {
  readonly #world: World;
  readonly #directory: string;
  /** The content of each file, if it was written by this process. */
  readonly #written = new Map<CheckpointKind, string>();
  /** A `write` ends the background write of its kind, whose offsets are older. */
  readonly #inBackground = new Set<CheckpointKind>();

  constructor(world: World, directory: string) {
    this.#world = world;
    this.#directory = directory;
  }

  /** By the names of partitions' directories; empty if the file is damaged. */
  read(kind: CheckpointKind): Map<string, number> {
    const path = this.#pathOf(kind);
    const entries = readOffsetCheckpoint(this.#world.disk, path);
    if (entries === undefined)
      this.#world.report.warn(IGNORED_CHECKPOINT, { path, consequence: consequences[kind] });
    const offsets = new Map<string, number>();
    for (const { topic, partition, offset } of entries ?? []) {
      offsets.set(partitionDirectoryName(topic, partition), offset);
    }
    return offsets;
  }

  /** For a directory that was left clean. A missing file is otherwise that of a new directory. */
  warnIfStartsAreLost(): void {
    const { disk, report } = this.#world;
    const isWritten = (kind: CheckpointKind): boolean =>
      (disk.status(this.#pathOf(kind))?.size ?? 0) > 0;
    if (isWritten('logStart') || !isWritten('recoveryPoint')) return;
    report.warn('a checkpoint file is missing or empty', {
      path: this.#pathOf('logStart'),
      consequence: consequences.logStart,
    });
  }

  /** The file is durable on return. */
  write(kind: CheckpointKind, entries: readonly PartitionOffset[]): void {
    this.#inBackground.delete(kind);
    const text = textOf(entries);
    if (this.#written.get(kind) === text) return;
    replaceOffsetCheckpoint(this.#world.disk, this.#pathOf(kind), entries);
    this.#written.set(kind, text);
  }

  /** In the background; durable when it resolves. */
  async writeMeanwhile(kind: CheckpointKind, entries: readonly PartitionOffset[]): Promise<void> {
    const text = textOf(entries);
    if (this.#written.get(kind) === text) return;
    const { disk } = this.#world;
    const isCurrent = (): boolean => this.#inBackground.has(kind);
    this.#written.delete(kind);
    this.#inBackground.add(kind);
    await replaceOffsetCheckpointMeanwhile(disk, this.#pathOf(kind), entries, isCurrent);
    // After a crash the other two may be old, which only costs time.
    if (kind === 'recoveryPoint' || kind === 'logStart') {
      await disk.syncDirectoryInBackground(this.#directory);
    }
    if (this.#inBackground.delete(kind)) this.#written.set(kind, text);
  }

  #pathOf(kind: CheckpointKind): string {
    return `${this.#directory}/${files[kind]}`;
  }
}

/** Converts the result of `read` to what `write` takes. */
export function entriesOf(offsets: ReadonlyMap<string, number>): PartitionOffset[] {
  const entries: PartitionOffset[] = [];
  for (const [name, offset] of offsets) {
    const parsed = parseDirectoryName(name);
    if (parsed === undefined) continue;
    entries.push({ topic: parsed.topic, partition: parsed.partition, offset });
  }
  return entries;
}

function textOf(entries: readonly PartitionOffset[]): string {
  return entries.map((entry) => `${entry.topic} ${entry.partition} ${entry.offset}`).join('\n');
}
