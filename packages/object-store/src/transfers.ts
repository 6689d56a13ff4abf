/** What the stores behind HTTP have in common. */
import { createHash } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ByteRange } from '@odradek/world';
import type { HttpResponse } from '@odradek/world/node/http';

export const limits = {
  retries: 3,
  backoffMs: 100,
  timeoutMs: 120_000,
  bytesMax: 2_147_483_647,
} as const;
export const RANGE_NOT_SATISFIABLE = 416;
const PARTIAL_CONTENT = 206;
const HASHED_BYTES_AT_ONCE = 128 * 1024;

/** Works in slices, because a broker serves its clients on the same thread. */
export async function digestOf(
  algorithm: 'md5' | 'sha256',
  body: Uint8Array,
  encoding: 'hex' | 'base64',
): Promise<string> {
  const hash = createHash(algorithm);
  for (let at = 0; at < body.length; at += HASHED_BYTES_AT_ONCE) {
    if (at > 0) await nextTurn();
    hash.update(body.subarray(at, at + HASHED_BYTES_AT_ONCE));
  }
  return hash.digest(encoding);
}

export function pathOf(key: string): string {
  return `/${key.split('/').map(encodeURIComponent).join('/')}`;
}

export function rangeHeaders(range: ByteRange | undefined): Record<string, string> {
  if (range === undefined) return {};
  return { range: `bytes=${range.position}-${range.position + range.length - 1}` };
}

/** A server or proxy may ignore the range, and send the whole object. */
export function bytesIn(
  { status, body }: Pick<HttpResponse, 'status' | 'body'>,
  range: ByteRange | undefined,
): Buffer {
  if (status === RANGE_NOT_SATISFIABLE) return Buffer.alloc(0);
  if (range === undefined || status === PARTIAL_CONTENT) return body;
  return body.subarray(range.position, range.position + range.length);
}
