/**
 * Finds how low an expression can still be in the changes of a relation, as a function of the watermark.
 * The search ends at the topics, and the first time that it asks of a topic becomes the time of its records.
 */
import { column, columnsIn, type Expression, renumbered } from '../../views/plan/expression.ts';
import type { Input } from '../../views/plan/plan.ts';
import { looksBack } from '../../views/plan/properties.ts';
import {
  type Aggregate,
  at,
  type Join,
  type Over,
  type Rank,
  type Relation,
  type Scan,
  sessionFields,
  typesOf,
} from '../../views/plan/relation.ts';
import { lowerOf, monotoneOf } from './monotony.ts';
import {
  type Comparison,
  columnsOf,
  comparisonOf,
  inlined,
  isEqual,
  isTime,
  readingsOf,
  type Side,
  shifted,
  sideOf,
} from './terms.ts';

type Bound = Expression | undefined;

/** `time`, of a row on one side of a join, is at least `other` of each row that it matches. */
interface Floor {
  readonly time: Expression;
  readonly other: Expression;
}

export class TimeBounds {
  /** By topic, over the columns of its input. */
  times = new Map<string, Expression>();
  readonly #inputs: readonly Input[];
  readonly #timeZone: string;
  #mayChoose = false;

  constructor(inputs: readonly Input[], timeZone: string) {
    this.#inputs = inputs;
    this.#timeZone = timeZone;
  }

  /** Lets `search` choose the times of topics, and takes that back unless it finds something. */
  choosing<Found>(search: () => Found | undefined): Found | undefined {
    const before = new Map(this.times);
    this.#mayChoose = true;
    const found = search();
    this.#mayChoose = false;
    if (found === undefined) this.times = before;
    return found;
  }

  /** No future change of `relation` has a lower `time`, unless that is null. */
  of(relation: Relation, time: Expression): Bound {
    if (columnsIn(time).length === 0) return undefined;
    const monotone = monotoneOf(time, this.#timeZone);
    const inner = monotone && this.of(relation, monotone.argument);
    return inner ? monotone.boundFrom(inner) : this.#direct(relation, time);
  }

  #direct(relation: Relation, time: Expression): Bound {
    const within = (input: Relation, width = typesOf(input).length) =>
      columnsIn(time).every((index) => index < width) ? this.of(input, time) : undefined;
    switch (relation.op) {
      case 'scan':
        return this.#ofScan(relation, time);
      case 'project':
        return this.of(relation.input, inlined(time, relation.columns));
      case 'filter':
        return this.of(relation.input, time) ?? this.#byCondition(relation, time);
      case 'unnest':
        return within(relation.input);
      case 'union':
        return relation.inputs.map((input) => this.of(input, time)).reduce(lowerOf);
      case 'aggregate':
        return relation.isFinal
          ? this.#ofFinal(relation, time)
          : within(relation.input, relation.keyCount);
      case 'join':
        return this.#ofJoin(relation, time);
      case 'asof':
        return time.op === 'column' && time.index === relation.order.left
          ? relation.bound
          : undefined;
      case 'rank':
        return movesOnlyLater(relation, time) ? this.of(relation.input, time) : undefined;
      case 'over':
        return changesOnlyLater(relation, time) ? this.of(relation.input, time) : undefined;
      case 'session':
        return isSessionEnd(time, typesOf(relation.input).length) ? relation.bound : undefined;
      default:
        return undefined;
    }
  }

  #ofScan({ topic, columns }: Scan, time: Expression): Bound {
    if (!isTime(time.type)) return undefined;
    const names = this.#inputs
      .find((input) => input.topic === topic)
      ?.columns.map(({ name }) => name);
    const own = renumbered(time, (index) => names?.indexOf(at(columns, index).name) ?? -1);
    if (this.#mayChoose && !this.times.has(topic)) this.times.set(topic, own);
    const chosen = this.times.get(topic);
    return chosen && isEqual(chosen, own) ? column(0, time.type) : undefined;
  }

  #byCondition(
    { input, conditions }: Extract<Relation, { op: 'filter' }>,
    time: Expression,
  ): Bound {
    const floor = conditions
      .flatMap(readingsOf)
      .find(({ name, left }) => name.startsWith('>') && isEqual(left, time));
    return floor && this.of(input, floor.right);
  }

  /** Its groups come out as they expire, so only the expiring key and what follows from it are bounded. */
  #ofFinal({ input, expiry }: Aggregate, time: Expression): Bound {
    if (expiry === undefined || time.op !== 'column') return undefined;
    const keys = input.op === 'project' ? input.columns : columnsOf(input);
    const follow = (key: Expression | undefined): Bound => {
      if (key === undefined || isEqual(key, inlined(expiry.time, keys))) return key && expiry.bound;
      const monotone = monotoneOf(key, this.#timeZone);
      const inner = monotone && follow(monotone.argument);
      return inner && monotone.boundFrom(inner);
    };
    return follow(keys[time.index]);
  }

  /** A change comes from its own side, or from a row of the other side that it matches. */
  #ofJoin(join: Join, time: Expression): Bound {
    const width = typesOf(join.left).length;
    const side = sideOf(time, width);
    if (side === undefined || join.kind === 'full') return undefined;
    if (side === 'right' && join.kind !== 'inner') return undefined;
    const own = side === 'left' ? time : shifted(time, -width);
    for (const floor of floorsOf(join, side)) {
      const bound = this.#inverse(floor.time, own, () => this.of(join[otherOf(side)], floor.other));
      if (bound !== undefined) return lowerOf(bound, this.of(join[side], own));
    }
    return undefined;
  }

  /** From a bound of `whole` to one of `part`, if intervals were added to that. */
  #inverse(whole: Expression, part: Expression, bound: () => Bound): Bound {
    if (isEqual(whole, part)) return bound();
    const monotone = monotoneOf(whole, this.#timeZone);
    if (monotone?.boundOfArgument === undefined) return undefined;
    return this.#inverse(monotone.argument, part, () => {
      const outer = bound();
      return outer && monotone.boundOfArgument?.(outer);
    });
  }
}

export function otherOf(side: Side): Side {
  return side === 'left' ? 'right' : 'left';
}

export function floorsOf({ left, right, keys, conditions }: Join, side: Side): Floor[] {
  const [ofLeft, ofRight] = [columnsOf(left), columnsOf(right)];
  const comparisons: Comparison[] = [
    // A null has no place in time, so a key that matches it bounds nothing.
    ...keys
      .filter(({ matchesNull }) => !matchesNull)
      .map((key) => ({
        name: '=',
        left: at(ofLeft, key.left),
        right: at(ofRight, key.right),
      })),
    ...conditions.flatMap((condition) => comparisonOf(condition, ofLeft.length) ?? []),
  ];
  return comparisons
    .filter(({ name }) => name === '=' || name.startsWith(side === 'left' ? '>' : '<'))
    .map((each) => ({ time: each[side], other: each[otherOf(side)] }));
}

/** A row changes the ranks in its own partition, and only those of rows that sort after it. */
function movesOnlyLater({ partition, order: [first] }: Rank, time: Expression): boolean {
  if (columnsIn(time).every((index) => partition.includes(index))) return true;
  if (first === undefined || first.isDescending || first.hasNullsFirst) return false;
  return time.op === 'column' && time.index === first.index;
}

function changesOnlyLater(over: Over, time: Expression): boolean {
  if (columnsIn(time).every((index) => over.partition.includes(index))) return true;
  return looksBack(over) && time.op === 'column' && time.index === over.order[0]?.index;
}

function isSessionEnd(time: Expression, spanIndex: number): boolean {
  const [span, field] = time.op === 'call' ? time.arguments : [];
  const isSpan = span?.op === 'column' && span.index === spanIndex;
  return isSpan && field?.op === 'constant' && field.value === sessionFields[1];
}
