/**
 * Runs at the end of each turn of the event loop: writes each log once, then each connection once. The
 * order matters: writing a log completes answers, which should leave in the same turn.
 */
import type { Clock } from '@odradek/world';

export interface Flushable {
  flush(): void;
}

/** Enough to make the cost of a write small, and still in the processor's cache. */
const FULL_BYTES = 192_000;

export class Turn {
  readonly #clock: Clock;
  #logs: Flushable[] = [];
  #connections: Flushable[] = [];
  #scheduled = false;
  #bytes = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** A log may be added only once before it is flushed. */
  addLog(log: Flushable): void {
    this.#logs.push(log);
    this.#schedule();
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

  #flushLogs(): void {
    while (this.#logs.length > 0) {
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
