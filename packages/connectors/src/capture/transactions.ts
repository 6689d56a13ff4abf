/** Debezium's transaction metadata: a record before and after the events of each transaction. */
import { type Position, type SourceRecord, type Struct, schemas } from '@odradek/connect';
import type { CaptureConfig } from './settings.ts';
import { topicOf } from './table-events.ts';

const { array, int64, optional, string, struct } = schemas;
const versioned = (...args: Parameters<typeof struct>) => ({ ...struct(...args), version: 1 });
const keySchema = versioned({ id: string }, 'io.debezium.connector.common.TransactionMetadataKey');
const collection = versioned({ data_collection: string, event_count: int64 }, 'event.collection');
const valueSchema = versioned(
  {
    status: string,
    id: string,
    event_count: optional(int64),
    data_collections: optional(array(optional(collection))),
    ts_ms: int64,
  },
  'io.debezium.connector.common.TransactionMetadataValue',
);

interface Open {
  readonly id: string;
  readonly ms: number;
  total: number;
  /** By qualified name, which is never that of a member of `Object`. */
  readonly counts: Record<string, number>;
}

export class Transactions {
  readonly #topic: string;
  #open: Open | undefined;

  constructor(config: CaptureConfig, { transaction }: Position) {
    this.#topic = topicOf(config, config['topic.transaction']);
    if (typeof transaction === 'string') this.#open = JSON.parse(transaction);
  }

  /** For the offset, so that counting goes on after a restart. */
  get state(): Position | undefined {
    return this.#open && { transaction: JSON.stringify(this.#open) };
  }

  /** Numbers a new change event. Returns it, after the records that must precede it. */
  add(event: SourceRecord, table: string, id: string): readonly SourceRecord[] {
    const value = event.value as { source: Struct; transaction: unknown };
    const records: SourceRecord[] = [];
    if (this.#open?.id !== id) {
      const end = this.end();
      if (end !== undefined) records.push(end);
      this.#open = { id, ms: Number(value.source['ts_ms']), total: 0, counts: {} };
      records.push(this.#record(this.#open, 'BEGIN', null, null));
    }
    const { counts } = this.#open;
    counts[table] = (counts[table] ?? 0) + 1;
    value.transaction = {
      id,
      total_order: ++this.#open.total,
      data_collection_order: counts[table],
    };
    records.push(event);
    return records;
  }

  end(): SourceRecord | undefined {
    const open = this.#open;
    if (open === undefined) return undefined;
    this.#open = undefined;
    const collections = Object.entries(open.counts).map(([name, count]) => ({
      data_collection: name,
      event_count: count,
    }));
    return this.#record(open, 'END', open.total, collections);
  }

  #record(
    { id, ms }: Open,
    status: string,
    count: number | null,
    collections: readonly Struct[] | null,
  ): SourceRecord {
    const value = { status, id, event_count: count, data_collections: collections, ts_ms: ms };
    return { topic: this.#topic, key: { id }, keySchema, value, valueSchema };
  }
}
