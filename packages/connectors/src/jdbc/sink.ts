import { RetriableError, type SinkRecord, sinkConnector } from '@odradek/connect';
import { withAttempts } from '../tasks/attempts.ts';
import { slices } from '../tasks/each-record.ts';
import { openDatabase } from './connection.ts';
import { sinkSettings, validateSink } from './sink-settings.ts';
import { TableWriter } from './table-writer.ts';

export const jdbcSink = sinkConnector({
  name: 'io.confluent.connect.jdbc.JdbcSinkConnector',
  aliases: ['io.aiven.connect.jdbc.JdbcSinkConnector'],
  summary: 'Inserts, updates and deletes rows in PostgreSQL, MySQL, MariaDB or SQLite.',
  settings: sinkSettings,
  unsupported: {
    'timestamp.fields.list': 'use the transform TimestampConverter',
    'topics.to.tables.mapping': 'use the transform RegexRouter',
    'table.name.normalize': 'use the transform RegexRouter',
  },
  validate: validateSink,

  async open(task) {
    const connect = async () => new TableWriter(await openDatabase(task, 'write'), task.config);
    let writer: TableWriter | undefined = await connect();
    const close = (): void => {
      writer?.[Symbol.dispose]();
      writer = undefined;
    };
    const writeBatch = (batch: readonly SinkRecord[]): Promise<void> => {
      const rejected = new Set<SinkRecord>();
      let isTolerated = true;
      const reject = (record: SinkRecord, error: unknown): void => {
        // Stays false if the task throws.
        isTolerated = false;
        task.reject(record, error);
        isTolerated = true;
        rejected.add(record);
      };
      return withAttempts(task, async () => {
        try {
          writer ??= await connect();
          await writer.write(
            rejected.size === 0 ? batch : batch.filter((record) => !rejected.has(record)),
            reject,
          );
        } catch (cause) {
          close();
          throw isTolerated && cause instanceof Error
            ? new RetriableError(cause.message, { cause })
            : cause;
        }
      });
    };
    return {
      async write(records) {
        for (const batch of slices(records, task.config['batch.size'])) await writeBatch(batch);
      },
      close,
    };
  },
});
