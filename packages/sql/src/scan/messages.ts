/** What the engine's main thread and its reader threads tell each other. */
import type { MessagePort } from 'node:worker_threads';
import type { ColumnData, Range, ScanColumn } from '@odradek/records';
import type { Access } from '../model/access.ts';
import type { Failure } from '../model/sql-error.ts';
import type { Interval } from './bounds.ts';
import type { Table } from './table.ts';

export interface ScanRequest {
  readonly access: Access;
  readonly table: Pick<Table, 'topic' | 'key' | 'value' | 'maskedFields'>;
  readonly columns: readonly ScanColumn[];
  readonly ranges: readonly Range[];
  /** Records of other times are not decoded. */
  readonly times: Interval;
  readonly badRecords: 'fail' | 'skip';
}

/** One thread's share of a scan. It ends early when its port is closed. */
export interface ScanTask extends ScanRequest {
  readonly port: MessagePort;
  /** Shared by the threads of a scan, and indexed by `Counter`. */
  readonly counters: Int32Array<SharedArrayBuffer>;
}

/** The numbers of messages. The main thread cannot wait for a port, so it waits for these. */
export const Counter = { sent: 0, taken: 1 } as const;

export type ScanMessage =
  | ({ readonly type: 'chunk' } & Chunk)
  | { readonly type: 'end' }
  | { readonly type: 'failed'; readonly failure: Failure };

/** Its counts are of what happened since the last chunk. It may have no rows. */
export interface Chunk {
  readonly rowCount: number;
  readonly columns: readonly ColumnData[];
  readonly offsetCount: number;
  readonly recordCount: number;
  readonly skippedCount: number;
  readonly firstSkipped: string | undefined;
  /** So far, the fields of records that the table lacks, within values that were read whole. */
  readonly missingFields: readonly string[];
}
