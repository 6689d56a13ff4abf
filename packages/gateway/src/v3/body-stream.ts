/** The body of a produce stream, inflated if it comes with gzip. */
import type { IncomingMessage } from 'node:http';
import { createGunzip } from 'node:zlib';
import { HttpError, isGzipped, notGzip } from '@odradek/rest';
import { codes } from '../base/errors.ts';
import { limits } from '../base/limits.ts';

/** It inflates only as fast as the chunks are taken, so a small body cannot fill the memory. */
export async function* chunksOf(incoming: IncomingMessage): AsyncGenerator<Buffer, void> {
  // Destroying the request would also take the last lines of the response with it.
  if (!isGzipped(incoming)) return yield* incoming.iterator({ destroyOnReturn: false });
  const inflated = createGunzip();
  const onClose = (): void => {
    if (!incoming.complete) inflated.destroy(new Error('the connection was closed'));
  };
  incoming.once('close', onClose).pipe(inflated);
  if (incoming.destroyed) onClose();
  try {
    yield* inflated;
  } catch (error) {
    throw notGzip(error);
  } finally {
    incoming.off('close', onClose).unpipe(inflated);
  }
}

export async function wholeBodyOf(incoming: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  try {
    for await (const chunk of chunksOf(incoming)) {
      chunks.push(chunk);
      size += chunk.length;
      if (size > limits.recordBytes)
        throw new HttpError(
          codes.tooLarge,
          `With an idempotency key, a stream may have at most ${limits.recordBytes} bytes.`,
        );
    }
    return Buffer.concat(chunks);
  } catch (error) {
    // The rest is read and dropped, so that the client gets to see the response.
    incoming.resume();
    if (error instanceof HttpError) throw error;
    throw new HttpError(400, 'The connection was closed before the body had ended.');
  }
}
