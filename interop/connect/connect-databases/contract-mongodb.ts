/** The contracts of the MongoDB connectors. The driver writes and reads, with the types of BSON. */
import { Decimal, isStruct } from '@odradek/connect';
import {
  type Place,
  type Row,
  sinkContract,
  sourceContract,
  startRelay,
} from '@odradek/connect/testing';
import { sinkNamed, sourceNamed, startConverters } from '@odradek/connectors/testing/contracts';
import { Decimal128, Double, type MongoClient } from 'mongodb';
import { scoreContract } from '../../harness/contracts.ts';
import type { Score } from '../../harness/suite.ts';

export async function checkMongodbContracts(
  score: Score,
  client: MongoClient,
  port: number,
): Promise<void> {
  using relay = await startRelay(port);
  await using registry = await startConverters();
  const database = client.db('contracts');
  const shared = {
    async prepare({ name }: Place) {
      await database.createCollection(name);
      const options = 'directConnection=true&serverSelectionTimeoutMS=3000';
      return {
        'connection.uri': `mongodb://127.0.0.1:${relay.port}/?${options}`,
        database: 'contracts',
        collection: name,
      };
    },
    replace: ({ name }: Place) => database.dropCollection(name),
    interrupt: relay.interrupt,
    describe: async () => (await database.collections()).map((each) => each.collectionName).sort(),
  };
  const source = sourceContract({
    ...shared,
    connector: sourceNamed('.MongoDbSourceConnector'),
    prepare: async (place) => ({
      ...(await shared.prepare(place)),
      'startup.mode': 'copy_existing',
    }),
    write: ({ name }, rows) =>
      database
        .collection(name)
        .insertMany(rows.map((row) => ({ id: row.id, [row.field]: bsonOf(row) }))),
    fieldsOf(value) {
      const { fullDocument } = Object(value);
      return isStruct(fullDocument) ? mapped(fullDocument, fromExtendedJson) : undefined;
    },
  });
  await scoreContract(score, 'mongodb source', source);
  const sink = sinkContract({
    ...shared,
    connector: sinkNamed('.MongoDbSinkConnector'),
    converters: registry.converters,
    read: ({ name }) =>
      database.collection(name).find({}, { useBigInt64: true, promoteBuffers: true }).toArray(),
  });
  await scoreContract(score, 'mongodb sink', sink);
}

function bsonOf({ type, value }: Row): unknown {
  if (value instanceof Decimal) return new Decimal128(String(value));
  return typeof value === 'number' && type.startsWith('float') ? new Double(value) : value;
}

function mapped(fields: object, convert: (value: unknown) => unknown) {
  return Object.fromEntries(Object.entries(fields).map(([name, each]) => [name, convert(each)]));
}

function fromExtendedJson(value: unknown): unknown {
  if (!isStruct(value)) return value;
  const { $date, $binary, $numberLong, $numberDouble, $numberDecimal } = Object(value);
  if ($date !== undefined) return new Date($date.$numberLong ? Number($date.$numberLong) : $date);
  if ($numberLong !== undefined) return BigInt($numberLong);
  return $binary?.base64 ?? $numberDouble ?? $numberDecimal ?? mapped(value, fromExtendedJson);
}
