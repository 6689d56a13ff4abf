/** The changes that a subscriber has not been told yet, without those that cancel each other. */
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import { decodeRow, encodeRow } from '../../views/state/row-format.ts';
import type { Row } from '../../views/values/value.ts';

interface Change {
  readonly row: Row;
  /** How many copies are added, or removed if it is negative. */
  readonly weight: number;
}

const BYTES_MAX = 256 * 1024 * 1024;
/** About what a string and an entry of a `Map` need beside the characters. */
const ENTRY_BYTES = 64;

export class Changes {
  readonly #key: readonly number[];
  readonly #bytesMax: number;
  /** By encoded row, which takes less memory than the row. */
  #weights = new Map<string, number>();
  #byteCount = 0;

  /** `key` has the columns by which an added row is known as the update of a removed one. */
  constructor(key: readonly number[], bytesMax = BYTES_MAX) {
    this.#key = key;
    this.#bytesMax = bytesMax;
  }

  add(row: Row, weight: number): void {
    const encoded = encodeRow(row);
    const former = this.#weights.get(encoded);
    const sum = (former ?? 0) + weight;
    if (former === undefined) this.#byteCount += encoded.length + ENTRY_BYTES;
    if (sum !== 0) this.#weights.set(encoded, sum);
    else {
      this.#weights.delete(encoded);
      this.#byteCount -= encoded.length + ENTRY_BYTES;
    }
    if (this.#byteCount > this.#bytesMax)
      throw new SqlError(
        sqlStates.limitExceeded,
        `The rows of the subscription take more than ${this.#bytesMax / 2 ** 20} MiB before they can be sent. Select fewer rows or columns, such as with a condition on _timestamp.`,
      );
  }

  /** Removals come first, each followed by the rows that take its key. */
  *take(): Generator<Change, void> {
    const weights = this.#weights;
    if (weights.size === 0) return;
    this.#weights = new Map();
    this.#byteCount = 0;
    if (weights.values().every((weight) => weight > 0)) {
      for (const [encoded, weight] of weights) yield { row: decodeRow(encoded), weight };
      return;
    }
    const changes = Array.from(weights, ([encoded, weight]) => ({
      row: decodeRow(encoded),
      weight,
    }));
    const byKey = Map.groupBy(
      [
        ...changes.filter(({ weight }) => weight < 0),
        ...changes.filter(({ weight }) => weight > 0),
      ],
      ({ row }) => encodeRow(this.#key.map((index) => row[index] ?? null)),
    );
    for (const own of byKey.values()) yield* own;
  }
}
