import assert from 'node:assert/strict';
import test from 'node:test';
import { UNCHANGED } from '@odradek/records';
import { booleanType } from '../plan/expression.ts';
import { encodeRow } from '../state/row-format.ts';
import { DrivenOperator, growing, integer, text } from '../testing/driven-operator.ts';
import type { Row, Value } from '../values/value.ts';

type Place = readonly [partition: number, offset: number, time: number | null];

const types = [text, integer, integer, integer, booleanType];

const ofRecords = () => new DrivenOperator({ op: 'latest', input: growing(...types, text) });

function record(key: string | null, place: Place, value: string | null = 'v'): Row {
  return [key, ...place, value !== null, value];
}

const ofEvents = (placeholders?: string[]) =>
  new DrivenOperator({
    op: 'latest',
    input: growing(...types, text, text, text),
    changes: { operation: 5, values: [6, 7], placeholders },
  });

function event(key: string | null, place: Place, op: string | null, ...values: Value[]): Row {
  return [key, ...place, true, op, values[0] ?? null, values[1] ?? null];
}

test('in a partition the last offset wins, whatever its time', () => {
  const [first, second] = [record('a', [0, 0, 9]), record('a', [0, 1, 1])];
  const other = record('b', [0, 2, 0]);
  const operator = ofRecords();
  operator.add(first).settle();
  assert.deepEqual(operator.restart().add(second, other).settle(), [
    [first, -1],
    [second, 1],
    [other, 1],
  ]);
});

test('among partitions the later time wins, then the higher partition, and no time is the earliest', () => {
  const cases: [winner: Place, loser: Place][] = [
    [
      [0, 0, 2],
      [1, 5, 1],
    ],
    [
      [1, 0, 1],
      [0, 5, 1],
    ],
    [
      [0, 0, -1],
      [1, 5, null],
    ],
    [
      [1, 0, null],
      [0, 5, null],
    ],
  ];
  for (const places of cases) {
    const [winner, loser] = [record('a', places[0]), record('a', places[1])];
    assert.deepEqual(ofRecords().add(winner, loser).settle(), [[winner, 1]]);
    ofRecords().add(loser, winner).assertRows([winner]);
  }
});

test('the record of another partition comes back when the winner is followed by an older one', () => {
  const other = record('a', [1, 0, 5]);
  const operator = ofRecords().add(record('a', [0, 0, 9]), other, record('a', [0, 1, 1]));
  operator.assertRows([other]);
});

test('a tombstone deletes its key, also against an older record that is read later', () => {
  const operator = ofRecords().add(record('a', [0, 0, 1]), record('a', [0, 1, 5], null));
  operator.restart().add(record('a', [1, 0, 4]));
  operator.assertRows([]);
  const newer = record('a', [1, 1, 6]);
  operator.add(newer).assertRows([newer]);
});

test('a record without a key is a bad one, except for the tombstone of a change event', () => {
  const operator = ofRecords().add(record(null, [2, 7, 0]), record(null, [2, 8, 0], null));
  assert.deepEqual(operator.rejections, [
    'latest() needs keys, but the record at partition 2, offset 7 has none',
    'latest() needs keys, but the record at partition 2, offset 8 has none',
  ]);
  const events = ofEvents().add(event(null, [0, 0, 0], 'c'), record(null, [0, 1, 0], null));
  assert.deepEqual(events.rejections, [
    'latest() needs keys, but the record at partition 0, offset 0 has none',
  ]);
  assert.deepEqual([...operator.settle(), ...events.settle()], []);
});

test('a delete, or an event without an operation, removes the row and keeps none of its values', () => {
  for (const op of ['d', null]) {
    const operator = ofEvents().add(event('a', [0, 0, 0], 'c', 'private'));
    operator.add(event('a', [0, 1, 0], op, 'private')).assertRows([]);
    assert.doesNotMatch([...operator.stored.values()].join(), /private/);
  }
});

test('a value that an update has left out is that of the event before it', () => {
  for (const leftOut of [UNCHANGED, `"${UNCHANGED}"`, [null, 1, [UNCHANGED]]]) {
    const operator = ofEvents().add(event('a', [0, 0, 0], 'c', 'large', 'old'));
    operator.restart().add(event('a', [0, 1, 0], 'u', leftOut, ['new', 1, null]));
    operator.assertRows([event('a', [0, 1, 0], 'u', 'large', ['new', 1, null])]);
  }
});

test('a further placeholder counts beside the usual one, and only in a plan that names it', () => {
  const events = [event('a', [0, 0, 0], 'c', 'x', 'y'), event('a', [0, 1, 0], 'u', '?', UNCHANGED)];
  ofEvents(['?'])
    .add(...events)
    .assertRows([event('a', [0, 1, 0], 'u', 'x', 'y')]);
  ofEvents()
    .add(...events)
    .assertRows([event('a', [0, 1, 0], 'u', '?', 'y')]);
});

test('without such an event the update is a bad record, and the placeholder is never a value', () => {
  const update = event('a', [0, 2, 2], 'u', UNCHANGED);
  for (const earlier of [[], [event('a', [0, 1, 1], 'd')], [event('a', [1, 1, 1], 'c', 'v')]]) {
    const operator = ofEvents().add(...earlier, update);
    operator.assertRows([]);
    assert.match(operator.rejections.join(), /^the update at partition 0, offset 2 has left out/);
  }
});

test('a truncation removes the rows before it, by time and then by offset, whenever they are read', () => {
  const before = [
    event('a', [1, 9, 4], 'c'),
    event('b', [1, 2, 5], 'c'),
    event('c', [2, 3, 5], 'c'),
  ];
  const after = [event('d', [0, 4, 5], 'c'), event('t', [1, 0, 6], 'c')];
  const truncation = event(null, [0, 3, 5], 't');
  ofEvents()
    .add(...before, ...after, truncation)
    .assertRows(after);
  ofEvents()
    .add(truncation)
    .restart()
    .add(...before, ...after)
    .assertRows(after);
});

test('only the latest truncation counts', () => {
  const operator = ofEvents().add(event('a', [0, 0, 1], 'c'), event('b', [0, 2, 3], 'c'));
  operator.add(event(null, [0, 1, 2], 't'), event(null, [0, 3, 4], 't')).assertRows([]);
  operator.add(event(null, [1, 0, 0], 't')).assertRows([]);
  assert.deepEqual(operator.rejections, []);
});

test('a key is stored with its last records, of which a tombstone keeps only its place', () => {
  const [created, truncation] = [event('a', [0, 1, 1], 'c'), event(null, [0, 0, 0], 't')];
  const operator = ofEvents().add(truncation, created, event('a', [1, 0, 2], 'u').with(4, false));
  assert.deepEqual(Object.fromEntries(operator.stored), {
    '\0t': encodeRow(truncation),
    '\0ra': encodeRow([created, ['a', 1, 0, 2, false]]),
  });
});
