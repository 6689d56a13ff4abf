/**
 * Runs at the end of each turn of the event loop: writes each log once, then each connection once. The
 * order matters: writing a log completes answers, which should leave in the same turn.
 *
 * Under load, produced records wait for those of later turns (`append-linger.ts`).
 */
import type { Clock, Timer } from '@odradek/world';
import { AppendLinger } from './append-linger.ts';

export interface Flushable {
  flush(): void;
}

/** Enough to make the cost of a write small, and still in the processor's cache. */
const FULL_BYTES = 192_000;

export class Turn {
  readonly linger: AppendLinger;
  readonly #clock: Clock;
  #logs: Flushable[] = [];
  #producedLogs: Flushable[] = [];
  /** Set while the produced logs wait. */
  #lingering: Timer | undefined;
  #connections: Flushable[] = [];
  #scheduled = false;
  #bytes = 0;

  constructor(clock: Clock, lingerMs: () => number = () => 0) {
    this.#clock = clock;
    this.linger = new AppendLinger(lingerMs);
  }

  /** A log may be added only once before it is flushed. */
  addLog(log: Flushable): void {
    this.#logs.push(log);
    this.#schedule();
  }

  /** Like `addLog`, for the records of producers, which may wait. */
  addProducedLog(log: Flushable): void {
    this.#producedLogs.push(log);
    if (this.#lingering === undefined) this.#schedule();
  }

  /** A connection may be added only once before it is flushed. */
  addConnection(connection: Flushable): void {
    this.#connections.push(connection);
    this.#schedule();
  }

  /** Counts the bytes of requests and answers. */
  count(bytes: number): void {
    this.#bytes += bytes;
  }

  /**
   * Writes before the turn ends if much is waiting. A client with five large requests in flight can then
   * send the next one while the others are handled. Call it only between requests.
   */
  flushIfFull(): void {
    if (this.#bytes < FULL_BYTES) return;
    if (this.#producedLogs.length > 0) this.#flushProducedLogs(this.#clock.monotonicMs());
    this.#flushLogs();
    this.#flushConnections();
  }

  #schedule(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    this.#clock.atEndOfTurn(this.#run);
  }

  readonly #run = (): void => {
    this.#flushLogs();
    // Answers that wait for a promise of this turn are settled by now, except those whose last
    // step is a microtask; these come next turn. `#scheduled` is cleared before connections are
    // flushed so that nothing added meanwhile is forgotten.
    this.#scheduled = false;
    this.#flushConnections();
  };

  #flushOrLinger(): void {
    const nowMs = this.#clock.monotonicMs();
    if (!this.linger.isLingering(nowMs)) return this.#flushProducedLogs(nowMs);
    const delayMs = this.linger.delayMs(this.#clock.nowMs());
    this.#lingering = this.#clock.after(delayMs, this.#afterLinger);
  }

  readonly #afterLinger = (): void => {
    // What the writes add is flushed right here, so it needs no end of the turn.
    this.#scheduled = true;
    this.#flushProducedLogs(this.#clock.monotonicMs());
    this.#run();
  };

  #flushProducedLogs(nowMs: number): void {
    this.#lingering?.cancel();
    this.#lingering = undefined;
    this.linger.written(nowMs);
    const logs = this.#producedLogs;
    this.#producedLogs = [];
    for (const log of logs) log.flush();
  }

  /** Whether produced logs are there for which no timer waits. */
  #hasNewProducedLogs(): boolean {
    return this.#producedLogs.length > 0 && this.#lingering === undefined;
  }

  #flushLogs(): void {
    while (this.#logs.length > 0 || this.#hasNewProducedLogs()) {
      if (this.#hasNewProducedLogs()) this.#flushOrLinger();
      const logs = this.#logs;
      this.#logs = [];
      for (const log of logs) log.flush();
    }
  }

  #flushConnections(): void {
    this.#bytes = 0;
    const connections = this.#connections;
    this.#connections = [];
    for (const connection of connections) connection.flush();
  }
}
