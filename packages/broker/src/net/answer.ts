/** The answer to one request of a connection, which sends answers in the order of their requests. */
import type { Chunk } from '@odradek/world';

/** The connection that the request came from. */
interface Answering {
  answered(answer: Answer): void;
  refuse(reason: string): void;
  sendAway(): void;
}

export class Answer {
  readonly #connection: Answering;
  readonly frame: Buffer;
  readonly pooled: boolean;
  /** Set when nothing refers to the frame once the answer is there: it can be used again. */
  frameReusable = false;
  chunks: readonly Chunk[] | undefined;
  sent: (() => void) | undefined;
  /** Called when the connection is closed before the answer is sent. */
  abandoned: (() => void) | undefined;
  done = false;

  constructor(connection: Answering, frame: Buffer, pooled: boolean) {
    this.#connection = connection;
    this.frame = frame;
    this.pooled = pooled;
  }

  /** The whole response frame, length included. `sent` is called when its bytes have left. */
  send(chunks: readonly Chunk[], sent?: () => void): void {
    this.chunks = chunks;
    this.sent = sent;
    this.#connection.answered(this);
  }

  /** The client expects no answer. */
  nothing(): void {
    this.#connection.answered(this);
  }

  /** The request cannot be answered: the connection ends, with one line in the log. */
  refuse(reason: string): void {
    this.#connection.refuse(reason);
  }

  sendAway(): void {
    this.#connection.sendAway();
  }
}
