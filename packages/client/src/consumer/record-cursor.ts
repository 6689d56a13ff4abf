/**
 * Decodes records one by one from the batches of a buffer. All ways of reading a block use it,
 * because it is faster than an iterator.
 *
 * `block.ts` selects the batches.
 */
import {
  BatchReader,
  batchLeaderEpoch,
  batchMagic,
  batchTimestampType,
  CURRENT_MAGIC,
  isBatchCrcValid,
  isLegacyCrcValid,
  RecordsError,
  type RecordView,
  readRecords,
  TimestampType,
  wholeBatchSize,
} from '@odradek/wire/records';
import { ProtocolError } from '../errors/errors.ts';

interface CursorOptions {
  readonly positions: readonly number[];
  /** Records before this offset are skipped. */
  readonly offset: number;
  readonly checkCrcs: boolean;
  /** The partition, for error messages. */
  readonly where: string;
}

/** The records of one batch. Old message formats use an iterator. */
interface Batch {
  next(spent?: RecordView): RecordView | undefined;
}

export class RecordCursor {
  readonly #buffer: Buffer;
  readonly #positions: readonly number[];
  readonly #offset: number;
  readonly #checkCrcs: boolean;
  readonly #where: string;
  #batch: Batch | undefined;
  #nextBatch = 0;
  /** Of the current record's batch; -1 if there is none. */
  leaderEpoch = -1;
  /** Whether the current record has the broker's timestamp. */
  hasLogAppendTime = false;

  constructor(buffer: Buffer, { positions, offset, checkCrcs, where }: CursorOptions) {
    this.#buffer = buffer;
    this.#positions = positions;
    this.#offset = offset;
    this.#checkCrcs = checkCrcs;
    this.#where = where;
  }

  /**
   * Returns undefined after the last record. Throws a `ProtocolError` at a corrupt batch. `spent`
   * is a record that the caller no longer needs, and may be overwritten.
   */
  next(spent?: RecordView): RecordView | undefined {
    try {
      for (;;) {
        const record = this.#batch?.next(spent);
        if (record === undefined) {
          if (!this.#openBatch()) return undefined;
        } else if (record.offset >= this.#offset) return record;
      }
    } catch (error) {
      if (error instanceof RecordsError) throw this.#damaged(error.message, error);
      throw error;
    }
  }

  #openBatch(): boolean {
    const at = this.#positions[this.#nextBatch];
    if (at === undefined) return false;
    this.#nextBatch += 1;
    const buffer = this.#buffer;
    const isCurrent = batchMagic(buffer, at) === CURRENT_MAGIC;
    if (this.#checkCrcs) {
      const isValid = isCurrent ? isBatchCrcValid(buffer, at) : isLegacyCrcValid(buffer, at);
      if (!isValid) throw this.#damaged('wrong checksum');
    }
    this.#batch = isCurrent ? new BatchReader(buffer, at) : legacyBatch(buffer, at);
    this.leaderEpoch = isCurrent ? batchLeaderEpoch(buffer, at) : -1;
    this.hasLogAppendTime =
      isCurrent && batchTimestampType(buffer, at) === TimestampType.logAppendTime;
    return true;
  }

  #damaged(why: string, cause?: Error): ProtocolError {
    const advice =
      "The data was corrupted in transit or on the broker's disk: see the broker's log.";
    return new ProtocolError(`a corrupt batch in ${this.#where}: ${why}`, cause, advice);
  }
}

function legacyBatch(buffer: Buffer, at: number): Batch {
  const records = readRecords(buffer, at, at + wholeBatchSize(buffer, at, buffer.length));
  return { next: () => records.next().value ?? undefined };
}
