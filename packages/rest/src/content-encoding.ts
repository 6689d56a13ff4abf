/** Compressed bodies of requests. Spec: RFC 9110, section 8.4. */
import type { IncomingMessage } from 'node:http';
import { gunzipSync } from 'node:zlib';
import { HttpError } from './http-error.ts';

/** Throws 415 for any other compression. */
export function isGzipped({ headers }: Pick<IncomingMessage, 'headers'>): boolean {
  const encoding = headers['content-encoding']?.toLowerCase();
  // Some libraries put the character set into this header.
  if (!encoding || encoding === 'identity' || encoding === 'utf-8') return false;
  if (encoding === 'gzip' || encoding === 'x-gzip') return true;
  throw new HttpError(
    415,
    `The Content-Encoding ${encoding} is not supported. Send the body with gzip, or uncompressed.`,
  );
}

/** It takes milliseconds for a few megabytes. In the thread pool, many bodies could grow at once, uncounted. */
export function inflate(bytes: Buffer, bytesMax: number): Buffer {
  try {
    return gunzipSync(bytes, { maxOutputLength: bytesMax });
  } catch (error) {
    if (error instanceof RangeError)
      throw new HttpError(413, `The body is larger than ${bytesMax} bytes when it is inflated.`);
    throw notGzip(error);
  }
}

export function notGzip(error: unknown): HttpError {
  const reason = error instanceof Error ? error.message : String(error);
  return new HttpError(400, `The body has Content-Encoding: gzip, but is not gzip: ${reason}.`);
}
