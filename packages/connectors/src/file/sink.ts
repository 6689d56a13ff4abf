import {
  type SinkRecord,
  setting,
  sinkConnector,
  toDisplayText,
  toJsonText,
} from '@odradek/connect';
import { RotatingFile } from './rotating-file.ts';

export const fileSink = sinkConnector({
  name: 'org.apache.kafka.connect.file.FileStreamSinkConnector',
  summary: 'Appends the value of each record to a file, as one line of UTF-8.',
  settings: {
    file: setting.string(
      "The file to write to. By default, the sink writes to the worker's standard output.",
      null,
    ),
    format: setting.oneOf('text', 'ndjson')(
      'The output format. `text` writes a struct as Java does: `Struct{id=1}`.',
      'text',
    ),
    'rotate.bytes': setting.long(
      'When the file has reached this size, it is renamed to `NAME.TIME` before the next batch is written.',
      null,
    ),
    'rotate.interval.ms': setting.long(
      'When the file has been open for this long, it is renamed to `NAME.TIME` before the next batch is written.',
      null,
    ),
  },

  otherSettings: [],
  opensNoConnection: true,

  async *tasks({ config }, tasksMax) {
    const rotates = (config['rotate.bytes'] ?? config['rotate.interval.ms']) !== null;
    yield Array.from({ length: rotates ? 1 : tasksMax }, () => ({}));
  },

  async open(task) {
    const { config } = task;
    const toText = config.format === 'text' ? toDisplayText : toJsonText;
    const linesOf = (records: readonly SinkRecord[]): string => {
      let text = '';
      for (const record of records) {
        try {
          text += `${record.value === null ? null : toText(record.value, record.valueSchema)}\n`;
        } catch (error) {
          task.reject(record, error);
        }
      }
      return text;
    };
    if (config.file === null) return { write: (records) => print(linesOf(records)) };
    const file = new RotatingFile(config.file, {
      bytes: config['rotate.bytes'] ?? Infinity,
      ageMs: config['rotate.interval.ms'] ?? Infinity,
    });
    await file.open();
    return {
      write: (records) => file.append(linesOf(records)),
      flush: () => file.sync(),
      close: () => file.close(),
    };
  },
});

function print(text: string): Promise<void> {
  return new Promise((resolve, reject) => {
    process.stdout.write(text, (error) => (error ? reject(error) : resolve()));
  });
}
