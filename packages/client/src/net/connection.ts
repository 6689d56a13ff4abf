/**
 * One connection to a broker, which answers requests in the order in which they were sent.
 *
 * API versions are negotiated when it opens. It does not retry, and does not interpret error codes
 * in answers. Spec: https://kafka.apache.org/protocol#protocol_network; KIP-511 (ApiVersions).
 */
import {
  correlationIdOfResponse,
  type Decoded,
  decode,
  type Encodable,
  encodeRequestFrame,
  MalformedMessage,
  type MessageDefinition,
  skipResponseHeader,
} from '@odradek/wire';
import type {
  AbortSignalLike,
  Address,
  Connection,
  NetworkError,
  Timer,
  World,
} from '@odradek/world';
import {
  asError,
  ClosedError,
  ConnectionError,
  ProtocolError,
  TimeoutError,
} from '../errors/errors.ts';
import type { ConnectionTraffic, Traffic } from '../metrics/traffic.ts';
import type { SaslSettings, TlsSettings } from '../security/options.ts';
import { Fifo } from '../waiting/fifo.ts';
import { agreedVersion, isServed, NO_VERSIONS, type ServedVersions } from './api-versions.ts';
import type { Call } from './call.ts';
import { connectionFailure } from './failures.ts';
import { type FrameMemory, FrameReader } from './frames.ts';
import { observed, type RequestObserver } from './observer.ts';

export interface ConnectionOptions {
  readonly clientId: string;
  readonly connectTimeoutMs: number;
  readonly authenticationTimeoutMs?: number;
  readonly responseBytesMax: number;
  /** For the connections of a pool; no limit by default. */
  readonly connectionIdleMsMax?: number;
  /** Allocates the memory for answers. By default, each answer gets a new buffer. */
  readonly frameMemory?: FrameMemory | undefined;
  /** Measures the traffic. */
  readonly traffic?: Traffic | undefined;
  readonly tls?: TlsSettings | undefined;
  readonly sasl?: SaslSettings | undefined;
  readonly observer?: RequestObserver | undefined;
}

export interface AnswerOptions {
  /**
   * If there is no answer by then, the connection is closed, because later answers could not be
   * matched.
   */
  readonly timeoutMs: number;
  readonly signal?: AbortSignalLike | undefined;
  /**
   * Sends the request even while others are held back. For requests about the connection itself.
   */
  readonly isUrgent?: boolean;
}

interface Waiting {
  readonly correlationId: number;
  readonly api: string;
  readonly dueMs: number;
  receive(frame: Buffer): void;
  fail(error: Error): void;
}

const CORRELATION_ID_MAX = 0x7fff_ffff;

export class BrokerConnection {
  readonly address: Address;
  readonly #world: World;
  readonly #clientId: string;
  readonly #observer: RequestObserver | undefined;
  readonly #transport: Connection;
  readonly #waiting = new Fifo<Waiting>();
  readonly #onClosed: (() => void)[] = [];
  #onDrained: (() => void)[] = [];
  /** Requests that wait for `exclusively` to end. */
  #held: (() => void)[] | undefined;
  /** Set when the connection opens. */
  versions: ServedVersions = NO_VERSIONS;
  /** The cluster's finalized feature levels, such as `transaction.version`. Set when it opens. */
  features: ReadonlyMap<string, number> = new Map();
  readonly #traffic: ConnectionTraffic | undefined;
  #correlationId = 0;
  #sentMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;
  #timerDueMs = Number.POSITIVE_INFINITY;
  /** The broker or the network has ended it. */
  wasDropped = false;
  #closedBy: Error | undefined;

  constructor(world: World, transport: Connection, address: Address, options: ConnectionOptions) {
    this.#world = world;
    this.#clientId = options.clientId;
    this.#observer = options.observer;
    this.#transport = transport;
    this.address = address;
    this.#traffic = options.traffic?.opened(address);
    const { responseBytesMax, frameMemory } = options;
    const onFrame = (frame: Buffer): void => this.#onFrame(frame);
    const frames = new FrameReader(responseBytesMax, onFrame, frameMemory);
    transport.start({
      onData: (chunk) => this.#guarded(() => frames.push(chunk)),
      room: () => frames.room,
      onDrain: () => this.#onDrain(),
      onClose: (error) => this.#onTransportClosed(error),
    });
  }

  get isOpen(): boolean {
    return this.#closedBy === undefined;
  }

  /** The number of unanswered requests. */
  get inFlight(): number {
    return this.#waiting.length;
  }

  /** The time since the last request was sent; 0 while one is under way. */
  get idleMs(): number {
    const isBusy = this.inFlight > 0 || this.queuedBytes > 0;
    return isBusy ? 0 : this.#world.clock.monotonicMs() - this.#sentMs;
  }

  /** Calls `task` when the connection has closed, or immediately if it is closed already. */
  onClosed(task: () => void): void {
    if (this.isOpen) this.#onClosed.push(task);
    else task();
  }

  /** Whether there is a version that both sides support. */
  offers(call: Call): boolean {
    return isServed(call, this.versions);
  }

  /** The highest version that both sides support. Throws an `UnsupportedError` if there is none. */
  versionOf(call: Call): number {
    return agreedVersion(call, this.versions, this.address);
  }

  /** Sends a request and resolves with its answer. */
  ask<Request extends MessageDefinition, Response extends MessageDefinition>(
    call: Call<Request, Response>,
    version: number,
    body: Encodable<Request>,
    options: AnswerOptions,
  ): Promise<Decoded<Response>> {
    return new Promise((resolve, reject) => {
      const { response } = call;
      const older = version < (call.older?.since ?? 0) ? call.older : undefined;
      this.askFrame(call, version, older?.request(body) ?? body, options, {
        receive: (frame) => {
          const at = skipResponseHeader(response, version, frame);
          const answer = decode(response, version, frame, at);
          resolve(older?.response?.(answer, body) ?? answer);
        },
        fail: reject,
      });
    });
  }

  /**
   * Like `ask`, but with callbacks, which is faster for many requests. The callbacks must not
   * throw.
   */
  askFrame<Request extends MessageDefinition>(
    call: Call<Request>,
    version: number,
    body: Encodable<Request>,
    { timeoutMs, signal, isUrgent }: AnswerOptions,
    then: { receive(frame: Buffer): void; fail(error: Error): void },
  ): void {
    if (signal?.aborted === true) return then.fail(abortReason(signal));
    if (!this.isOpen) return then.fail(this.#closedError());
    if (this.#held !== undefined && isUrgent !== true) {
      this.#held.push(() => this.askFrame(call, version, body, { timeoutMs, signal }, then));
      return;
    }
    const correlationId = this.#nextCorrelationId();
    const head = { correlationId, clientId: this.#clientId };
    const chunks = encodeRequestFrame(call.request, version, head, body);
    this.#sentMs = this.#world.clock.monotonicMs();
    const dueMs = this.#sentMs + timeoutMs;
    const waiting = signal === undefined ? then : abortable(then, signal);
    const { receive, fail } = this.#observed(call, version, correlationId, waiting);
    this.#waiting.push({ correlationId, api: call.name, dueMs, receive, fail });
    this.#watch(dueMs);
    this.#transport.write(chunks);
    this.#traffic?.sent(chunks, this.#sentMs);
  }

  /** Sends a request that has no answer: Produce with acks 0. */
  post<Request extends MessageDefinition>(
    call: Call<Request>,
    version: number,
    body: Encodable<Request>,
  ): void {
    if (!this.isOpen) throw this.#closedError();
    if (this.#held !== undefined) {
      this.#held.push(() => this.isOpen && this.post(call, version, body));
      return;
    }
    const head = { correlationId: this.#nextCorrelationId(), clientId: this.#clientId };
    const chunks = encodeRequestFrame(call.request, version, head, body);
    this.#transport.write(chunks);
    this.#sentMs = this.#world.clock.monotonicMs();
    this.#traffic?.sent(chunks);
  }

  /**
   * Holds back all requests that are not urgent until `task` is done. If it fails, the connection
   * closes.
   */
  async exclusively(task: () => Promise<void>): Promise<void> {
    this.#held ??= [];
    try {
      await task();
    } catch (error) {
      this.destroy(asError(error));
    }
    const held = this.#held;
    this.#held = undefined;
    for (const send of held) send();
  }

  /** The number of bytes that the socket has not taken yet. */
  get queuedBytes(): number {
    return this.#transport.queuedBytes;
  }

  /** Calls `task` once, when the socket has taken all bytes or the connection has closed. */
  onDrained(task: () => void): void {
    if (this.isOpen && this.queuedBytes > 0) this.#onDrained.push(task);
    else task();
  }

  /** Closes immediately, and rejects pending requests with the error. */
  destroy(error: Error = new ClosedError('the connection')): void {
    this.#end(error);
    this.#transport.destroy();
  }

  /** Sends queued data, then closes. */
  end(): void {
    this.#end(new ClosedError('the connection'));
    this.#transport.end();
  }

  #observed(
    { name: api, request }: Call,
    version: number,
    correlationId: number,
    waiting: { receive(frame: Buffer): void; fail(error: Error): void },
  ) {
    if (this.#observer === undefined) return waiting;
    const about = { apiKey: request.apiKey, api, version, broker: this.#where, correlationId };
    return observed(this.#world, this.#observer, about, waiting);
  }

  #onFrame(frame: Buffer): void {
    const waiting = this.#waiting.first;
    const correlationId = correlationIdOfResponse(frame);
    if (waiting === undefined || waiting.correlationId !== correlationId) {
      throw new ProtocolError(`an unexpected response from ${this.#where}`);
    }
    this.#waiting.shift();
    this.#traffic?.answered(frame.length);
    try {
      waiting.receive(frame);
    } catch (error) {
      waiting.fail(
        error instanceof MalformedMessage
          ? new ProtocolError(`${waiting.api}: a corrupt response from ${this.#where}`, error)
          : asError(error),
      );
    }
  }

  #guarded(task: () => void): void {
    if (!this.isOpen) return;
    try {
      task();
    } catch (error) {
      const isNameless = error instanceof ProtocolError && !error.message.includes(this.#where);
      const message = isNameless ? `${error.message}, from ${this.#where}` : '';
      this.destroy(isNameless ? new ProtocolError(message, error) : asError(error));
    }
  }

  #onDrain(): void {
    const tasks = this.#onDrained;
    this.#onDrained = [];
    for (const task of tasks) task();
  }

  #onTransportClosed(error: NetworkError | undefined): void {
    this.wasDropped = this.isOpen;
    const message = `the connection to ${this.#where} ended`;
    this.#end(
      error === undefined
        ? new ConnectionError(`${message}: the broker closed it`)
        : connectionFailure(message, error),
    );
  }

  #end(error: Error): void {
    if (!this.isOpen) return;
    this.#closedBy = error;
    this.#traffic?.closed();
    this.#timer?.cancel();
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const each of waiting) each.fail(error);
    for (const task of this.#onClosed.splice(0)) task();
    this.#onDrain();
  }

  /** A single timer watches all requests. It is only reset for an earlier deadline. */
  #watch(dueMs: number): void {
    if (dueMs >= this.#timerDueMs) return;
    this.#timer?.cancel();
    this.#timerDueMs = dueMs;
    const delayMs = dueMs - this.#world.clock.monotonicMs();
    this.#timer = this.#world.clock.after(Math.max(0, delayMs), () => this.#onTime());
  }

  #onTime(): void {
    this.#timerDueMs = Number.POSITIVE_INFINITY;
    const nowMs = this.#world.clock.monotonicMs();
    let nextMs = Number.POSITIVE_INFINITY;
    for (const waiting of this.#waiting) {
      if (waiting.dueMs <= nowMs) {
        return this.destroy(
          new TimeoutError(`${waiting.api}: no response from ${this.#where} in time`),
        );
      }
      nextMs = Math.min(nextMs, waiting.dueMs);
    }
    if (nextMs < Number.POSITIVE_INFINITY) this.#watch(nextMs);
  }

  #nextCorrelationId(): number {
    this.#correlationId = this.#correlationId === CORRELATION_ID_MAX ? 0 : this.#correlationId + 1;
    return this.#correlationId;
  }

  #closedError(): Error {
    return this.#closedBy ?? new ClosedError('the connection');
  }

  get #where(): string {
    return `${this.address.host}:${this.address.port}`;
  }
}

/** Rejects when the signal is aborted. The answer is ignored when it comes. */
function abortable(
  then: { receive(frame: Buffer): void; fail(error: Error): void },
  signal: AbortSignalLike,
): { receive(frame: Buffer): void; fail(error: Error): void } {
  let isOver = false;
  const onAbort = (): void => {
    isOver = true;
    then.fail(abortReason(signal));
  };
  signal.addEventListener('abort', onAbort, { once: true });
  const end = (): boolean => {
    if (isOver) return false;
    isOver = true;
    signal.removeEventListener('abort', onAbort);
    return true;
  };
  return {
    receive: (frame) => {
      if (end()) then.receive(frame);
    },
    fail: (error) => {
      if (end()) then.fail(error);
    },
  };
}

function abortReason(signal: AbortSignalLike): Error {
  return asError(signal.reason);
}
