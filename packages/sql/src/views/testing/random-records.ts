/** Records with nulls, deletes, disorder and edge values, for four topics that have the same columns. */
import { UNCHANGED } from '@odradek/records';
import { jsonTextOf } from '../../model/cell-json.ts';
import type { Column, SqlType } from '../../model/types.ts';
import { cellWriter } from '../expressions/cells.ts';
import { bytesOf } from '../expressions/text/utf8.ts';
import type { Row, Value } from '../values/value.ts';
import type { Dice } from './dice.ts';

/** `a` and `b` are only appended to, `t` has tombstones, and `c` has change events. */
export const topicNames = ['a', 'b', 't', 'c'] as const;
export type TopicName = (typeof topicNames)[number];
export const partitionCounts = { a: 3, b: 2, t: 2, c: 1 };

export interface TestRecord {
  readonly topic: TopicName;
  readonly partition: number;
  readonly offset: number;
  readonly timestampMs: number;
  readonly key: string | null;
  readonly value: Row | null;
}

const fields: readonly Column[] = [
  { name: 'k', type: { kind: 'integer' } },
  { name: 'v', type: { kind: 'bigint' } },
  { name: 's', type: { kind: 'varchar' } },
  { name: 'ts', type: { kind: 'timestamptz' } },
  { name: 'd', type: { kind: 'decimal', precision: 12, scale: 2 } },
  { name: 'x', type: { kind: 'double' } },
  { name: 'l', type: { kind: 'list', items: { kind: 'integer' } } },
];
const rowType: SqlType = { kind: 'struct', fields };
const eventFields: readonly Column[] = [
  { name: 'op', type: { kind: 'varchar' } },
  { name: 'before', type: rowType },
  { name: 'after', type: rowType },
];
export const TIME_INDEX = 3;
/** No query counts a record with this `k`, so it only moves the time. */
export const MARKER_KEY = -99;

const WRONG_MICROS = 20 * 86_400_000_000;
const integers = [
  0,
  1,
  1,
  2,
  3,
  5,
  8,
  -1,
  -7,
  240,
  2 ** 31,
  2 ** 53 - 1,
  2n ** 53n,
  2n ** 53n + 1n,
  -(2n ** 60n) - 1n,
];
const texts = ['', 'a', 'a', 'b', 'ab', 'a\0', 'A', 'é', '\uffff', '😀', 'x'.repeat(300)].map(
  bytesOf,
);
const doubles = [0, -0, 0.5, -1.25, 3, 2 ** 40, Number.NaN, Infinity, -Infinity];
/** Summer time begins in Prague a few minutes after the first, and a day ends there after the second. */
const startsMs = ['2026-03-29T00:55:00Z', '2025-10-25T21:55:00Z', '1969-12-31T23:55:00Z'].map(
  Date.parse,
);

export function columnsOfTopic(topic: TopicName): readonly Column[] {
  return topic === 'c' ? eventFields : fields;
}

export function jsonOf({ topic, value }: TestRecord): string | null {
  const type: SqlType = { kind: 'struct', fields: columnsOfTopic(topic) };
  return value && jsonTextOf(cellWriter(type, 'UTC')(value), type);
}

export function randomRecords(dice: Dice, count: number): TestRecord[] {
  const offsets = new Map<string, number>();
  const keyCount = dice.pick([2, 4, 12]);
  const stepMs = dice.pick([5000, 5000, 20_000, 20_000, 3_000_000]);
  const disorder = dice.pick([1, 3, 12]);
  const captured = new Set<string>();
  let timeMs = dice.pick(startsMs);
  return Array.from({ length: count }, (_, index) => {
    const topic = dice.pick(['a', 'a', 'a', 'b', 'b', 't', 'c'] as const);
    const k = dice.below(keyCount);
    timeMs += dice.below(2) * stepMs;
    const micros = (timeMs - dice.below(disorder) * stepMs) * 1000 + dice.pick([0, 0, 0, 1, -1]);
    // A few have a time that is days ahead.
    const row = randomRow(dice, k, micros + (dice.oneIn(40) ? WRONG_MICROS : 0));
    // A key moves to another partition when its topic grows.
    const partition = (dice.oneIn(8) ? dice.below(3) : k) % partitionCounts[topic];
    const offset = offsets.get(`${topic}${partition}`) ?? 0;
    offsets.set(`${topic}${partition}`, offset + 1);
    const place = { topic, partition, offset, timestampMs: 1e12 + index + dice.below(5) };
    if (topic === 'c') return { ...place, ...randomEvent(dice, `${k}`, row, captured) };
    return { ...place, key: `${k}`, value: topic === 't' && dice.oneIn(4) ? null : row };
  });
}

function randomRow(dice: Dice, k: number, micros: number): Row {
  const orNull = (value: Value) => (dice.oneIn(12) ? null : value);
  const list = Array.from({ length: dice.below(4) }, () => orNull(dice.below(4)));
  const [v, s, x] = [dice.pick(integers), dice.pick(texts), dice.pick(doubles)];
  return [k, v, s, micros, dice.below(2000) - 500, x, list].map(orNull);
}

function randomEvent(dice: Dice, key: string, row: Row, captured: Set<string>) {
  if (dice.oneIn(20)) return { key: null, value: ['t', null, null] };
  if (dice.oneIn(5)) {
    captured.delete(key);
    return { key, value: dice.oneIn(2) ? null : ['d', row, null] };
  }
  const leavesOut = captured.has(key) && dice.oneIn(3);
  captured.add(key);
  return { key, value: ['u', null, leavesOut ? row.with(2, UNCHANGED) : row] };
}
