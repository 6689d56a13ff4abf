/**
 * Limits how many large changes of the metadata are uncommitted at a time. A commit needs the fetches
 * of the other controllers, so these are served in between. Otherwise the requests of a whole rack
 * would block the active controller until it loses its leadership, and then the next one.
 */
export class CommitSlots {
  #free: number;
  /** At most one for each connection of a broker. */
  readonly #waiting: (() => void)[] = [];

  constructor(count: number) {
    this.#free = count;
  }

  get isFull(): boolean {
    return this.#free === 0;
  }

  /** Starts the change at once if a slot is free, and otherwise in the order of the calls. */
  async run<Result>(change: () => Promise<Result>): Promise<Result> {
    if (this.isFull) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    else this.#free -= 1;
    try {
      return await change();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#free += 1;
      else next();
    }
  }
}
