/**
 * Keeps the calls of a queue in the order in which they were made, also if one has to wait for its schema or for
 * the set-up. A cancellation that overtook a job, or a job that overtook one, would change what runs.
 */
export class Turns {
  /** Resolves when all turns so far have ended. Undefined if they have. */
  #last: Promise<unknown> | undefined;

  get isFree(): boolean {
    return this.#last === undefined;
  }

  get ended(): Promise<unknown> {
    return Promise.resolve(this.#last);
  }

  /** Runs `task` when `prepared` has resolved and all earlier turns have ended. */
  take<Prepared, Result>(
    prepared: Prepared | Promise<Prepared>,
    task: (prepared: Prepared) => Result | Promise<Result>,
  ): Promise<Result> {
    const turn = Promise.all([prepared, this.#last]).then(([value]) => task(value));
    const last = Promise.allSettled([this.#last, turn]).then(() => {
      if (this.#last === last) this.#last = undefined;
    });
    this.#last = last;
    return turn;
  }
}
