/**
 * The scan after a crash: reads the segments that may not have been synced, and rebuilds indexes,
 * epochs and producers. It cuts the log where writes were torn. Other damage stays for a repair:
 * the batches behind it may be the last copy of acknowledged records.
 */
import { batchBaseOffset, batchMagic, CURRENT_MAGIC } from '@odradek/wire/records';
import { maxTimestampOf } from './batches/batch-walk.ts';
import { type Damage, DamagedLog, describeDamage, overlaps } from './batches/damage.ts';
import type { FileWindow } from './batches/file-window.ts';
import { isBlank, looksUnwritten } from './batches/torn-writes.ts';
import { rebuildProducers } from './producer-recovery.ts';
import type { Loading } from './recovery.ts';
import type { Segment } from './segment.ts';
import { Segments } from './segments.ts';
import { setAside } from './set-aside.ts';

/** The state of the scan. */
interface Progress {
  nextOffset: number;
  epoch: number;
}

/** Scans the segments from the index `from` on. */
export function scanSegments(loading: Loading, from: number): void {
  const { list, producers, snapshots, options, world } = loading;
  const firstBase = list[from]?.baseOffset ?? 0;
  snapshots.removeWhere((offset) => offset > firstBase);
  rebuildProducers(producers, snapshots, new Segments(list.slice(0, from)), {
    upTo: firstBase,
    logStartOffset: options.logStartOffset,
    nowMs: world.clock.nowMs(),
  });
  const progress: Progress = { nextOffset: firstBase, epoch: -1 };
  for (let index = from; index < list.length; index++) {
    const segment = list[index];
    if (segment === undefined) break;
    // Producers with records only before the log start are forgotten, as in Kafka.
    if (index > from && progress.nextOffset <= options.logStartOffset)
      snapshots.resetTo(segment.baseOffset, producers);
    // For a later truncation, or the next start.
    if (segment.baseOffset > options.logStartOffset) {
      producers.endOffset = segment.baseOffset;
      snapshots.take(producers);
    }
    scanSegment(loading, segment, progress);
    segment.seal();
    if (index < list.length - 1) {
      segment.writeIndexes({ create: true });
      segment.release();
    }
  }
}

function scanSegment(loading: Loading, segment: Segment, progress: Progress): void {
  const { epochs, producers } = loading;
  const { epoch } = progress;
  const check = segment.damage.check({ position: 0, offset: segment.baseOffset, epoch });
  segment.beginScan();
  while (check.next()) {
    const { damage, window, at } = check;
    if (damage !== undefined) {
      if (passDamage(loading, segment, damage, window)) continue;
      break;
    }
    const { buffer } = window;
    segment.append(check.nextOffset - 1, maxTimestampOf(buffer, at), check.size);
    producers.endOffset = check.nextOffset;
    if (batchMagic(buffer, at) !== CURRENT_MAGIC) continue;
    epochs.learn(check.epoch, batchBaseOffset(buffer, at));
    const ended = producers.apply(buffer, at);
    if (ended !== undefined) segment.recordEnd(ended, producers.transactions);
  }
  progress.nextOffset = check.nextOffset;
  progress.epoch = check.epoch;
  segment.endScan();
}

/** False if the segment ends before the damage. */
function passDamage(
  loading: Loading,
  segment: Segment,
  damage: Damage,
  window: FileWindow,
): boolean {
  const isLast = !Number.isFinite(damage.toOffset);
  if ((isLast || damage.toOffset === damage.fromOffset) && isBlank(window, damage)) return false;
  if (isLast || !wasOnDisk(loading, damage, window)) {
    cut(loading, segment, damage, window);
    return false;
  }
  segment.damage.hidesProducers = true;
  segment.damage.add(damage);
  segment.size = damage.endPosition;
  return true;
}

/** Whether the records had reached the disk before they were damaged. */
function wasOnDisk({ options, known }: Loading, damage: Damage, window: FileWindow): boolean {
  if (options.cleanShutdown || damage.fromOffset < options.recoveryPoint) return true;
  if (known.suspected.some((range) => overlaps(range, damage))) return true;
  // The checkpoint of the high watermark is seconds old: records above it may be committed, too.
  return !looksUnwritten(window, damage);
}

/** Ends the log before the damage. All but a half-written last batch is kept aside. */
function cut(loading: Loading, segment: Segment, damage: Damage, window: FileWindow): void {
  const { list, options, world } = loading;
  // A copy of a running node may end within a batch below its recovery point.
  if (options.mustBeWhole === true && !looksUnwritten(window, damage)) throw new DamagedLog(damage);
  const { position, fromOffset: offset } = damage;
  const behind = list.splice(list.indexOf(segment) + 1);
  const files = behind.filter(({ size }) => size > 0).map(({ path }) => path);
  const isTornTail =
    files.length === 0 &&
    damage.endPosition === window.end &&
    (position === window.end ||
      offset >= Math.max(options.recoveryPoint, options.highWatermark ?? 0)) &&
    looksUnwritten(window, damage);
  const tail =
    position < window.end ? { path: segment.path, position, end: window.end, offset } : undefined;
  world.mark?.(isTornTail ? 'log: torn tail cut' : 'log: damaged tail set aside');
  world.report.warn('log cut at a damaged batch', {
    topic: options.topic,
    partition: options.partition,
    offset,
    ...(isTornTail
      ? {}
      : { damage: describeDamage(damage), setAside: setAside(world, options, { tail, files }) }),
  });
  for (const other of behind) other.remove();
  if (behind.length > 0) world.disk.syncDirectory(options.directory);
}
