/**
 * Callbacks that wait until a partition reaches an offset, such as the answers to producers. Offsets are
 * assigned and reached in order, so a queue is enough.
 */
import { assert } from '@odradek/world/assert';

export class OffsetWaiters {
  #offsets: number[] = [];
  #tasks: (((errorCode: number) => void) | undefined)[] = [];
  #head = 0;

  /** Calls `task` with 0 when everything below `offset` is reached. Offsets must not decrease. */
  add(offset: number, task: (errorCode: number) => void): void {
    const last = this.#offsets[this.#offsets.length - 1] ?? -1;
    assert(offset >= last, 'offset to wait for ≥ the one before', offset, last);
    this.#offsets.push(offset);
    this.#tasks.push(task);
  }

  get count(): number {
    return this.#offsets.length - this.#head;
  }

  /** Calls the tasks that wait for offsets up to `endOffset`. */
  reached(endOffset: number): void {
    while (this.#head < this.#offsets.length) {
      const offset = this.#offsets[this.#head];
      if (offset === undefined || offset > endOffset) break;
      const task = this.#tasks[this.#head];
      // The array may be in V8's old generation, where it would keep the request alive for long.
      this.#tasks[this.#head++] = undefined;
      task?.(0);
    }
    if (this.#head === this.#offsets.length) {
      this.#offsets = [];
      this.#tasks = [];
      this.#head = 0;
    } else if (this.#head > 1024) {
      this.#offsets = this.#offsets.slice(this.#head);
      this.#tasks = this.#tasks.slice(this.#head);
      this.#head = 0;
    }
  }

  /** Calls all waiting tasks with the error. */
  fail(errorCode: number): void {
    const tasks = this.#tasks.slice(this.#head);
    this.#offsets = [];
    this.#tasks = [];
    this.#head = 0;
    for (const task of tasks) task?.(errorCode);
  }
}
