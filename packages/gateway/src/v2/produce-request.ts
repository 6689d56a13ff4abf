/** Reads the body of a v2 produce request. Keys and values stay JSON text. */
import { HttpError, validated } from '@odradek/rest';
import * as z from 'zod/mini';
import { codes } from '../base/errors.ts';
import { partitionNumber } from '../base/names.ts';
import { base64Text, headerOf } from '../records/encoders.ts';
import { JsonReader, repeatedField } from '../records/json-reader.ts';
import { checkRecordCount } from '../routing/write.ts';
import { emptyRecord, type GivenRecord, readCompactRecords } from './compact-request.ts';

const IN_MILLISECONDS = 'expected milliseconds since 1970, and this looks like another unit';

const recordFields = {
  value: z.optional(z.unknown()),
  key: z.optional(z.unknown()),
  partition: z.nullish(partitionNumber),
  headers: z.nullish(z.array(z.strictObject({ key: z.string(), value: z.nullish(base64Text) }))),
  timestamp: z.nullish(z.int().check(z.gte(0), z.refine(isMilliseconds, IN_MILLISECONDS))),
};

const schemaFields = {
  key_schema: z.nullish(z.string()),
  key_schema_id: z.nullish(z.int32()),
  value_schema: z.nullish(z.string()),
  value_schema_id: z.nullish(z.int32()),
};

export const produceBody = z.strictObject({
  records: z.array(z.strictObject(recordFields)).check(z.minLength(1)),
  ...schemaFields,
});

const schemas = z.object(schemaFields);
const recordNames = Object.keys(recordFields) as (keyof typeof recordFields)[];
const bodyNames = ['records', ...Object.keys(schemaFields)];

export interface ProduceRequest {
  readonly records: GivenRecord[];
  readonly schemas: z.output<typeof schemas>;
  /** The index of the first record that lacks the field. */
  readonly firstWithoutValue: number | undefined;
}

export function readProduceRequest(bytes: Buffer, topic: string): ProduceRequest {
  const usual = readCompactRecords(bytes, topic);
  if (usual !== undefined) return { records: usual, firstWithoutValue: undefined, schemas: {} };
  const reader = JsonReader.ofBody(bytes);
  const records: GivenRecord[] = [];
  let given: Record<string, unknown> | undefined;
  let firstWithoutValue: number | undefined;
  for (let more = reader.enterObject('The body'); more; more = reader.hasMoreMembers()) {
    const name = reader.name(bodyNames, 'The body');
    if (name === 'records' ? records.length > 0 : given?.[name] !== undefined)
      throw repeatedField('The body', name);
    if (name !== 'records') (given ??= {})[name] = reader.parsed();
    else
      for (let more = reader.enterArray('records'); more; more = reader.hasMoreItems()) {
        const record = readRecord(reader, topic);
        if (record.value === undefined) firstWithoutValue ??= records.length;
        checkRecordCount(records.push(record));
      }
  }
  reader.expectEnd();
  if (records.length === 0)
    throw new HttpError(
      codes.invalidPayload,
      'The body has no records. Send {"records": [{"value": …}]}, or post a plain body to /topics/TOPIC/record.',
    );
  return {
    records,
    firstWithoutValue,
    schemas: given ? validated(schemas, given, codes.invalidPayload, 'body') : {},
  };
}

function readRecord(reader: JsonReader, topic: string): GivenRecord {
  const record = emptyRecord(topic);
  for (let more = reader.enterObject('A record'); more; more = reader.hasMoreMembers()) {
    const name = reader.name(recordNames, 'A record');
    if (record[name] !== undefined) throw repeatedField('A record', name);
    if (name === 'value') record.value = reader.compact();
    else if (name === 'key') record.key = reader.compact();
    else if (name === 'headers')
      record.headers = field(reader, recordFields.headers, name)?.map(({ key, value }) =>
        headerOf(key, value),
      );
    else record[name] = field(reader, recordFields[name], name) ?? undefined;
  }
  return record;
}

function field<Value>(reader: JsonReader, schema: z.core.$ZodType<Value>, name: string): Value {
  return validated(schema, reader.parsed(), codes.invalidPayload, name);
}

/** The present time in seconds would be stored as a day in 1970, and in microseconds as one in 50,000 years. */
function isMilliseconds(timestamp: number): boolean {
  return timestamp < 1e9 || (timestamp >= 1e10 && timestamp < 1e14);
}
