/** Ways to wait that all parts of a worker use. */
import { once } from 'node:events';
import { type Clock, exponentialMs, type Random } from '@odradek/world';

/** Runs steps one after another, in the order of the calls. */
export class Serial {
  #last: Promise<unknown> = Promise.resolve();

  run<Result>(step: () => Result | Promise<Result>): Promise<Result> {
    const result = this.#last.then(step);
    this.#last = result.catch(() => undefined);
    return result;
  }
}

export async function untilAborted(signal: AbortSignal): Promise<void> {
  if (!signal.aborted) await once(signal, 'abort');
}

/** A worker's only source of time, so that it also runs in a simulation. */
export class Time {
  readonly clock: Clock;
  readonly #random: Random;

  constructor(clock: Clock, random: Random) {
    this.clock = clock;
    this.#random = random;
  }

  after(delayMs: number, task: () => void): Disposable {
    const timer = this.clock.after(delayMs, task);
    return { [Symbol.dispose]: () => timer.cancel() };
  }

  /** Until the signal is aborted. */
  every(intervalMs: number, signal: AbortSignal, task: () => void | Promise<void>): void {
    const repeat = async (): Promise<void> => {
      while (await this.pause(intervalMs, signal)) await task();
    };
    void repeat();
  }

  /** Resolves with true after the delay, or with false as soon as the signal is aborted. */
  pause(delayMs: number, signal: AbortSignal): Promise<boolean> {
    return this.clock.sleep(delayMs, signal).then(
      () => true,
      () => false,
    );
  }

  /** Lets the sockets and the other tasks have the thread. */
  nextTurn(): Promise<void> {
    return new Promise((resolve) => this.clock.atEndOfTurn(resolve));
  }

  /** Resolves with whether the work has ended in time. The work goes on in any case. */
  async endsWithin(timeoutMs: number, work: Promise<unknown>): Promise<boolean> {
    const { promise, resolve } = Promise.withResolvers<boolean>();
    using _timer = this.after(timeoutMs, () => resolve(false));
    void Promise.allSettled([work]).then(() => resolve(true));
    return await promise;
  }

  /** Doubles with each failure. The random part keeps many tasks from retrying at the same time. */
  backoffMs(failureCount: number, firstMs: number, longestMs: number): number {
    const share = 0.8 + 0.2 * this.#random.fraction();
    return Math.round(exponentialMs(failureCount, firstMs, longestMs) * share);
  }
}
