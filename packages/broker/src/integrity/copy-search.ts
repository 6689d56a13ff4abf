/**
 * Collects the records of damaged ranges from the other replicas, each piece from one that has it.
 * Offsets stay without records only if compaction or the operator has removed them, or if every other
 * replica has a gap there.
 */
import {
  type Copy,
  type Damage,
  describeOffsets,
  type OffsetRange,
  withRightEpochs,
} from '@odradek/log';
import { batchRecordCount, emptyBatch, TimestampType } from '@odradek/wire/records';
import type { Report } from '@odradek/world';
import type { Replica } from '../replicas/replica.ts';
import { type HeldRecords, type Peer, type PeerRecords, recordsOf } from './peer-records.ts';

interface SearchParts {
  readonly report: Report;
  readonly replica: Replica;
  readonly peers: readonly Peer[];
  readonly brokerEpoch: number;
  readonly acceptsLoss: (damage: Damage) => boolean;
  /** An in-sync replica has records that this one cannot read. */
  readonly onBetterReplica: () => void;
}

const NO_BATCHES: Buffer = Buffer.alloc(0);

export class CopySearch {
  readonly #parts: SearchParts;
  /** Brokers that may have records which were not found, with the reason. */
  readonly unanswered: Map<number, string> = new Map();
  /** Whether a replica had any of the records. */
  hasFound = false;
  #hasWarned = false;

  constructor(parts: SearchParts) {
    this.#parts = parts;
  }

  async *copiesOf(damage: Damage): AsyncGenerator<Copy> {
    const { replica, acceptsLoss } = this.#parts;
    const { toOffset } = damage;
    let offset = Math.min(Math.max(damage.fromOffset, replica.log.logStartOffset), toOffset);
    // Records before the log start offset need no copy: the first piece covers them.
    let { fromOffset } = damage;
    if (offset === toOffset) yield { fromOffset, toOffset, batches: NO_BATCHES };
    while (offset < toOffset && !replica.closed) {
      const answers = await this.#ask({ fromOffset: offset, toOffset });
      const held = answers.filter((answer) => answer.type === 'held').sort(byCompleteness);
      const [best] = held;
      const next = Math.min(toOffset, ...answers.map((answer) => nextRecordOf(answer, offset)));
      if (
        best !== undefined &&
        (best.fromOffset <= offset ||
          (best.fromOffset === next && replica.log.config.cleanupCompact))
      ) {
        this.hasFound = true;
        offset = best.toOffset;
        const batches = best.batches.length > 0 ? best.batches : this.#placeholder(offset - 1);
        yield { fromOffset, toOffset: offset, batches };
      } else {
        const isLastCopy = fromOffset === damage.fromOffset && this.unanswered.size === 0;
        const own = isLastCopy ? withRightEpochs(replica.log, damage) : undefined;
        if (own !== undefined) {
          this.hasFound = true;
          yield own;
          return;
        }
        const gap = { fromOffset: offset, toOffset: next };
        const isEverywhere = held.length > 0 && held.length === answers.length;
        if (isEverywhere || acceptsLoss(damage)) yield { ...this.#giveUp(gap), fromOffset };
        offset = next;
      }
      fromOffset = offset;
    }
  }

  /** Asks one replica after the other, until one has the first offset. */
  async #ask(range: OffsetRange): Promise<PeerRecords[]> {
    const { replica, peers, brokerEpoch, onBetterReplica } = this.#parts;
    const answers: PeerRecords[] = [];
    for (const peer of peers) {
      const reason = this.unanswered.get(peer.id);
      const answer: PeerRecords =
        reason === undefined
          ? await recordsOf(peer, replica, range, brokerEpoch)
          : { type: 'unknown', reason };
      answers.push(answer);
      if (answer.type === 'unknown') this.unanswered.set(peer.id, answer.reason);
      if (answer.type !== 'held' || answer.fromOffset > range.fromOffset || isEmpty(answer))
        continue;
      if (peer.isInSync) onBetterReplica();
      else this.#warnOfOldCopy(peer, range);
      break;
    }
    return answers;
  }

  #warnOfOldCopy({ id }: Peer, range: OffsetRange): void {
    const { topic, partition, log } = this.#parts.replica;
    if (this.#hasWarned || !log.config.cleanupCompact) return;
    this.#hasWarned = true;
    this.#parts.report.warn(
      'a compacted log is repaired from a replica that is out of sync; if that was behind for ' +
        'longer than delete.retention.ms, deleted or aborted records at these offsets count again',
      { topic, partition, offsets: describeOffsets(range), fromBroker: id },
    );
  }

  #giveUp(gap: OffsetRange): Copy {
    const { topic, partition } = this.#parts.replica;
    const fields = { topic, partition, offsets: describeOffsets(gap) };
    const { report } = this.#parts;
    if (this.unanswered.size === 0) {
      report.warn('no replica has records for these offsets: readers will skip them', fields);
    } else {
      report.warn('records are given up by log.repair.accept.loss: readers will skip them', {
        ...fields,
        notAsked: [...this.unanswered.keys()].join(),
      });
    }
    return { ...gap, batches: this.#placeholder(gap.toOffset - 1) };
  }

  /** An empty batch, as compaction leaves them, tells readers and checks that a gap is intended. */
  #placeholder(baseOffset: number): Buffer {
    return emptyBatch({
      baseOffset,
      leaderEpoch: this.#parts.replica.log.epochs.epochOf(baseOffset),
      timestampType: TimestampType.createTime,
      isTransactional: false,
      isControl: false,
      lastOffsetDelta: 0,
      maxTimestamp: -1,
      producerId: -1,
      producerEpoch: -1,
      baseSequence: -1,
    });
  }
}

/** The next offset behind `offset` at which it is worth asking the replica again. */
function nextRecordOf(answer: PeerRecords, offset: number): number {
  if (answer.type === 'unknown') return Number.POSITIVE_INFINITY;
  return Math.max(offset + 1, answer.type === 'held' ? answer.fromOffset : answer.toOffset);
}

function byCompleteness(a: HeldRecords, b: HeldRecords): number {
  return a.fromOffset - b.fromOffset || Number(isEmpty(a)) - Number(isEmpty(b));
}

function isEmpty({ batches }: HeldRecords): boolean {
  return batches.length === 0 || batchRecordCount(batches, 0) === 0;
}
