/** Reads the service's responses, and turns all that is not a whole one into a `SqlError`. */
import { Buffer } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import { HEARTBEAT_MS } from '../model/events.ts';
import { type Failure, SqlError, sqlStates } from '../model/sql-error.ts';

export const SILENCE_MS_MAX = 6 * HEARTBEAT_MS;
const ERROR_LENGTH_MAX = 64 * 1024;

/** The lines that are not empty. An error is the signal's reason, or `lost(reason)`. */
export async function* linesOf(
  response: IncomingMessage,
  signal: AbortSignal | undefined,
  lost: (reason: string) => SqlError,
): AsyncGenerator<string, void> {
  const destroy = (): void => void response.destroy();
  const giveUp = (): void => void response.destroy(new Error(`silent for ${SILENCE_MS_MAX} ms`));
  let silence = setTimeout(giveUp, SILENCE_MS_MAX);
  signal?.addEventListener('abort', destroy);
  try {
    signal?.throwIfAborted();
    let pieces: Buffer[] = [];
    for await (const chunk of response as AsyncIterable<Buffer>) {
      // A slow caller is not the service's silence.
      clearTimeout(silence);
      let start = 0;
      for (let end = chunk.indexOf(10); end >= 0; end = chunk.indexOf(10, start)) {
        const line = Buffer.concat([...pieces, chunk.subarray(start, end)]).toString();
        [pieces, start] = [[], end + 1];
        if (line !== '') yield line;
        signal?.throwIfAborted();
      }
      if (start < chunk.length) pieces.push(chunk.subarray(start));
      silence = setTimeout(giveUp, SILENCE_MS_MAX);
    }
    if (pieces.length > 0) yield Buffer.concat(pieces).toString();
  } catch (error) {
    signal?.throwIfAborted();
    throw lost(error instanceof Error ? error.message : String(error));
  } finally {
    clearTimeout(silence);
    signal?.removeEventListener('abort', destroy);
    destroy();
  }
}

/** For a response with the status of an error, which may be a proxy's or another server's. */
export async function refusalOf(
  url: string,
  status: number | undefined,
  lines: AsyncIterable<string>,
): Promise<SqlError> {
  let text = '';
  for await (const line of lines) if ((text += line).length > ERROR_LENGTH_MAX) break;
  const { code, message, position }: Partial<Failure> = objectIn(text) ?? {};
  const known = Object.values(sqlStates).find((state) => state === code);
  if (known !== undefined) return new SqlError(known, String(message), position);
  const detail = typeof message === 'string' ? `: ${message}` : '';
  return new SqlError(
    status === 413 || status === 422 ? sqlStates.invalidParameter : sqlStates.connectionFailure,
    `${url} answers with status ${status}${detail}`,
  );
}

/** `undefined` for anything but a JSON object or array. */
export function objectIn(text: string): object | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? value : undefined;
  } catch {
    return undefined;
  }
}
