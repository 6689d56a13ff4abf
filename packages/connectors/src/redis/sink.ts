import {
  asBuffer,
  DataError,
  isNull,
  isStruct,
  PermanentError,
  setting,
  sinkConnector,
  spellingOf,
  toJsonText,
} from '@odradek/connect';
import { reportPlaceholder } from '../capture/placeholder.ts';
import { convertEach } from '../tasks/each-record.ts';
import { checkRedis, openRedis, redisUri } from './connection.ts';

export const redisSink = sinkConnector({
  name: 'odradek.RedisStreamSinkConnector',
  summary: 'Adds an entry to a Redis stream for each record.',
  settings: {
    'redis.uri': redisUri,
    'redis.stream.name': setting.string('The Redis key of the stream.', '${topic}'),
    'redis.stream.max.length': setting.positive(
      'The stream is trimmed to this many entries.',
      null,
    ),
  },
  otherSettings: [],
  validate: (config, { signal }) => checkRedis(config['redis.uri'], signal),

  async open(task) {
    const {
      'redis.uri': uri,
      'redis.stream.name': name,
      'redis.stream.max.length': lengthMax,
    } = task.config;
    const trim = lengthMax === null ? [] : ['MAXLEN', lengthMax];
    let redis = await openRedis(uri, task.signal);
    return {
      async write(records) {
        const commands = convertEach(task, records, ({ topic, value }) => {
          if (isNull(value)) return undefined;
          const fields = fieldsOf(value);
          for (const field of fields) reportPlaceholder(task, topic, field);
          return ['xadd', name.replaceAll('${topic}', () => topic), ...trim, '*', ...fields];
        });
        // A server with `timeout` closes idle connections.
        if (redis.status !== 'ready') {
          redis[Symbol.dispose]();
          redis = await openRedis(uri, task.signal);
        }
        const replies = (await redis.pipeline(commands).exec()) ?? [];
        for (const [index, [error]] of replies.entries()) {
          // Each restart would add the other entries of the batch again.
          if (/^(WRONGTYPE|NOPERM)/.test(error?.message ?? ''))
            throw new PermanentError(`cannot add to ${commands[index]?.[1]}: ${error?.message}`);
          if (error !== null) throw error;
        }
      },
      close: () => redis[Symbol.dispose](),
    };
  },
});

/** Names and values in turn. */
function fieldsOf(value: unknown): readonly (string | Buffer)[] {
  const struct = isStruct(value) ? value : { value };
  const pairs: unknown[][] =
    value instanceof Map
      ? [...value]
      : Object.entries(struct).map(([name, content]) => [
          name,
          spellingOf(struct, name) ?? content,
        ]);
  const parts = pairs.filter(([, content]) => !isNull(content)).flat();
  if (parts.length === 0)
    throw new DataError('an entry of a stream needs a field that is not null');
  return parts.map((part) => {
    if (part instanceof Uint8Array) return asBuffer(part);
    if (Object.is(part, -0)) return '-0.0';
    return typeof part === 'string' ? part : toJsonText(part);
  });
}
