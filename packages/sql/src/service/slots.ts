/** Lets a limited number of statements run, and a few more wait for their turn. */
import { SqlError, sqlStates } from '../model/sql-error.ts';

interface Waiting {
  readonly user: string;
  admit(): void;
}

const WAITING_MAX = 100;
const USER_WAITING_MAX = 50;

export class Slots {
  readonly #limits: { readonly total: number; readonly perUser: number };
  /** The user of each running statement. */
  readonly #running: string[] = [];
  #waiting: Waiting[] = [];

  constructor(limits: { readonly total: number; readonly perUser: number }) {
    this.#limits = limits;
  }

  /** Resolves with the function that frees the slot. Rejects with the signal's reason. */
  async take(user: string, signal: AbortSignal): Promise<() => void> {
    signal.throwIfAborted();
    const ownCount = this.#waiting.filter((each) => each.user === user).length;
    if (this.#waiting.length >= WAITING_MAX || ownCount >= USER_WAITING_MAX)
      throw new SqlError(
        sqlStates.tooBusy,
        `${this.#running.length} queries are running and ${this.#waiting.length} are waiting. Try again later, or raise sql.queries.max.`,
      );
    const turn = Promise.withResolvers<void>();
    const waiting: Waiting = { user, admit: turn.resolve };
    const leave = (): void => {
      this.#waiting = this.#waiting.filter((each) => each !== waiting);
      turn.reject(signal.reason);
    };
    signal.addEventListener('abort', leave);
    this.#waiting.push(waiting);
    this.#admit();
    await turn.promise.finally(() => signal.removeEventListener('abort', leave));
    return () => {
      this.#running.splice(this.#running.indexOf(user), 1);
      this.#admit();
    };
  }

  #admit(): void {
    const { total, perUser } = this.#limits;
    this.#waiting = this.#waiting.filter(({ user, admit }) => {
      const ownCount = this.#running.filter((each) => each === user).length;
      if (this.#running.length >= total || ownCount >= perUser) return true;
      this.#running.push(user);
      admit();
      return false;
    });
  }
}
