/** Limits how many of something run at once, so that one user cannot take them all. */
import { HttpError } from '@odradek/rest';

interface Limits {
  readonly perUser: number;
  readonly total: number;
}

export class Slots {
  readonly #what: string;
  readonly #limits: Limits;
  readonly #taken = new Set<{ readonly user: string | undefined }>();

  constructor(what: string, limits: Limits) {
    this.#what = what;
    this.#limits = limits;
  }

  /** Without a login, viewers cannot be told apart, and only the total applies. */
  take(user: string | undefined): Disposable {
    const { perUser, total } = this.#limits;
    if (
      user !== undefined &&
      [...this.#taken].filter((each) => each.user === user).length >= perUser
    )
      throw new HttpError(
        429,
        `You are running ${perUser} ${this.#what} already. Stop one, or wait for its end.`,
      );
    if (this.#taken.size >= total)
      throw new HttpError(429, `Too many ${this.#what} are running. Try again shortly.`);
    const slot = { user };
    this.#taken.add(slot);
    return { [Symbol.dispose]: () => void this.#taken.delete(slot) };
  }
}
