/** The events of a change stream as BSON, after the existing documents if those are wanted. */
import { ConfigError, isStruct, type Position, type SourceTask } from '@odradek/connect';
import type { Document } from 'mongodb';
import { notAnswering } from '../tasks/problems.ts';
import type { Mongo } from './connection.ts';
import type { SourceConfig } from './source-settings.ts';
import { toBson } from './to-bson.ts';

/** The driver leaves only the items of an array as bytes, and it needs to read `_id` for resuming. */
const wrap = { $replaceWith: { _id: '$_id', rawEvent: ['$$ROOT'] } };
/** Not for the whole client, whose monitor throws an uncaught error when it gets a `bigint`. */
const readOptions = { fieldsAsRaw: { rawEvent: true }, useBigInt64: true, bsonRegExp: true };

const SILENCE_MS_MAX = 30_000;
const SILENCE = `MongoDB has not responded for ${SILENCE_MS_MAX / 1000} s`;

interface Batch {
  readonly events: readonly Buffer[];
  readonly offset: Position;
  /** Of its stream, whose collection or database is gone. */
  readonly isLast?: boolean;
}

export async function* changes(
  mongo: Mongo,
  { config, setProblem, signal }: SourceTask<SourceConfig>,
  stored: Position | undefined,
): AsyncGenerator<Batch> {
  const { Timestamp, BSON } = mongo.driver;
  const database = mongo.client.db(config.database);
  const stages = config.pipeline.map((stage) => toBson(stage, undefined, BSON) as Document);
  // The server takes this stage only as the last one.
  if (!stages.some((stage) => '$changeStreamSplitLargeEvent' in stage)) stages.push(wrap);
  const bytesOf = (event: Document): Buffer =>
    event['rawEvent']?.[0] ?? Buffer.from(BSON.serialize(event));
  const { copying, ...start }: Position = stored ?? {
    time: await nextTime(mongo),
    copying: config['startup.mode'] === 'copy_existing',
  };
  if (copying) {
    const unfinished = { ...start, copying };
    // The time is stored before the first document, so that a crash cannot skip that document's deletion.
    yield { events: [], offset: unfinished };
    for await (const events of existing(mongo, config, stages))
      yield { events: events.map(bytesOf), offset: unfinished };
  }
  let offset: Position = start;
  yield { events: [], offset };
  const watched = config.collection === null ? database : database.collection(config.collection);
  for (;;) {
    await using stream = watched.watch(stages, {
      ...readOptions,
      fullDocument: 'updateLookup',
      batchSize: config['batch.size'],
      ...('token' in offset
        ? { startAfter: { _data: offset['token'] } }
        : { startAtOperationTime: new Timestamp(BigInt(String(offset['time']))) }),
    });
    // A drop or a rename closes the stream. The pipeline may hide the event that says so.
    do {
      const events: Document[] = [];
      {
        // A server answers each second, also without events.
        using _timer = setTimeout(setProblem, SILENCE_MS_MAX, notAnswering(), SILENCE);
        do {
          const event = await stream.tryNext();
          if (event !== null) events.push(event);
        } while (stream.bufferedCount() > 0);
      }
      setProblem(notAnswering(), undefined);
      const token: unknown = stream.resumeToken ?? events.at(-1)?.['_id'];
      if (isStruct(token)) offset = { token: String(token['_data']) };
      yield { events: events.map(bytesOf), offset, isLast: stream.closed && !signal.aborted };
    } while (!stream.closed);
  }
}

export async function nextTime({ client }: Mongo): Promise<string> {
  const { operationTime } = await client.db().command({ hello: 1 });
  if (operationTime === undefined)
    throw new ConfigError(
      'change streams need a replica set: start mongod with --replSet, and run rs.initiate()',
    );
  return String(operationTime.toBigInt() + 1n);
}

async function* existing(
  { client }: Mongo,
  config: SourceConfig,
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
      ...readOptions,
      batchSize: config['batch.size'],
    });
    while (await cursor.hasNext()) yield cursor.readBufferedDocuments();
  }
}
