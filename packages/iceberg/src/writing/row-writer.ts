/** What collects rows between two commits. */
import { runsOf } from '../parquet/rows.ts';
import { Action, type Batch } from '../rows/batch.ts';
import type { Reached } from '../table/progress.ts';
import type { Table } from '../table/table.ts';
import { Appender } from './appender.ts';

export interface RowWriter {
  /** Whether it needs a commit before its time. */
  readonly isFull: boolean;
  add(batch: Batch): void | Promise<void>;
  /** `isCaughtUp` says that no partition has older records to come. */
  commit(reached: Partial<Reached>, isCaughtUp: boolean): Promise<void>;
}

const FILES_MAX = 2000;

/** Every record becomes a row. */
export class AppendingWriter implements RowWriter {
  readonly #table: Table;
  readonly #appender: Appender;

  constructor(table: Table, bufferBytes: number) {
    this.#table = table;
    this.#appender = new Appender(table, bufferBytes);
  }

  get isFull(): boolean {
    return this.#appender.fileCount >= FILES_MAX;
  }

  add({ rows, actions }: Batch): Promise<void> {
    return this.#appender.add(
      rows,
      runsOf(rows.count, (row) => actions[row] === Action.write),
    );
  }

  async commit(reached: Partial<Reached>): Promise<void> {
    const added = await this.#appender.finish();
    await this.#table.commit(() => ({ operation: 'append', added, reached }));
  }
}
