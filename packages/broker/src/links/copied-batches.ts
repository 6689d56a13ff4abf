/**
 * Makes the source's batches fit the local log. They keep all their bytes but the leader epoch, which lies
 * outside the checksum, and by which the replicas of this cluster compare their logs.
 */
import type { Log } from '@odradek/log';
import {
  batchBaseOffset,
  batchLastOffset,
  batchMagic,
  ControlType,
  CURRENT_MAGIC,
  NOT_A_BATCH,
  setBatchLeaderEpoch,
  transactionMarkerBatch,
  wholeBatchSize,
} from '@odradek/wire/records';
import { batchesIn, fillers, filtered, isIntact, isLegacy } from '@odradek/wire/stored-batches';

export class DamagedBatch extends Error {}

/** Without a cut batch at the end. The formats before Kafka 0.11 have no epochs, and are converted. */
export function wholeBatches(records: Buffer): Buffer {
  let end = 0;
  let hasLegacy = false;
  for (let size = 1; size > 0; end += Math.max(size, 0)) {
    size = wholeBatchSize(records, end, records.length);
    if (size === NOT_A_BATCH && end === 0)
      throw new DamagedBatch('a batch has no valid size or format');
    if (size > 0 && batchMagic(records, end) !== CURRENT_MAGIC) hasLegacy = true;
  }
  const whole = records.subarray(0, end);
  return hasLegacy ? Buffer.concat([...batchesIn(whole)].flatMap(inCurrentFormat)) : whole;
}

/**
 * Whole batches that continue a log from `endOffset`. Gaps get empty batches, as compaction leaves them: a
 * gap in a log that is not compacted would look like damage.
 */
export function continuing(batches: Buffer, endOffset: number, leaderEpoch: number): Buffer {
  const pieces: Buffer[] = [];
  let pieceAt = 0;
  let next = endOffset;
  for (let at = 0; at < batches.length; at += wholeBatchSize(batches, at, batches.length)) {
    const baseOffset = batchBaseOffset(batches, at);
    if (baseOffset > next) {
      pieces.push(batches.subarray(pieceAt, at), emptyBatches(next, baseOffset, leaderEpoch));
      pieceAt = at;
    }
    setBatchLeaderEpoch(batches, at, leaderEpoch);
    next = batchLastOffset(batches, at) + 1;
  }
  return pieces.length === 0 ? batches : Buffer.concat([...pieces, batches.subarray(pieceAt)]);
}

/** Takes the place of offsets that the source has deleted, among which may have been the ends of transactions. */
export function inPlaceOfDeleted(
  log: Log,
  toOffset: number,
  leaderEpoch: number,
  timestampMs: number,
): Buffer {
  const { endOffset } = log;
  const markers = [...log.producers.states()]
    .filter(({ transactionFirstOffset }) => transactionFirstOffset >= 0)
    .slice(0, toOffset - endOffset)
    .map(({ producerId, epoch: producerEpoch, coordinatorEpoch }, index) =>
      transactionMarkerBatch(
        { timestampMs, baseOffset: endOffset + index, leaderEpoch },
        { type: ControlType.abort, producerId, producerEpoch, coordinatorEpoch },
      ),
    );
  return Buffer.concat([
    ...markers,
    emptyBatches(endOffset + markers.length, toOffset, leaderEpoch),
  ]);
}

function emptyBatches(fromOffset: number, toOffset: number, leaderEpoch: number): Buffer {
  const batches = [...fillers(fromOffset, toOffset)];
  for (const batch of batches) setBatchLeaderEpoch(batch, 0, leaderEpoch);
  return Buffer.concat(batches);
}

function inCurrentFormat(batch: Buffer): Buffer[] {
  if (!isLegacy(batch)) return [batch];
  // The new checksum would hide it.
  if (!isIntact(batch)) throw new DamagedBatch('a batch has a wrong checksum');
  const converted = filtered(batch, () => true);
  return converted === undefined ? [] : [converted];
}
