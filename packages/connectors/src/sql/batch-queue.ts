/** Turns what a connection pushes into batches, and pauses it while a full batch is waiting. */

const BYTES_MAX = 4 << 20;

interface Pausable {
  pause(): unknown;
  resume(): unknown;
}

export class BatchQueue<Item> implements AsyncIterable<Item[]> {
  readonly #connection: Pausable;
  readonly #countMax: number;
  readonly #items: Item[] = [];
  #bytes = 0;
  #end: { readonly error: unknown } | undefined;
  #wake: (() => void) | undefined;

  constructor(connection: Pausable, countMax: number) {
    this.#connection = connection;
    this.#countMax = countMax;
  }

  push(item: Item, bytes: number): void {
    this.#bytes += bytes;
    if (this.#items.push(item) >= this.#countMax || this.#bytes >= BYTES_MAX)
      this.#connection.pause();
    this.#wake?.();
  }

  /** An error is thrown after the items that came before it. */
  end(error?: unknown): void {
    this.#end ??= { error };
    this.#wake?.();
  }

  [Symbol.asyncIterator](): AsyncGenerator<Item[]> {
    return this.batches();
  }

  /** With `waitMsMax`, an empty batch comes when nothing has arrived for that long. */
  async *batches(waitMsMax?: () => number): AsyncGenerator<Item[]> {
    for (;;) {
      while (this.#items.length > 0) yield this.#items.splice(0, this.#countMax);
      if (this.#end?.error !== undefined) throw this.#end.error;
      const { promise, resolve } = Promise.withResolvers<void>();
      const hasEnded = this.#end !== undefined;
      this.#wake = resolve;
      this.#bytes = 0;
      this.#connection.resume();
      if (hasEnded) return;
      const timer = waitMsMax && setTimeout(resolve, waitMsMax());
      await promise;
      clearTimeout(timer);
      if (this.#items.length === 0 && this.#end === undefined) yield [];
    }
  }
}
