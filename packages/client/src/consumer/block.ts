/**
 * The records of one partition from one fetch. Batches stay as they are, and records are decoded
 * while iterating.
 *
 * It skips control records, records before the fetch offset and, with `read_committed`, records of
 * aborted transactions. Spec: KIP-98.
 */
import {
  BatchReader,
  batchBaseOffset,
  batchLastOffset,
  batchLeaderEpoch,
  batchMagic,
  batchProducerId,
  batchRecordCount,
  ControlType,
  CURRENT_MAGIC,
  controlRecordType,
  isControlBatch,
  isTransactionalBatch,
  type RecordView,
  wholeBatchSize,
} from '@odradek/wire/records';
import { ProtocolError } from '../errors/errors.ts';
import { Fifo } from '../waiting/fifo.ts';
import { RecordCursor } from './record-cursor.ts';

interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
}

interface BlockOptions {
  readonly topic: string;
  readonly topicId?: string | undefined;
  readonly partition: number;
  /** The fetch offset; records before it are skipped. */
  readonly offset: number;
  readonly aborted: readonly AbortedTransaction[];
  readonly checkCrcs: boolean;
  readonly highWatermark: number;
}

/**
 * Records of one partition, in order. They are views of the answer's memory, so copy what you keep
 * for long.
 */
export class RecordBlock implements Iterable<RecordView> {
  readonly topic: string;
  /** Tells it from a recreated topic; undefined if the broker has no topic ids. */
  readonly topicId: string | undefined;
  readonly partition: number;
  /** The high watermark at the time of the fetch. */
  readonly highWatermark: number;
  /** The offset at which the next block starts. */
  readonly nextOffset: number;
  /** Of the last batch; -1 if there is none. */
  readonly leaderEpoch: number;
  /** The size in bytes, as received. */
  readonly size: number;
  readonly #buffer: Buffer;
  readonly #positions: readonly number[];
  readonly #offset: number;
  readonly #checkCrcs: boolean;
  #latest: RecordCursor | undefined;

  constructor(buffer: Buffer, options: BlockOptions, layout?: BlockLayout) {
    const { visible, nextOffset, leaderEpoch } = layout ?? layOut(buffer, options);
    this.topic = options.topic;
    this.topicId = options.topicId;
    this.partition = options.partition;
    this.highWatermark = options.highWatermark;
    this.nextOffset = Math.max(nextOffset, options.offset);
    this.leaderEpoch = leaderEpoch;
    this.size = buffer.length;
    this.#buffer = buffer;
    this.#positions = visible;
    this.#offset = options.offset;
    this.#checkCrcs = options.checkCrcs;
  }

  /** The offset at which this block starts. Earlier records of the same batch are skipped. */
  get offset(): number {
    return this.#offset;
  }

  /** Whether there are no records. `nextOffset` may still be higher than `offset`. */
  get isEmpty(): boolean {
    return this.#positions.length === 0;
  }

  /**
   * The sum of the batch headers' counts. It includes records of the first batch that are skipped.
   */
  get recordCount(): number {
    let count = 0;
    for (const at of this.#positions) {
      // Old message formats have no such count.
      const isCurrent = batchMagic(this.#buffer, at) === CURRENT_MAGIC;
      count += isCurrent ? batchRecordCount(this.#buffer, at) : 1;
    }
    return count;
  }

  /** The rest of the block, from this offset on. */
  from(offset: number): RecordBlock {
    const buffer = this.#buffer;
    const visible = this.#positions.filter((at) => lastOffsetAt(buffer, at) >= offset);
    const { topic, topicId, partition, highWatermark, nextOffset, leaderEpoch } = this;
    const checkCrcs = this.#checkCrcs;
    return new RecordBlock(
      buffer,
      { topic, topicId, partition, offset, highWatermark, checkCrcs, aborted: [] },
      { visible, nextOffset, leaderEpoch },
    );
  }

  /** The leader epoch of the current record while iterating; -1 if there is none. */
  get recordLeaderEpoch(): number {
    return this.#latest?.leaderEpoch ?? -1;
  }

  /** Whether the current record has the broker's timestamp, while iterating. */
  get hasLogAppendTime(): boolean {
    return this.#latest?.hasLogAppendTime ?? false;
  }

  /** Throws a `ProtocolError` at a corrupt batch. */
  *[Symbol.iterator](): Generator<RecordView, void, undefined> {
    const cursor = this.cursor();
    for (let record = cursor.next(); record !== undefined; record = cursor.next()) yield record;
  }

  /** Faster than iterating. */
  forEach(task: (record: RecordView) => void): void {
    const cursor = this.cursor();
    for (let record = cursor.next(); record !== undefined; record = cursor.next()) task(record);
  }

  /** Starts before the first record; call `next` for each. */
  cursor(): RecordCursor {
    this.#latest = new RecordCursor(this.#buffer, {
      positions: this.#positions,
      offset: this.#offset,
      checkCrcs: this.#checkCrcs,
      where: `${this.topic}-${this.partition}`,
    });
    return this.#latest;
  }
}

interface BlockLayout {
  readonly visible: readonly number[];
  readonly nextOffset: number;
  readonly leaderEpoch: number;
}

/** Reads the headers of all complete batches. An incomplete last batch will be fetched again. */
function layOut(buffer: Buffer, { offset, aborted, topic, partition }: BlockOptions): BlockLayout {
  const visible: number[] = [];
  const transactions = new AbortedTransactions(aborted);
  let nextOffset = -1;
  let leaderEpoch = -1;
  let at = 0;
  for (let size = wholeBatchSize(buffer, at, buffer.length); size !== 0;) {
    if (size < 0) throw new ProtocolError(`invalid batch in ${topic}-${partition}`);
    const lastOffset = lastOffsetAt(buffer, at);
    nextOffset = lastOffset + 1;
    if (batchMagic(buffer, at) !== CURRENT_MAGIC) visible.push(at);
    else {
      leaderEpoch = batchLeaderEpoch(buffer, at);
      if (!transactions.leavesOut(buffer, at) && lastOffset >= offset) visible.push(at);
    }
    at += size;
    size = wholeBatchSize(buffer, at, buffer.length);
  }
  return { visible, nextOffset, leaderEpoch };
}

/** In old formats, a compressed wrapper message has the offset of its last inner message. */
function lastOffsetAt(buffer: Buffer, at: number): number {
  return batchMagic(buffer, at) === CURRENT_MAGIC
    ? batchLastOffset(buffer, at)
    : batchBaseOffset(buffer, at);
}

/** Finds the batches of aborted transactions, given all batches in order. */
class AbortedTransactions {
  readonly #upcoming = new Fifo<AbortedTransaction>();
  readonly #open = new Set<number>();

  constructor(aborted: readonly AbortedTransaction[]) {
    const sorted = aborted.toSorted((a, b) => a.firstOffset - b.firstOffset);
    for (const transaction of sorted) this.#upcoming.push(transaction);
  }

  leavesOut(buffer: Buffer, at: number): boolean {
    const isControl = isControlBatch(buffer, at);
    if (this.#upcoming.length === 0 && this.#open.size === 0) return isControl;
    const lastOffset = batchLastOffset(buffer, at);
    // Needed before markers too: all records of that transaction may be in earlier fetches.
    for (
      let next = this.#upcoming.first;
      next !== undefined && next.firstOffset <= lastOffset;
      next = this.#upcoming.first
    ) {
      this.#open.add(next.producerId);
      this.#upcoming.shift();
    }
    const producerId = batchProducerId(buffer, at);
    if (isControl && isAbort(buffer, at)) this.#open.delete(producerId);
    return isControl || (isTransactionalBatch(buffer, at) && this.#open.has(producerId));
  }
}

function isAbort(buffer: Buffer, at: number): boolean {
  const record = new BatchReader(buffer, at).next();
  return record !== undefined && controlRecordType(record.key) === ControlType.abort;
}
