/** `latest()`, by the rules of `latestQuery`: in a partition the last offset wins, and among partitions the later time. */
import { UNCHANGED } from '@odradek/records';
import { bytesOf } from '../expressions/text/utf8.ts';
import { type Latest, latestColumns } from '../plan/relation.ts';
import { decodeRow, encodeRow } from '../state/row-format.ts';
import type { Table } from '../state/tables.ts';
import type { Row, Value } from '../values/value.ts';
import type { Context, Emit, Operator } from './operator.ts';

const [KEY, PARTITION, OFFSET, TIMESTAMP, HAS_VALUE] = [0, 1, 2, 3, 4];
/** The key of the last event that has truncated the table. Those of the rows begin with `ROW`. */
const TRUNCATION = 't';
const ROW = 'r';

/** Such an event has no key, and concerns all of them. */
export function isTruncation({ changes }: Latest, row: Row): boolean {
  return changes !== undefined && row[changes.operation] === 't';
}

export class LatestOperator implements Operator {
  readonly inputs = [this.#add.bind(this)];
  readonly #plan: Latest;
  readonly #context: Context;
  readonly #emit: Emit;
  /** For each key, its last record in each partition. Of one that deletes it, only the place is kept. */
  readonly #table: Table;
  /** Each as a text, and as JSON. */
  readonly #placeholders: readonly string[];
  #truncation: Row | undefined;

  constructor(plan: Latest, context: Context, emit: Emit) {
    this.#plan = plan;
    this.#context = context;
    this.#emit = emit;
    this.#placeholders = [UNCHANGED, ...(plan.changes?.placeholders ?? [])]
      .flatMap((text) => [text, JSON.stringify(text)])
      .map(bytesOf);
    this.#table = context.openTable('latest rows');
    const stored = this.#table.get(TRUNCATION);
    this.#truncation = stored === undefined ? undefined : decodeRow(stored);
  }

  #add(record: Row): void {
    if (isTruncation(this.#plan, record)) return this.#truncate(record);
    if (record[KEY] === null) {
      if (this.#plan.changes !== undefined && record[HAS_VALUE] === false) return;
      return this.#context.reject(
        `latest() needs keys, but the record at ${placeOf(record)} has none`,
      );
    }
    const key = ROW + (record[KEY] as string);
    const before = this.#recordsOf(key);
    const index = before.findIndex((each) => each[PARTITION] === record[PARTITION]);
    const kept = this.#keptOf(record, before[index]);
    const after = index < 0 ? [...before, kept] : before.with(index, kept);
    this.#table.put(key, encodeRow(after));
    this.#change(rowOf(before, this.#truncation), rowOf(after, this.#truncation));
  }

  #keptOf(record: Row, previous: Row | undefined): Row {
    const { changes } = this.#plan;
    const operation = changes && record[changes.operation];
    if (record[HAS_VALUE] === false || operation === 'd' || operation === null)
      return deletionAt(record);
    const leftOut =
      changes?.values.filter((index) => isLeftOut(record[index] ?? null, this.#placeholders)) ?? [];
    if (leftOut.length === 0) return record;
    if (previous?.[HAS_VALUE] === true)
      return record.map((value, index) =>
        leftOut.includes(index) ? (previous[index] ?? null) : value,
      );
    this.#context.reject(
      `the update at ${placeOf(record)} has left out a large value, and no earlier event has it. Give the table REPLICA IDENTITY FULL and take a snapshot with odradek connect snapshot`,
    );
    return deletionAt(record);
  }

  #truncate(event: Row): void {
    const before = this.#truncation;
    if (before !== undefined && !isLater(event, before, OFFSET)) return;
    const table = this.#table;
    this.#truncation = event;
    table.put(TRUNCATION, encodeRow(event));
    const end = String.fromCharCode(ROW.charCodeAt(0) + 1);
    for (let key = table.first(ROW, end); key !== undefined; key = table.next(key, end)) {
      const records = this.#recordsOf(key);
      this.#change(rowOf(records, before), rowOf(records, event));
    }
  }

  #recordsOf(key: string): readonly Row[] {
    const stored = this.#table.get(key);
    return stored === undefined ? [] : (decodeRow(stored) as readonly Row[]);
  }

  #change(before: Row | undefined, after: Row | undefined): void {
    if (before === after) return;
    if (before !== undefined) this.#emit(before, -1);
    if (after !== undefined) this.#emit(after, 1);
  }
}

function rowOf(records: readonly Row[], truncation: Row | undefined): Row | undefined {
  let last: Row | undefined;
  for (const each of records) if (last === undefined || isLater(each, last, PARTITION)) last = each;
  if (last?.[HAS_VALUE] !== true) return undefined;
  return truncation === undefined || isLater(last, truncation, OFFSET) ? last : undefined;
}

function deletionAt(record: Row): Row {
  return record.slice(0, latestColumns.length).with(HAS_VALUE, false);
}

function placeOf(record: Row): string {
  return `partition ${Number(record[PARTITION])}, offset ${Number(record[OFFSET])}`;
}

function isLater(a: Row, b: Row, tieBreaker: number): boolean {
  const [time, other] = [a[TIMESTAMP] ?? -Infinity, b[TIMESTAMP] ?? -Infinity];
  return time === other ? Number(a[tieBreaker]) > Number(b[tieBreaker]) : time > other;
}

function isLeftOut(value: Value, placeholders: readonly string[]): boolean {
  if (typeof value === 'string') return placeholders.includes(value);
  return (
    typeof value === 'object' &&
    value !== null &&
    value.some((item) => isLeftOut(item, placeholders))
  );
}
