/** Turns the records of an input into rows, with the decoders of one-off queries, so that both see the same values. */
import type { RegistryClient } from '@odradek/client/schema-registry';
import { MissingSchema, RowBuilder } from '@odradek/records';
import type { RecordView } from '@odradek/wire/records';
import type { Input } from '../plan/plan.ts';
import { rowOf } from '../values/unrolled.ts';
import type { Row } from '../values/value.ts';
import { valueReader } from './read-builder.ts';

export class RecordReader {
  readonly #topic: string;
  readonly #registry: RegistryClient | undefined;
  /** Holds no more than the last record. */
  readonly #rows: RowBuilder;
  readonly #rowAt: (index: number) => Row;

  constructor(input: Input, registry: RegistryClient | undefined) {
    this.#topic = input.topic;
    this.#registry = registry;
    this.#rows = new RowBuilder({ table: input, columns: input.columns });
    this.#rowAt = rowOf(this.#rows.builders.map(valueReader));
  }

  /**
   * The values of the input's columns. Throws `Misfit`. Returns a promise only while it loads a
   * schema, and `record` must not move until that settles. It rejects with a `Misfit`, or with the
   * error of the registry.
   */
  read(record: RecordView, partition: number): Row | Promise<Row> {
    this.#rows.clear();
    try {
      this.#rows.append(record, partition);
    } catch (error) {
      if (error instanceof MissingSchema) return this.#readAfter(error, record, partition);
      throw error;
    }
    return this.#rowAt(0);
  }

  async #readAfter(missing: MissingSchema, record: RecordView, partition: number): Promise<Row> {
    await missing.load(this.#registry, this.#topic);
    return this.read(record, partition);
  }
}
