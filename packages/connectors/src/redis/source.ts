import { schemas, setting, sourceConnector } from '@odradek/connect';
import { openRedis, redisUri } from './connection.ts';

const BLOCK_MS = 10_000;
const { string, bytes } = schemas;

export const redisSource = sourceConnector({
  name: 'odradek.RedisStreamSourceConnector',
  summary: 'Reads the entries of a Redis stream.',
  supportsExactlyOnce: true,
  settings: {
    'redis.uri': redisUri,
    'redis.stream.name': setting.string('The key of the stream.'),
    'redis.stream.offset': setting.string(
      'The ID after which to begin at the first start; `$` for new entries only.',
      '0-0',
    ),
    'redis.values': setting.oneOf('string', 'bytes')(
      "The type of the values of an entry's fields.",
      'string',
    ),
    topic: setting.string('The topic to write to.'),
    'batch.size': setting.positive('The most entries in one batch.', 500),
  },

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
    let id = String(
      (await task.offsetOf(sourcePartition))?.['id'] ?? config['redis.stream.offset'],
    );
    if (id === '$') {
      // Left to the server, `$` would skip what comes between two reads.
      id = (await redis.xrevrange(stream, '+', '-', 'COUNT', 1))[0]?.[0] ?? '0-0';
      task.advance(sourcePartition, { id });
    }
    while (!task.signal.aborted) {
      const reply = await redis.xreadBuffer(
        'COUNT',
        config['batch.size'],
        'BLOCK',
        BLOCK_MS,
        'STREAMS',
        stream,
        id,
      );
      yield (reply?.[0]?.[1] ?? []).map(([entryId, fields]) => {
        id = String(entryId);
        const body = new Map<string, unknown>();
        for (let at = 0; at < fields.length; at += 2)
          body.set(String(fields[at]), isText ? String(fields[at + 1]) : fields[at + 1]);
        return {
          topic,
          key: id,
          keySchema: string,
          value: { id, stream, body },
          valueSchema,
          sourcePartition,
          sourceOffset: { id },
        };
      });
    }
  },
});
