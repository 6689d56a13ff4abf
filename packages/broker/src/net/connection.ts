/**
 * One client connection: reads frames, sends the answers in the same order, and applies back-pressure
 * in both directions. It knows no API; a `RequestProcessor` does.
 *
 * Kafka handles one request of a connection at a time. So do we, with one exception that no client can
 * see: consecutive Produce requests begin before the first is answered, so that one write serves
 * several. Nothing more is read from a client that does not read its answers.
 */
import { Buffer } from 'node:buffer';
import type { Chunk, Clock, Connection, NetworkError, Timer, TlsSession } from '@odradek/world';
import { Answer } from './answer.ts';
import type { AuthenticationTurns } from './authentication-turns.ts';
import type { BufferPool } from './buffer-pool.ts';
import { type FrameLimits, FrameReader, REQUEST_BYTES_MIN } from './framing.ts';
import type { Gate } from './gate.ts';
import { joinSmall } from './join-small.ts';
import { otherProtocol } from './other-protocols.ts';
import type { RequestMemory } from './request-memory.ts';
import type { Turn } from './turn.ts';

/** Handles the requests of a connection; the dispatcher implements it. */
export interface RequestProcessor {
  /** Whether the request may begin before earlier ones of the same kind are answered. */
  overlaps(frame: Buffer): boolean;
  /** Answers through `answer` exactly once, now or later. Does not throw. */
  process(frame: Buffer, connection: ClientConnection, answer: Answer): void;
}

interface ConnectionOptions {
  readonly id: string;
  readonly listenerName: string;
  readonly frameBytesMax: number;
  /** Authenticates clients before their requests are handled; absent without authentication. */
  readonly gate?: (connection: ClientConnection) => Gate;
}

/** The principal of clients that have not authenticated. */
export const ANONYMOUS = 'User:ANONYMOUS';

/** The most requests of one connection that are handled at once. */
const OVERLAP_MAX = 256;

export class ClientConnection {
  readonly id: string;
  readonly listenerName: string;
  readonly clientAddress: string;
  readonly clientPort: number;
  clientSoftwareName = '';
  clientSoftwareVersion = '';
  isForOtherSite = false;
  /** Set by the gate. */
  principal: string = ANONYMOUS;
  /** It authenticated with a delegation token, and so may not create another one. */
  isTokenAuthenticated = false;
  /** Used by the authorizer. */
  decisions: object | undefined = undefined;
  closed = false;
  /** Called once it is closed. */
  whenGone: (() => void) | undefined = undefined;
  /** Called when a request has to wait for an earlier one. */
  whenQueued: (() => void) | undefined = undefined;
  /** Monotonic time of the last request or answer, for the idle check. */
  lastActiveMs: number;
  /** Monotonic time of the last Metadata request, or of the opening. */
  metadataMs: number;

  readonly #socket: Connection;
  readonly #processor: RequestProcessor;
  readonly #turn: Turn;
  readonly #pool: BufferPool;
  readonly #memory: RequestMemory;
  readonly #authenticationTurns: AuthenticationTurns;
  readonly #reader: FrameReader;
  readonly #onClosed: (connection: ClientConnection, reason: string | undefined) => void;
  readonly #clock: Clock;
  readonly #gate: Gate | undefined;
  readonly #frameBytesMax: number;

  /** Requests under way, oldest first; `#head` is the next to be sent. */
  #order: Answer[] = [];
  #head = 0;
  /** Requests that have come but may not begin yet. */
  #waiting: Answer[] = [];
  #exclusive = false;
  #output: Chunk[] = [];
  #sentCallbacks: (() => void)[] = [];
  #flushQueued = false;
  #writable = true;
  #paused = false;
  #beginning = false;
  #onFirstFrame: ((connection: ClientConnection, frame: Buffer) => void) | undefined;
  /** Set while the client is over a quota: no request begins before that time. */
  #throttle: Timer | undefined;
  #throttledUntilMs = 0;
  #reason: string | undefined;

  constructor(
    socket: Connection,
    options: ConnectionOptions,
    parts: {
      processor: RequestProcessor;
      turn: Turn;
      pool: BufferPool;
      memory: RequestMemory;
      authenticationTurns: AuthenticationTurns;
      clock: Clock;
      /** May close the connection. */
      onFirstFrame?: (connection: ClientConnection, frame: Buffer) => void;
      onClosed: (connection: ClientConnection, reason: string | undefined) => void;
    },
  ) {
    this.id = options.id;
    this.listenerName = options.listenerName;
    this.clientAddress = socket.remote.host;
    this.clientPort = socket.remote.port;
    this.#socket = socket;
    this.#processor = parts.processor;
    this.#turn = parts.turn;
    this.#pool = parts.pool;
    this.#memory = parts.memory;
    this.#authenticationTurns = parts.authenticationTurns;
    this.#clock = parts.clock;
    this.#onClosed = parts.onClosed;
    this.#onFirstFrame = parts.onFirstFrame;
    this.lastActiveMs = parts.clock.monotonicMs();
    this.metadataMs = this.lastActiveMs;
    this.#frameBytesMax = options.frameBytesMax;
    this.#gate = options.gate?.(this);
    this.#reader = new FrameReader(this.#limits(), parts.pool, this.#onFrame);
  }

  start(): void {
    this.#socket.start({
      onData: (chunk) => this.#onData(chunk),
      room: () => this.#reader.room,
      onDrain: () => this.#onDrain(),
      onClose: (error) => this.#onClose(error),
    });
  }

  /** The TLS session, after the handshake. */
  get tls(): TlsSession | undefined {
    return this.#socket.tls;
  }

  /** Whether answers may contain ranges of files. */
  get takesFiles(): boolean {
    return this.#socket.takesFiles;
  }

  /** No request is under way or waits: the idle check may close it. */
  get idle(): boolean {
    const isThrottled = this.#throttle !== undefined;
    return this.#order.length === this.#head && this.#output.length === 0 && !isThrottled;
  }

  /** Closes at once, and logs the reason if there is one. */
  refuse(reason?: string): void {
    if (this.closed) return;
    this.#reason = reason;
    this.#socket.destroy();
    this.#onClose(undefined);
  }

  /**
   * For a client that should try its other addresses, which KafkaJS does only after a reset. There is no line in
   * the log, since clients come again and again.
   */
  sendAway(): void {
    if (!this.closed) this.#socket.reset?.();
    this.refuse();
  }

  /** Sends the answers that are ready, then closes. */
  end(reason: string): void {
    if (this.closed) return;
    this.flush();
    this.#reason = reason;
    this.#socket.end();
    this.#onClose(undefined);
  }

  /** The gate has changed the largest size of a frame. */
  limitsChanged(): void {
    this.#reader.limit(this.#limits());
  }

  /** Sends answers, but begins and reads no further request for this time (KIP-219). */
  throttle(forMs: number): void {
    const untilMs = this.#clock.monotonicMs() + forMs;
    if (this.closed || untilMs <= this.#throttledUntilMs) return;
    this.#throttledUntilMs = untilMs;
    this.#throttle?.cancel();
    this.#throttle = this.#clock.after(forMs, () => {
      this.#throttle = undefined;
      if (this.closed) return;
      this.#beginWaiting();
      this.#updatePause();
    });
    this.#updatePause();
  }

  /** Called by an answer that is ready. */
  answered(answer: Answer): void {
    if (answer.done) return;
    answer.done = true;
    this.#memory.release(answer.frame.length);
    if (answer.pooled && answer.frameReusable) this.#pool.give(answer.frame);
    if (this.closed) {
      answer.sent?.();
      return;
    }
    this.#collect();
    if (this.#exclusive) this.#exclusive = false;
    if (this.#waiting.length > 0) this.#beginWaiting();
    this.#updatePause();
  }

  /** Sends all answers of the turn in one write. */
  flush(): void {
    this.#flushQueued = false;
    if (this.closed || this.#output.length === 0) return;
    const chunks = joinSmall(this.#output);
    this.#output = [];
    let sent: (() => void) | undefined;
    if (this.#sentCallbacks.length > 0) {
      const callbacks = this.#sentCallbacks;
      this.#sentCallbacks = [];
      sent = () => {
        for (const callback of callbacks) callback();
      };
    }
    this.#writable = this.#socket.write(chunks, sent);
    this.lastActiveMs = this.#clock.monotonicMs();
    if (!this.#writable) this.#updatePause();
  }

  /** A client that has not authenticated may try to begin its request. */
  goOn(): void {
    this.#beginWaiting();
    this.#updatePause();
  }

  /** The memory bound allows reading again. */
  resumeReading(): void {
    this.#updatePause();
  }

  #onData(chunk: Uint8Array): void {
    if (this.closed) return;
    this.lastActiveMs = this.#clock.monotonicMs();
    const buffer = Buffer.isBuffer(chunk)
      ? chunk
      : Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
    const violation = this.#reader.push(buffer);
    if (violation !== undefined) {
      const { claimedBytes, allowedBytes } = violation;
      const allowed = `${this.#limits().bytesMin} to ${allowedBytes} (${this.#limitName()})`;
      const claim = `a frame claims ${claimedBytes} bytes; allowed are ${allowed}`;
      return this.refuse(otherProtocol(claimedBytes) ?? claim);
    }
    this.#turn.flushIfFull();
    this.#updatePause();
  }

  readonly #onFrame = (frame: Buffer, pooled: boolean): void => {
    if (this.#onFirstFrame !== undefined && !this.closed) {
      this.#onFirstFrame(this, frame);
      this.#onFirstFrame = undefined;
    }
    if (this.closed) return;
    this.#memory.hold(frame.length, this);
    this.#turn.count(frame.length);
    const answer = new Answer(this, frame, pooled);
    if (this.#waiting.length === 0 && this.#mayBegin(frame)) return this.#begin(answer);
    this.#waiting.push(answer);
    this.whenQueued?.();
  };

  #limits(): FrameLimits {
    const all = { bytesMin: REQUEST_BYTES_MIN, bytesMax: this.#frameBytesMax };
    return this.#gate?.limits ?? all;
  }

  #limitName(): string {
    const isFull = this.#limits().bytesMax === this.#frameBytesMax;
    return isFull ? 'socket.request.max.bytes' : 'sasl.server.max.receive.size';
  }

  #mayBegin(frame: Buffer): boolean {
    if (this.#throttle !== undefined) return false;
    const underWay = this.#order.length - this.#head;
    if (underWay === 0) return this.#writable && this.#isItsTurn();
    if (this.#exclusive || underWay >= OVERLAP_MAX) return false;
    return this.#processor.overlaps(frame);
  }

  #isItsTurn(): boolean {
    return (
      this.#gate === undefined || this.#gate.isOpen || this.#authenticationTurns.mayBegin(this)
    );
  }

  #begin(answer: Answer): void {
    this.#order.push(answer);
    const gate = this.#gate;
    if (gate?.takes(answer.frame) === true) {
      this.#exclusive = true;
      gate.process(answer.frame, answer);
      return;
    }
    if (this.closed) return;
    // Read while the gate accepted messages of any size; too short for a request.
    if (answer.frame.length < REQUEST_BYTES_MIN)
      return this.refuse('a frame is too short to be a request');
    this.#exclusive = !this.#processor.overlaps(answer.frame);
    this.#processor.process(answer.frame, this, answer);
  }

  #beginWaiting(): void {
    // A request that is answered at once calls back here: the loop that is running goes on then,
    // so that a thousand small requests in one chunk do not become a thousand nested calls.
    if (this.#beginning) return;
    this.#beginning = true;
    let begun = 0;
    while (begun < this.#waiting.length && !this.closed) {
      const next = this.#waiting[begun];
      if (next === undefined || !this.#mayBegin(next.frame)) break;
      begun++;
      this.#begin(next);
    }
    this.#waiting.splice(0, begun);
    this.#beginning = false;
  }

  /** Moves answers that are there, and whose turn it is, to the output. */
  #collect(): void {
    const order = this.#order;
    while (this.#head < order.length) {
      const answer = order[this.#head];
      if (answer === undefined || !answer.done) break;
      this.#head++;
      if (answer.chunks !== undefined) {
        for (const chunk of answer.chunks) {
          this.#output.push(chunk);
          this.#turn.count(chunk.length);
        }
        if (answer.sent !== undefined) this.#sentCallbacks.push(answer.sent);
      }
    }
    if (this.#head === order.length) {
      this.#order = [];
      this.#head = 0;
    } else if (this.#head > OVERLAP_MAX) {
      this.#order = order.slice(this.#head);
      this.#head = 0;
    }
    if (this.#output.length > 0 && !this.#flushQueued) {
      this.#flushQueued = true;
      this.#turn.addConnection(this);
    }
  }

  #onDrain(): void {
    this.#writable = true;
    if (this.#waiting.length > 0) this.#beginWaiting();
    this.#updatePause();
  }

  #updatePause(): void {
    const isBusy = !this.#writable || this.#waiting.length > 0 || this.#throttle !== undefined;
    const shouldPause = isBusy || this.#memory.isFull(this);
    if (shouldPause === this.#paused || this.closed) return;
    this.#paused = shouldPause;
    if (shouldPause) this.#socket.pause();
    else this.#socket.resume();
  }

  #onClose(error: NetworkError | undefined): void {
    if (this.closed) return;
    this.closed = true;
    this.#throttle?.cancel();
    this.#gate?.close(error);
    this.#reader.close();
    for (const answer of this.#waiting) this.#memory.release(answer.frame.length);
    this.#waiting = [];
    this.#output = [];
    for (const callback of this.#sentCallbacks) callback();
    this.#sentCallbacks = [];
    for (const answer of this.#order.slice(this.#head)) {
      if (answer.done) answer.sent?.();
      else answer.abandoned?.();
    }
    this.#memory.forget(this);
    this.#authenticationTurns.forget(this);
    this.whenGone?.();
    this.#onClosed(this, this.#reason ?? error?.message);
  }
}
