/** Reads systemd's journal through `journalctl`, whose cursor is the offset. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  ConfigError,
  type SourceRecord,
  schemas,
  setting,
  sourceConnector,
} from '@odradek/connect';
import { frames } from './frames.ts';

const valueSchema = schemas.map(schemas.string, schemas.string);

export const journaldSource = sourceConnector({
  name: 'odradek.JournaldSourceConnector',
  summary: "Follows systemd's journal on the worker's machine.",
  supportsExactlyOnce: true,
  settings: {
    topic: setting.string('The topic to write to.', 'journal'),
    units: setting.list('Only the entries of these units.', ''),
    priority: setting.string(
      'Only entries that are at least this severe, such as `warning`.',
      null,
    ),
    directory: setting.string("A directory of journal files, instead of the system's.", null),
    start: setting.oneOf('earliest', 'latest')(
      'Where to start without a stored offset.',
      'earliest',
    ),
    'max.message.bytes': setting.positive('A longer entry stops the task.', 8_388_608),
  },

  async *read(task) {
    const { config, signal } = task;
    const { topic, priority, directory } = config;
    const sourcePartition = { journal: directory };
    const cursor = (await task.offsetOf(sourcePartition))?.['cursor'];
    const options = {
      priority,
      directory,
      'after-cursor': cursor ?? null,
      lines: cursor === undefined && config.start === 'latest' ? 0 : 'all',
    };
    const args = [
      // Without --merge, --follow leaves out earlier boots.
      ...['--follow', '--merge', '--all', '--output=json'],
      ...config.units.map((unit) => `--unit=${unit}`),
      ...Object.entries(options).flatMap(([name, value]) =>
        value === null ? [] : `--${name}=${value}`,
      ),
    ];
    using child = spawn('journalctl', args, { stdio: ['ignore', 'pipe', 'pipe'], signal });
    let complaint = '';
    child.stderr.on('data', (chunk: Buffer) => {
      complaint = chunk.toString().trim();
      task.log.warn('journalctl says', { message: complaint });
    });
    const ended = once(child, 'close').then(
      () => new Error(`journalctl ended: ${complaint}`),
      (error: Error) => new ConfigError(`cannot run journalctl: ${error.message}`),
    );
    for await (const lines of frames(child.stdout, config['max.message.bytes'])) {
      if (signal.aborted) return;
      yield lines.map((line): SourceRecord => {
        const { __CURSOR, __REALTIME_TIMESTAMP, ...fields } = JSON.parse(line.toString());
        const value = new Map(Object.entries(fields).map(([name, field]) => [name, textOf(field)]));
        const timestamp = Math.floor(Number(__REALTIME_TIMESTAMP) / 1000);
        return {
          topic,
          key: value.get('_HOSTNAME') ?? '',
          keySchema: schemas.string,
          value,
          valueSchema,
          timestamp,
          sourcePartition,
          sourceOffset: { cursor: __CURSOR },
        };
      });
    }
    if (!signal.aborted) throw await ended;
  },
});

/** Text with control characters comes as a list of bytes, and a repeated field as a list of values. */
function textOf(field: unknown): string {
  if (!Array.isArray(field)) return String(field);
  return typeof field[0] === 'number'
    ? Buffer.from(field).toString()
    : field.map(textOf).join('\n');
}
