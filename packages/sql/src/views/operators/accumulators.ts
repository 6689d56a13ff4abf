/** Keeps one aggregate of a group: in a value that is stored with the group, and where needed in entries of a table. */
import type { SqlType } from '../../model/types.ts';
import type {
  AggregateFunction,
  Collecting,
  Extreme,
  Running,
} from '../aggregates/aggregate-function.ts';
import { aggregateFunctionOf, needsDistinct } from '../aggregates/functions.ts';
import { hasNativeOrder } from '../expressions/order.ts';
import { type AggregateCall, at } from '../plan/relation.ts';
import { Bag } from '../state/bag.ts';
import { AFTER, KeyFormat } from '../state/key-format.ts';
import { decodeRow, encodeRow } from '../state/row-format.ts';
import { type IsNew, SeenValues } from '../state/seen-values.ts';
import type { Table } from '../state/tables.ts';
import { eachOf } from '../values/unrolled.ts';
import type { Row, Value } from '../values/value.ts';

/** `group` is the key of the group, with which the keys of its entries begin. */
export interface Accumulator {
  initial(): Value;
  add(state: Value, row: Row, weight: number, group: string): Value;
  result(state: Value, group: string): Value;
  /** Adds the state of other rows. Only for one that has no table. */
  merge?(state: Value, other: Value): Value;
}

type Accumulate = (states: Value[], row: Row, weight: number, group: string) => void;

type Keyed = readonly [order: string, value: Value];

interface AccumulatorParts {
  readonly types: readonly SqlType[];
  readonly isAppendOnly: boolean;
  openTable(name: string): Table;
}

/** For each row, they must be added to in this order. */
export function accumulatorsOf(
  calls: readonly AggregateCall[],
  parts: AccumulatorParts,
): Accumulator[] {
  const seenByArguments = new Map<string, SeenValues>();
  return calls.map((call) => {
    const kept = aggregateFunctionOf(call, parts.types);
    const inner = accumulatorOf(kept, parts);
    if (!needsDistinct(call, kept)) return filtered(call, inner);
    const format = new KeyFormat(call.arguments, parts.types);
    if (!parts.isAppendOnly)
      return filtered(call, distinct(format, inner, parts.openTable('distinct values')));
    let seen = seenByArguments.get(`${call.arguments}`);
    if (seen === undefined || seen.isFull)
      seen = new SeenValues(format, parts.openTable('seen values'));
    seenByArguments.set(`${call.arguments}`, seen);
    return whenNew(seen.watch(call.filter), inner);
  });
}

/** Adds a row to the state of each. */
export function adderOf(accumulators: readonly Accumulator[]): Accumulate {
  return eachOf(
    accumulators.map(
      ({ add }, index): Accumulate =>
        (states, row, weight, group) => {
          states[index] = add(states[index] ?? null, row, weight, group);
        },
    ),
  );
}

function accumulatorOf(kept: AggregateFunction, parts: AccumulatorParts): Accumulator {
  if (kept.type === 'extreme') return whenPresent(kept.required, extreme(kept, parts));
  return kept.type === 'running' ? running(kept) : collecting(kept, parts);
}

function filtered({ filter }: AggregateCall, inner: Accumulator): Accumulator {
  if (filter === undefined) return inner;
  const { add } = inner;
  return {
    ...inner,
    add: (state, row, weight, group) =>
      row[filter] === true ? add(state, row, weight, group) : state,
  };
}

function running(kept: Running): Accumulator {
  return {
    initial: () => kept.initial(),
    add(state, row, weight) {
      kept.add(state as Value[], row, weight);
      return state;
    },
    result: (state) => kept.result(state as Row),
    merge(state, other) {
      kept.merge(state as Value[], other as Row);
      return state;
    },
  };
}

function extreme(kept: Extreme, parts: AccumulatorParts): Accumulator {
  const { order, result, count } = kept;
  if (count !== undefined) return firstValues(kept, count, parts);
  const [first] = order;
  const format = new KeyFormat(order, parts.types);
  if (!parts.isAppendOnly) {
    const bag = new Bag(parts.openTable('ordered values'));
    return inBag(bag, format, result, (group) => {
      const key = bag.table.first(group, group + AFTER);
      return key === undefined ? null : (bag.entryAt(key).row[0] ?? null);
    });
  }
  const isPlain = order.length === 1 && first?.index === result && !first.hasNullsFirst;
  if (isPlain && hasNativeOrder(at(parts.types, result)))
    return plainExtreme(result, first.isDescending);
  const merge = (best: Value, other: Value) =>
    other !== null && (best === null || (other as Keyed)[0] < (best as Keyed)[0]) ? other : best;
  return {
    initial: () => null,
    add: (best, row) => merge(best, [format.keyOf(row), row[result] ?? null]),
    result: (best) => (best as Keyed | null)?.[1] ?? null,
    merge,
  };
}

function firstValues(
  { order, result }: Extreme,
  count: number,
  parts: AccumulatorParts,
): Accumulator {
  const format = new KeyFormat(order, parts.types);
  if (!parts.isAppendOnly) {
    const bag = new Bag(parts.openTable('ordered values'));
    return inBag(bag, format, result, (group) => {
      const values = valuesIn(bag, group, count);
      return values.length > 0 ? values : null;
    });
  }
  const insert = (best: Keyed[], keyed: Keyed): void => {
    best.splice(best.findLastIndex((each) => each[0] <= keyed[0]) + 1, 0, keyed);
    if (best.length > count) best.pop();
  };
  return {
    initial: () => [],
    add(state, row, weight) {
      const keyed: Keyed = [format.keyOf(row), row[result] ?? null];
      for (let copy = Math.min(weight, count); copy > 0; copy--) insert(state as Keyed[], keyed);
      return state;
    },
    result: (state) =>
      (state as Row).length > 0 ? (state as Keyed[]).map((each) => each[1]) : null,
    merge(state, other) {
      for (const keyed of other as Keyed[]) insert(state as Keyed[], keyed);
      return state;
    },
  };
}

function valuesIn(bag: Bag, group: string, countMax = Infinity): Value[] {
  const values: Value[] = [];
  for (const { row, weight } of bag.entries(group, group + AFTER))
    for (let copy = 0; copy < weight; copy++)
      if (values.push(row[0] ?? null) === countMax) return values;
  return values;
}

function plainExtreme(index: number, isDescending: boolean): Accumulator {
  const merge = (best: Value, value: Value): Value => {
    if (value === null || best === null) return value ?? best;
    return (isDescending ? value > best : value < best) ? value : best;
  };
  return {
    initial: () => null,
    add: (best, row) => merge(best, row[index] ?? null),
    result: (best) => best,
    merge,
  };
}

function collecting(kept: Collecting, parts: AccumulatorParts): Accumulator {
  const bag = new Bag(parts.openTable('collected values'));
  return inBag(bag, new KeyFormat(kept.order, parts.types), kept.argument, (group) =>
    kept.result(valuesIn(bag, group)),
  );
}

function inBag(
  bag: Bag,
  order: KeyFormat,
  index: number,
  result: (group: string) => Value,
): Accumulator {
  return {
    initial: () => null,
    add(_, row, weight, group) {
      bag.add(group + order.keyOf(row), [row[index] ?? null], weight);
      return null;
    },
    result: (_, group) => result(group),
  };
}

function whenPresent(required: readonly number[], inner: Accumulator): Accumulator {
  const { add } = inner;
  return {
    ...inner,
    add(state, row, weight, group) {
      for (const index of required) if (row[index] === null) return state;
      return add(state, row, weight, group);
    },
  };
}

function whenNew(isNew: IsNew, inner: Accumulator): Accumulator {
  const { add } = inner;
  return {
    ...inner,
    add: (state, row, _, group) => (isNew(row, group) ? add(state, row, 1, group) : state),
  };
}

/** Passes on a value when it first comes, and takes that very row back when the last equal one goes. */
function distinct(format: KeyFormat, inner: Accumulator, table: Table): Accumulator {
  return {
    ...inner,
    add(state, row, weight, group) {
      const key = group + format.keyOf(row);
      const stored = table.get(key);
      const [before, first] = (stored === undefined ? [0, row] : decodeRow(stored)) as [
        number,
        Row,
      ];
      const count = before + weight;
      table.put(key, count > 0 ? encodeRow([count, first]) : undefined);
      return before > 0 && count > 0 ? state : inner.add(state, first, Math.sign(weight), group);
    },
  };
}
