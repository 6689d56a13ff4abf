/** Producing in the v2 API. */
import { HttpError, type Reply, type RouteRequest, text } from '@odradek/rest';
import * as z from 'zod/mini';
import { demand, demandKeys } from '../access/tickets.ts';
import { codes } from '../base/errors.ts';
import { partitionIn, topicIn } from '../base/names.ts';
import { formatsIn, mediaTypes, schemaTypes, type V2Format } from '../consumers/formats.ts';
import { requestKeyOf } from '../idempotency/request-key.ts';
import { keyTextOf } from '../records/decoders.ts';
import { fromBase64, fromString, unquoted } from '../records/encoders.ts';
import { offsetsReply, offsetsResponse } from '../routing/offsets.ts';
import { type Context, type GatewayRoute, route } from '../routing/route.ts';
import { writeRecords } from '../routing/write.ts';
import { type ProduceRequest, produceBody, readProduceRequest } from './produce-request.ts';

type Request = Pick<RouteRequest, 'bytes' | 'incoming'>;
type SchemaIds = Readonly<Record<'key' | 'value', number | null>>;

const parts = ['key', 'value'] as const;
const noSchemas: SchemaIds = { key: null, value: null };
type Part = (typeof parts)[number];

const nullableNumber = z.nullable(z.int());

const definition = {
  query: { ticket: text },
  body: produceBody,
  reads: 'bytes',
  bodyTypes: ['application/json', ...mediaTypes],
  response: z.object({
    ...offsetsResponse,
    key_schema_id: nullableNumber,
    value_schema_id: nullableNumber,
  }),
  checksTicket: true,
} as const;

export const produceRoutes: readonly GatewayRoute[] = [
  route('POST /topics/:topic', {
    summary: 'Writes records, and tells the offset or error of each',
    ...definition,
    handle: (request, context) => produce(request, context, topicIn(request.params), undefined),
  }),
  route('POST /topics/:topic/partitions/:partition', {
    summary: 'Writes records to one partition',
    ...definition,
    handle: (request, context) =>
      produce(request, context, topicIn(request.params), partitionIn(request.params)),
  }),
];

async function produce(
  { bytes, incoming }: Request,
  context: Context,
  topic: string,
  partition: number | undefined,
): Promise<Reply> {
  const { ticket } = context;
  demand(ticket, 'write', [topic]);
  const format = formatOf(incoming.headers['content-type']);
  const requestKey = requestKeyOf(incoming, bytes);
  const isPlain = isPlainJson(incoming.headers['content-type']);
  const request = readProduceRequest(bytes, topic);
  const { records } = request;
  checkIntent(request, isPlain ? 'plain' : format);
  const withSchemas = parts.filter((part) =>
    isPlain ? namesSchema(request, part) : format in schemaTypes,
  );
  if (partition !== undefined) putInto(partition, request);
  if (ticket !== undefined) checkTicket(context, format, request, withSchemas);
  if (isPlain && !withSchemas.includes('key'))
    for (const record of records) record.key &&= unquoted(record.key);
  const ids = await encode(
    context,
    topic,
    format,
    request,
    format === 'json' ? withSchemas : parts,
  );
  return offsetsReply(await writeRecords(context, records, requestKey), {
    // Under a key, the whole request is to be repeated, and not its failed records.
    needs: requestKey === undefined ? 'any' : 'all',
    more: `,"key_schema_id":${ids.key},"value_schema_id":${ids.value}`,
  });
}

/** Refuses a request that would store something other than it may mean. */
function checkIntent(request: ProduceRequest, format: V2Format | 'plain'): void {
  // Confluent's clients leave out the value to delete a key. `JSON.stringify` leaves out one that is undefined.
  if (format === 'plain' && request.firstWithoutValue !== undefined)
    throw new HttpError(
      codes.invalidPayload,
      `records.${request.firstWithoutValue} has no value. To delete its key, send "value": null.`,
    );
  if (format === 'plain' || format in schemaTypes) return;
  if (parts.some((part) => namesSchema(request, part)))
    throw new HttpError(
      codes.invalidPayload,
      `The request names a schema, which the format ${format} does not use. Leave it out, or send the Content-Type application/json.`,
    );
}

function putInto(partition: number, { records }: ProduceRequest): void {
  for (const [index, record] of records.entries())
    if ((record.partition ??= partition) !== partition)
      throw new HttpError(
        codes.invalidPayload,
        `records.${index} names the partition ${record.partition}, and the path ${partition}. Leave out one of them.`,
      );
}

/** What a page or a device sends. Its keys lose their quotes, to equal those that other producers write. */
function isPlainJson(contentType = ''): boolean {
  return contentType.startsWith('application/json');
}

function namesSchema({ schemas }: ProduceRequest, part: Part): boolean {
  // Names that are put together would be looked up in the runtime's table for each request.
  const named =
    part === 'key'
      ? (schemas.key_schema ?? schemas.key_schema_id)
      : (schemas.value_schema ?? schemas.value_schema_id);
  return named !== undefined && named !== null;
}

function formatOf(contentType: string | undefined): V2Format {
  const [format] = isPlainJson(contentType) ? ['json' as const] : formatsIn(contentType);
  if (format !== undefined) return format;
  throw new HttpError(
    415,
    `The Content-Type must be application/json, or one of ${mediaTypes.join(', ')}. For any other body, and for CloudEvents, post to /topics/TOPIC/record.`,
  );
}

function checkTicket(
  { ticket }: Context,
  format: V2Format,
  { records }: ProduceRequest,
  withSchemas: readonly Part[],
): void {
  // A schema in the request would be registered with the issuer's rights.
  if (format in schemaTypes)
    throw new HttpError(codes.forbidden, `A ticket does not allow the format ${format}.`);
  if (withSchemas.length > 0)
    throw new HttpError(codes.forbidden, 'A ticket does not allow schemas.');
  demandKeys(ticket, records, (key) =>
    format === 'binary' ? undefined : keyTextOf(key.toString()),
  );
}

/** Replaces the JSON of keys and values by their bytes. If one is wrong, nothing is written. */
async function encode(
  { session }: Context,
  topic: string,
  format: V2Format,
  { records, schemas }: ProduceRequest,
  encoded: readonly Part[],
): Promise<SchemaIds> {
  const ids = { ...noSchemas };
  for (const part of encoded) {
    let bytesOf: (json: Buffer, what: string) => Buffer | Promise<Buffer>;
    if (format === 'binary' || format === 'text')
      bytesOf = format === 'binary' ? fromBase64 : fromString;
    else {
      const schema = schemas[`${part}_schema`] ?? undefined;
      const id = schemas[`${part}_schema_id`] ?? undefined;
      if ((schema ?? id) === undefined) bytesOf = () => refuseWithoutSchema(part);
      else {
        // Plain JSON is the form that cursors and events have, so what they give can be written back.
        const form = format === 'json' ? { isPlainJson: true } : { type: schemaTypes[format] };
        const writer = await session.schemas.of({ topic, part, ...form, schema, id });
        ids[part] = writer.id;
        bytesOf = writer.encode;
      }
    }
    for (const [index, record] of records.entries()) {
      const json = record[part];
      const bytes = json && bytesOf(json, `records.${index}.${part}`);
      record[part] = bytes instanceof Promise ? await bytes : bytes;
    }
  }
  return ids;
}

function refuseWithoutSchema(part: 'key' | 'value'): never {
  throw new HttpError(
    codes[`${part}SchemaMissing`],
    `The records have ${part}s, so the request needs ${part}_schema or ${part}_schema_id.`,
  );
}
