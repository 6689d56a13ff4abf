/** Gives each comparison of a row with `now()` an operator that keeps its result current. Any other use of `now()` stays, and is refused. */
import {
  booleanType,
  type Call,
  type Constant,
  call,
  column,
  columnsIn,
  constant,
  type Expression,
} from '../../views/plan/expression.ts';
import {
  at,
  type Clock,
  type Project,
  type Relation,
  typesOf,
  withInputs,
} from '../../views/plan/relation.ts';
import type { Row } from '../../views/values/value.ts';
import type { Builder } from './builder.ts';
import { DAY_MICROS, HOUR_MICROS, monotoneOf } from './monotony.ts';
import { asCall, Columns, type Comparison, columnsOf, isTime, readingsOf } from './terms.ts';

const numbers = ['integer', 'bigint', 'hugeint', 'decimal', 'double'];

export class Clocks {
  readonly #builder: Builder;

  constructor(builder: Builder) {
    this.#builder = builder;
  }

  added(whole: Relation): Relation {
    const relation = withInputs(whole, (input) => this.added(input));
    if (relation.op === 'project' && relation.columns.some(readsClock)) {
      const { input, expressions } = this.#computed(relation.input, relation.columns);
      return this.#builder.project(input, expressions);
    }
    const isFilter =
      relation.op === 'filter' || (relation.op === 'join' && relation.kind === 'inner');
    if (!isFilter || !relation.conditions.some(readsClock)) return relation;
    // The other conditions come first, so that fewer rows are kept.
    const conditions = relation.conditions.filter((each) => !readsClock(each));
    const rest =
      relation.op === 'filter' && conditions.length === 0
        ? relation.input
        : { ...relation, conditions };
    return relation.conditions.filter(readsClock).reduce((rows: Relation, condition) => {
      const { input, expressions } = this.#computed(rows, [condition]);
      return this.#builder.project(this.#builder.filter(input, expressions), columnsOf(rows));
    }, rest);
  }

  /** Adds a column to the rows for each comparison, and has the expressions read that. */
  #computed(rows: Relation, all: readonly Expression[]) {
    let input = rows;
    const replaced = (part: Expression): Expression => {
      if (part.op !== 'call' || !readsClock(part)) return part;
      if (part.name === 'in') return replaced(asEqualities(part));
      const inner = { ...part, arguments: part.arguments.map(replaced) };
      const isNegated = inner.name === '<>';
      const comparison = this.#comparisonOf(isNegated ? { ...inner, name: '=' } : inner);
      if (comparison === undefined) return inner;
      const columns = new Columns(columnsOf(input));
      const value = columns.indexOf(comparison.left);
      const moving = overClock(comparison.right);
      input = {
        op: 'clock',
        input: this.#builder.project(input, columns.all),
        value,
        comparison: comparison.name as Clock['comparison'],
        moving,
        floor: this.#floorOf(moving),
      };
      const result = column(typesOf(input).length - 1, booleanType);
      return isNegated ? call('not', booleanType, result) : result;
    };
    const expressions = all.map(replaced);
    return { input, expressions };
  }

  /** With the row on the left, and the clock on the right. */
  #comparisonOf(condition: Expression): Comparison | undefined {
    return readingsOf(condition)
      .flatMap((each) => [each, ...this.#solved(each)])
      .find(
        ({ name, left, right }) =>
          name !== 'is not distinct from' && !readsClock(left) && columnsIn(right).length === 0,
      );
  }

  /** From `now() - time < limit` to `time > now() - limit`, where that is the same. */
  #solved({ name, left, right: limit }: Comparison): Comparison[] {
    const difference = asCall(asCall(left, 'normalized_interval')?.arguments[0] ?? left, '-');
    const [first, second] = difference?.arguments ?? [];
    if (!first || !second || limit.op !== 'constant' || limit.value === null) return [];
    if (first.type.kind !== second.type.kind) return [];
    const step = this.#stepOf(first, limit);
    if (step === undefined) return [];
    const [other, moved] = readsClock(first)
      ? [second, call('-', first.type, first, step)]
      : [first, call('+', second.type, second, step)];
    return readingsOf(
      call(name, booleanType, ...(other === first ? [other, moved] : [moved, other])),
    );
  }

  /** The limit of a difference, as something that can be added to `operand`. */
  #stepOf({ type }: Expression, limit: Constant) {
    if (type.kind === 'date')
      return Math.abs(Number(limit.value)) < 2 ** 31
        ? constant(limit.value, { kind: 'integer' })
        : undefined;
    if (!isTime(type))
      return numbers.includes(type.kind) && type.kind !== 'decimal' ? limit : undefined;
    const [months = 0, days = 0, rest = 0] = (limit.value as Row).map(Number);
    const micros = (30 * months + days) * DAY_MICROS + rest;
    // A difference counts local days, some of which are shorter.
    const hasFixedDays = type.kind === 'timestamp' || this.#builder.timeZone === 'UTC';
    const isExact = hasFixedDays
      ? Number.isSafeInteger(micros)
      : Math.abs(micros) < 22 * HOUR_MICROS;
    return isExact ? constant([0, 0, micros], limit.type) : undefined;
  }

  /** What `moving` is at least, at the time that it is computed for and at each later one. */
  #floorOf(moving: Expression): Expression | undefined {
    if (moving.op !== 'call') return moving;
    const { name, type, arguments: all } = moving;
    const [argument, ...others] = all.filter(({ op }) => op !== 'constant');
    const floor = argument && others.length === 0 ? this.#floorOf(argument) : undefined;
    if (argument === undefined || floor === undefined) return undefined;
    const monotone = monotoneOf(moving, this.#builder.timeZone);
    if (monotone !== undefined) return monotone.boundFrom(floor);
    const same = call(name, type, ...all.map((each) => (each === argument ? floor : each)));
    // A local time goes back when summer time ends.
    if (isTime(argument.type) && isTime(type) && (name === 'cast' || name === 'timezone'))
      return call('-', type, same, constant([0, 0, 2 * HOUR_MICROS], { kind: 'interval' }));
    return keepsOrder(moving, argument) ? same : undefined;
  }
}

/** A join with one row that is computed from `now()`, such as `SELECT now() - INTERVAL 1 HOUR`, only adds columns. */
export function withRowOfClock(
  builder: Builder,
  left: Relation,
  right: Relation,
): Relation | undefined {
  if (isRowOfClock(right)) return builder.project(left, [...columnsOf(left), ...right.columns]);
  return isRowOfClock(left)
    ? builder.project(right, [...left.columns, ...columnsOf(right)])
    : undefined;
}

/** For functions of a date or a number. */
function keepsOrder({ name, type, arguments: all }: Call, argument: Expression): boolean {
  const isDate = argument.type.kind === 'date';
  if (!isDate && !numbers.includes(argument.type.kind)) return false;
  if (name === 'cast') return isDate ? isTime(type) : numbers.includes(type.kind);
  if (name === '+' || name === 'date_trunc' || name === 'floor') return true;
  if (all.length !== 2 || (name !== '*' && all[0] !== argument)) return false;
  const other = at(all, all[0] === argument ? 1 : 0);
  const isPositive = other.op === 'constant' && Number(other.value) > 0;
  return name === '-' || (['*', '/', '//'].includes(name) && isPositive);
}

function asEqualities({ arguments: all }: Call): Expression {
  const tests = all.slice(1).map((each) => call('=', booleanType, at(all, 0), each));
  return call('or', booleanType, ...tests);
}

function isRowOfClock(relation: Relation): relation is Project {
  if (relation.op !== 'project' || relation.input.op !== 'values') return false;
  const { input, columns } = relation;
  return (
    input.rows.length === 1 && columns.flatMap(columnsIn).length === 0 && columns.some(readsClock)
  );
}

export function readsClock(expression: Expression): boolean {
  return (
    expression.op === 'call' && (expression.name === 'now' || expression.arguments.some(readsClock))
  );
}

/** With the present time as its only column. */
function overClock(expression: Expression): Expression {
  if (expression.op !== 'call') return expression;
  if (expression.name === 'now') return column(0, expression.type);
  return { ...expression, arguments: expression.arguments.map(overClock) };
}
