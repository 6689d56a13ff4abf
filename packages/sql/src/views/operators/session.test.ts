import assert from 'node:assert/strict';
import test from 'node:test';
import type { Session } from '../plan/relation.ts';
import {
  assertLikeModel,
  changing,
  DrivenOperator,
  growing,
  integer,
  readCountOf,
  text,
  watermark,
} from '../testing/driven-operator.ts';
import type { Row } from '../values/value.ts';

/** A row has a key, a start and an end. */
function sessionsOf(inputOf: typeof growing, more: Partial<Session> = {}): Session {
  const input = inputOf(text, integer, integer);
  return { op: 'session', input, partition: [0], start: 1, end: 2, ...more };
}

/** A session grows as far as some row of its key reaches across its edge. */
function withSession(row: Row, rows: Row[]): Row {
  const isCrossed = (time: number) =>
    rows.some(([key, start, end]) => key === row[0] && Number(start) < time && time < Number(end));
  let [start, end] = [Number(row[1]), Number(row[2])];
  while (isCrossed(start)) start--;
  while (isCrossed(end)) end++;
  return [...row, [start, end]];
}

for (const inputOf of [growing, changing]) {
  test(`overlapping rows of a ${inputOf.name} input are one session, in whichever order they come`, () =>
    assertLikeModel(sessionsOf(inputOf), {
      randomRow(dice) {
        const start = dice.below(24);
        return [dice.pick(['a', 'a', 'a', null]), start, start + dice.pick([1, 2, 3, 7])];
      },
      resultOf: (rows) => rows.map((row) => withSession(row, rows)),
      seedCount: 8,
    }));

  test(`a row of a ${inputOf.name} input changes no other row unless it changes their session`, () => {
    const operator = new DrivenOperator(sessionsOf(inputOf));
    operator.add(['a', 10, 20]).settle(1000);
    assert.deepEqual(operator.add(['a', 12, 15]).settle(), [[['a', 12, 15, [10, 20]], 1]]);
    assert.deepEqual(operator.add(['a', 5, 10], ['a', 20, 25]).settle(), [
      [['a', 5, 10, [5, 10]], 1],
      [['a', 20, 25, [20, 25]], 1],
    ]);
  });

  test(`a session of a ${inputOf.name} input is forgotten below the bound, and its rows stay`, () => {
    const operator = new DrivenOperator(sessionsOf(inputOf, { bound: watermark }));
    operator.add(['a', 0, 10]).settle(5);
    operator.add(['a', 5, 15]).settle(11);
    assert.deepEqual(operator.restart().settle(16), []);
    operator.assertRows([
      ['a', 0, 10, [0, 15]],
      ['a', 5, 15, [0, 15]],
    ]);
    assert.equal(operator.stored.size, 0);
  });

  const final = () => new DrivenOperator(sessionsOf(inputOf, { bound: watermark, isFinal: true }));

  test(`a final session of a ${inputOf.name} input is emitted once, as soon as the bound has passed its end`, () => {
    const operator = final().add(['a', 0, 10], ['a', 15, 30], ['b', 0, 12]);
    assert.deepEqual(operator.settle(5), []);
    assert.deepEqual(operator.restart().send(0, ['a', 5, 15], 2).settle(13), [
      [['b', 0, 12, [0, 12]], 1],
    ]);
    assert.deepEqual(operator.settle(16), [
      [['a', 0, 10, [0, 15]], 1],
      [['a', 5, 15, [0, 15]], 2],
    ]);
    assert.deepEqual(operator.settle(31), [[['a', 15, 30, [15, 30]], 1]]);
    assert.equal(operator.stored.size, 0);
  });

  test(`a long session of a ${inputOf.name} input is emitted in turns, and each row once`, () => {
    const rows = Array.from({ length: 128 }, (_, start) => ['a', start, start + 2]);
    const operator = final().add(...rows, ['a', 500, 501]);
    operator.settle();
    // Rows that are never taken back share entries, 64 to each.
    assert.equal(operator.entryCountOf(0), inputOf === growing ? 3 : 129);
    assert.ok(operator.settleInTurns(200, inputOf === growing ? 3 : 50) > 1);
    operator.assertRows(rows.map((row) => [...row, [0, 129]]));
  });
}

test('a new row reads no other session, nor the rows of its own if that is emitted only at its end', (t) => {
  const readCountWith = (...rows: Row[]) => {
    const operator = new DrivenOperator(sessionsOf(changing, { bound: watermark, isFinal: true }));
    operator.add(['a', 0, 10], ['a', 10, 20], ...rows).settle();
    return readCountOf(t, () => operator.add(['a', 5, 10]).settle());
  };
  assert.equal(readCountWith(['a', 1, 9], ['a', 30, 40], ['a', 50, 60]), readCountWith());
});
