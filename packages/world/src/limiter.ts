/** Runs a limited number of tasks at a time, in the order in which they come. Callers bound their number. */
export class Limiter {
  readonly #limit: () => number;
  readonly #waiting: (() => void)[] = [];
  #running = 0;

  constructor(limit: () => number) {
    this.#limit = limit;
  }

  get waitingCount(): number {
    return this.#waiting.length;
  }

  async run<Result>(task: () => Promise<Result>): Promise<Result> {
    await new Promise<void>((resolve) => {
      this.#waiting.push(resolve);
      this.#admit();
    });
    try {
      return await task();
    } finally {
      this.#running--;
      this.#admit();
    }
  }

  /**
   * Runs a task for each item. Those that run together have different slots, from 0. After a failure no
   * task begins, and those under way are awaited.
   */
  async runEach<Item>(
    items: Iterable<Item>,
    task: (item: Item, slot: number) => Promise<unknown>,
  ): Promise<void> {
    const queue = [...items].values();
    const errors: unknown[] = [];
    const work = async (slot: number): Promise<void> => {
      for (const item of queue) {
        if (errors.length > 0) return;
        await this.run(() => task(item, slot)).catch((error: unknown) => errors.push(error));
      }
    };
    await Promise.all(Array.from({ length: this.#limit() }, (_, slot) => work(slot)));
    if (errors.length > 0) throw errors[0];
  }

  #admit(): void {
    while (this.#waiting.length > 0 && this.#running < this.#limit()) {
      this.#running++;
      this.#waiting.shift()?.();
    }
  }
}
