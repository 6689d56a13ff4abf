/** Responses with server-sent events: their limit, heartbeats and end. Spec: HTML, "Server-sent events". */
import type { ServerResponse } from 'node:http';
import type { Writable } from 'node:stream';
import {
  eventStreamHeaders,
  eventText,
  HttpError,
  Reply,
  type RouteRequest,
  retryText,
} from '@odradek/rest';
import { expired } from '../access/tickets.ts';
import { codes, errorJson } from '../base/errors.ts';
import { limits } from '../base/limits.ts';

export interface Viewer {
  /** When the stream has been silent for a while, and proxies might close it. */
  heartbeat(): string;
  /** After `write` has returned false. */
  drained(): void;
  ended(): void;
}

const HEARTBEAT_MS = 15_000;
const RETRY_MS = 1000;
/** What all streams together may have unsent before those that do not move are disconnected early. */
const BACKLOG_BYTES_MAX = 256 * 1024 * 1024;

export class EventStream {
  readonly #response: ServerResponse;
  /** Past the response, since its buffering and chunks take longer than the write itself. */
  readonly #sink: Writable;
  readonly #expiresAtMs: number;
  #viewer: Viewer | undefined;
  #silentSweeps = 0;
  #stalledSweeps = 0;

  constructor(response: ServerResponse, expiresAtMs: number) {
    this.#response = response;
    this.#sink = response.socket ?? response;
    this.#expiresAtMs = expiresAtMs;
  }

  get backlogBytes(): number {
    return this.#sink.writableLength;
  }

  attach(viewer: Viewer): void {
    this.#viewer = viewer;
    this.#sink.on('drain', () => {
      this.#stalledSweeps = 0;
      this.#viewer?.drained();
    });
    this.#response.on('close', () => this.#detach());
    // Viewers that lose their gateway together should not come back together.
    this.write(`retry: ${Math.round(RETRY_MS * (0.5 + Math.random()))}\n\n`);
  }

  /** Returns false if the viewer should wait for `drained`. */
  write(events: string | Buffer): boolean {
    this.#silentSweeps = 0;
    return this.#viewer !== undefined && this.#sink.write(events);
  }

  /** Tells why. A browser then connects again, and gives up if that is refused. */
  end(error: HttpError): void {
    if (this.#viewer === undefined) return;
    this.#response.end(problemEvent(error));
    this.#detach();
  }

  cut(): void {
    this.#response.destroy();
    this.#detach();
  }

  /** To be called once a second. Returns for how long it has had data that its viewer does not take. */
  sweep(nowMs: number): number {
    if (nowMs >= this.#expiresAtMs) this.end(expired());
    const isStalled = this.#sink.writableNeedDrain || this.#viewer === undefined;
    if (isStalled) return ++this.#stalledSweeps * 1000;
    if (++this.#silentSweeps * 1000 >= HEARTBEAT_MS) this.write(this.#viewer?.heartbeat() ?? '');
    return 0;
  }

  #detach(): void {
    const viewer = this.#viewer;
    this.#viewer = undefined;
    viewer?.ended();
  }
}

export class EventStreams {
  slowCount = 0;
  readonly #streams = new Set<EventStream>();

  get size(): number {
    return this.#streams.size;
  }

  /** Throws 429 if there are too many. `begin` must attach a viewer. */
  reply(
    { incoming, outgoing }: Pick<RouteRequest, 'incoming' | 'outgoing'>,
    expiresAtMs: number,
    begin: (stream: EventStream) => void,
  ): Reply {
    if (this.#streams.size >= limits.eventStreams)
      throw new HttpError(
        codes.tooMany,
        `This gateway has ${limits.eventStreams} viewers, which is its limit. Try again later, or run more gateways.`,
      );
    if (incoming.method === 'HEAD') return new Reply(200, '', eventStreamHeaders);
    // The end of the connection ends the body then.
    outgoing.removeHeader('transfer-encoding');
    const open = (response: ServerResponse): void => {
      if (response.closed) return;
      const stream = new EventStream(response, expiresAtMs);
      this.#streams.add(stream);
      response.on('close', () => this.#streams.delete(stream));
      begin(stream);
    };
    return new Reply(200, open, { ...eventStreamHeaders, connection: 'close' });
  }

  cutSlow(stream: EventStream): void {
    this.slowCount++;
    stream.cut();
  }

  sweep(): void {
    const nowMs = Date.now();
    let backlogBytes = 0;
    for (const stream of this.#streams) {
      const stalledMs = stream.sweep(nowMs);
      if (stalledMs > 1000) backlogBytes += stream.backlogBytes;
      if (stalledMs >= limits.stalledMs || (stalledMs > 1000 && backlogBytes > BACKLOG_BYTES_MAX))
        this.cutSlow(stream);
    }
  }

  close(): void {
    const error = new HttpError(codes.unavailable, 'The gateway is stopping.');
    for (const stream of this.#streams) stream.end(error);
  }
}

export function retryReply(error: HttpError): Reply {
  return new Reply(200, retryText(errorJson(error)), eventStreamHeaders);
}

function problemEvent(error: HttpError): string {
  return eventText('problem', JSON.stringify(errorJson(error)));
}
