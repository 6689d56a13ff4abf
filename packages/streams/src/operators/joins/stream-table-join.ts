/** Stream-table joins: each record is joined with the table's current value. */

import type { Headers } from '../../records/headers.ts';
import { immediate, isAbsent, orNull } from '../../records/results.ts';
import type { FailedRecord, StoreDefinition } from '../../stores/definition.ts';
import type { JoinBuffer } from '../../stores/join-buffer.ts';
import type { Operator, OperatorContext, OperatorSupplier } from '../../topology/operator.ts';
import type { TableSource, ValueGetter } from '../tables/table.ts';

export interface StreamTableJoin<Key, Value, TableKey, TableValue, Result> {
  readonly table: TableSource<TableKey, TableValue>;
  /** The key to look up in the table; null matches nothing. */
  tableKey(value: Value, key: Key): TableKey | null;
  joiner(value: Value, other: TableValue | null, key: Key, tableKey: TableKey | null): Result;
  /** Whether unmatched records are emitted. */
  readonly isLeft: boolean;
  /** The buffer of a join with a grace period. */
  readonly buffer?: StoreDefinition<JoinBuffer<NonNullable<Key>, NonNullable<Value>>> | undefined;
}

export function joinedWithTable<Key, Value, TableKey, TableValue, Result>(
  join: StreamTableJoin<Key, Value, TableKey, TableValue, Result>,
): OperatorSupplier<Key, Value, Key, Result> {
  return (context) => new Joining(join, context);
}

class Joining<Key, Value, TableKey, TableValue, Result> implements Operator<Key, Value> {
  readonly onlyReads: boolean;
  readonly #join: StreamTableJoin<Key, Value, TableKey, TableValue, Result>;
  readonly #context: OperatorContext<Key, Result>;
  readonly #table: ValueGetter<TableKey, TableValue>;
  readonly #buffer: JoinBuffer<NonNullable<Key>, NonNullable<Value>> | undefined;

  constructor(
    join: StreamTableJoin<Key, Value, TableKey, TableValue, Result>,
    context: OperatorContext<Key, Result>,
  ) {
    this.#join = join;
    this.onlyReads = join.buffer === undefined;
    this.#context = context;
    this.#table = join.table.getter(context);
    this.#buffer = join.buffer === undefined ? undefined : context.store(join.buffer);
  }

  process(key: Key, value: Value, timestamp: number, headers: Headers): void {
    const { isLeft } = this.#join;
    const tableKey = isAbsent(value) ? null : orNull(this.#join.tableKey(value, key));
    if (value === null || value === undefined || (tableKey === null && !isLeft)) {
      this.#context.drop(isAbsent(value) ? 'null-value' : 'null-join-key');
      return;
    }
    // Without a key there is nothing in the table to wait for.
    if (this.#buffer !== undefined && key !== null && key !== undefined) {
      const { topic, partition, offset } = this.#context.current;
      const record = { topic, partition, offset, timestamp, headers };
      if (this.#buffer.put(key, value, record)) {
        this.#buffer.takeDue(this.#joinLater);
        return;
      }
    }
    this.#joinNow(key, value, tableKey, timestamp, headers);
  }

  advanceTime(timeMs: number): number {
    if (this.#buffer === undefined) return timeMs;
    const dueMs = this.#buffer.advanceTime(timeMs);
    this.#buffer.takeDue(this.#joinLater);
    return dueMs;
  }

  readonly #joinLater = (
    key: NonNullable<Key>,
    value: NonNullable<Value>,
    record: FailedRecord,
  ): void => {
    this.#context.during(record, () => {
      try {
        const tableKey = orNull(this.#join.tableKey(value, key));
        this.#joinNow(key, value, tableKey, record.timestamp, record.headers);
      } catch (error) {
        this.#context.fail(error, record);
      }
    });
  };

  #joinNow(
    key: Key,
    value: Value,
    tableKey: TableKey | null,
    timestamp: number,
    headers: Headers,
  ): void {
    const other = tableKey === null ? null : this.#lookUp(tableKey, timestamp);
    // The table may have had a row at that time. A left join goes on without it.
    if (other === null && tableKey !== null && timestamp < (this.#table.oldestMs ?? 0))
      this.#context.dropLate(timestamp);
    if (other === null && !this.#join.isLeft) return;
    this.#context.forward(
      key,
      immediate(this.#join.joiner(value, other, key, tableKey)),
      timestamp,
      headers,
      null,
    );
  }

  /** A versioned table is read as of the record's timestamp. */
  #lookUp(key: TableKey, timestamp: number): TableValue | null {
    const table = this.#table;
    return table.getAsOf === undefined ? table.get(key) : table.getAsOf(key, timestamp);
  }
}
