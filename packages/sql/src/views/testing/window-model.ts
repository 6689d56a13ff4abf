/** Window functions by SQL's definitions, computed from all rows, and the rows and plans to compare them on. */
import { booleanType } from '../plan/expression.ts';
import { at, type Edge, type Over, type WindowCall } from '../plan/relation.ts';
import type { Row, Value } from '../values/value.ts';
import { changing, integer } from './driven-operator.ts';

/** The rows are sorted by the first two columns, and the others of a partition follow from these. */
export const [TIME, VALUE, X, Y, CONDITION, KEY] = [0, 1, 2, 3, 4, 5] as const;
const [EARLIER, UNEVEN, LATER] = [6, 7, 8];

export const unbounded: Edge = { type: 'unbounded' };
export const peers: Edge = { type: 'peers' };
export const rows = (offset: number): Edge => ({ type: 'rows', offset });
export const earlier: Edge = { type: 'range', value: EARLIER, reach: EARLIER, isFollowing: false };
export const later: Edge = { type: 'range', value: LATER, reach: LATER, isFollowing: true };
/** As with months, a later row may have an earlier edge. */
export const unevenStart: Edge = { ...earlier, value: UNEVEN };
export const unevenEnd: Edge = { ...earlier, value: UNEVEN, reach: LATER };

/** `X`, `Y` and `CONDITION` have nulls and repeated values. `range` is the distance of `earlier`. */
export function rowAt(time: number, value: number, { range = 3, key = 0 } = {}): Row {
  const oneOf = (...values: Value[]) => at(values, (time + 2 * value) % values.length);
  const own = [oneOf(4, null, 1, 4, 2, null, 7), oneOf(3, 1, null, 2, 1)];
  const edges = [time - range, time - range * (time % 2), time + 2];
  return [time, value, ...own, oneOf(true, false, true, null), key, ...edges];
}

/** Of `VALUE`, unless `own` has other arguments. */
export function callOf(
  name: string,
  start: Edge,
  end: Edge,
  own: Partial<WindowCall> = {},
): WindowCall {
  const plain = { parameters: [], isDistinct: false, filter: undefined, order: [] };
  return { name, type: integer, arguments: [VALUE], start, end, ...plain, ...own };
}

export function overOf(...calls: WindowCall[]): Over {
  const order = [TIME, VALUE].map((index) => ({
    index,
    isDescending: false,
    hasNullsFirst: false,
  }));
  const types = rowAt(0, 0).map((_, index) => (index === CONDITION ? booleanType : integer));
  return { op: 'over', input: changing(...types), partition: [], order, calls };
}

export function resultOf({ partition, calls }: Over, all: readonly Row[]): Row[] {
  const partitions = Map.groupBy(all, (row) => partition.map((index) => row[index]).join());
  return [...partitions.values()].flatMap((own) => {
    const sorted = own.toSorted(by(TIME, VALUE));
    return sorted.map((row, index) => [
      ...row,
      ...calls.map((call) => valueOf(call, frameOf(call, sorted, index), row)),
    ]);
  });
}

function frameOf({ start, end, filter }: WindowCall, sorted: readonly Row[], index: number): Row[] {
  const row = at(sorted, index);
  const distanceTo = (edge: Edge, other: Row, otherIndex: number): number => {
    if (edge.type === 'rows') return otherIndex - index - edge.offset;
    if (edge.type === 'range') return Number(other[TIME]) - Number(row[edge.value]);
    return edge.type === 'peers' ? by(TIME, VALUE)(other, row) : 0;
  };
  return sorted
    .filter((other, i) => distanceTo(start, other, i) >= 0 && distanceTo(end, other, i) <= 0)
    .filter((other) => filter === undefined || other[filter] === true);
}

function valueOf(call: WindowCall, frame: readonly Row[], row: Row): Value {
  const [column = 0, second] = call.arguments;
  const [parameter] = call.parameters as readonly number[];
  const valuesIn = (some: readonly Row[]): Value[] => {
    const values = some.map((each) => at(each, column));
    return call.isDistinct ? [...new Set(values)] : values;
  };
  const complete = frame.filter((each) => call.arguments.every((index) => each[index] !== null));
  switch (call.name) {
    case 'nth_value': {
      const found = frame.at(parameter === -1 ? -1 : Number(parameter) - 1);
      if (found !== undefined) return at(found, column);
      return second === undefined ? null : at(row, second);
    }
    case 'sum':
      return complete.length > 0 ? valuesIn(complete).reduce<number>(plus, 0) : null;
    case 'list': {
      const order = call.order.map(({ index }) => index);
      return frame.length > 0 ? valuesIn(frame.toSorted(by(...order, column))) : null;
    }
    default: {
      // `min` and `arg_min`, whose ties go to the lowest result.
      const values = valuesIn(complete.toSorted(by(second ?? column, column)));
      if (values.length === 0) return null;
      return parameter === undefined ? at(values, 0) : values.slice(0, parameter);
    }
  }
}

function plus(total: number, value: Value): number {
  return total + Number(value);
}

/** Ascending, with nulls last. */
function by(...columns: number[]): (a: Row, b: Row) => number {
  const numberAt = (row: Row, index: number) => Number(row[index] ?? Number.MAX_SAFE_INTEGER);
  return (a, b) =>
    columns.reduce((sign, index) => sign || numberAt(a, index) - numberAt(b, index), 0);
}
