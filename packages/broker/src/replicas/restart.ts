/**
 * Two kinds of logs cannot be continued although their epochs do not differ from the leader's: they
 * have dropped records for the sake of a history that the partition may have lost. They start again.
 */
import type { Clock, Report } from '@odradek/world';
import type { FollowedPartition } from './followed-partition.ts';
import { COMPARE_AGAIN_MS } from './last-batch.ts';
import { type Asking, leaderEpochEnd, leaderOffset } from './leader-offsets.ts';
import { endsBeforeBasis, type Refill, type RefillCause } from './refill.ts';
import type { Replica } from './replica.ts';

interface RestartParts {
  readonly clock: Clock;
  readonly report: Report;
  readonly refill: Pick<Refill, 'mayBegin' | 'isElectable'>;
  readonly copyAgain: (cause: RefillCause) => Promise<void>;
  readonly isCurrent: (followed: FollowedPartition) => boolean;
  readonly asking: () => Asking;
}

export function mayNeedRestart(replica: Replica): boolean {
  return endsBeforeBasis(replica) || startsLateAndIsEmpty(replica);
}

/** Asks the leader until it responds. Rejects with a `DiskError`. */
export async function restartIfNeeded(
  followed: FollowedPartition,
  parts: RestartParts,
): Promise<void> {
  const { replica } = followed;
  if (parts.isCurrent(followed) && endsBeforeBasis(replica)) await checkBasis(followed, parts);
  if (parts.isCurrent(followed) && startsLateAndIsEmpty(replica))
    await startWithLeader(followed, parts);
}

/** Refills a compacted log unless the leader has the records that its gaps rely on. */
async function checkBasis(
  followed: FollowedPartition,
  { isCurrent, clock, refill, copyAgain, asking }: RestartParts,
): Promise<void> {
  const { replica } = followed;
  const { offset, epoch } = replica.log.compactor.basis.point;
  for (let waits = 0; isCurrent(followed); ) {
    const end = epoch < 0 ? -1 : await leaderEpochEnd(replica, epoch, asking());
    if (!isCurrent(followed) || (end !== undefined && end >= offset)) return;
    if (end !== undefined && refill.mayBegin(replica, waits++)) return copyAgain('basisLost');
    await clock.sleep(COMPARE_AGAIN_MS);
  }
}

/**
 * A log without records has no epoch to compare. The leader may have other, newer records at the
 * offsets that it has deleted, and would delete them once this replica leads.
 */
async function startWithLeader(
  followed: FollowedPartition,
  { isCurrent, clock, refill, report, asking }: RestartParts,
): Promise<void> {
  const { replica } = followed;
  while (isCurrent(followed) && refill.isElectable(replica) !== true) {
    const to = await leaderOffset(replica, 'earliest', asking());
    const { topic, partition, logStartOffset: from } = replica;
    if (!isCurrent(followed) || to >= from) return;
    if (to >= 0 && refill.isElectable(replica) === false) {
      const message = 'the leader has offsets that this replica had deleted; they are copied again';
      report.info(message, { topic, partition, from, to });
      return replica.truncateFullyAndStartAt(to);
    }
    await clock.sleep(COMPARE_AGAIN_MS);
  }
}

function startsLateAndIsEmpty({ log }: Replica): boolean {
  const { size, logStartOffset, endOffset } = log;
  // A tiered log still has the epochs of its remote records.
  if (log.remote.state !== undefined) return false;
  return logStartOffset > 0 && (size === 0 || logStartOffset === endOffset);
}
