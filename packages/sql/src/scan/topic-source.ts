/** Offers the records of one topic to DuckDB as a table function, and counts what was read. */
import { availableParallelism } from 'node:os';
import { type DuckDBDataChunk, DuckDBTableFunction } from '@duckdb/node-api';
import duckdb from '@duckdb/node-bindings';
import { offsetCount, scanColumns } from '@odradek/records';
import { sqlErrorOf } from '../model/failure.ts';
import type { SqlError } from '../model/sql-error.ts';
import { duckTypeOf, fillVector } from './fill-vector.ts';
import type { ScanRequest } from './messages.ts';
import type { Readers, Scan } from './readers.ts';

/** A query that reads a topic in two places counts its records twice. */
interface ReadCounts {
  offsetCount: number;
  offsetCountMax: number;
  recordCount: number;
  skippedCount: number;
  firstSkipped: string | undefined;
}

export class TopicSource {
  readonly request: Omit<ScanRequest, 'columns'>;
  readonly counts: ReadCounts;
  readonly missingFields = new Set<string>();
  /** Why a scan has stopped the query. Only a text would get through DuckDB. */
  failure: SqlError | undefined;
  readonly #readers: Readers;
  readonly #onProgress: () => void;
  readonly #scans: Scan[] = [];

  constructor(request: Omit<ScanRequest, 'columns'>, readers: Readers, onProgress: () => void) {
    this.request = request;
    this.#readers = readers;
    this.#onProgress = onProgress;
    this.counts = {
      offsetCount: 0,
      offsetCountMax: offsetCount(request.ranges),
      recordCount: 0,
      skippedCount: 0,
      firstSkipped: undefined,
    };
  }

  tableFunction(name: string): DuckDBTableFunction {
    const all = scanColumns(this.request.table);
    const size = offsetCount(this.request.ranges);
    return DuckDBTableFunction.create({
      name,
      supportsProjectionPushdown: true,
      bindFunction: (info) => {
        for (const column of all) info.addResultColumn(column.name, duckTypeOf(column.type));
        info.setCardinality(size, false);
      },
      initFunction: (info) => {
        const columns = info.getColumnIndexes().flatMap((index) => all[index] ?? []);
        // DuckDB initializes scans long before it reads them, and may never read one.
        let scan: Scan | undefined;
        // The calls for chunks all run on this thread, but each caller then works on its own.
        info.setMaxThreads(availableParallelism());
        info.setInitData({ scan: () => (scan ??= this.#start({ ...this.request, columns })) });
      },
      mainFunction: (info, output) => {
        try {
          this.#fill((info.initData as { scan(): Scan }).scan(), output);
        } catch (error) {
          this.failure ??= sqlErrorOf(error);
          info.setError(this.failure.message);
        }
      },
    });
  }

  close(): void {
    for (const scan of this.#scans) scan.close();
  }

  #start(request: ScanRequest): Scan {
    if (this.#scans.length > 0) this.counts.offsetCountMax += offsetCount(request.ranges);
    const scan = this.#readers.scan(request);
    this.#scans.push(scan);
    return scan;
  }

  /** No rows tell DuckDB that the scan has ended. */
  #fill(scan: Scan, output: DuckDBDataChunk): void {
    const { counts } = this;
    for (let chunk = scan.next(this.#onProgress); chunk; chunk = scan.next(this.#onProgress)) {
      counts.offsetCount += chunk.offsetCount;
      counts.recordCount += chunk.recordCount;
      counts.skippedCount += chunk.skippedCount;
      counts.firstSkipped ??= chunk.firstSkipped;
      for (const field of chunk.missingFields) this.missingFields.add(field);
      this.#onProgress();
      if (chunk.rowCount === 0) continue;
      output.rowCount = chunk.rowCount;
      for (const [index, data] of chunk.columns.entries())
        fillVector(duckdb.data_chunk_get_vector(output.chunk, index), data);
      return;
    }
    output.rowCount = 0;
  }
}
