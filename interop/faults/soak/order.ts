/**
 * Checks that numbered records arrive once and in order in each partition. It only stores one
 * number for each partition, so that a run can be arbitrarily long.
 */
export class Order {
  readonly #next: number[];
  lost = 0;
  repeated = 0;

  constructor(partitions: number) {
    this.#next = Array.from({ length: partitions }, () => 0);
  }

  /** The number of distinct records. */
  get count(): number {
    return this.#next.reduce((sum, next) => sum + next, 0) - this.lost;
  }

  note(partition: number, number: number): void {
    const next = this.#next[partition] ?? 0;
    if (number < next) {
      this.repeated += 1;
      return;
    }
    this.lost += number - next;
    this.#next[partition] = number + 1;
  }
}
