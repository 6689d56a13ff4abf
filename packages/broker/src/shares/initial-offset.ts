/**
 * The offset at which a group without stored state starts in a partition: share.auto.offset.reset.
 *
 * Spec: KIP-932, KIP-1106 (by duration).
 */

import type { TimestampOffset } from '@odradek/log';
import type { World } from '@odradek/world';
import type { OffsetReset } from '../config/offset-reset.ts';
import { wholeOffsetForTimestamp } from '../replicas/remote-offsets.ts';
import type { Replica } from '../replicas/replica.ts';

/** A search in remote storage returns a promise. */
export function initialOffset(
  replica: Replica,
  reset: OffsetReset,
  world: World,
): number | Promise<number> {
  switch (reset.type) {
    case 'earliest':
      return replica.logStartOffset;
    case 'latest':
      return replica.highWatermark;
    case 'by-duration': {
      const timestamp = world.clock.nowMs() - reset.durationMs;
      if (replica.log.remote.state === undefined)
        return startAt(replica, replica.log.offsetForTimestamp(timestamp));
      const { highWatermark } = replica;
      return wholeOffsetForTimestamp(replica, timestamp).then((found) =>
        Math.min(highWatermark, startAt(replica, found)),
      );
    }
  }
}

function startAt(replica: Replica, found: TimestampOffset | undefined): number {
  // All records are older than the duration: the group starts with new ones.
  const offset = found?.offset ?? replica.highWatermark;
  // Damaged records may be young enough.
  const damage = replica.log.integrity.damageFrom(replica.logStartOffset);
  return Math.max(replica.logStartOffset, Math.min(offset, damage?.fromOffset ?? offset));
}
