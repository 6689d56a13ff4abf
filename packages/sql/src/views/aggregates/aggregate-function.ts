/** The three ways in which an aggregate is kept. The operator takes care of `DISTINCT`, `FILTER` and `ORDER BY`. */
import type { SortKey } from '../plan/expression.ts';
import type { Row, Value } from '../values/value.ts';

/** All of them get whole input rows, and know the columns of their arguments. */
export type AggregateFunction = Running | Extreme | Collecting;

/** A small state that takes rows in and out in any order, and ends up the same. No item of it is changed in place. */
export interface Running {
  readonly type: 'running';
  initial(): Value[];
  /** Changes `state` in place, and never throws. A negative weight takes the row back. */
  add(state: Value[], row: Row, weight: number): void;
  /** The same for all rows that `other` has. */
  merge(state: Value[], other: readonly Value[]): void;
  /** May throw an `EvaluationError`. */
  result(state: readonly Value[]): Value;
}

/** A column of the first row in an order, or null without a row. */
export interface Extreme {
  readonly type: 'extreme';
  readonly order: readonly SortKey[];
  readonly result: number;
  /** A row with a null in one of these columns does not count. */
  readonly required: readonly number[];
  /** With one, the result is a list: that column of so many rows. */
  readonly count?: number | undefined;
}

/** Needs all rows of the group for each result. */
export interface Collecting {
  readonly type: 'collecting';
  readonly order: readonly SortKey[];
  readonly argument: number;
  /** Gets that column of all rows in order, also nulls. May throw an `EvaluationError`. */
  result(values: readonly Value[]): Value;
}
