/**
 * What a cluster link means for a replica, besides the copying in `links/`. Both rules follow from the
 * metadata and the log alone, so any replica can apply them at any time, and more than once.
 */
import type { Log } from '@odradek/log';
import type { PartitionLink } from '@odradek/machines/cluster';
import { ControlType, transactionMarkerBatch } from '@odradek/wire/records';
import { SITE_LINK, termOfEpoch } from '@odradek/wire/sites';
import type { World } from '@odradek/world';
import { lastRecordEpoch } from './last-epoch.ts';
import type { Replica } from './replica.ts';

/** The first offset of this leader epoch or a later one. */
export function startOfEpoch({ remote, endOffset }: Log, epoch: number): number {
  return remote.epochs.starts.find((start) => start.epoch >= epoch)?.startOffset ?? endOffset;
}

/** Whether the log has records that were found to differ from the source's. It gets no role until they are gone. */
export function hasDivergedRecords({ link, log, leaderEpoch }: Replica): boolean {
  if (link?.cut === undefined || log.endOffset <= link.cut.offset) return false;
  return (lastRecordEpoch(log)?.epoch ?? leaderEpoch) < link.cut.epoch;
}

/** For a replica without a role. Rejects with a `DiskError`. */
export async function setDivergedAside(replica: Replica, { report }: World): Promise<void> {
  await replica.truncating;
  const { topic, partition, log, link, endOffset } = replica;
  if (link?.cut === undefined || replica.closed) return;
  if (isBasisOfStandby(log, link)) log.compactor.basis.limit(link.cut.offset);
  // Compaction may have dropped older values for the records that go.
  const offset = log.compactor.basisOffset > link.cut.offset ? 0 : link.cut.offset;
  const onSetAside = (directory: string): void => {
    const fields = { topic, partition, from: offset, to: endOffset, directory };
    report.warn('records that the source of a link lacks were set aside', fields);
  };
  // Nobody could use the last offsets of groups, which refer to records that are gone.
  await replica.truncateTo(offset, replica.internal ? undefined : onSetAside);
  if (offset === 0) log.compactor.basis.clear();
}

/**
 * Whether this cut is that of a takeover, and the gaps are from the site's time as a standby. A follower assumes
 * that copied gaps rely on all committed records, but a standby compacts nothing beyond its recovery point.
 * Nor could the log be copied again: its source is lost.
 */
function isBasisOfStandby({ compactor }: Log, { link, cut, sinceEpoch }: PartitionLink): boolean {
  const { epoch } = compactor.basis.point;
  const isTakeover = link === SITE_LINK && cut?.epoch === sinceEpoch;
  return isTakeover && epoch >= 0 && termOfEpoch(epoch) === termOfEpoch(sinceEpoch) - 1;
}

/** Deletes the committed records that the source has deleted. Throws a `DiskError`. */
export function followDeletion(replica: Replica, sourceStartOffset: number): void {
  const offset = Math.min(sourceStartOffset, replica.highWatermark);
  if (offset <= replica.logStartOffset) return;
  replica.log.deleteRecordsBefore(offset);
  replica.deletedOffset = offset;
  replica.notifyListeners();
}

/**
 * Ends what the source's producers have left in a promoted partition, before its first write: their open
 * transactions, and their sequence numbers, since this cluster may give their ids to others.
 *
 * An abort marker with the lowest producer epoch does both, in every replica and after every restart. Unlike
 * a new kind of control record, it means the same to Apache Kafka and to older releases.
 */
export function forgetCopiedProducers(
  replica: Replica,
  link: PartitionLink,
  nowMs: number,
  expirationMs: number,
): void {
  const { log, leaderEpoch } = replica;
  const copiedOffset = startOfEpoch(log, link.sinceEpoch);
  const hasCopies = copiedOffset > replica.logStartOffset;
  // In a log without records, only the time tells whose the producers may be.
  const areAllCopied =
    copiedOffset === log.endOffset &&
    link.sinceEpoch > 0 &&
    (hasCopies || nowMs - link.changedMs < expirationMs);
  const copied = [...log.producers.states()].filter(
    ({ hasBatches, lastOffset }) =>
      areAllCopied || (hasCopies && hasBatches && lastOffset < copiedOffset),
  );
  // A later leader may have only some of the markers, and can tell only producers with batches.
  for (const { producerId, epoch, hasBatches } of copied.sort(
    (a, b) => +a.hasBatches - +b.hasBatches,
  )) {
    // Only a change of the epoch drops the sequence numbers.
    for (const producerEpoch of epoch === 0 && hasBatches ? [1, 0] : [0]) {
      const end = { type: ControlType.abort, producerId, producerEpoch, coordinatorEpoch: 0 };
      const header = { timestampMs: nowMs, baseOffset: log.endOffset, leaderEpoch };
      replica.appendCopies(transactionMarkerBatch(header, end));
    }
  }
}
