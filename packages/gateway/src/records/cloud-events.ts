/**
 * Turns CloudEvents that come over HTTP into records, each in the mode in which it came.
 *
 * Spec: CloudEvents 1.0 with its HTTP and Kafka protocol bindings, and its JSON format.
 */
import { Buffer, isUtf8 } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import { HttpError } from '@odradek/rest';
import { codes } from '../base/errors.ts';
import { JsonReader } from './json-reader.ts';
import type { Header } from './writer.ts';

export interface CloudEvent {
  readonly attributes: Readonly<Record<string, unknown>>;
  readonly value: Buffer | null;
  readonly headers: readonly Header[];
}

export const STRUCTURED_TYPE = 'application/cloudevents+json';
export const BATCH_TYPE = 'application/cloudevents-batch+json';
const PREFIX = 'ce-';
const required = ['specversion', 'id', 'source', 'type'];
const structuredHeaders = [
  { key: 'content-type', value: Buffer.from(`${STRUCTURED_TYPE}; charset=UTF-8`) },
];

/** `type` is the media type of the body, in lower case and without parameters. */
export function* cloudEventsIn(
  incoming: IncomingMessage,
  type: string,
  body: Buffer,
): Generator<CloudEvent, void> {
  if (!type.startsWith('application/cloudevents')) return yield binaryEvent(incoming, body);
  if (type !== STRUCTURED_TYPE && type !== BATCH_TYPE)
    throw new HttpError(
      415,
      `CloudEvents must be ${STRUCTURED_TYPE}, ${BATCH_TYPE}, or in binary mode, not ${type}.`,
    );
  const reader = JsonReader.ofBody(body);
  if (type === STRUCTURED_TYPE) yield structuredEvent(reader, 'The event');
  else {
    let index = 0;
    for (let more = reader.enterArray('A batch'); more; more = reader.hasMoreItems())
      yield structuredEvent(reader, `The event at index ${index++}`);
  }
  reader.expectEnd();
}

export function hasCloudEvents({ headers }: IncomingMessage, type: string): boolean {
  return (
    type.startsWith('application/cloudevents') ||
    required.some((name) => headers[PREFIX + name] !== undefined)
  );
}

function binaryEvent({ headers, headersDistinct }: IncomingMessage, body: Buffer): CloudEvent {
  const attributes: Record<string, string> = {};
  for (const [header, [text = '', ...others] = []] of Object.entries(headersDistinct)) {
    if (!header.startsWith(PREFIX)) continue;
    const name = header.slice(PREFIX.length);
    if (others.length > 0) throw invalid(`The header ${header} must come once.`);
    if (name === 'datacontenttype')
      throw invalid(`In binary mode, Content-Type takes the place of ${header}.`);
    attributes[name] = decoded(header, text);
  }
  checkRequired(attributes, (name) => `The event needs the header ${PREFIX}${name}.`);
  const mapped = Object.entries(attributes).map(([name, text]) => ({
    key: `ce_${name}`,
    value: Buffer.from(text),
  }));
  const type = headers['content-type'];
  if (type !== undefined) mapped.push({ key: 'content-type', value: Buffer.from(type, 'latin1') });
  return { attributes, value: body.length > 0 ? body : null, headers: mapped };
}

function structuredEvent(reader: JsonReader, what: string): CloudEvent {
  const value = reader.compact();
  const parsed: unknown = JSON.parse(value?.toString() ?? 'null');
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed))
    throw invalid(`${what} must be an object. A list of events needs the type ${BATCH_TYPE}.`);
  const { data, data_base64: encoded, ...attributes }: Record<string, unknown> = { ...parsed };
  checkRequired(attributes, (name) => `${what} needs the attribute ${name}, as a string.`);
  if ((data ?? null) !== null && (encoded ?? null) !== null)
    throw invalid(`${what} has both data and data_base64. Send one of them.`);
  return { attributes, value, headers: structuredHeaders };
}

function checkRequired(
  attributes: CloudEvent['attributes'],
  messageOf: (name: string) => string,
): void {
  const missing = required.find(
    (name) => typeof attributes[name] !== 'string' || !attributes[name],
  );
  if (missing !== undefined) throw invalid(messageOf(missing));
}

/** Node gives each byte of a header as one character. A lone percent sign stays, since many senders encode nothing. */
function decoded(header: string, text: string): string {
  const unquoted = /^"(.*)"$/.exec(text)?.[1]?.replaceAll(/\\(.)/g, '$1') ?? text;
  const bytes = Buffer.from(
    unquoted.replaceAll(/%([\da-f]{2})/gi, (_, hex: string) =>
      String.fromCharCode(Number.parseInt(hex, 16)),
    ),
    'latin1',
  );
  if (isUtf8(bytes)) return bytes.toString();
  throw invalid(`The header ${header} must be UTF-8, percent-encoded.`);
}

function invalid(message: string): HttpError {
  return new HttpError(codes.invalidPayload, message);
}
