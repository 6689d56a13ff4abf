/** Removes what no result needs, so that it is not decoded, sent or stored, and need not be supported. */
import {
  columnsIn,
  type Expression,
  renumbered,
  type SortKey,
} from '../../views/plan/expression.ts';
import {
  type Aggregate,
  type AggregateCall,
  type AsofJoin,
  at,
  type Clock,
  type Edge,
  type Join,
  type Latest,
  latestColumns,
  type Over,
  type Rank,
  type Relation,
  type Session,
  typesOf,
  type Unnest,
} from '../../views/plan/relation.ts';
import type { Builder } from './builder.ts';
import { renumberedCall } from './terms.ts';

/** `kept` says which column of the former relation each one is. It may have more than were needed. */
interface Narrowed {
  readonly relation: Relation;
  readonly kept: readonly number[];
}

export class Pruning {
  readonly #builder: Builder;

  constructor(builder: Builder) {
    this.#builder = builder;
  }

  /** Exactly these columns, in this order. */
  only(relation: Relation, needed: readonly number[]): Relation {
    const narrowed = this.#narrowed(relation, sorted(needed));
    return this.#builder.pick(narrowed.relation, needed.map(placesIn(narrowed.kept)));
  }

  #narrowed(relation: Relation, needed: readonly number[]): Narrowed {
    const pick = <Item>(items: readonly Item[]) => needed.map((index) => at(items, index));
    switch (relation.op) {
      case 'scan':
        return { relation: { ...relation, columns: pick(relation.columns) }, kept: needed };
      case 'values': {
        const { types, rows } = relation;
        return {
          relation: { ...relation, types: pick(types), rows: rows.map(pick) },
          kept: needed,
        };
      }
      case 'project': {
        const columns = pick(relation.columns);
        const input = this.#narrowed(relation.input, sorted(columns.flatMap(columnsIn)));
        return {
          relation: this.#builder.project(input.relation, moved(columns, input.kept)),
          kept: needed,
        };
      }
      case 'filter': {
        const { conditions } = relation;
        const { relation: input, kept } = this.#narrowed(
          relation.input,
          sorted([...needed, ...conditions.flatMap(columnsIn)]),
        );
        return { relation: { op: 'filter', input, conditions: moved(conditions, kept) }, kept };
      }
      case 'unnest':
        return this.#unnest(relation, needed);
      case 'union': {
        const inputs = relation.inputs.map((input) => this.only(input, needed));
        return { relation: { op: 'union', inputs }, kept: needed };
      }
      case 'latest':
        return this.#latest(relation, needed);
      case 'aggregate':
        return this.#aggregate(relation, needed);
      case 'join':
      case 'asof':
        return this.#join(relation, needed);
      case 'rank':
        return this.#rank(relation, needed);
      case 'over':
        return this.#over(relation, needed);
      case 'session':
        return this.#session(relation, needed);
      case 'clock':
        return this.#clock(relation, needed);
      case 'close':
        return { relation, kept: [...typesOf(relation).keys()] };
    }
  }

  /** For an operator that passes on the columns of its input, and needs `own` itself. */
  #input(
    { input }: { readonly input: Relation },
    needed: readonly number[],
    own: readonly number[],
  ) {
    const width = typesOf(input).length;
    const kept = sorted([...needed.filter((index) => index < width), ...own]);
    return { input: this.only(input, kept), kept, width, placeOf: placesIn(kept) };
  }

  #unnest(relation: Unnest, needed: readonly number[]): Narrowed {
    const { lists, outerConditions } = relation;
    const inputWidth = typesOf(relation.input).length;
    const own = [...lists, ...(outerConditions ?? [])].flatMap(columnsIn);
    const { input, kept } = this.#input(
      relation,
      needed,
      own.filter((index) => index < inputWidth),
    );
    const all = [...kept, ...[...typesOf(relation).keys()].slice(inputWidth)];
    const outer = outerConditions && { outerConditions: moved(outerConditions, all) };
    return { relation: { op: 'unnest', input, lists: moved(lists, kept), ...outer }, kept: all };
  }

  #latest(relation: Latest, needed: readonly number[]): Narrowed {
    const { changes, uniqueKey } = relation;
    const own = [...latestColumns.keys(), ...(changes ? [changes.operation] : [])];
    const { input, kept, placeOf } = this.#input(relation, needed, own);
    const isKept = (index: number) => kept.includes(index);
    const latest: Latest = {
      op: 'latest',
      input,
      uniqueKey: uniqueKey?.every(isKept) ? uniqueKey.map(placeOf) : undefined,
      changes: changes && {
        ...changes,
        operation: placeOf(changes.operation),
        values: changes.values.filter(isKept).map(placeOf),
      },
    };
    return { relation: latest, kept };
  }

  #aggregate(relation: Aggregate, needed: readonly number[]): Narrowed {
    const { keyCount } = relation;
    const keys = Array.from({ length: keyCount }, (_, index) => index);
    const results = needed.filter((index) => index >= keyCount);
    const used = results.map((index) => at(relation.calls, index - keyCount));
    const { input, placeOf } = this.#input(relation, keys, used.flatMap(columnsOfCall));
    const calls = used.map((call) => renumberedCall(call, placeOf));
    return { relation: { ...relation, input, calls }, kept: [...keys, ...results] };
  }

  #join(relation: Join | AsofJoin, needed: readonly number[]): Narrowed {
    const width = typesOf(relation.left).length;
    if (relation.kind === 'mark' && !needed.includes(width))
      return this.#narrowed(relation.left, needed);
    const hasRight = ['inner', 'left', 'full'].includes(relation.kind);
    const pairs = [...relation.keys, ...(relation.op === 'asof' ? [relation.order] : [])];
    const all = sorted([
      ...needed.filter((index) => hasRight || index < width),
      ...pairs.flatMap(({ left, right }) => [left, width + right]),
      ...(relation.op === 'join' ? relation.conditions.flatMap(columnsIn) : []),
    ]);
    const ofLeft = all.filter((index) => index < width);
    const ofRight = all.filter((index) => index >= width).map((index) => index - width);
    const placed = <Pair extends { left: number; right: number }>(pair: Pair): Pair => ({
      ...pair,
      left: ofLeft.indexOf(pair.left),
      right: ofRight.indexOf(pair.right),
    });
    const sides = {
      left: this.only(relation.left, ofLeft),
      right: this.only(relation.right, ofRight),
      keys: relation.keys.map(placed),
    };
    return {
      relation:
        relation.op === 'asof'
          ? { ...relation, ...sides, order: placed(relation.order) }
          : { ...relation, ...sides, conditions: moved(relation.conditions, all) },
      kept: hasRight ? all : [...ofLeft, ...(relation.kind === 'mark' ? [width] : [])],
    };
  }

  #rank(relation: Rank, needed: readonly number[]): Narrowed {
    const { partition, order, limit } = relation;
    const isNumbered = needed.includes(typesOf(relation.input).length);
    if (!isNumbered && limit === Infinity) return this.#narrowed(relation.input, needed);
    const own = [...partition, ...order.map(({ index }) => index)];
    const { input, kept, width, placeOf } = this.#input(relation, needed, own);
    const places = { partition: partition.map(placeOf), order: reordered(order, placeOf) };
    return { relation: { ...relation, input, ...places, isNumbered }, kept: [...kept, width] };
  }

  #over(relation: Over, needed: readonly number[]): Narrowed {
    const { partition, order } = relation;
    const width = typesOf(relation.input).length;
    const results = needed.filter((index) => index >= width);
    if (results.length === 0) return this.#narrowed(relation.input, needed);
    const used = results.map((index) => at(relation.calls, index - width));
    const edges = used.flatMap(({ start, end }) => [start, end]);
    const { input, kept, placeOf } = this.#input(relation, needed, [
      ...partition,
      ...order.map(({ index }) => index),
      ...used.flatMap(columnsOfCall),
      ...edges.flatMap((edge) => (edge.type === 'range' ? [edge.value, edge.reach] : [])),
    ]);
    const placed = (edge: Edge): Edge =>
      edge.type === 'range'
        ? { ...edge, value: placeOf(edge.value), reach: placeOf(edge.reach) }
        : edge;
    const calls = used.map((call) => ({
      ...renumberedCall(call, placeOf),
      start: placed(call.start),
      end: placed(call.end),
    }));
    const places = { partition: partition.map(placeOf), order: reordered(order, placeOf) };
    return { relation: { ...relation, input, ...places, calls }, kept: [...kept, ...results] };
  }

  #clock(relation: Clock, needed: readonly number[]): Narrowed {
    if (!needed.includes(typesOf(relation.input).length))
      return this.#narrowed(relation.input, needed);
    const { input, kept, width, placeOf } = this.#input(relation, needed, [relation.value]);
    return {
      relation: { ...relation, input, value: placeOf(relation.value) },
      kept: [...kept, width],
    };
  }

  #session(relation: Session, needed: readonly number[]): Narrowed {
    const { partition, start, end } = relation;
    if (!needed.includes(typesOf(relation.input).length))
      return this.#narrowed(relation.input, needed);
    const { input, kept, width, placeOf } = this.#input(relation, needed, [
      ...partition,
      start,
      end,
    ]);
    const places = { partition: partition.map(placeOf), start: placeOf(start), end: placeOf(end) };
    return { relation: { ...relation, input, ...places }, kept: [...kept, width] };
  }
}

function columnsOfCall(call: AggregateCall): number[] {
  return [
    ...call.arguments,
    ...(call.filter === undefined ? [] : [call.filter]),
    ...call.order.map(({ index }) => index),
  ];
}

function sorted(indexes: readonly number[]): number[] {
  return [...new Set(indexes)].sort((a, b) => a - b);
}

function placesIn(kept: readonly number[]): (index: number) => number {
  return (index) => kept.indexOf(index);
}

function moved(expressions: readonly Expression[], kept: readonly number[]): Expression[] {
  return expressions.map((each) => renumbered(each, placesIn(kept)));
}

function reordered(order: readonly SortKey[], placeOf: (index: number) => number): SortKey[] {
  return order.map((key) => ({ ...key, index: placeOf(key.index) }));
}
