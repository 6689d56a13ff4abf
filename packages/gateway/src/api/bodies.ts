/** Writes what a webhook or a device sends, as it is: a plain body as one record, or CloudEvents. */
import { Buffer } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import { HttpError, type Reply, text, texts } from '@odradek/rest';
import * as z from 'zod/mini';
import { demand, demandKeys } from '../access/tickets.ts';
import { codes } from '../base/errors.ts';
import { topicIn } from '../base/names.ts';
import { keyIn, type RequestKey } from '../idempotency/request-key.ts';
import {
  BATCH_TYPE,
  type CloudEvent,
  cloudEventsIn,
  hasCloudEvents,
  STRUCTURED_TYPE,
} from '../records/cloud-events.ts';
import type { Header, NewRecord } from '../records/writer.ts';
import { offsetsReply, offsetsResponse } from '../routing/offsets.ts';
import { between, type GatewayRoute, route } from '../routing/route.ts';
import { checkRecordCount, writeRecords } from '../routing/write.ts';

interface Query {
  readonly key: string | undefined;
  readonly key_attribute: string | undefined;
  readonly partition: number | undefined;
  readonly header: string[];
  readonly idempotency_header: string | undefined;
}

/** With a ticket, `authorization` even has the password of its issuer. */
const secretHeaders = ['authorization', 'proxy-authorization', 'cookie'];

export const bodyRoutes: readonly GatewayRoute[] = [
  route('POST /topics/:topic/record', {
    summary: 'Writes the body as one record, or each CloudEvent in it',
    query: {
      key: text,
      key_attribute: text,
      partition: between(0, 0x7fff_ffff),
      header: texts,
      idempotency_header: text,
      ticket: text,
    },
    body: z.unknown(),
    reads: 'bytes',
    bodyTypes: ['*/*', STRUCTURED_TYPE, BATCH_TYPE],
    response: z.object(offsetsResponse),
    checksTicket: true,
    async handle({ params, query, bytes, incoming }, context): Promise<Reply> {
      const topic = topicIn(params);
      demand(context.ticket, 'write', [topic]);
      const copied = query.header.flatMap((name) => headersNamed(incoming, name));
      const records: NewRecord[] = [];
      for (const { attributes, value, headers } of messagesIn(incoming, bytes, query)) {
        const key = keyOf(query, attributes);
        const { partition } = query;
        checkRecordCount(
          records.push({ topic, partition, key, value, headers: [...headers, ...copied] }),
        );
      }
      demandKeys(context.ticket, records, (key) => key.toString());
      const requestKey = requestKeyOf(incoming, query, records, copied.length);
      return offsetsReply(await writeRecords(context, records, requestKey), { needs: 'all' });
    },
  }),
];

function messagesIn(incoming: IncomingMessage, body: Buffer, query: Query): Iterable<CloudEvent> {
  const given = incoming.headers['content-type'];
  const type = given?.split(';', 1)[0]?.trim().toLowerCase() ?? '';
  if (hasCloudEvents(incoming, type)) return cloudEventsIn(incoming, type, body);
  if (type.startsWith('application/vnd.kafka.'))
    throw new HttpError(
      415,
      `This route would store the whole body as one record. Send ${type} to the path without /record.`,
    );
  if (query.key_attribute !== undefined)
    throw new HttpError(
      codes.invalidPayload,
      'key_attribute names an attribute of a CloudEvent, and this request has none. Use key.',
    );
  if (body.length === 0)
    throw new HttpError(
      codes.invalidPayload,
      'The body is empty, which could mean an empty value or a deletion. Send either as {"records": […]} to the path without /record.',
    );
  const headers = given === undefined ? [] : headersNamed(incoming, 'content-type');
  return [{ attributes: {}, value: body, headers }];
}

function keyOf({ key, key_attribute: name }: Query, attributes: CloudEvent['attributes']) {
  if (name === undefined) return key === undefined ? null : Buffer.from(key);
  if (key !== undefined)
    throw new HttpError(codes.badRequest, 'Give key or key_attribute, not both.');
  const value = attributes[name];
  if (typeof value === 'string' || Number.isSafeInteger(value)) return Buffer.from(`${value}`);
  throw new HttpError(
    codes.invalidPayload,
    `Each event needs the attribute ${name} as its key, as a string or an integer.`,
  );
}

function headersNamed({ headersDistinct }: IncomingMessage, name: string): Header[] {
  const key = publicName(name);
  return (headersDistinct[key] ?? []).map((each) => ({ key, value: Buffer.from(each, 'latin1') }));
}

function publicName(name: string): string {
  const lower = name.toLowerCase();
  if (!secretHeaders.includes(lower)) return lower;
  throw new HttpError(codes.badRequest, `The header ${name} has credentials. Name another one.`);
}

/** The copied headers are left out, since senders sign each attempt separately. */
function requestKeyOf(
  incoming: IncomingMessage,
  { idempotency_header: name }: Query,
  records: readonly NewRecord[],
  copiedCount: number,
): RequestKey | undefined {
  const key = keyIn(incoming, name === undefined ? undefined : publicName(name));
  if (key === undefined && name !== undefined)
    throw new HttpError(
      codes.badRequest,
      `The request lacks the header ${name}, which idempotency_header names.`,
    );
  if (key === undefined) return undefined;
  const contents = records.flatMap(({ key: recordKey, value, headers = [] }) => {
    const own = headers.slice(0, headers.length - copiedCount);
    // An attempt may have a trace of its own, and its headers in another order.
    const lines = own.flatMap((each) =>
      /^ce_trace(parent|state)$/.test(each.key) ? [] : `${each.key}=${each.value?.toString('hex')}`,
    );
    return [recordKey ?? '', value ?? '', lines.sort().join()];
  });
  return { key, contents };
}
