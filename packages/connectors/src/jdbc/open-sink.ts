/** What both JDBC sinks do with a batch: write it in one transaction, and repeat that after an outage. */
import { RetriableError, type SinkRecord, type SinkTask, type SinkWriter } from '@odradek/connect';
import { withAttempts } from '../tasks/attempts.ts';
import { Batch, isLasting, isTolerant } from './batch.ts';
import { addressOf, openDatabase } from './connection.ts';
import type { KeylessTopics } from './keyless-topics.ts';
import { MissingRows } from './missing-rows.ts';
import type { RowRecord } from './row-shape.ts';
import type { SinkConfig } from './sink-settings.ts';
import { TableHistory } from './table-history.ts';
import { TableWriter } from './table-writer.ts';
import { tableNamesIn } from './tables.ts';

interface Options {
  readonly tableFormat?: string | undefined;
  /** Undefined for a record that is not applied. May throw `DataError`. */
  readonly rowOf?: (record: SinkRecord) => RowRecord | readonly RowRecord[] | undefined;
  /** What `rowOf` leaves out for now. */
  readonly keyless?: KeylessTopics | undefined;
}

export async function openSink(
  task: SinkTask<SinkConfig>,
  { tableFormat = task.config['table.name.format'], rowOf, keyless }: Options = {},
): Promise<SinkWriter> {
  const { config } = task;
  const history = new TableHistory(task);
  // A user who tolerates errors expects such updates among the dead letters, and only an upsert can add the row.
  const missing =
    config['insert.mode'] === 'upsert' && !isTolerant(task) ? new MissingRows(task) : undefined;
  const session = new Session(history, missing);
  await session.use(async () => undefined);
  const replacesByKey =
    config['pk.mode'].startsWith('record') && config['insert.mode'] !== 'insert';
  const reliesOnOrder =
    replacesByKey && config['pk.mode'] === 'record_key' && config['order.table'] === '';
  return {
    recordsMax: config['batch.size'],
    isKeyedByOffset: config['pk.mode'] === 'kafka',
    replacesByKey,
    destination: `${addressOf(config)} (${tableFormat})`,
    noteTopic(topic, { wasRead, partitionCount }) {
      if (reliesOnOrder) history.movedKeys.notePartitions(topic, partitionCount);
      history.fieldLists.noteTopic(topic);
      if (wasRead && replacesByKey) history.resumed.add(topic);
    },
    async write(records) {
      const batch = new Batch(task);
      const rows = rowOf === undefined ? records : batch.convert(records, undefined, rowOf).flat();
      keyless?.report();
      for (const topic of keyless?.topics ?? []) history.resumed.delete(topic);
      await withAttempts(task, () =>
        session
          .use((writer) => writer.write(rows, batch))
          .catch((cause: unknown) => {
            const isPassing = cause instanceof Error && !isLasting(cause);
            throw isPassing ? new RetriableError(cause.message, { cause }) : cause;
          }),
      );
      await session.checkOlderRows();
    },
    keptBack: () => [...(missing?.keptBack() ?? []), ...(keyless?.keptBack ?? [])],
    revoke(partitions) {
      missing?.revoke(partitions);
      keyless?.revoke(partitions);
    },
    close: () => session.close(),
  };
}

/** The connection, which is opened again after a failure, and does one thing at a time. */
class Session {
  readonly #history: TableHistory;
  readonly #missing: MissingRows | undefined;
  #writer: TableWriter | undefined;
  #last: Promise<unknown> = Promise.resolve();
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(history: TableHistory, missing: MissingRows | undefined) {
    this.#history = history;
    this.#missing = missing;
  }

  use(work: (writer: TableWriter) => Promise<void>): Promise<void> {
    const result = this.#last.then(async () => {
      if (this.#isClosed) throw new Error('the sink is closed');
      await work((this.#writer ??= await this.#connect()));
    });
    const disconnect = (): void => this.#disconnect();
    // It may have been closed while it was connecting.
    this.#last = result.then(() => this.#isClosed && disconnect(), disconnect);
    return result;
  }

  /** Also by a timer, since no batch may follow the one that fills the last row. Its failure must not repeat a batch. */
  async checkOlderRows(): Promise<void> {
    const { olderRows, task } = this.#history;
    if (olderRows.untilDueMs === 0)
      await this.use(({ database }) => olderRows.check(database)).catch((error: unknown) =>
        task.log.warn('cannot look for rows that lack values', { error: String(error) }),
      );
    clearTimeout(this.#timer);
    const delayMs = olderRows.untilDueMs;
    if (delayMs === undefined || this.#isClosed) return;
    this.#timer = setTimeout(
      () => void this.checkOlderRows(),
      delayMs || task.config['retry.backoff.ms'],
    );
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#disconnect();
  }

  async #connect(): Promise<TableWriter> {
    const { task, seen } = this.#history;
    using stack = new DisposableStack();
    const database = stack.use(await openDatabase(task, 'write'));
    if (task.config['auto.create']) for (const name of await tableNamesIn(database)) seen.add(name);
    stack.move();
    return new TableWriter(database, this.#history, this.#missing);
  }

  #disconnect(): void {
    this.#writer?.[Symbol.dispose]();
    this.#writer = undefined;
  }
}
