import {
  asBuffer,
  DataError,
  isNull,
  isStruct,
  setting,
  sinkConnector,
  toJsonText,
} from '@odradek/connect';
import { convertEach } from '../tasks/each-record.ts';
import { openRedis, redisUri } from './connection.ts';

export const redisSink = sinkConnector({
  name: 'odradek.RedisStreamSinkConnector',
  summary: 'Adds an entry to a Redis stream for each record.',
  settings: {
    'redis.uri': redisUri,
    'redis.stream.name': setting.string('The key of the stream.', '${topic}'),
    'redis.stream.max.length': setting.positive(
      'The stream is trimmed to this many entries.',
      null,
    ),
  },

  async open(task) {
    const {
      'redis.uri': uri,
      'redis.stream.name': name,
      'redis.stream.max.length': lengthMax,
    } = task.config;
    const trim = lengthMax === null ? [] : ['MAXLEN', lengthMax];
    const redis = await openRedis(uri, task.signal);
    return {
      async write(records) {
        const commands = convertEach(task, records, ({ topic, value }) =>
          isNull(value)
            ? undefined
            : ['xadd', name.replaceAll('${topic}', () => topic), ...trim, '*', ...fieldsOf(value)],
        );
        for (const [error] of (await redis.pipeline(commands).exec()) ?? [])
          if (error !== null) throw error;
      },
      close: () => redis[Symbol.dispose](),
    };
  },
});

/** Names and values in turn. */
function fieldsOf(value: unknown): readonly (string | Buffer)[] {
  const pairs: unknown[][] =
    value instanceof Map ? [...value] : Object.entries(isStruct(value) ? value : { value });
  const parts = pairs.filter(([, content]) => !isNull(content)).flat();
  if (parts.length === 0)
    throw new DataError('an entry of a stream needs a field that is not null');
  return parts.map((part) => {
    if (part instanceof Uint8Array) return asBuffer(part);
    return typeof part === 'string' ? part : toJsonText(part);
  });
}
