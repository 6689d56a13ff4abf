/** Turns a running statement into newline-delimited JSON, as fast as the client reads it. */
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { HEARTBEAT_MS, type QueryEvent } from '../model/events.ts';
import type { Progress } from '../model/session.ts';
import type { Failure } from '../model/sql-error.ts';

export interface EventSink {
  /** Resolves when the client is ready for more. */
  send(event: QueryEvent): Promise<void>;
  onProgress(progress: Progress): void;
  onWarning(message: string): void;
}

/**
 * Resolves with the first line. If `work` fails before that, this rejects, so that the response can
 * have the status of an error. A later failure is the last event.
 */
export function eventStream(
  work: (sink: EventSink) => Promise<void>,
  failureOf: (error: unknown) => Failure,
  clientGone: AbortSignal,
): Promise<AsyncIterable<Uint8Array>> {
  const lines = new PassThrough();
  const begun = Promise.withResolvers<PassThrough>();
  let hasBegun = false;
  const write = (event: QueryEvent | undefined): boolean => {
    hasBegun = true;
    begun.resolve(lines);
    heartbeat.refresh();
    return lines.write(event === undefined ? '\n' : `${JSON.stringify(event)}\n`);
  };
  // A client that is behind needs no sign of life.
  const offer = (event?: QueryEvent): void => {
    if (lines.writable && !lines.writableNeedDrain) write(event);
  };
  const heartbeat = setInterval(offer, HEARTBEAT_MS);
  void work({
    onProgress: (progress) => offer({ type: 'progress', ...progress }),
    onWarning: (message) => void write({ type: 'warning', message }),
    async send(event) {
      if (!write(event)) await once(lines, 'drain', { signal: clientGone });
    },
  })
    .catch((error: unknown) => {
      if (!hasBegun) begun.reject(error);
      else if (!clientGone.aborted) write({ type: 'error', ...failureOf(error) });
    })
    .finally(() => {
      clearInterval(heartbeat);
      lines.end();
    });
  return begun.promise;
}
