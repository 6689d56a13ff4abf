/** Reads the idempotency key of a request. Spec: draft-ietf-httpapi-idempotency-key-header. */
import type { IncomingMessage } from 'node:http';
import { HttpError } from '@odradek/rest';
import { codes } from '../base/errors.ts';

export interface RequestKey {
  readonly key: string;
  /** What a repeat must have too. Not the encoded records, since encrypted fields differ each time. */
  readonly contents: readonly (string | Uint8Array)[];
}

const HEADER = 'idempotency-key';
const KEY_LENGTH_MAX = 255;

/** `name` is in lower case. The draft puts a key in quotes, and most senders do not. */
export function keyIn(incoming: IncomingMessage, name = HEADER): string | undefined {
  if (incoming.headers[name] === undefined) return undefined;
  const [given = '', ...others] = incoming.headersDistinct[name] ?? [];
  const key = /^"(.*)"$/.exec(given)?.[1]?.replaceAll(/\\(["\\])/g, '$1') ?? given;
  if (others.length === 0 && key.length > 0 && key.length <= KEY_LENGTH_MAX) return key;
  throw new HttpError(
    codes.badRequest,
    `The header ${name} must come once, with 1 to ${KEY_LENGTH_MAX} characters, such as a UUID.`,
  );
}

/** For a route whose records follow from the body and its type. */
export function requestKeyOf(incoming: IncomingMessage, body: Buffer): RequestKey | undefined {
  const key = keyIn(incoming);
  if (key === undefined) return undefined;
  const [type = ''] = (incoming.headers['content-type'] ?? '').split(';', 1);
  return { key, contents: [type, body] };
}
