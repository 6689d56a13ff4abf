/** Limits the subscriptions. None waits for its turn, since the others may never end. */
import { SqlError, sqlStates } from '../model/sql-error.ts';

const SUBSCRIPTIONS_MAX = 16;

export class SubscriptionSlots {
  readonly #countMax: number;
  #count = 0;

  constructor(countMax = SUBSCRIPTIONS_MAX) {
    this.#countMax = countMax;
  }

  /** Returns the function that frees the slot. */
  take(): () => void {
    if (this.#count >= this.#countMax)
      throw new SqlError(
        sqlStates.tooBusy,
        `${this.#count} subscriptions are running. End one, or raise sql.subscriptions.max.`,
      );
    this.#count++;
    return () => void this.#count--;
  }
}
