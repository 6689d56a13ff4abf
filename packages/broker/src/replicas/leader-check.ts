/**
 * Reads the leader's version of a follower's log, before that is set aside for a refill. The read
 * makes a damaged leader repair itself while the follower still has its copy, which may be the last.
 */
import { isIntact, lastOffsetOf } from '@odradek/log';
import { errorCode, errorName } from '@odradek/wire/errors';
import { batchPositions, batchSize } from '@odradek/wire/records';
import type { Clock, Report, ReportFields } from '@odradek/world';
import type { FollowedPartition } from './followed-partition.ts';
import { COMPARE_AGAIN_MS } from './last-batch.ts';
import { type Asking, fetchFromLeader, leaderOffset } from './leader-offsets.ts';
import type { Replica } from './replica.ts';

interface LeaderCheckParts {
  readonly clock: Clock;
  readonly report: Report;
  readonly isCurrent: (followed: FollowedPartition) => boolean;
  /** Not over the connection of the fetches, where each read would wait for one of them. */
  readonly asking: () => Asking;
}

const READ_BYTES = 1024 * 1024;
const DAMAGE_CODES: ReadonlySet<number> = new Set([
  errorCode.KAFKA_STORAGE_ERROR,
  errorCode.CORRUPT_MESSAGE,
]);
/** A repair usually ends sooner. */
const FAILURES_BEFORE_WARNING = 25;

export class LeaderCheck {
  readonly #parts: LeaderCheckParts;
  /** One read at a time bounds the memory, however many partitions are checked. */
  #lastRead: Promise<unknown> = Promise.resolve();

  constructor(parts: LeaderCheckParts) {
    this.#parts = parts;
  }

  /** Resolves once the leader has sent all of it intact, or the partition is no longer current. */
  async untilIntact(followed: FollowedPartition): Promise<void> {
    const { replica } = followed;
    const { topic, partition } = replica;
    const { isCurrent, clock, report } = this.#parts;
    let offset = replica.log.logStartOffset;
    let failures = 0;
    let lastCause: string | undefined;
    report.info('a replica must be copied again, and checks its leader first', {
      topic,
      partition,
    });
    while (isCurrent(followed) && offset < replica.endOffset) {
      const read = this.#lastRead.then(() =>
        isCurrent(followed) ? this.#read(replica, offset) : offset,
      );
      this.#lastRead = read;
      const next = await read;
      if (typeof next === 'number' && next > offset) {
        offset = next;
        failures = 0;
        continue;
      }
      const cause = typeof next === 'string' ? next : undefined;
      failures = cause === lastCause ? failures + 1 : 1;
      lastCause = cause;
      if (failures === FAILURES_BEFORE_WARNING) this.#warn({ topic, partition, offset }, cause);
      await clock.sleep(COMPARE_AGAIN_MS);
    }
  }

  #warn(place: ReportFields, damage: string | undefined): void {
    const stuck = 'a replica keeps its outdated log and stays out of sync until its leader';
    const { report } = this.#parts;
    if (damage === undefined) report.warn(`${stuck} can be read`, place);
    else {
      const advice = 'see docs/operate/damaged-data.md';
      report.warn(`${stuck} is repaired`, { ...place, error: damage, advice });
    }
  }

  /** The offset to go on from, or the name of the error that shows damage at `offset`. */
  async #read(replica: Replica, offset: number): Promise<number | string> {
    const asking = this.#parts.asking();
    const position = { fetchOffset: offset, lastFetchedEpoch: -1, partitionMaxBytes: READ_BYTES };
    const response = await fetchFromLeader(replica, position, asking);
    if (response === undefined) return offset;
    if (DAMAGE_CODES.has(response.errorCode)) return errorName(response.errorCode);
    if (response.records !== null && response.records.length > 0)
      return endOfIntact(response.records) ?? errorName(errorCode.CORRUPT_MESSAGE);
    // Unless a quota has kept the records back, the leader's log starts later or ends earlier.
    const end = await leaderOffset(replica, 'latest', asking);
    if (end >= 0 && end <= offset) return Number.POSITIVE_INFINITY;
    return Math.max(offset, await leaderOffset(replica, 'earliest', asking));
  }
}

/** The offset behind the intact batches at the start; undefined if there are none. */
function endOfIntact(records: Buffer): number | undefined {
  let end: number | undefined;
  for (const at of batchPositions(records)) {
    if (!isIntact(records, at, batchSize(records, at))) break;
    end = lastOffsetOf(records, at) + 1;
  }
  return end;
}
