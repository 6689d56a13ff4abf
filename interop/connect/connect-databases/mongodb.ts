import assert from 'node:assert/strict';
import { parseJson, schemas, toJsonText } from '@odradek/connect';
import { eventually } from '@odradek/world/testing';
import {
  Binary,
  BSON,
  BSONRegExp,
  Decimal128,
  Double,
  Long,
  MinKey,
  MongoClient,
  ObjectId,
  Timestamp,
} from 'mongodb';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { fromCondaForge, startProcess } from '../../harness/programs/servers.ts';
import type { Score } from '../../harness/suite.ts';
import type { Checks } from './checks.ts';
import { checkMongodbContracts } from './contract-mongodb.ts';
import { survivesEarlyCrash } from './early-crash.ts';
import { example, fields, openSink, openSource } from './examples.ts';

export async function checkMongodb(score: Score): Promise<void> {
  const folder = temporaryFolder('mongodb');
  const port = await freePort();
  const command = [
    await fromCondaForge('mongod'),
    '--dbpath',
    folder,
    ...`--port ${port} --bind_ip 127.0.0.1 --nounixsocket --replSet one`.split(' '),
  ];
  await using client = new MongoClient(`mongodb://127.0.0.1:${port}`, {
    directConnection: true,
  });
  await using server = await startProcess(command, folder, () => client.connect());
  await client
    .db('admin')
    .command({ replSetInitiate: { _id: 'one', members: [{ _id: 0, host: `127.0.0.1:${port}` }] } });
  const orders = client.db('shop').collection('orders');
  await eventually(() => orders.createIndex({ n: 1 }, { unique: true }));
  const _id = new ObjectId();
  const document = {
    _id: { $oid: String(_id) },
    n: 2n ** 60n + 1n,
    at: { $date: '2024-02-29T00:00:00Z' },
  };

  await score.check('mongodb: a replaced collection and a changed scope show', () =>
    checkReplacement(client, port),
  );
  await score.check('mongodb: the sink replaces, deletes and rejects', async () => {
    await using sink = await openSink({
      ...example('mongodb', 1, port),
      'errors.tolerance': 'all',
    });
    await sink.write([
      { key: 1, value: '{"n":1}' },
      { key: 2, value: { n: 1 } },
      { key: { _id: document._id }, value: document },
      { key: 1 },
      { key: 3, value: 7 },
      { key: { _id: { $ne: 1 } } },
    ]);
    assert.deepEqual(await orders.find({}, { useBigInt64: true }).toArray(), [
      { _id, n: document.n, at: new Date('2024-02-29') },
    ]);
    assert.deepEqual(
      sink.rejected.map(({ record }) => record.key),
      [3, { _id: { $ne: 1 } }, 2],
    );
  });
  await score.check(
    'mongodb: the source copies, and resumes after a killed server and a drop',
    async () => {
      await using source = await openSource(example('mongodb', 0, port));
      assert.deepEqual(fields(await source.take(1), 'fullDocument'), [document]);
      await orders.updateOne({ _id }, { $set: { n: -document.n } });
      assert.deepEqual(fields(await source.take(1), 'fullDocument'), [
        { ...document, n: -document.n },
      ]);
      source.commit();
      await server.crash();
      await eventually(() => orders.deleteOne({ _id }));
      await orders.drop();
      await orders.insertOne({ n: 6 });
      await source.restart();
      assert.deepEqual(fields(await source.take(3), 'operationType'), ['delete', 'drop', 'insert']);
    },
  );
  for (const [name, check] of Object.entries(moreChecks))
    await score.check(`mongodb: ${name}`, () => check({ client, port }));
  await checkMongodbContracts(score, client, port);
}

/** Relaxed JSON has no way to say that a small number is a long. */
const edgeValues = (mode: string) => ({
  _id: 1,
  doubles: [10, -0, 1e20, 1e300, 2 ** 53, 0.1, Number.NaN, -Infinity].map(
    (each) => new Double(each),
  ),
  longs: [Long.MAX_VALUE, Long.fromNumber(mode === 'canonical' ? 5 : 2 ** 40)],
  decimal: Decimal128.fromString('1.10'),
  dates: [new Date(-1), new Date(1001), new Date(8.64e15)],
  file: { $ref: 'fs.files', $id: new Double(1), $db: 'other' },
  beside: { $date: '2024-02-29T00:00:00Z', more: 1 },
  schema: { $schema: 'x', long: Long.MAX_VALUE },
  others: [
    new Binary(Buffer.of(255), 128),
    new BSONRegExp('a', 'ix'),
    new MinKey(),
    new Timestamp(2n ** 63n),
    null,
    true,
    'ü\0',
  ],
});

const moreChecks: Checks<{ client: MongoClient; port: number }> = {
  'a crash just after a start at the latest change loses no delete': ({ client, port }) =>
    checkEarlyCrash(client, port, 'latest'),

  'a crash just after the first copy loses no delete': ({ client, port }) =>
    checkEarlyCrash(client, port, 'copy_existing'),

  async 'a crash after the first document of the first copy loses no delete'({ client, port }) {
    const scope = { database: 'early', collection: 'document' };
    const collection = client.db(scope.database).collection(scope.collection);
    await collection.insertMany([{ n: 1 }, { n: 2 }]);
    await using source = await openSource({ ...example('mongodb', 0, port), ...scope });
    await source.take(1);
    await collection.deleteOne({ n: 1 });
    source.commit();
    await source.restart();
    assert.deepEqual(fields(await source.take(2), 'operationType'), ['insert', 'delete']);
  },

  async 'the sink keeps a value that an update has left out'({ client, port }) {
    await using sink = await openSink({ ...example('mongodb', 1, port), collection: 'notes' });
    await sink.write([
      { key: 1, value: { text: 'long', n: 1, gone: true } },
      { key: 1, value: { text: '__debezium_unavailable_value', n: '$text' } },
    ]);
    assert.deepEqual(await client.db('shop').collection('notes').find().toArray(), [
      { _id: 1, text: 'long', n: '$text' },
    ]);
  },
  async 'a copy through JSON has the same bytes'({ client, port }) {
    for (const mode of ['relaxed', 'canonical']) {
      const database = client.db(mode);
      await database.collection<{ _id: number }>('orders').insertOne(edgeValues(mode));
      await using source = await openSource({
        ...example('mongodb', 0, port),
        database: mode,
        'output.json.mode': mode,
        'publish.full.document.only': 'true',
      });
      await using sink = await openSink({
        ...example('mongodb', 1, port),
        database: mode,
        collection: 'copy',
      });
      const [{ key, value } = assert.fail()] = await source.take(1);
      await sink.write([{ key: parseJson(toJsonText(key)), value: parseJson(toJsonText(value)) }]);
      const copy = await database.collection('copy').findOne({}, { raw: true });
      assert.deepEqual(copy, Buffer.from(BSON.serialize(edgeValues(mode))));
    }
  },

  async 'a schema gives the types, and a whole key the ID'({ client, port }) {
    await using sink = await openSink({
      ...example('mongodb', 1, port),
      collection: 'typed',
      'document.id': 'whole-key',
      'errors.tolerance': 'all',
    });
    const valueSchema = schemas.struct({ price: schemas.float64, count: schemas.int64 });
    await sink.write([
      ...['A', 'B'].map((tenant) => ({
        key: { tenant, _id: 1 },
        value: { price: 10, count: 5 },
        valueSchema,
      })),
      ...[{ $date: 'soon' }, { $numberInt: '3000000000' }].map((wrong) => ({
        key: 1,
        value: { wrong },
      })),
    ]);
    const typed = { price: { $type: 'double' }, count: { $type: 'long' } } as const;
    assert.deepEqual(
      [await client.db('shop').collection('typed').countDocuments(typed), sink.rejected.length],
      [2, 2],
    );
  },

  async 'a filter does not hide the end of a dropped collection'({ client, port }) {
    const orders = client.db('filtered').collection('orders');
    await using source = await openSource({
      ...example('mongodb', 0, port),
      database: 'filtered',
      pipeline: '[{"$match":{"operationType":"insert"}}]',
    });
    await eventually(() => {
      source.commit();
      assert.ok(source.offsets.some(({ partition }) => 'collection' in partition));
    });
    assert.match(
      source.problems.get('source.nothing-to-read') ?? '',
      /filtered.orders does not exist/,
    );
    for (const n of [1, 2, 3]) {
      await orders.insertOne({ n });
      await orders.drop();
      assert.partialDeepStrictEqual(fields(await source.take(1), 'fullDocument'), [{ n }]);
    }
    assert.deepEqual([...source.problems.keys()], ['mongodb.collection-changed orders']);
  },

  async 'a time series shows in the status, and collections do not share a topic'({
    client,
    port,
  }) {
    const database = client.db('names');
    await database.createCollection('series', { timeseries: { timeField: 'at' } });
    for (const name of ['订单', '用户']) await database.collection(name).insertOne({});
    const { collection: _, ...all } = example('mongodb', 0, port);
    await using source = await openSource({ ...all, database: 'names' });
    await assert.rejects(source.take(2), /would share the topic names.__/);
    assert.match([...source.problems.values()].join(), /series is left out/);
  },
};

async function checkReplacement(client: MongoClient, port: number): Promise<void> {
  const database = client.db('swaps');
  const fill = (name: string) => database.collection(name).insertOne({ name });
  await fill('live');
  const own = { ...example('mongodb', 0, port), database: 'swaps', collection: 'live' };
  await using source = await openSource(own);
  const shows = (pattern: RegExp) =>
    eventually(async () => {
      await source.takeUpTo(1, { timeoutMs: 20 });
      assert.match([...source.problems.values()].join(), pattern);
    });
  await source.take(1);
  await fill('next');
  await database.renameCollection('next', 'live', { dropTarget: true });
  await shows(/live was dropped, renamed or replaced/);
  source.commit();
  await source.restart({ collection: 'other' });
  await shows(/the setting collection has changed/);
}

async function checkEarlyCrash(client: MongoClient, port: number, mode: string): Promise<void> {
  const collection = client.db('early').collection(mode);
  await collection.insertOne({ isFirst: true });
  await survivesEarlyCrash({
    config: {
      ...example('mongodb', 0, port),
      database: 'early',
      collection: mode,
      'startup.mode': mode,
    },
    topic: `early.${mode}`,
    add: () => collection.insertOne({}),
    whileDown: () => collection.deleteOne({ isFirst: true }),
    expected: /"operationType":"delete"/,
  });
}
