/** Lets a limited number of statements run, and a few more wait for their turn. */
import { SqlError, sqlStates } from '../model/sql-error.ts';

interface Taker {
  readonly user: string;
  readonly signal: AbortSignal;
  /** Set for a client that can do nothing else while it waits, such as close a cursor. */
  readonly connection: number | undefined;
  admit(): void;
}

/** The engine of an open result frees its slot soon if the result is small. */
const STUCK_MS = 2000;
const WAITING_MAX = 100;
const USER_WAITING_MAX = 50;

export class Slots {
  readonly #limits: { readonly total: number; readonly perUser: number };
  readonly #running: Taker[] = [];
  #waiting: Taker[] = [];

  constructor(limits: { readonly total: number; readonly perUser: number }) {
    this.#limits = limits;
  }

  /** Resolves with the function that frees the slot. Rejects with the signal's reason. */
  async take(user: string, signal: AbortSignal, connection?: number): Promise<() => void> {
    signal.throwIfAborted();
    const ownCount = this.#waiting.filter((each) => each.user === user).length;
    if (this.#waiting.length >= WAITING_MAX || ownCount >= USER_WAITING_MAX)
      throw new SqlError(
        sqlStates.tooBusy,
        `${this.#running.length} queries are running and ${this.#waiting.length} are waiting. Try again later, or raise sql.queries.max.`,
      );
    const turn = Promise.withResolvers<void>();
    const taker: Taker = { user, signal, connection, admit: turn.resolve };
    const leave = (reason: unknown): void => {
      this.#waiting = this.#waiting.filter((each) => each !== taker);
      turn.reject(reason);
    };
    const onAbort = (): void => leave(signal.reason);
    signal.addEventListener('abort', onAbort);
    this.#waiting.push(taker);
    this.#admit();
    const watch = setInterval(() => this.#isStuck(taker) && leave(stuck()), STUCK_MS);
    await turn.promise.finally(() => {
      clearInterval(watch);
      signal.removeEventListener('abort', onAbort);
    });
    return () => {
      this.#running.splice(this.#running.indexOf(taker), 1);
      this.#admit();
    };
  }

  #admit(): void {
    this.#waiting = this.#waiting.filter((taker) => {
      if (!this.#hasRoom(taker, this.#running)) return true;
      this.#running.push(taker);
      taker.admit();
      return false;
    });
  }

  #hasRoom({ user }: Taker, running: readonly Taker[]): boolean {
    const { total, perUser } = this.#limits;
    return running.length < total && running.filter((each) => each.user === user).length < perUser;
  }

  /** Whether its connection holds a slot, and all that it waits for are held by connections that cannot go on either. */
  #isStuck(taker: Taker): boolean {
    const open = this.#running.filter(
      (each) => each.connection !== undefined && !each.signal.aborted,
    );
    for (let waiting = this.#waiting; waiting.includes(taker);) {
      const connections = new Set(waiting.map(({ connection }) => connection));
      const held = open.filter(({ connection }) => connections.has(connection));
      const blocked = waiting.filter((each) => !this.#hasRoom(each, held));
      if (blocked.length === waiting.length)
        return held.some(({ connection }) => connection === taker.connection);
      waiting = blocked;
    }
    return false;
  }
}

function stuck(): SqlError {
  return new SqlError(
    sqlStates.limitExceeded,
    'Open cursors and results, among them those of this connection, are all the queries that may run at once. Close a cursor, or raise sql.queries.max.',
  );
}
