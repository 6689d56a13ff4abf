/** Reads systemd's journal through `journalctl`, whose cursor is the offset. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  ConfigError,
  type ConfigOf,
  type SourceRecord,
  type SourceTask,
  schemas,
  setting,
  sourceConnector,
} from '@odradek/connect';
import { frames } from './frames.ts';
import { journalComplaint } from './problems.ts';

const valueSchema = schemas.map(schemas.string, schemas.string);

const settings = {
  topic: setting.string('The topic to write to.', 'journal'),
  units: setting.list('If this is set, only the entries of these systemd units are read.', ''),
  priority: setting.string(
    'If this is set, only entries with at least this severity are read, such as `warning`.',
    null,
  ),
  directory: setting.string(
    'A directory of journal files to read instead of the system journal.',
    null,
  ),
  start: setting.oneOf('earliest', 'latest')('Where to start without a stored offset.', 'earliest'),
  'max.message.bytes': setting.positive(
    'The maximum size of a journal entry. A longer entry stops the task.',
    8_388_608,
  ),
};

type Task = SourceTask<ConfigOf<typeof settings>>;
type Entry = Readonly<Record<string, unknown>> & { readonly __CURSOR: string };

export const journaldSource = sourceConnector({
  name: 'odradek.JournaldSourceConnector',
  summary: "Follows systemd's journal on the worker's machine.",
  supportsExactlyOnce: true,
  settings,
  otherSettings: [],
  opensNoConnection: true,

  async *read(task) {
    const { topic, directory, start } = task.config;
    const sourcePartition = { journal: directory };
    // An empty one stands for the beginning.
    let cursor = (await task.offsetOf(sourcePartition))?.['cursor'];
    if (cursor === undefined && start === 'latest') {
      cursor = (await Array.fromAsync(entries(task, '--lines=1'))).flat().at(-1)?.__CURSOR ?? '';
      task.signal.throwIfAborted();
      task.advance(sourcePartition, { cursor });
    }
    // --after-cursor skips one entry even if that of the cursor is gone, or is filtered out.
    const from = cursor ? [`--cursor=${cursor}`] : [];
    for await (const batch of entries(task, '--follow', '--lines=all', ...from)) {
      if (cursor && batch.length > 0) {
        if (identityOf(batch[0]?.__CURSOR) === identityOf(cursor)) batch.shift();
        else
          task.log.warn(
            'the entry of the stored offset is not found. Unless units or priority were changed, the journal was cleaned, and entries may be missing',
          );
        cursor = '';
      }
      yield batch.map(({ __CURSOR, __REALTIME_TIMESTAMP, ...fields }): SourceRecord => {
        const value = new Map(Object.entries(fields).map(([name, field]) => [name, textOf(field)]));
        return {
          topic,
          key: value.get('_HOSTNAME') ?? '',
          keySchema: schemas.string,
          value,
          valueSchema,
          timestamp: Math.floor(Number(__REALTIME_TIMESTAMP) / 1000),
          sourcePartition,
          sourceOffset: { cursor: __CURSOR },
        };
      });
    }
  },
});

async function* entries(task: Task, ...more: readonly string[]): AsyncGenerator<Entry[]> {
  const { config, signal } = task;
  const { priority, directory } = config;
  const args = [
    // Without --merge, --follow leaves out earlier boots.
    ...['--merge', '--all', '--output=json', ...more],
    ...config.units.map((unit) => `--unit=${unit}`),
    ...Object.entries({ priority, directory }).flatMap(([name, value]) =>
      value === null ? [] : `--${name}=${value}`,
    ),
  ];
  using child = spawn('journalctl', args, { stdio: ['ignore', 'pipe', 'pipe'], signal });
  let complaint = '';
  child.stderr.on('data', (chunk: Buffer) => {
    complaint = chunk.toString().trim();
    task.setProblem(journalComplaint(), `journalctl says: ${complaint}`);
  });
  const ended = once(child, 'close').then(
    ([code]) =>
      code === 0 && !more.includes('--follow')
        ? undefined
        : new Error(`journalctl ended: ${complaint}`),
    (error: Error) => new ConfigError(`cannot run journalctl: ${error.message}`),
  );
  for await (const lines of frames(child.stdout, config['max.message.bytes'])) {
    if (signal.aborted) return;
    yield lines.map((line) => JSON.parse(line.toString()));
  }
  const failure = await ended;
  if (failure !== undefined && !signal.aborted) throw failure;
}

/** Without the place in a file, which differs for a copy of the entry. */
function identityOf(cursor: unknown): string {
  return String(cursor).replace(/^s=\w+;i=\w+;/, '');
}

/** Text with control characters comes as a list of bytes, and a repeated field as a list of values. */
function textOf(field: unknown): string {
  if (!Array.isArray(field)) return String(field);
  return typeof field[0] === 'number'
    ? Buffer.from(field).toString()
    : field.map(textOf).join('\n');
}
