/** Source offsets by source partition. Partitions with the same fields are equal, in any order. */
import type { Position, SourceRecord } from '../data/record.ts';

export interface SourceOffset {
  readonly partition: Position;
  readonly offset: Position;
}

export function partitionKey(partition: Position): string {
  return JSON.stringify(partition, Object.keys(partition).sort());
}

export class Positions implements Iterable<SourceOffset> {
  readonly #entries = new Map<string, { partition: Position; offset: Position }>();
  /** Most records have the partition of the record before, which saves computing its key. */
  #last: { partition: Position; offset: Position } | undefined;

  get size(): number {
    return this.#entries.size;
  }

  get(partition: Position): Position | undefined {
    return this.#entries.get(partitionKey(partition))?.offset;
  }

  set(partition: Position, offset: Position): void {
    if (this.#last?.partition === partition) {
      this.#last.offset = offset;
      return;
    }
    this.#last = { partition, offset };
    this.#entries.set(partitionKey(partition), this.#last);
  }

  note({ sourcePartition, sourceOffset }: SourceRecord): void {
    if (sourcePartition !== undefined && sourceOffset !== undefined)
      this.set(sourcePartition, sourceOffset);
  }

  /** Removes and returns all. */
  take(): readonly SourceOffset[] {
    const all = [...this];
    this.#entries.clear();
    this.#last = undefined;
    return all;
  }

  [Symbol.iterator](): Iterator<SourceOffset> {
    return this.#entries.values();
  }
}
