/** Checks the logs in a directory without changing a file, for `odradek storage verify`. */
import type { Disk, DiskFile, World } from '@odradek/world';
import { type Damage, missingIn } from '../batches/damage.ts';
import { expectationOf } from '../batches/expectation.ts';
import { FileWindow } from '../batches/file-window.ts';
import { SegmentCheck } from '../batches/segment-check.ts';
import { isBlank, looksUnwritten } from '../batches/torn-writes.ts';
import { readCleanShutdown } from '../clean-shutdown.ts';
import { parseDirectoryName } from '../directory-names.ts';
import { LeaderEpochs } from '../epochs.ts';
import { LEADER_EPOCH_FILE, LOG_SUFFIX, offsetName, parseSegmentFileName } from '../file-names.ts';
import { type Checkpointed, tracesOf } from '../missing-segments.ts';
import { OffsetCheckpoints } from '../offset-checkpoints.ts';

export interface StoredLog extends Checkpointed {
  /** Such as `orders-0`. */
  readonly name: string;
  readonly cleanedOffset: number;
}

type Finding =
  | { readonly type: 'read'; readonly bytes: number }
  | { readonly type: 'damage'; readonly damage: Damage }
  /** A file beside the segments is damaged. */
  | { readonly type: 'ignored'; readonly name: string }
  /** The last write is incomplete, as after a crash or while the node runs. */
  | { readonly type: 'torn'; readonly damage: Damage };

/** The logs of a log directory, with what its checkpoints say about them. */
export function storedLogs(world: World, path: string): StoredLog[] {
  const checkpoints = new OffsetCheckpoints(world, path);
  const recoveryPoints = checkpoints.read('recoveryPoint');
  const watermarks = checkpoints.read('highWatermark');
  const starts = checkpoints.read('logStart');
  const cleaned = checkpoints.read('cleaner');
  const mark = readCleanShutdown(world.disk, path);
  const cleanShutdown = mark !== undefined;
  const folders = world.disk
    .list(path)
    .filter(
      ({ name, type }) => type === 'directory' && parseDirectoryName(name)?.role === 'current',
    )
    .map(({ name }) => name);
  // After a crash, the checkpoint may still name deleted partitions.
  const expected = cleanShutdown ? [...watermarks.keys()] : [];
  return [...new Set([...folders, ...expected])].map((name) => ({
    name,
    isOnlyReplica: true,
    directory: `${path}/${name}`,
    cleanShutdown,
    cleanBrokerEpoch: mark?.brokerEpoch ?? -1,
    recoveryPoint: recoveryPoints.get(name) ?? 0,
    highWatermark: watermarks.get(name) ?? 0,
    logStartOffset: starts.get(name) ?? 0,
    cleanedOffset: cleaned.get(name) ?? -1,
  }));
}

/** Throws a `DiskError`. */
export async function* verifyLog(disk: Disk, log: StoredLog): AsyncGenerator<Finding> {
  const { directory, cleanShutdown, cleanedOffset } = log;
  const files = disk.status(directory) === undefined ? [] : disk.list(directory);
  const names = files.map(({ name }) => name);
  const { epochs, damaged } = LeaderEpochs.read(disk, `${directory}/${LEADER_EPOCH_FILE}`);
  const { suspected, lostStart, closedEnd, ignored } = tracesOf(disk, log, names, epochs);
  if (damaged) yield { type: 'ignored', name: LEADER_EPOCH_FILE };
  // An unsynced file may be torn by a crash.
  for (const name of cleanShutdown ? ignored : []) yield { type: 'ignored', name };
  const segments = names
    .flatMap((name) => parseSegmentFileName(name) ?? [])
    .filter(({ kind, stage }) => kind === LOG_SUFFIX && stage === '')
    .map(({ baseOffset }) => new StoredSegment(disk, directory, baseOffset));
  const lost = (fromOffset: number, toOffset: number): Finding => {
    const path = `${directory}/${offsetName(fromOffset)}${LOG_SUFFIX}`;
    return { type: 'damage', damage: missingIn({ path, size: 0 }, { fromOffset, toOffset }) };
  };
  let nextOffset = segments[0]?.baseOffset ?? closedEnd;
  if (lostStart !== undefined) yield lost(lostStart, nextOffset);
  const endOffset = Number.POSITIVE_INFINITY;
  const facts = {
    segments,
    endOffset,
    isCompacted: false,
    cleanedOffset,
    epochs,
    knowsEpochs: cleanShutdown,
  };
  for (const [index, segment] of segments.entries()) {
    try {
      const window = new FileWindow(segment.file, segment.writtenSize);
      const check = new SegmentCheck(window, expectationOf(segment, facts, suspected));
      yield* findingsOf(check, log);
      nextOffset = check.nextOffset;
    } finally {
      for (const opened of segments.slice(Math.max(0, index - 1), index + 2)) opened.close();
    }
  }
  const certainEnd = cleanShutdown ? closedEnd : (log.highWatermark ?? 0);
  if (nextOffset < certainEnd) yield lost(nextOffset, certainEnd);
}

async function* findingsOf(check: SegmentCheck, log: StoredLog): AsyncGenerator<Finding> {
  const { window } = check;
  let reported = 0;
  for (;;) {
    if (!check.isLoaded) {
      yield { type: 'read', bytes: check.position - reported };
      reported = check.position;
      await check.preload();
    }
    if (!check.next()) break;
    const { damage } = check;
    if (damage === undefined) continue;
    const isTail = !log.cleanShutdown && !Number.isFinite(damage.toOffset);
    const isUncommitted = damage.fromOffset >= (log.highWatermark ?? 0);
    if (!isTail || !isUncommitted || !looksUnwritten(window, damage))
      yield { type: 'damage', damage };
    else if (!isBlank(window, damage)) yield { type: 'torn', damage };
  }
  yield { type: 'read', bytes: window.end - reported };
}

class StoredSegment {
  readonly baseOffset: number;
  readonly writtenSize: number;
  readonly #disk: Disk;
  readonly #path: string;
  #file: DiskFile | undefined;

  constructor(disk: Disk, directory: string, baseOffset: number) {
    this.baseOffset = baseOffset;
    this.#disk = disk;
    this.#path = `${directory}/${offsetName(baseOffset)}${LOG_SUFFIX}`;
    this.writtenSize = disk.status(this.#path)?.size ?? 0;
  }

  get file(): DiskFile {
    this.#file ??= this.#disk.open(this.#path, { readOnly: true });
    return this.#file;
  }

  close(): void {
    this.#file?.close();
    this.#file = undefined;
  }
}
