/** One record of the v3 API: how it is read, turned into bytes, and answered. */
import type { RecordPart } from '@odradek/client';
import { HttpError, validated } from '@odradek/rest';
import * as z from 'zod/mini';
import type { Session } from '../access/session.ts';
import { codes } from '../base/errors.ts';
import { partitionNumber } from '../base/names.ts';
import { base64Text, fromBase64, fromString, headerOf } from '../records/encoders.ts';
import { type JsonReader, repeatedField } from '../records/json-reader.ts';
import type { NewRecord } from '../records/writer.ts';

const schemaTypes = { AVRO: 'AVRO', JSONSCHEMA: 'JSON', PROTOBUF: 'PROTOBUF' } as const;

const partFields = {
  type: z.nullish(z.enum(['BINARY', 'JSON', 'STRING', 'AVRO', 'JSONSCHEMA', 'PROTOBUF'])),
  subject: z.nullish(z.string()),
  subject_name_strategy: z.nullish(z.enum(['TOPIC_NAME', 'RECORD_NAME', 'TOPIC_RECORD_NAME'])),
  schema_id: z.nullish(z.int32()),
  schema_version: z.nullish(z.int32()),
  schema: z.nullish(z.string()),
};
const envelopeFields = {
  partition_id: z.nullish(partitionNumber),
  headers: z.nullish(z.array(z.strictObject({ name: z.string(), value: z.nullish(base64Text) }))),
  timestamp: z.nullish(z.iso.datetime({ offset: true })),
  /** Names the entry of a batch. */
  id: z.optional(z.string()),
};
const partSettings = z.object(partFields);
const envelope = z.object(envelopeFields);
const partBody = z.nullish(z.strictObject({ ...partFields, data: z.optional(z.unknown()) }));

export const recordBody = z.strictObject({ ...envelopeFields, key: partBody, value: partBody });

const partNames = ['data', ...Object.keys(partFields)];
const recordNames = ['value', 'key', ...Object.keys(envelopeFields)];

/** With `data` as JSON text. */
type Part = Record<string, unknown> & { data?: Buffer | null };

/** Not validated yet, so that a mistake in one record of a batch fails only that one. */
export type GivenRecord = Record<string, unknown> & { key?: Part | null; value?: Part | null };

interface Encoded {
  readonly record: NewRecord;
  /** For the response. */
  readonly parts: Readonly<Record<RecordPart['part'], object | undefined>>;
}

export function readRecord(reader: JsonReader): GivenRecord {
  const given: GivenRecord = {};
  for (let more = reader.enterObject('A record'); more; more = reader.hasMoreMembers()) {
    const name = reader.name(recordNames, 'A record');
    if (name in given) throw repeatedField('A record', name);
    given[name] = name === 'key' || name === 'value' ? readPart(reader, name) : reader.parsed();
  }
  return given;
}

export async function encodeRecord(
  session: Session,
  topic: string,
  given: GivenRecord,
): Promise<Encoded> {
  const { partition_id, headers, timestamp } = validated(envelope, given, 400, 'record');
  const key = await encodePart(session, { topic, part: 'key' }, given.key);
  const value = await encodePart(session, { topic, part: 'value' }, given.value);
  const record = {
    topic,
    partition: partition_id ?? undefined,
    key: key?.bytes ?? null,
    value: value?.bytes ?? null,
    headers: headers?.map((header) => headerOf(header.name, header.value)),
    timestamp: timestamp ? Date.parse(timestamp) : undefined,
  };
  return { record, parts: { key: key?.shown, value: value?.shown } };
}

function readPart(reader: JsonReader, what: string): Part | null {
  if (reader.skipsNull()) return null;
  const part: Part = {};
  for (let more = reader.enterObject(what); more; more = reader.hasMoreMembers()) {
    const name = reader.name(partNames, what);
    if (name in part) throw repeatedField(what, name);
    part[name] = name === 'data' ? reader.compact() : reader.parsed();
  }
  return part;
}

async function encodePart(
  session: Session,
  where: RecordPart,
  given: Part | null | undefined,
): Promise<{ readonly bytes: Buffer; readonly shown: object } | undefined> {
  if (!given) return undefined;
  const { type, schema, ...settings } = validated(partSettings, given, 400, where.part);
  const { data } = given;
  const what = `${where.part}.data`;
  if (!data) return undefined;
  if (type === 'JSON' || type === 'STRING' || type === 'BINARY') {
    if (schema || Object.values(settings).some((each) => each !== null))
      throw new HttpError(codes.badRequest, `A ${where.part} of the type ${type} has no schema.`);
    const bytes =
      type === 'JSON' ? data : (type === 'STRING' ? fromString : fromBase64)(data, what);
    return { bytes, shown: { type, size: bytes.length } };
  }
  if (schema && !type)
    throw new HttpError(codes.badRequest, `A ${where.part} with a schema needs a type.`);
  const writer = await session.schemas.of({
    ...where,
    type: type ? schemaTypes[type] : undefined,
    schema: schema ?? undefined,
    id: settings.schema_id ?? undefined,
    version: settings.schema_version ?? undefined,
    subject: settings.subject ?? undefined,
    strategy: settings.subject_name_strategy ?? undefined,
  });
  const bytes = await writer.encode(data, what);
  const shown = {
    type: writer.type === 'JSON' ? 'JSONSCHEMA' : writer.type,
    subject: writer.subject,
    schema_id: writer.id,
    schema_version: writer.version,
    size: bytes.length,
  };
  return { bytes, shown };
}
