/** A table that every instance has in full. Streams join it by any key, without repartitioning. */
import type { TableSource } from '../operators/tables/table.ts';

export class GlobalKTable<Key, Value> {
  /** For other parts of the DSL. */
  readonly source: TableSource<Key, Value>;

  constructor(source: TableSource<Key, Value>) {
    this.source = source;
  }
}
