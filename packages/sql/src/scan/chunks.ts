/** Fetches one thread's share of a scan, and decodes it into chunks of columns. */
import type { RecordBlock } from '@odradek/client';
import type { RegistryClient } from '@odradek/client/schema-registry';
import {
  blocksOf,
  Misfit,
  MissingSchema,
  offsetCount,
  type Range,
  RowBuilder,
} from '@odradek/records';
import type { RecordView } from '@odradek/wire/records';
import { clientOf, registryOf } from '../model/access.ts';
import type { SqlError } from '../model/sql-error.ts';
import { badRecordError, badRecordText } from './bad-records.ts';
import type { Chunk, ScanRequest } from './messages.ts';

/** Why the decoding of a block was interrupted. */
type Pause =
  | { readonly type: 'full' }
  | { readonly type: 'schema'; readonly missing: MissingSchema }
  | { readonly type: 'misfit'; readonly error: SqlError };

type Cursor = ReturnType<RecordBlock['cursor']>;

const FETCH_BYTES = 1024 * 1024;
/** A chunk is sent after this long even if it is not full, for `LIMIT` and for the progress. */
const FILL_MS_MAX = 50;

export class ChunkReader {
  readonly #request: ScanRequest;
  readonly #registry: RegistryClient | undefined;
  readonly #rows: RowBuilder;
  /** The record that waits for its schema. */
  #waiting: RecordView | undefined;
  #counts = newCounts();
  #takenMs = performance.now();

  constructor(request: ScanRequest) {
    this.#request = request;
    this.#registry = registryOf(request.access);
    this.#rows = new RowBuilder(request);
  }

  async *chunks(signal: AbortSignal): AsyncGenerator<Chunk, void> {
    const { access, table, ranges } = this.#request;
    await using client = clientOf(access);
    const options = { partitionBytesMax: FETCH_BYTES, signal };
    let unread = offsetCount(ranges);
    for await (const { block, range } of blocksOf(client, table.topic, ranges, options)) {
      const cursor = block.cursor();
      for (let pause = this.#decode(cursor, range); pause; pause = this.#decode(cursor, range)) {
        if (pause.type === 'schema') await pause.missing.load(this.#registry, table.topic);
        // Also before a bad record, since a `LIMIT` may need no more than these rows.
        else yield this.#take();
        if (pause.type === 'misfit') throw pause.error;
      }
      const passed = Math.max(0, Math.min(block.nextOffset, range.end) - block.offset);
      this.#counts.offsetCount += passed;
      unread -= passed;
      if (performance.now() - this.#takenMs > FILL_MS_MAX) yield this.#take();
    }
    this.#counts.offsetCount += unread;
    yield this.#take();
  }

  /** The hot loop. Returns `undefined` at the end of the block. */
  #decode(cursor: Cursor, { partition, end }: Range): Pause | undefined {
    const { min, max } = this.#request.times;
    const rows = this.#rows;
    const counts = this.#counts;
    let record = this.#waiting ?? cursor.next();
    this.#waiting = undefined;
    for (; record !== undefined && record.offset < end; record = cursor.next(record)) {
      try {
        if (record.timestamp >= min && record.timestamp <= max) rows.append(record, partition);
      } catch (error) {
        const pause = this.#handle(error, record, partition);
        if (pause !== undefined) return pause;
      }
      counts.recordCount++;
      if (rows.isFull) return { type: 'full' };
    }
    return undefined;
  }

  #handle(error: unknown, record: RecordView, partition: number): Pause | undefined {
    if (error instanceof MissingSchema) {
      this.#waiting = record;
      return { type: 'schema', missing: error };
    }
    if (!(error instanceof Misfit)) throw error;
    const { table, badRecords } = this.#request;
    const bad = { table, partition, offset: record.offset, misfit: error };
    if (badRecords === 'skip') {
      this.#counts.skippedCount++;
      this.#counts.firstSkipped ??= badRecordText(bad);
      return undefined;
    }
    return { type: 'misfit', error: badRecordError(bad) };
  }

  #take(): Chunk {
    const { rowCount, missingFields } = this.#rows;
    const chunk = { ...this.#counts, rowCount, missingFields, columns: this.#rows.take() };
    this.#counts = newCounts();
    this.#takenMs = performance.now();
    return chunk;
  }
}

function newCounts() {
  const firstSkipped = undefined as string | undefined;
  return { offsetCount: 0, recordCount: 0, skippedCount: 0, firstSkipped };
}
