/** The gaps that compaction leaves in a log: finding them, and leading with those of a lost history. */
import { lastOffsetOf } from '@odradek/log';
import { endsBeforeBasis } from '@odradek/machines/replication';
import { batchMagic, batchPositions, batchRecordCount, CURRENT_MAGIC } from '@odradek/wire/records';
import type { World } from '@odradek/world';
import type { Replica } from './replica.ts';

/** For a new leader, which has no replica to be refilled from. Throws a `DiskError`. */
export function leadWithGaps(replica: Replica, world: World): void {
  const { topic, partition, log, endOffset } = replica;
  const { basis } = log.compactor;
  if (!log.config.cleanupCompact || basis.point.offset <= endOffset) return;
  const localStartOffset = log.logStartOffset;
  if (endsBeforeBasis({ isCompacted: true, localStartOffset, endOffset, basis: basis.point })) {
    world.mark?.('recovery: compacted replica leads without its last records');
    world.report.warn(
      'a compacted replica leads without its last records; keys that those had updated may now ' +
        'have no value on it, and an older one on other replicas',
      { topic, partition, endOffset, advice: 'see docs/operate/after-a-power-cut.md' },
    );
  }
  basis.clear();
}

/** Whether any offset from `fromOffset` to the end of the batches has no record. */
export function lacksRecords(batches: Buffer, fromOffset: number): boolean {
  let next = fromOffset;
  for (const at of batchPositions(batches)) {
    const end = lastOffsetOf(batches, at) + 1;
    // The headers of old formats have no count.
    const isCurrent = batchMagic(batches, at) === CURRENT_MAGIC;
    if (isCurrent && batchRecordCount(batches, at) < end - next) return true;
    next = end;
  }
  return false;
}
