/** Reads the JSON bodies of requests, with limits for each one and for all together. */
import type { IncomingMessage } from 'node:http';
import { setImmediate } from 'node:timers';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { decodeText } from '@odradek/world/text';
import { inflate, isGzipped } from './content-encoding.ts';
import { HttpError } from './http-error.ts';

const BODY_BYTES_MAX = 4 * 1024 * 1024;
const ALL_BYTES_MAX = 64 * 1024 * 1024;
/** Each step takes milliseconds for a megabyte, and a broker may share this event loop. */
const TURN_BYTES_MAX = 128 * 1024;
const BODY_MS_MAX = 60_000;
const TOO_SLOW = `The body has not arrived within ${BODY_MS_MAX} ms.`;
const TOO_LARGE = `The body is larger than ${BODY_BYTES_MAX} bytes.`;
const TOO_MANY = 'Too many large requests. Try again.';
const jsonType = /^application\/(?:(?:[\w.-]+\+)?json|octet-stream)\s*(?:;|$)/i;

export class Bodies {
  #heldBytes = 0;
  /** How to end each body under way, and the number of checks before it began. One timer costs less than one for each. */
  readonly #reading = new Map<(code: number, message: string) => void, number>();
  #checkCount = 0;
  #timer: NodeJS.Timeout | undefined;

  /** The bytes count against the limit until they are given to `release`. */
  read(request: IncomingMessage): Promise<Buffer> {
    const { promise, resolve, reject } = Promise.withResolvers<Buffer>();
    const chunks: Buffer[] = [];
    let size = 0;
    let pauseAtSize = TURN_BYTES_MAX;
    const fail = (code: number, message: string): void => {
      // The rest is read and dropped, so that the client gets to see the response.
      request.off('data', onData).off('end', onEnd).off('close', onClose);
      this.#reading.delete(fail);
      this.#heldBytes -= size;
      reject(new HttpError(code, message));
    };
    const onData = (chunk: Buffer): void => {
      chunks.push(chunk);
      size += chunk.length;
      this.#heldBytes += chunk.length;
      if (size > BODY_BYTES_MAX) fail(413, TOO_LARGE);
      else if (this.#heldBytes > ALL_BYTES_MAX) fail(503, TOO_MANY);
      else if (size > pauseAtSize) {
        pauseAtSize = size + TURN_BYTES_MAX;
        request.pause();
        setImmediate(() => request.resume());
      }
    };
    const onEnd = (): void => {
      request.off('close', onClose);
      this.#reading.delete(fail);
      resolve(chunks.length === 1 && chunks[0] !== undefined ? chunks[0] : Buffer.concat(chunks));
    };
    const onClose = (): void => fail(400, 'The connection was closed before the body had ended.');
    this.#reading.set(fail, this.#checkCount);
    this.#timer ??= setTimeout(() => this.#endSlowOnes(), BODY_MS_MAX).unref();
    if (request.destroyed) onClose();
    else if (Number(request.headers['content-length']) > BODY_BYTES_MAX) fail(413, TOO_LARGE);
    else request.on('data', onData).on('end', onEnd).on('close', onClose);
    return promise;
  }

  /** As `read`, for a body that may be compressed. The limits also hold for what it inflates to. */
  readInflated(request: IncomingMessage): Promise<Buffer> {
    if (!isGzipped(request)) return this.read(request);
    return this.read(request).then((compressed) => {
      this.release(compressed);
      if (compressed.length === 0) return compressed;
      const bytes = inflate(compressed, BODY_BYTES_MAX);
      if (this.#heldBytes + bytes.length > ALL_BYTES_MAX) throw new HttpError(503, TOO_MANY);
      this.#heldBytes += bytes.length;
      return bytes;
    });
  }

  release(bytes: Buffer): void {
    this.#heldBytes -= bytes.length;
  }

  #endSlowOnes(): void {
    for (const [fail, count] of this.#reading) if (count < this.#checkCount) fail(408, TOO_SLOW);
    this.#checkCount++;
    if (this.#reading.size > 0) this.#timer?.refresh();
    else this.#timer = undefined;
  }
}

/** Accepts files as editors save them, since people send those with `curl --data-binary`. */
export async function parseBody(bytes: Buffer, contentType = 'application/json'): Promise<unknown> {
  if (bytes.length === 0) return undefined;
  if (!jsonType.test(contentType)) {
    throw new HttpError(
      415,
      `HTTP 415 Unsupported Media Type: send "Content-Type: application/json", not ${contentType}`,
    );
  }
  try {
    if (bytes.length <= TURN_BYTES_MAX) return JSON.parse(decodeText(bytes));
    await yieldToSockets();
    const text = decodeText(bytes);
    await yieldToSockets();
    const json: unknown = JSON.parse(text);
    await yieldToSockets();
    return json;
  } catch (error) {
    throw new HttpError(
      400,
      `The body is not JSON: ${error instanceof Error ? error.message : ''}`,
    );
  }
}

async function yieldToSockets(): Promise<void> {
  // The first may still run before the loop has looked at its sockets again.
  await nextTurn();
  await nextTurn();
}
