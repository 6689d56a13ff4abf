/** Gives the operators of a plan with a grace the times at which they forget rows, or emit them as final. */
import type { Expression } from '../../views/plan/expression.ts';
import { isAppendOnly, keepsState, looksBack } from '../../views/plan/properties.ts';
import {
  type AsofJoin,
  at,
  type Expiry,
  type Join,
  type Relation,
  withInputs,
} from '../../views/plan/relation.ts';
import { lowerOf } from './monotony.ts';
import { columnsOf, isTime, type Side, sizeOf } from './terms.ts';
import { floorsOf, otherOf, type TimeBounds } from './time-bounds.ts';

export class Timing {
  readonly #bounds: TimeBounds;
  readonly #emitsOnClose: boolean;

  constructor(bounds: TimeBounds, { emitsOnClose }: { readonly emitsOnClose: boolean }) {
    this.#bounds = bounds;
    this.#emitsOnClose = emitsOnClose;
  }

  timed(whole: Relation): Relation {
    const relation = withInputs(whole, (input) => this.timed(input));
    const bounds = this.#bounds;
    switch (relation.op) {
      case 'aggregate': {
        const keys = Array.from({ length: relation.keyCount }, (_, index) => index);
        const expiry = this.#expiryBy(relation.input, keys);
        return { ...relation, expiry, isFinal: expiry && this.#emitsOnClose };
      }
      case 'rank':
        return { ...relation, expiry: this.#expiryBy(relation.input, relation.partition) };
      case 'over': {
        const { input, partition, order } = relation;
        const expiry = this.#expiryBy(input, partition);
        if (expiry !== undefined || !looksBack(relation)) return { ...relation, expiry };
        return { ...relation, bound: this.#expiryBy(input, [at(order, 0).index])?.bound };
      }
      case 'session': {
        const bound = this.#expiryBy(relation.input, [relation.start])?.bound;
        return { ...relation, bound, isFinal: bound && this.#emitsOnClose };
      }
      case 'join':
        return {
          ...relation,
          leftExpiry: this.#ofSide(relation, 'left'),
          rightExpiry: this.#ofSide(relation, 'right'),
        };
      case 'asof':
        return { ...relation, bound: bounds.choosing(() => this.#ofAsof(relation)) };
      default:
        return relation;
    }
  }

  /** Holds back the rows that could still be taken back, wherever a time says when that ends. */
  closed(relation: Relation): Relation {
    if (isAppendOnly(relation)) return relation;
    if (!keepsState(relation)) return withInputs(relation, (input) => this.closed(input));
    const expiry = this.#expiryBy(relation, [...columnsOf(relation).keys()]);
    return expiry === undefined ? relation : { op: 'close', input: relation, expiry };
  }

  /** Prefers a time that is chosen already, and then the simplest, since the others may follow from it. */
  #expiryBy(relation: Relation, indexes: readonly number[]): Expiry | undefined {
    const columns = columnsOf(relation);
    const size = (index: number) =>
      relation.op === 'project' ? sizeOf(at(relation.columns, index)) : 0;
    const times = indexes.toSorted((a, b) => size(a) - size(b)).map((index) => at(columns, index));
    return this.#first(times, (time) => ({ time, bound: this.#bounds.of(relation, time) }), true);
  }

  #ofSide(join: Join, side: Side): Expiry | undefined {
    // One inequality, such as with the date on which a customer joined, says nothing about the time of records.
    const isBetween = (['left', 'right'] as const).every((each) =>
      floorsOf(join, each).some(({ time }) => isTime(time.type)),
    );
    return this.#first(
      floorsOf(join, side),
      ({ time, other }) => ({ time, bound: this.#bounds.of(join[otherOf(side)], other) }),
      isBetween,
    );
  }

  #ofAsof({ left, right, order }: AsofJoin): Expression | undefined {
    if (!order.comparison.startsWith('>')) return undefined;
    return lowerOf(
      this.#bounds.of(left, at(columnsOf(left), order.left)),
      this.#bounds.of(right, at(columnsOf(right), order.right)),
    );
  }

  #first<Candidate>(
    candidates: readonly Candidate[],
    search: (candidate: Candidate) => { time: Expression; bound: Expression | undefined },
    mayChoose: boolean,
  ): Expiry | undefined {
    const expiryOf = (candidate: Candidate): Expiry | undefined => {
      const { time, bound } = search(candidate);
      return bound && { time, bound };
    };
    let found: Expiry | undefined;
    for (const candidate of candidates) found ??= expiryOf(candidate);
    if (mayChoose)
      for (const candidate of candidates)
        found ??= this.#bounds.choosing(() => expiryOf(candidate));
    return found;
  }
}
