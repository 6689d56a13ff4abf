/**
 * The records of a producer that are still being prepared, as by a serializer that asks a registry. They keep the
 * order of their calls, and belong to the transaction that was open at the call, whose end waits for them.
 */
export class Turns {
  readonly #checkOpen: () => void;
  #last: Promise<unknown> | undefined;

  /** `checkOpen` throws if the producer takes no records now. */
  constructor(checkOpen: () => void) {
    this.#checkOpen = checkOpen;
  }

  /** Resolves when all turns so far have ended, and never rejects. Undefined if they have ended. */
  get pending(): Promise<unknown> | undefined {
    return this.#last;
  }

  /** Calls `send` when `prepared` has resolved and all earlier turns have ended. The turn ends with that call. */
  async take<Prepared, Result>(
    prepared: Prepared | Promise<Prepared>,
    send: (prepared: Prepared) => Result | Promise<Result>,
  ): Promise<Result> {
    // In an object, because a promise would be awaited.
    const { sending } = await this.hold(prepared, (value) => ({ sending: send(value) }));
    return sending;
  }

  /** Like `take`, but the turn lasts until the result of `task` has settled. */
  hold<Prepared, Result>(
    prepared: Prepared | Promise<Prepared>,
    task: (prepared: Prepared) => Result | Promise<Result>,
  ): Promise<Result> {
    const turn = Promise.all([prepared, this.#last, this.#admit()]).then(([value]) => task(value));
    const last = Promise.allSettled([this.#last, turn]).then(() => {
      if (this.#last === last) this.#last = undefined;
    });
    this.#last = last;
    return turn;
  }

  async #admit(): Promise<void> {
    this.#checkOpen();
  }
}
