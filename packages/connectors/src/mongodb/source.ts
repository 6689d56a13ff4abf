import {
  ConfigError,
  type ConfigOf,
  isStruct,
  type Position,
  parseJson,
  type SourceRecord,
  setting,
  sourceConnector,
} from '@odradek/connect';
import type { Document } from 'mongodb';
import { type Mongo, mongoUri, openMongo } from './connection.ts';
import { fromBson } from './documents.ts';

const HISTORY_LOST = 286;
/** Not for the whole client, whose monitor throws an uncaught error when it gets a `bigint`. */
const exactValues = { useBigInt64: true, bsonRegExp: true };

const settings = {
  'connection.uri': mongoUri,
  database: setting.string('The database.'),
  collection: setting.string('The collection, by default all.', null),
  'topic.prefix': setting.string('Goes before `DATABASE.COLLECTION`, with a dot.', ''),
  'startup.mode': setting.oneOf('latest', 'copy_existing')(
    'Whether the first start reports the existing documents as inserts.',
    'latest',
  ),
  pipeline: setting.parsed(stagesOf)('Aggregation stages for the events, as a JSON array.', '[]'),
  'publish.full.document.only': setting.boolean(
    'Whether the value is the document instead of the event. A delete is then a tombstone.',
    false,
  ),
  'batch.size': setting.positive('The most events in one batch.', 1000),
};

type Config = ConfigOf<typeof settings>;

interface Batch {
  readonly events: readonly Document[];
  readonly offset: Position;
}

export const mongoSource = sourceConnector({
  name: 'odradek.MongoDbSourceConnector',
  summary: 'Reads the change stream of a MongoDB database or collection.',
  supportsExactlyOnce: true,
  settings,

  async *read(task) {
    const { config } = task;
    const sourcePartition = { database: config.database, collection: config.collection };
    await using mongo = await openMongo(config['connection.uri'], task.signal);
    try {
      for await (const { events, offset } of batches(
        mongo,
        config,
        await task.offsetOf(sourcePartition),
      )) {
        const records = events.flatMap((event) => recordOf(event, mongo, config) ?? []);
        const last = records.pop();
        if (last === undefined) task.advance(sourcePartition, offset);
        yield last === undefined
          ? []
          : [...records, { ...last, sourcePartition, sourceOffset: offset }];
      }
    } catch (cause) {
      if (!(cause instanceof mongo.driver.MongoServerError && cause.code === HISTORY_LOST))
        throw cause;
      throw new ConfigError(
        "changes are missing, because the oplog has moved beyond the stored offset. Reset the connector's offsets, with startup.mode=copy_existing for a new copy",
        { cause },
      );
    }
  },
});

async function* batches(
  mongo: Mongo,
  config: Config,
  stored: Position | undefined,
): AsyncGenerator<Batch> {
  const { Timestamp, BSON } = mongo.driver;
  const database = mongo.client.db(config.database);
  const stages = config.pipeline.map((stage) => BSON.EJSON.deserialize(stage));
  const { copying, ...start }: Position = stored ?? {
    time: await nextTime(mongo),
    copying: config['startup.mode'] === 'copy_existing',
  };
  if (copying)
    for await (const events of existing(mongo, config, stages))
      yield { events, offset: { ...start, copying } };
  yield { events: [], offset: start };
  const watched = config.collection === null ? database : database.collection(config.collection);
  const stream = watched.watch(stages, {
    ...exactValues,
    fullDocument: 'updateLookup',
    batchSize: config['batch.size'],
    ...('token' in start
      ? { startAfter: { _data: start['token'] } }
      : { startAtOperationTime: new Timestamp(BigInt(String(start['time']))) }),
  });
  for (;;) {
    const events: Document[] = [];
    do {
      const event = await stream.tryNext();
      if (event !== null) events.push(event);
    } while (stream.bufferedCount() > 0);
    const token = events.at(-1)?.['_id'] ?? stream.resumeToken;
    yield { events, offset: isStruct(token) ? { token: String(token['_data']) } : start };
    if (events.at(-1)?.['operationType'] === 'invalidate')
      return yield* batches(mongo, config, { token: token._data });
  }
}

async function nextTime({ client }: Mongo): Promise<string> {
  const { operationTime } = await client.db().command({ hello: 1 });
  if (operationTime === undefined)
    throw new ConfigError(
      'change streams need a replica set: start mongod with --replSet, and run rs.initiate()',
    );
  return String(operationTime.toBigInt() + 1n);
}

async function* existing(
  { client }: Mongo,
  config: Config,
  stages: readonly Document[],
): AsyncGenerator<readonly Document[]> {
  const database = client.db(config.database);
  for (const { name } of await database
    .listCollections({ type: 'collection' }, { nameOnly: true })
    .toArray()) {
    if (name !== (config.collection ?? name) || name.startsWith('system.')) continue;
    const event = {
      operationType: 'insert',
      ns: { $literal: { db: config.database, coll: name } },
      documentKey: { _id: '$_id' },
      fullDocument: '$$ROOT',
    };
    const cursor = database.collection(name).aggregate([{ $replaceWith: event }, ...stages], {
      ...exactValues,
      batchSize: config['batch.size'],
    });
    while (await cursor.hasNext()) yield cursor.readBufferedDocuments();
  }
}

function recordOf(event: Document, { driver }: Mongo, config: Config): SourceRecord | undefined {
  const { ns, documentKey, fullDocument, operationType } = event;
  const value = config['publish.full.document.only'] ? (fullDocument ?? null) : event;
  if (operationType === 'invalidate' || (value === null && operationType !== 'delete'))
    return undefined;
  const topic = [config['topic.prefix'], config.database, ns?.coll ?? config.collection]
    .filter(Boolean)
    .join('.');
  return {
    topic: topic.replaceAll(/[^\w.-]/g, '_'),
    key: fromBson(documentKey, driver.BSON),
    value: fromBson(value, driver.BSON),
  };
}

function stagesOf(text: string): readonly Document[] {
  const stages = parseJson(text);
  if (Array.isArray(stages) && stages.every(isStruct)) return stages;
  throw new ConfigError('must be an array of objects');
}
