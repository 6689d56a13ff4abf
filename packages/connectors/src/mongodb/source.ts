import {
  ConfigError,
  DataError,
  type SourceRecord,
  type SourceTask,
  sourceConnector,
} from '@odradek/connect';
import { changes, nextTime } from './changes.ts';
import { checkMongo, type Mongo, openMongo } from './connection.ts';
import { BsonReader } from './from-bson.ts';
import { type SourceConfig, sourceSettings } from './source-settings.ts';

const HISTORY_LOST = 286;

type Task = SourceTask<SourceConfig>;

export const mongoSource = sourceConnector({
  name: 'odradek.MongoDbSourceConnector',
  summary: 'Reads the change stream of a MongoDB database or collection.',
  supportsExactlyOnce: true,
  settings: sourceSettings,
  otherSettings: [],
  validate: (config, { signal }) => checkMongo(config['connection.uri'], signal, {}, nextTime),

  async *read(task) {
    const { config } = task;
    const sourcePartition = { database: config.database, collection: config.collection };
    await using mongo = await openMongo(config['connection.uri'], task.signal);
    await reportCollections(mongo, task);
    const recordOf = recordMaker(mongo, config);
    try {
      for await (const { events, offset } of changes(
        mongo,
        config,
        await task.offsetOf(sourcePartition),
      )) {
        if (events.length > 0) task.setProblem('missing', undefined);
        const records = events.flatMap((event) => {
          try {
            return recordOf(event) ?? [];
          } catch (error) {
            if (!(error instanceof DataError)) throw error;
            task.reject(sourcePartition, error);
            return [];
          }
        });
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

async function reportCollections({ client }: Mongo, { config, setProblem }: Task): Promise<void> {
  // These options need no right beyond that to read.
  const all = await client
    .db(config.database)
    .listCollections({}, { nameOnly: true, authorizedCollections: true })
    .toArray();
  const chosen = all.filter(({ name }) => name === (config.collection ?? name));
  const place = [config.database, config.collection].filter(Boolean).join('.');
  if (chosen.length === 0) setProblem('missing', `${place} does not exist, or may not be read`);
  for (const { name, type } of chosen)
    if (type === 'timeseries')
      setProblem(
        `series ${name}`,
        `${name} is left out, because a time series has no change stream`,
      );
}

function recordMaker(
  { driver }: Mongo,
  config: SourceConfig,
): (event: Buffer) => SourceRecord | undefined {
  const mode = config['output.json.mode'];
  const values = new BsonReader(driver.BSON, mode);
  // For MongoDB, 1.0 and 1 are the same ID, so they must be the same key.
  const keys = new BsonReader(driver.BSON, mode === 'relaxed' ? 'plain' : mode);
  const collectionByTopic = new Map<string, unknown>();
  return (bytes) => {
    const event = values.read(bytes);
    const { ns, fullDocument, operationType } = event;
    const value = config['publish.full.document.only'] ? (fullDocument ?? null) : event;
    if (operationType === 'invalidate' || (value === null && operationType !== 'delete'))
      return undefined;
    const collection: unknown = Object(ns).coll ?? config.collection;
    const topic = [config['topic.prefix'], config.database, collection]
      .filter(Boolean)
      .join('.')
      .replaceAll(/[^\w.-]/g, '_');
    const owner = collectionByTopic.get(topic) ?? collection;
    if (owner !== collection)
      throw new ConfigError(
        `the collections ${owner} and ${collection} would share the topic ${topic}. Give each a connector with its own collection and topic.prefix, or leave one out with pipeline`,
      );
    collectionByTopic.set(topic, collection);
    const key = keys.documentAt(bytes, 'documentKey');
    return { topic, key: key === undefined ? null : keys.read(key), value };
  };
}
