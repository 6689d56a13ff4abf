import assert from 'node:assert/strict';
import test from 'node:test';
import type { SqlType } from '../../model/types.ts';
import { booleanType, call, column, constant, type Expression } from '../plan/expression.ts';
import {
  assertLikeModel,
  changing,
  DrivenOperator,
  integer,
  text,
} from '../testing/driven-operator.ts';
import type { Row } from '../values/value.ts';

const list: SqlType = { kind: 'list', items: integer };
const input = changing(text, text);
const [first, second] = [column(0, text), column(1, text)];
const asNumber = call('cast', integer, first);

const projection = (...columns: Expression[]) =>
  new DrivenOperator({ op: 'project', input, columns });

test('a projection has the columns that it names, with the weight of the row', () => {
  const project = (...columns: Expression[]) =>
    projection(...columns)
      .send(0, ['7', 'b'], 2)
      .settle();
  assert.deepEqual(project(first, second), [[['7', 'b'], 2]]);
  assert.deepEqual(project(first), [[['7'], 2]]);
  assert.deepEqual(project(second, first), [[['b', '7'], 2]]);
  assert.deepEqual(project(first, first), [[['7', '7'], 2]]);
  assert.deepEqual(project(asNumber, second), [[[7, 'b'], 2]]);
});

test('a projection of all columns does not copy the row', () => {
  const row = ['a', 'b'];
  assert.equal(projection(first, second).add(row).settle()[0]?.[0], row);
});

test('a filter passes a row only if each condition is true, and null is not', () => {
  const conditions = [first, second].map((each) =>
    call('=', booleanType, each, constant('a', text)),
  );
  const operator = new DrivenOperator({ op: 'filter', input, conditions });
  operator.add(['a', 'a'], ['a', 'b'], ['b', 'a'], ['a', null]).takeBack(['a', 'a'], ['a', 'b']);
  assert.deepEqual(operator.settle(), [
    [['a', 'a'], 1],
    [['a', 'a'], -1],
  ]);
});

test('a row that fails is skipped, and reported when it comes but not when it goes', () => {
  const conditions = [call('>', booleanType, asNumber, constant(0, integer))];
  const lists = [call('list_value', list, asNumber)];
  for (const operator of [
    projection(asNumber),
    new DrivenOperator({ op: 'filter', input, conditions }),
    new DrivenOperator({ op: 'unnest', input, lists }),
    new DrivenOperator({ op: 'unnest', input, lists, outerConditions: [] }),
  ]) {
    assert.deepEqual(operator.add(['x', null]).settle(), []);
    assert.equal(operator.rejections.length, 1);
    assert.match(operator.rejections.join(), /VARCHAR/);
    assert.deepEqual(operator.takeBack(['x', null]).settle(), []);
    assert.equal(operator.rejections.length, 1);
  }
});

test('a fault of the program is not taken for a bad row', () => {
  const operator = projection(call('upper', text, first));
  assert.throws(() => operator.add([1, null]), TypeError);
  assert.deepEqual(operator.rejections, []);
});

test('unnest has a row for each item of the longest list, and fills the others with null', () => {
  const lists = [column(0, list), column(1, list)];
  const operator = new DrivenOperator({ op: 'unnest', input: changing(list, list), lists });
  operator.send(0, [[1], [2, 3]], 2).add([[4], null], [[], null]);
  assert.deepEqual(operator.settle(), [
    [[[1], [2, 3], 1, 2], 2],
    [[[1], [2, 3], null, 3], 2],
    [[[4], null, 4, null], 1],
  ]);
});

test('a left join with unnest has the items that meet its conditions, or else the row with nulls', () => {
  const outerConditions = [call('>', booleanType, column(2, integer), column(0, integer))];
  const lists = [column(1, list)];
  assertLikeModel(
    { op: 'unnest', input: changing(integer, list), lists, outerConditions },
    {
      randomRow: (dice) => [dice.below(3), dice.pick([null, [], [null], [1], [2, 0, 2, 3]])],
      resultOf: (rows) =>
        rows.flatMap((row): Row[] => {
          const items = ((row[1] ?? []) as Row).filter(
            (item) => item !== null && Number(item) > Number(row[0]),
          );
          return items.length > 0
            ? items.map((item) => [...row, item, true])
            : [[...row, null, null]];
        }),
    },
  );
});

test('equal rows are added up before they are multiplied, if all lists are constant', () => {
  const unnest = (...lists: Expression[]) =>
    new DrivenOperator({ op: 'unnest', input: changing(list), lists }).add([[9]], [[9]]).settle();
  assert.deepEqual(unnest(constant([1, 2], list)), [
    [[[9], 1], 2],
    [[[9], 2], 2],
  ]);
  assert.deepEqual(unnest(constant([1], list), column(0, list)), [
    [[[9], 1, 9], 1],
    [[[9], 1, 9], 1],
  ]);
});

test('a union has the rows of all its inputs', () => {
  const operator = new DrivenOperator({ op: 'union', inputs: [changing(text), changing(text)] });
  operator
    .add(['a'])
    .addRight(['a'], ['b'])
    .assertRows([['a'], ['a'], ['b']]);
});
