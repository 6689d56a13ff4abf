import { isUtf8 } from 'node:buffer';
import {
  DataError,
  type ProblemReporter,
  type SourceRecord,
  schemas,
  setting,
  sourceConnector,
} from '@odradek/connect';
import type { Redis } from 'ioredis';
import { nothingToRead } from '../tasks/problems.ts';
import { checkAnchor, checksumOf, hasAnchor } from './anchor.ts';
import { checkRedis, openRedis, redisUri } from './connection.ts';
import { streamBehind } from './problems.ts';

const BLOCK_MS = 10_000;
const { string, bytes } = schemas;

export const redisSource = sourceConnector({
  name: 'odradek.RedisStreamSourceConnector',
  summary: 'Reads the entries of a Redis stream.',
  supportsExactlyOnce: true,
  settings: {
    'redis.uri': redisUri,
    'redis.stream.name': setting.string('The Redis key of the stream.'),
    'redis.stream.offset': setting.string(
      'The entry ID after which the connector begins reading when it first starts. Use `$` to read only new entries.',
      '0-0',
    ),
    'redis.values': setting.oneOf('string', 'bytes')(
      'Whether the field values of a stream entry are read as strings or as bytes.',
      'string',
    ),
    topic: setting.string('The topic to write to.'),
    'batch.size': setting.positive('The maximum number of entries in one batch.', 500),
  },
  otherSettings: [],
  validate: (config, { signal }) => checkRedis(config['redis.uri'], signal),

  async *read(task) {
    const { config } = task;
    const { 'redis.stream.name': stream, topic } = config;
    const isText = config['redis.values'] === 'string';
    const valueSchema = schemas.struct(
      { id: string, stream: string, body: schemas.map(string, isText ? string : bytes) },
      'RedisStreamEntry',
    );
    const sourcePartition = { stream };
    using redis = await openRedis(config['redis.uri'], task.signal);
    const { host, pathname } = new URL(config['redis.uri']);
    const server = host + pathname;
    const stored = await task.offsetOf(sourcePartition);
    const goesOn =
      stored !== undefined &&
      ((stored['server'] ?? server) === server || (await hasAnchor(redis, stream, stored)));
    // Not `redis.stream.offset`: if the stream has moved, `$` would skip what was not read yet.
    let offset = goesOn
      ? stored
      : { id: stored === undefined ? config['redis.stream.offset'] : '0-0' };
    if (offset['id'] === '$') {
      // Left to the server, `$` would skip what comes between two reads.
      offset = { id: (await redis.xrevrange(stream, '+', '-', 'COUNT', 1))[0]?.[0] ?? '0-0' };
      task.advance(sourcePartition, offset);
    }
    const records: SourceRecord[] = [];
    for (let isIdle = true; !task.signal.aborted;) {
      const after = String(offset['id']);
      if (isIdle) await reportIdleness(redis, task, stream, after);
      const reply = await redis.xreadBuffer(
        'COUNT',
        config['batch.size'],
        'BLOCK',
        BLOCK_MS,
        'STREAMS',
        stream,
        after,
      );
      const entries = reply?.[0]?.[1] ?? [];
      isIdle = entries.length === 0;
      if (!isIdle) {
        for (const kind of [nothingToRead, streamBehind]) task.setProblem(kind(), undefined);
        await checkAnchor(redis, task, stream, offset);
      }
      for (const [entryId, fields] of entries) {
        const body = bodyOf(fields, config['redis.values']);
        const id = String(entryId);
        offset = { id, checksum: checksumOf(fields), server };
        if (body instanceof DataError) {
          yield records.splice(0);
          task.reject({ stream, id }, body);
          task.advance(sourcePartition, offset);
        } else {
          const value = { id, stream, body };
          records.push({
            topic,
            key: id,
            keySchema: string,
            value,
            valueSchema,
            sourcePartition,
            sourceOffset: offset,
          });
        }
      }
      yield records.splice(0);
    }
  },
});

function bodyOf(
  fields: readonly Buffer[],
  type: 'string' | 'bytes',
): Map<string, unknown> | DataError {
  const body = new Map<string, unknown>();
  for (let at = 0; at < fields.length; at += 2) {
    const name = textOf(fields[at]);
    const value = type === 'string' ? textOf(fields[at + 1]) : fields[at + 1];
    if (name === undefined) return new DataError('the name of a field is not UTF-8');
    if (value === undefined)
      return new DataError(`the field ${name} is not UTF-8: set redis.values=bytes`);
    if (body.has(name)) return new DataError(`the entry repeats the field ${name}`);
    body.set(name, value);
  }
  return body;
}

function textOf(bytes: Buffer | undefined): string | undefined {
  const text = String(bytes);
  return bytes !== undefined && (!text.includes('\uFFFD') || isUtf8(bytes)) ? text : undefined;
}

/** Says why nothing comes. A user who may only read is told nothing. */
async function reportIdleness(
  redis: Redis,
  task: ProblemReporter,
  stream: string,
  id: string,
): Promise<void> {
  const info = await redis.xinfo('STREAM', stream).catch(() => undefined);
  const isMissing = info === undefined && (await redis.exists(stream).catch(() => 1)) === 0;
  task.setProblem(nothingToRead(), isMissing ? `the stream ${stream} does not exist` : undefined);
  const last = Array.isArray(info) ? String(info[info.indexOf('last-generated-id') + 1]) : id;
  task.setProblem(
    streamBehind(),
    last.localeCompare(id, 'en', { numeric: true }) < 0
      ? `the stream ${stream} ends at ${last}, before the offset ${id}, so its entries are not read`
      : undefined,
  );
}
