import {
  type ConfigOf,
  DataError,
  isNull,
  isStruct,
  parseJson,
  type SinkRecord,
  setting,
  sinkConnector,
  wrongType,
} from '@odradek/connect';
import { UNCHANGED } from '@odradek/records/change-events';
import type { AnyBulkWriteOperation, Document } from 'mongodb';
import { convertEach, originId } from '../tasks/each-record.ts';
import { type Bson, checkMongo, mongoUri, openMongo } from './connection.ts';
import { toBson } from './to-bson.ts';

const DOCUMENT_BYTES_MAX = 16_000_000;
/** The server's codes for a bad value, field name or ID, a failed validation and a duplicate key. */
const refusals = new Set([2, 52, 53, 66, 121, 11_000]);

const settings = {
  'connection.uri': mongoUri,
  database: setting.string('The name of the database.'),
  collection: setting.string('The name of the collection to write to.', '${topic}'),
  'document.id': setting.oneOf(
    'key',
    'whole-key',
    'value',
    'offset',
  )(
    "Where a document's `_id` comes from. `key` uses the record key or its field `_id`, `whole-key` uses the key with all its fields, `value` uses the field `_id` of the record value, and `offset` uses `TOPIC+PARTITION+OFFSET`.",
    'key',
  ),
  'delete.on.null.values': setting.boolean(
    'Whether a tombstone deletes its document, or is skipped.',
    false,
  ),
};

export const mongoSink = sinkConnector({
  name: 'odradek.MongoDbSinkConnector',
  summary: 'Replaces and deletes documents in MongoDB.',
  settings,

  otherSettings: [],
  validate(config, { signal }) {
    const lacksKey = config['delete.on.null.values'] && !config['document.id'].endsWith('key');
    const faults = lacksKey
      ? { 'document.id': 'delete.on.null.values needs document.id=key or whole-key' }
      : {};
    return checkMongo(config['connection.uri'], signal, faults);
  },

  async open(task) {
    const { config } = task;
    const mongo = await openMongo(config['connection.uri'], task.signal);
    const { BSON, MongoBulkWriteError } = mongo.driver;
    const writeTo = async (name: string, records: readonly SinkRecord[]): Promise<void> => {
      const collection = mongo.client.db(config.database).collection(name);
      const pending = convertEach(task, records, (record) => ({
        record,
        operation: operationOf(record, config, BSON),
      }));
      while (pending.length > 0) {
        try {
          await collection.bulkWrite(pending.map(({ operation }) => operation));
          return;
        } catch (error) {
          // An ordered write stops at its first error.
          const [refusal] = error instanceof MongoBulkWriteError ? [error.writeErrors].flat() : [];
          if (refusal === undefined || !refusals.has(refusal.code)) throw error;
          const refused = pending.splice(0, refusal.index + 1).at(-1);
          if (refused !== undefined)
            task.reject(
              refused.record,
              new DataError(`${name} refuses a document: ${refusal.errmsg}`),
            );
        }
      }
    };
    let watchesKeys = config['document.id'] === 'key';
    return {
      isKeyedByOffset: config['document.id'] === 'offset',
      replacesByKey: config['document.id'] !== 'offset',
      // Not the hosts, which change with the members of a replica set.
      destination: `${config.database}.${config.collection}`,
      async write(records) {
        if (watchesKeys && records.some(({ key }) => hasMoreThanId(key))) {
          watchesKeys = false;
          task.log.warn(
            'a key has more fields than _id, which alone names the document. Unless _id is unique by itself, set document.id=whole-key',
          );
        }
        const kept = records.filter(
          ({ value }) => config['delete.on.null.values'] || !isNull(value),
        );
        for (const [name, own] of Map.groupBy(kept, ({ topic }) =>
          config.collection.replaceAll('${topic}', () => topic),
        ))
          await writeTo(name, own);
      },
      close: async () => mongo[Symbol.asyncDispose](),
    };
  },
});

function operationOf(
  record: SinkRecord,
  { 'document.id': place }: ConfigOf<typeof settings>,
  bson: Bson,
): AnyBulkWriteOperation {
  try {
    const value = toBson(
      typeof record.value === 'string' ? parseJson(record.value) : (record.value ?? {}),
      typeof record.value === 'string' ? undefined : record.valueSchema,
      bson,
    );
    if (!isStruct(value)) throw wrongType('a struct', value);
    const _id =
      place === 'value'
        ? value['_id']
        : place === 'offset'
          ? originId(record)
          : idOf(toBson(record.key, undefined, bson), place);
    if (isNull(_id)) throw new DataError(`the ${place} has no ID; see document.id`);
    // An ID such as `{ $ne: 1 }` would be a query.
    if ((hasOperator(_id) && !isReference(_id)) || hasOperator(value))
      throw new DataError('a field begins with $');
    const filter: Document = { _id: { $eq: _id } };
    const replacement = { ...value, _id };
    if (bson.serialize(replacement).length > DOCUMENT_BYTES_MAX)
      throw new DataError('it is larger than 16 MB');
    if (isNull(record.value)) return { deleteOne: { filter } };
    if (!Object.values(value).includes(UNCHANGED))
      return { replaceOne: { filter, replacement, upsert: true } };
    const kept = Object.keys(value)
      .filter((name) => value[name] === UNCHANGED)
      .map((k) => ({
        k: { $literal: k },
        v: { $ifNull: [{ $getField: { $literal: k } }, UNCHANGED] },
      }));
    const merged = { $mergeObjects: [{ $literal: replacement }, { $arrayToObject: [kept] }] };
    return { updateOne: { filter, update: [{ $replaceWith: merged }], upsert: true } };
  } catch (cause) {
    throw new DataError(
      `the record cannot be a document: ${cause instanceof Error ? cause.message : cause}`,
      { cause },
    );
  }
}

function hasOperator(value: unknown): boolean {
  return isStruct(value) && Object.keys(value).some((name) => name.startsWith('$'));
}

function isReference(value: unknown): boolean {
  return isStruct(value) && /^\$ref,\$id(,|$)/.test(Object.keys(value).join());
}

function hasMoreThanId(key: unknown): boolean {
  return isStruct(key) && '_id' in key && Object.keys(key).length > 1;
}

/** A struct with one field stands for that field. The keys of a sharded collection have more than `_id`. */
function idOf(key: unknown, place: 'key' | 'whole-key'): unknown {
  if (!isStruct(key)) return key;
  const parts = Object.values(key);
  if (parts.length === 1) return parts[0];
  return place === 'key' ? (key['_id'] ?? key) : key;
}
