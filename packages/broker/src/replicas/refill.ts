/**
 * Keeps a follower from continuing a compacted log that would differ from its leader's. The log is
 * set aside instead, and fetched from the start. `CAUSES` lists when.
 */
import { lastOffsetOf } from '@odradek/log';
import { batchMagic, batchPositions, batchRecordCount, CURRENT_MAGIC } from '@odradek/wire/records';
import type { Report, World } from '@odradek/world';
import type { Metadata } from '../metadata/metadata.ts';
import type { FollowedPartition } from './followed-partition.ts';
import type { Replica } from './replica.ts';

export type RefillMetadata = Pick<Metadata, 'nodeId' | 'brokerEpoch' | 'state'>;

const WAITS_BEFORE_WARNING = 8;
const CAUSES = {
  // The records that dropped tombstones and markers had cancelled would count again.
  overdue: 'was behind for longer than delete.retention.ms, and may have missed deletions',
  basisLost: 'lacks older values, since its leader lacks the records that had replaced them',
  incomparable: 'cannot be compared with its leader after a recovery',
} as const;

export type RefillCause = keyof typeof CAUSES;

export class Refill {
  readonly #world: World;
  readonly #metadata: RefillMetadata;

  constructor(world: World, metadata: RefillMetadata) {
    this.#world = world;
    this.#metadata = metadata;
  }

  /** What to do with the records that the leader has sent. Throws a `DiskError`. */
  decide(
    followed: FollowedPartition,
    records: Buffer,
    highWatermark: number,
  ): 'append' | 'wait' | 'refill' {
    const { replica } = followed;
    const { log } = replica;
    // Until the metadata is current, the topic may have become compacted unnoticed.
    if (!log.config.cleanupCompact && (followed.lag === 0 || this.#isMetadataCurrent))
      return 'append';
    const { basis } = log.compactor;
    if (log.size === 0) {
      basis.clear();
      followed.fill = { startMs: this.#world.clock.nowMs(), isReportedSlow: false };
    } else if (followed.lag === 0) followed.fill = undefined;
    if (!lacksRecords(records, log.endOffset)) return 'append';
    if (followed.fill === undefined) {
      if (!this.#isMetadataCurrent) return 'wait';
      if (log.completeness.isOverdue && !this.#lacksOnlyUncommitted(followed, highWatermark))
        return this.mayBegin(replica, followed.errors) ? 'refill' : 'wait';
    } else if (log.size > 0) this.#warnIfSlow(replica, followed.fill);
    basis.extend({ offset: highWatermark, epoch: followed.leaderEpoch });
    return 'append';
  }

  /** `waits` is how often it was refused before. */
  mayBegin(replica: Replica, waits: number): boolean {
    if (this.isElectable(replica) === false) return true;
    if (waits === WAITS_BEFORE_WARNING) {
      this.#world.report.warn(
        'a replica of a compacted topic must be copied again, and waits until it no longer ' +
          'counts as in sync or eligible to lead',
        { topic: replica.topic, partition: replica.partition },
      );
    }
    return false;
  }

  /** Nothing may be appended until it is done. Rejects with a `DiskError`. */
  begin(replica: Replica, cause: RefillCause): void | Promise<void> {
    const { topic, partition, endOffset, log } = replica;
    const { deleteRetentionMs } = log.config;
    return replica.setAllAside((directory) => {
      this.#world.report.warn(
        `a replica of a compacted topic ${CAUSES[cause]}; its log is set aside and copied from ` +
          'the leader again',
        { topic, partition, endOffset, deleteRetentionMs, directory },
      );
    });
  }

  /**
   * Whether the controller would elect the replica without looking at its log; undefined while the
   * metadata is not current. A replica that lacks committed records does not stay so.
   */
  isElectable({ topicId, partition }: Replica): boolean | undefined {
    const { state, nodeId } = this.#metadata;
    const found = state.topicsById.get(topicId)?.partitions[partition];
    if (found === undefined || !this.#isMetadataCurrent) return undefined;
    return found.isr.includes(nodeId) || found.eligibleLeaderReplicas.includes(nodeId);
  }

  /**
   * Uncommitted records are never compacted, so gaps among them come from a restore. The high watermark
   * alone is no proof, since a new leader may have compacted beyond it. But an electable replica has those
   * records already, and so has one that has reached the leader's epoch.
   */
  #lacksOnlyUncommitted(
    { replica, leaderEpoch }: FollowedPartition,
    highWatermark: number,
  ): boolean {
    const { endOffset, latestEpoch } = replica.log;
    return (
      endOffset >= highWatermark &&
      (latestEpoch === leaderEpoch || this.isElectable(replica) === true)
    );
  }

  /** It has the registration of this process. */
  get #isMetadataCurrent(): boolean {
    const { state, nodeId, brokerEpoch } = this.#metadata;
    return state.brokers.get(nodeId)?.epoch === brokerEpoch;
  }

  /** Another attempt would be as slow, and the replica would never come into sync. */
  #warnIfSlow(
    { topic, partition, log }: Replica,
    fill: NonNullable<FollowedPartition['fill']>,
  ): void {
    const { deleteRetentionMs } = log.config;
    const { clock, report } = this.#world;
    if (fill.isReportedSlow || clock.nowMs() - fill.startMs < deleteRetentionMs) return;
    fill.isReportedSlow = true;
    report.warn(
      'copying a compacted partition takes longer than delete.retention.ms; this replica may ' +
        'keep records that are deleted or aborted meanwhile',
      {
        topic,
        partition,
        deleteRetentionMs,
        advice: 'raise delete.retention.ms, then reassign the partition away and back',
      },
    );
  }
}

/** Whether the gaps of a compacted log rely on records that the log itself does not have. */
export function endsBeforeBasis({ log }: Replica): boolean {
  const { config, compactor, logStartOffset, endOffset } = log;
  // Nothing but a gap may be left of it.
  return (
    config.cleanupCompact && endOffset > logStartOffset && compactor.basis.point.offset > endOffset
  );
}

/** For a new leader, which has no replica to be refilled from. Throws a `DiskError`. */
export function leadWithGaps(replica: Replica, report: Report): void {
  const { topic, partition, log, endOffset } = replica;
  const { basis } = log.compactor;
  if (!log.config.cleanupCompact || basis.point.offset <= endOffset) return;
  if (endsBeforeBasis(replica)) {
    report.warn(
      'a compacted replica leads without its last records; keys that those had updated may now ' +
        'have no value on it, and an older one on other replicas',
      { topic, partition, endOffset, advice: 'see docs/operate/after-a-power-cut.md' },
    );
  }
  basis.clear();
}

/** Whether any offset from `fromOffset` to the end of the batches has no record. */
function lacksRecords(batches: Buffer, fromOffset: number): boolean {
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
