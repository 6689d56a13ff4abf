/**
 * Opens a log from the files in its directory: finishes or undoes operations that were interrupted.
 * After a crash, it scans the segments that may not have been synced (`scan.ts`). An empty segment
 * takes the place of a lost first or last one, so that the log keeps its start and end offsets.
 *
 * Spec: Kafka's behaviour on start.
 */

import {
  batchBaseOffset,
  batchMagic,
  CURRENT_MAGIC,
  type RemotePartState,
} from '@odradek/wire/records';
import type { Disk, World } from '@odradek/world';
import { findEnd } from './batch-search.ts';
import type { LogFacts } from './batches/expectation.ts';
import { IGNORED_CHECKPOINT } from './checkpoint.ts';
import { confirmSuspected, lostEnd } from './damage-at-start.ts';
import { LeaderEpochs } from './epochs.ts';
import {
  DELETED_SUFFIX,
  LEADER_EPOCH_FILE,
  LOG_SUFFIX,
  OFFSET_INDEX_SUFFIX,
  PARTITION_METADATA_FILE,
  parseSegmentFileName,
  SNAPSHOT_SUFFIX,
  SWAP_SUFFIX,
} from './file-names.ts';
import { finishInterruptedSwaps } from './interrupted-swaps.ts';
import { KnownDamage } from './known-damage.ts';
import { tracesOf } from './missing-segments.ts';
import { defaultProducerRules, type LogOptions } from './options.ts';
import { writePartitionMetadata } from './partition-metadata.ts';
import { rebuildProducers, replayProducers } from './producer-recovery.ts';
import { ProducerSnapshots } from './producer-snapshots.ts';
import { Producers } from './producers.ts';
import { REMOTE_PART_FILE, readRemotePart } from './remote-part.ts';
import { scanSegments } from './scan.ts';
import { Segment, type SegmentOptions } from './segment.ts';
import { SEGMENT_LIST_FILE, writeSegmentList } from './segment-list.ts';
import { Segments } from './segments.ts';
import { UnsyncedRolls } from './unsynced-rolls.ts';

interface LoadedLog {
  readonly segments: Segments;
  readonly epochs: LeaderEpochs;
  readonly producers: Producers;
  readonly snapshots: ProducerSnapshots;
  readonly known: KnownDamage;
  readonly rolls: UnsyncedRolls;
  readonly endOffset: number;
  readonly logStartOffset: number;
  readonly recoveryPoint: number;
  readonly directoryIsNew: boolean;
  /** A file was created since the directory was synced. */
  readonly namesDiffer: boolean;
}

export function loadLog(world: World, options: LogOptions): LoadedLog {
  const { disk } = world;
  const { directory } = options;
  const directoryIsNew = disk.status(directory) === undefined;
  if (directoryIsNew) disk.makeDirectory(directory);
  const found = disk
    .list(directory)
    .filter((entry) => entry.type === 'file')
    .map((entry) => entry.name);
  const remote = found.includes(REMOTE_PART_FILE)
    ? readRemotePart(world, directory, found)
    : undefined;
  const logStartOffset = Math.max(options.logStartOffset, remote?.endOffset ?? 0);
  return loadFiles(world, { ...options, logStartOffset }, { found, directoryIsNew, remote });
}

interface Contents {
  /** The names of all files. */
  readonly found: readonly string[];
  readonly directoryIsNew: boolean;
  readonly remote: RemotePartState | undefined;
}

function loadFiles(world: World, options: LogOptions, contents: Contents): LoadedLog {
  const { disk } = world;
  const { directory } = options;
  const { found, directoryIsNew, remote } = contents;
  const read = found.includes(LEADER_EPOCH_FILE)
    ? LeaderEpochs.read(disk, `${directory}/${LEADER_EPOCH_FILE}`)
    : { epochs: new LeaderEpochs(`${directory}/${LEADER_EPOCH_FILE}`, []), damaged: false };
  const traces = tracesOf(disk, options, found, read.epochs);
  for (const name of traces.ignored) ignoreTraces(world, `${directory}/${name}`);
  if (found.some((name) => name.endsWith(SWAP_SUFFIX)))
    world.mark?.('log: interrupted compaction finished');
  const names = settleFiles(
    disk,
    directory,
    found.filter((name) => !traces.ignored.includes(name)),
  );
  if (options.topicId !== undefined && !names.includes(PARTITION_METADATA_FILE)) {
    writePartitionMetadata(disk, directory, options.topicId);
  }

  const indexed = new Set<number>();
  const snapshotOffsets: number[] = [];
  const bases: number[] = [];
  for (const name of names) {
    const parsed = parseSegmentFileName(name);
    if (parsed === undefined) continue;
    if (parsed.kind === LOG_SUFFIX) bases.push(parsed.baseOffset);
    else if (parsed.kind === SNAPSHOT_SUFFIX) snapshotOffsets.push(parsed.baseOffset);
    else if (parsed.kind === OFFSET_INDEX_SUFFIX) indexed.add(parsed.baseOffset);
  }
  const list: Segment[] = [];
  const loading: Loading = {
    directoryIsNew,
    world,
    options,
    list,
    epochs: read.epochs,
    producers: new Producers(options.producerRules ?? defaultProducerRules),
    snapshots: new ProducerSnapshots(disk, directory, snapshotOffsets),
    known: new KnownDamage(world, options, () => factsOf(loading)),
    rolls: new UnsyncedRolls(disk, directory, names),
  };
  loading.rolls.removeWhere((end) => options.cleanShutdown || end <= options.recoveryPoint);
  loading.snapshots.remote = remote;
  loading.known.suspected = traces.suspected;
  if (traces.lostStart !== undefined) addSegment(loading, traces.lostStart, 'empty');
  for (const base of bases.sort((a, b) => a - b)) addSegment(loading, base, 'found');

  const endOffset = checkEnd(loading, traces.closedEnd);
  for (const baseOffset of traces.lostAborts) {
    world.report.warn('rebuilding a lost or damaged index of aborted transactions', {
      directory,
      baseOffset,
    });
    indexed.delete(baseOffset);
  }
  let scanFrom = firstToScan(loading, indexed);
  if (endOffset === undefined) scanFrom = Math.max(0, Math.min(scanFrom, list.length - 1));
  if (read.damaged) world.report.warn(`rebuilding a damaged ${LEADER_EPOCH_FILE}`, { directory });
  // An empty file may have lost its content with the power.
  if (read.damaged || read.epochs.latestEpoch < 0)
    rebuildEpochs(loading.epochs, list.slice(0, scanFrom));
  if (scanFrom >= list.length) return finish(loading, { scanned: false, endOffset });
  scanSegments(loading, scanFrom);
  // A rebuilt index is shorter if it had transactions from before the log start.
  if (names.includes(SEGMENT_LIST_FILE))
    writeSegmentList(world, directory, options.config, {
      reindexedBelow: Number.POSITIVE_INFINITY,
    });
  return finish(loading, { scanned: true, endOffset: list.at(-1)?.readNextOffset() });
}

/** Removes the file, which an idle log would not write again. */
function ignoreTraces({ disk, report }: World, path: string): void {
  const consequence =
    'if the topic is compacted, only cluster verify shows whether keys are missing';
  report.warn(IGNORED_CHECKPOINT, { path, consequence });
  disk.remove(path);
}

function factsOf({ list, options, epochs, rolls }: Loading): LogFacts<Segment> {
  return {
    segments: list,
    endOffset: Number.POSITIVE_INFINITY,
    confirmedOffset: Math.max(
      options.highWatermark ?? Number.POSITIVE_INFINITY,
      options.recoveryPoint,
    ),
    isCompacted: options.config.cleanupCompact,
    cleanedOffset: options.cleanedOffset ?? -1,
    segmentEnds: rolls.endOffsets,
    epochs,
    knowsEpochs: false,
    epochMax: options.leaderEpoch,
  };
}

function addSegment(loading: Loading, baseOffset: number, kind: 'found' | 'empty' | 'new'): void {
  const { world, list, known } = loading;
  const options = segmentOptions(world, loading.options, baseOffset);
  const preallocatedBytes = kind === 'new' ? options.preallocatedBytes : 0;
  const segment =
    kind === 'found'
      ? Segment.adopt(world.disk, options)
      : Segment.create(
          world.disk,
          { ...options, preallocatedBytes },
          kind === 'new' && baseOffset === 0,
        );
  segment.damage.owner = known;
  list.push(segment);
}

/** The end offset of a log that was closed in order; undefined if only a scan can tell. */
function checkEnd(loading: Loading, closedEnd: number): number | undefined {
  const last = loading.list.at(-1);
  const end = loading.options.cleanShutdown && last !== undefined ? findEnd(last) : undefined;
  const isWhole = end !== undefined && end.position === last?.size;
  if (isWhole && end.offset === closedEnd) return closedEnd;
  const lost = lostEnd(loading, closedEnd);
  if (lost !== undefined) loading.world.mark?.('log: lost end noticed');
  if (lost !== undefined) addSegment(loading, lost, 'empty');
  return lost ?? (isWhole ? end.offset : undefined);
}

/** The log while it is opened. */
export interface Loading {
  readonly directoryIsNew: boolean;
  readonly world: World;
  readonly options: LogOptions;
  /** A scan removes the segments after a torn write. */
  readonly list: Segment[];
  readonly known: KnownDamage;
  readonly rolls: UnsyncedRolls;
  readonly epochs: LeaderEpochs;
  readonly producers: Producers;
  readonly snapshots: ProducerSnapshots;
}

/** Finishes interrupted deletions and compactions. Answers the names of the remaining files. */
function settleFiles(disk: Disk, directory: string, names: readonly string[]): string[] {
  const left: string[] = [];
  let unsettled = false;
  for (const name of names) {
    if (name.endsWith(DELETED_SUFFIX)) {
      disk.remove(`${directory}/${name}`);
      continue;
    }
    left.push(name);
    if ((parseSegmentFileName(name)?.stage ?? '') !== '') unsettled = true;
  }
  const settled = unsettled ? finishInterruptedSwaps(disk, directory, left) : left;
  return withoutOrphans(disk, directory, settled);
}

/** Removes indexes without a log file. */
function withoutOrphans(disk: Disk, directory: string, names: readonly string[]): string[] {
  const logs = new Set<number>();
  for (const name of names) {
    const parsed = parseSegmentFileName(name);
    if (parsed?.kind === LOG_SUFFIX) logs.add(parsed.baseOffset);
  }
  return names.filter((name) => {
    const parsed = parseSegmentFileName(name);
    if (parsed === undefined || parsed.kind === SNAPSHOT_SUFFIX) return true;
    if (logs.has(parsed.baseOffset)) return true;
    disk.remove(`${directory}/${name}`);
    return false;
  });
}

export function segmentOptions(
  world: Pick<World, 'clock' | 'random'>,
  options: Pick<LogOptions, 'directory' | 'config'>,
  baseOffset: number,
): SegmentOptions {
  const { segmentJitterMs, segmentMs, indexIntervalBytes } = options.config;
  const jitterMaxMs = Math.min(segmentJitterMs, segmentMs);
  return {
    directory: options.directory,
    baseOffset,
    createdMs: world.clock.nowMs(),
    rollJitterMs: jitterMaxMs <= 0 ? 0 : world.random.integer(jitterMaxMs),
    indexIntervalBytes,
    preallocatedBytes: options.config.preallocate ? options.config.segmentBytes : 0,
  };
}

/** The index of the first segment to be scanned; all after it are scanned, too. */
function firstToScan(loading: Loading, indexed: ReadonlySet<number>): number {
  const { list, options } = loading;
  let first = list.length;
  if (!options.cleanShutdown) {
    first = Math.max(0, new Segments(list).indexOf(options.recoveryPoint));
  }
  for (let index = 0; index < Math.min(first, list.length); index++) {
    const segment = list[index];
    if (segment !== undefined && segment.size > 0 && !indexed.has(segment.baseOffset)) return index;
  }
  return first;
}

/** Reads the segments that need no scan. */
function rebuildEpochs(epochs: LeaderEpochs, segments: readonly Segment[]): void {
  for (const segment of segments) {
    if (segment.size === 0) continue;
    const check = segment.damage.check();
    while (segment.damage.nextIntact(check)) {
      const { buffer } = check.window;
      if (batchMagic(buffer, check.at) !== CURRENT_MAGIC) continue;
      epochs.learn(check.epoch, batchBaseOffset(buffer, check.at));
    }
  }
}

function finish(
  loading: Loading,
  { scanned, ...found }: { readonly scanned: boolean; readonly endOffset: number | undefined },
): LoadedLog {
  const { world, options, list, epochs, producers, snapshots, known, rolls } = loading;
  let endOffset = found.endOffset ?? options.logStartOffset;
  if (endOffset < options.logStartOffset) {
    // The log start offset is behind the last record: the remaining segments are of no use.
    for (const segment of list.splice(0)) segment.remove();
    epochs.clear();
    snapshots.resetTo(options.logStartOffset, producers);
    snapshots.removeWhere(() => true);
    endOffset = options.logStartOffset;
  }
  const namesDiffer = list.length === 0;
  if (namesDiffer) addSegment(loading, endOffset, 'new');
  const [halfRepaired] = confirmSuspected(loading);
  const segments = new Segments(list, known);
  const logStartOffset = Math.max(options.logStartOffset, segments.first.baseOffset);
  epochs.truncateFromEnd(endOffset);
  epochs.truncateFromStart(logStartOffset);
  removeStraySnapshots(snapshots, segments, endOffset);
  rolls.removeWhere((end) => end > endOffset);
  if (scanned) {
    producers.endOffset = endOffset;
    // A scan of a small log without producers is as fast as a snapshot.
    if (segments.count > 1 || !producers.isEmpty) snapshots.take(producers);
  } else {
    loadProducers(loading, segments, { endOffset, logStartOffset });
  }
  if (halfRepaired !== undefined) {
    const parts = {
      segments,
      producers,
      snapshots,
      bounds: { start: logStartOffset, end: endOffset },
    };
    const index = Math.max(0, segments.indexOf(halfRepaired.fromOffset));
    replayProducers(parts, index, { upTo: 'log end', nowMs: world.clock.nowMs() });
  }
  producers.forgetExpired(world.clock.nowMs());
  // Most logs of a large node are not used, and open files are limited.
  for (const segment of segments.all) segment.closeFile();
  return {
    segments,
    epochs,
    producers,
    snapshots,
    known,
    rolls,
    endOffset,
    logStartOffset,
    directoryIsNew: loading.directoryIsNew,
    namesDiffer,
    recoveryPoint: options.cleanShutdown ? endOffset : Math.min(options.recoveryPoint, endOffset),
  };
}

function loadProducers(
  loading: Loading,
  segments: Segments,
  bounds: { endOffset: number; logStartOffset: number },
): void {
  const { producers, snapshots, world } = loading;
  snapshots.removeWhere((offset) => offset > bounds.endOffset);
  rebuildProducers(producers, snapshots, segments, {
    upTo: bounds.endOffset,
    logStartOffset: bounds.logStartOffset,
    nowMs: world.clock.nowMs(),
  });
}

/** Snapshots are kept at the beginning of segments, and where the log was closed. */
function removeStraySnapshots(
  snapshots: ProducerSnapshots,
  segments: Segments,
  endOffset: number,
): void {
  const bases = new Set(segments.all.map((segment) => segment.baseOffset));
  const latest = snapshots.latestOffset;
  snapshots.removeWhere(
    (offset) => offset > endOffset || (!bases.has(offset) && offset !== latest),
  );
}
