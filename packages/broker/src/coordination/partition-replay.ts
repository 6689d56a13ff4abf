/**
 * Reads a partition of an internal topic from start to end and passes on its entries. It reads in steps,
 * so that a large log does not block the event loop.
 *
 * It handles batches and control records; the reader interprets the entries.
 */
import { DamagedLog, type Log } from '@odradek/log';
import { MalformedMessage } from '@odradek/wire';
import { errorCode } from '@odradek/wire/errors';
import {
  BatchReader,
  batchLastOffset,
  batchMagic,
  batchProducerId,
  ControlType,
  CURRENT_MAGIC,
  isControlBatch,
  isTransactionalBatch,
  type RecordView,
  readLegacyRecords,
  readTransactionMarker,
  wholeBatchSize,
} from '@odradek/wire/records';
import type { Report } from '@odradek/world';
import type { EntryCodec } from './entry-codec.ts';

/** The offset of a record, and the producer id if it is part of a transaction, otherwise −1. */
interface EntryPlace {
  readonly recordOffset: number;
  readonly producerId: number;
}

/** Receives the contents of a log. */
export interface EntryReader<Entry> {
  entry(entry: Entry, place: EntryPlace): void;
  /** Called for a marker: what the producer's transaction appended takes effect or is discarded. */
  transactionEnded(producerId: number, outcome: 'commit' | 'abort'): void;
}

interface ReplayOptions {
  readonly report: Report;
  /** The number of bytes to read at once. */
  readonly bytesMax: number;
}

export class PartitionReplay<Entry> {
  readonly #log: Log;
  readonly #codec: EntryCodec<Entry>;
  readonly #reader: EntryReader<Entry>;
  readonly #options: ReplayOptions;
  #offset: number;
  #unknownRecords = 0;

  constructor(
    log: Log,
    codec: EntryCodec<Entry>,
    reader: EntryReader<Entry>,
    options: ReplayOptions,
  ) {
    this.#log = log;
    this.#codec = codec;
    this.#reader = reader;
    this.#options = options;
    this.#offset = log.logStartOffset;
  }

  /** Reads the next part. Returns true at the end. Throws if reading fails, as with `DamagedLog`. */
  step(): boolean {
    const upTo = this.#log.endOffset;
    const { errorCode: error, records } = this.#log.read(this.#offset, {
      bytesMax: this.#options.bytesMax,
      upTo,
      minOneBatch: true,
    });
    const damage = this.#log.integrity.damageFrom(this.#offset);
    if (damage !== undefined) throw new DamagedLog(damage);
    if (error !== errorCode.NONE) throw new Error(`reading at ${this.#offset} failed: ${error}`);
    const before = this.#offset;
    for (let at = 0; ;) {
      const size = wholeBatchSize(records, at, records.length);
      if (size <= 0) break;
      this.#batch(records, at);
      at += size;
    }
    const isDone = this.#offset >= upTo || this.#offset === before;
    if (isDone && this.#unknownRecords > 0) {
      this.#options.report.warn('skipped unreadable records in a coordinator log', {
        topic: this.#log.topic,
        partition: this.#log.partition,
        count: this.#unknownRecords,
      });
    }
    return isDone;
  }

  #batch(records: Buffer, at: number): void {
    if (batchMagic(records, at) !== CURRENT_MAGIC) {
      for (const record of readLegacyRecords(records, at)) this.#record(record, -1);
      return;
    }
    const reader = new BatchReader(records, at);
    const producerId = isTransactionalBatch(records, at) ? batchProducerId(records, at) : -1;
    const isControl = isControlBatch(records, at);
    for (let record = reader.next(); record !== undefined; record = reader.next()) {
      if (isControl) this.#marker(record, producerId);
      else this.#record(record, producerId);
    }
    this.#offset = Math.max(this.#offset, batchLastOffset(records, at) + 1);
  }

  #marker(record: RecordView, producerId: number): void {
    const marker = readTransactionMarker(record);
    if (marker === undefined) return;
    const outcome = marker.type === ControlType.commit ? 'commit' : 'abort';
    this.#reader.transactionEnded(producerId, outcome);
  }

  #record(record: RecordView, producerId: number): void {
    // Skips records before the log's start offset in the first batch; compaction leaves gaps.
    if (record.offset < this.#offset) return;
    this.#offset = record.offset + 1;
    const entry = this.#decode(record);
    if (entry === undefined) this.#unknownRecords++;
    else this.#reader.entry(entry, { recordOffset: record.offset, producerId });
  }

  /** Returns undefined if this version cannot read the record. */
  #decode(record: RecordView): Entry | undefined {
    try {
      return this.#codec.decode(record.key, record.value);
    } catch (error) {
      if (error instanceof MalformedMessage) return undefined;
      throw error;
    }
  }
}
