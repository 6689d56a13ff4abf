/** Turns the records of an input into rows, with the decoders of one-off queries, so that both see the same values. */

import type { RegistryClient } from '@odradek/client/schema-registry';
import { MissingSchema, RowBuilder } from '@odradek/records';
import type { RecordView } from '@odradek/wire/records';
import type { SqlType } from '../../model/types.ts';
import type { Input } from '../plan/plan.ts';
import { rowOf } from '../values/unrolled.ts';
import type { Row } from '../values/value.ts';
import type { Needed } from './needed-fields.ts';
import { valueReader } from './read-builder.ts';

export class RecordReader {
  readonly #topic: string;
  readonly #registry: RegistryClient | undefined;
  /** Holds no more than the last record. */
  readonly #rows: RowBuilder;
  readonly #rowAt: (index: number) => Row;
  #isRecordNew = false;
  /** By partition, where the records begin that came after the plan. */
  readonly #ends: readonly number[];

  /** A record whose schema has lost one of the `needed` fields throws a `MissingField`. */
  constructor(input: Input, registry: RegistryClient | undefined, needed?: Needed) {
    this.#topic = input.topic;
    this.#registry = registry;
    this.#ends = input.ranges?.map(({ end }) => end) ?? [];
    const isRecordNew = (): boolean => this.#isRecordNew;
    this.#rows = new RowBuilder({
      table: input,
      columns: input.columns.map((column) => ({ ...column, type: withStrictText(column.type) })),
      needed: needed && {
        key: { ...needed.key, isRecordNew },
        value: { ...needed.value, isRecordNew },
      },
    });
    this.#rowAt = rowOf(this.#rows.builders.map(valueReader));
  }

  /**
   * The values of the input's columns. Throws `Misfit`. Returns a promise only while it loads a
   * schema, and `record` must not move until that settles. It rejects with a `Misfit`, or with the
   * error of the registry.
   */
  read(record: RecordView, partition: number): Row | Promise<Row> {
    this.#rows.clear();
    this.#isRecordNew = record.offset >= (this.#ends[partition] ?? 0);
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

/** A query that runs once would by then give another type to a field that has only been null, and other results. */
function withStrictText(type: SqlType): SqlType {
  if (type.kind === 'list') return { ...type, items: withStrictText(type.items) };
  if (type.kind === 'map') return { ...type, values: withStrictText(type.values) };
  if (type.kind !== 'struct') return type.isUntyped ? { ...type, isStrict: true } : type;
  return {
    ...type,
    fields: type.fields.map((field) => ({ ...field, type: withStrictText(field.type) })),
  };
}
