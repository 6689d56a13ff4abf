/** For requests that wait for records. */
import type { RouteRequest } from '@odradek/rest';

/** The time that a request may wait. It also ends when the caller is gone. */
export class Wait implements Disposable {
  readonly #over = new AbortController();
  readonly #outgoing: RouteRequest['outgoing'];
  readonly #dueMs: number;
  readonly #timer: NodeJS.Timeout;

  constructor({ outgoing }: Pick<RouteRequest, 'outgoing'>, timeoutMs: number) {
    const end = (): void => this.#over.abort();
    this.#outgoing = outgoing;
    this.#dueMs = performance.now() + timeoutMs;
    this.#timer = setTimeout(end, timeoutMs);
    outgoing.once('close', end);
  }

  get signal(): AbortSignal {
    return this.#over.signal;
  }

  get leftMs(): number {
    return this.signal.aborted ? 0 : Math.max(0, this.#dueMs - performance.now());
  }

  get isCallerGone(): boolean {
    return this.#outgoing.closed;
  }

  /** Resolves with `undefined` if the wait ends first. */
  for<Result>(promise: Promise<Result>): Promise<Result | undefined> {
    const { signal } = this;
    const { promise: first, resolve, reject } = Promise.withResolvers<Result | undefined>();
    const giveUp = (): void => resolve(undefined);
    promise.then(resolve, reject);
    if (signal.aborted) queueMicrotask(giveUp);
    signal.addEventListener('abort', giveUp);
    return first.finally(() => signal.removeEventListener('abort', giveUp));
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
  }
}

/** A consumer has one reader at a time, so requests take turns, in the order in which they come. */
export class Turns {
  #last: Promise<void> = Promise.resolve();
  #count = 0;

  get isBusy(): boolean {
    return this.#count > 0;
  }

  /** Resolves with `undefined` if the wait ends before its turn. A task that has begun is not cut off. */
  async run<Result>(task: () => Promise<Result>, wait?: Wait): Promise<Result | undefined> {
    const before = this.#last;
    const done = Promise.withResolvers<void>();
    const isFirst = this.#count++ === 0;
    this.#last = before.then(() => done.promise);
    try {
      const turn = before.then(() => true);
      const hasTurn = isFirst || (await (wait?.for(turn) ?? turn));
      return hasTurn ? await task() : undefined;
    } finally {
      this.#count--;
      done.resolve();
    }
  }
}
