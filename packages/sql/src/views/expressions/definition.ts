/** How a function is defined: by overloads, each of which makes a closure for the calls that it fits. */
import { SqlError } from '../../model/sql-error.ts';
import type { SqlType } from '../../model/types.ts';
import type { Call, Expression } from '../plan/expression.ts';
import { at } from '../plan/relation.ts';
import type { Row, Value } from '../values/value.ts';
import { refusal, unsupported } from './errors.ts';
import { textOf } from './text/utf8.ts';
import type { Zone } from './time/zone.ts';

/** Throws an `EvaluationError`. */
export type Evaluate = (row: Row) => Value;

/** A call that is being compiled. */
export interface Site extends Call {
  readonly zone: Zone;
  /** The present item and its position, for each lambda around the call. */
  readonly parameters: ReadonlyMap<Value, readonly Value[]>;
  compile(expression: Expression, parameters?: Site['parameters']): Evaluate;
}

export type Overload = (site: Site) => Evaluate | undefined;
export type Functions = Readonly<Record<string, Overload | readonly Overload[]>>;

/** Its parameters have the forms of the types in the signature. */
type Operation = (...values: never[]) => Value;
type Applicable = (...values: Value[]) => Value;

const families: Readonly<Record<string, readonly string[]>> = {
  int: ['tinyint', 'smallint', 'integer', 'bigint', 'ubigint', 'hugeint'],
  real: ['float', 'double'],
  text: ['varchar', 'json'],
};

export function isOf({ kind }: SqlType, choices: string): boolean {
  return choices
    .split('|')
    .some((name) => name === 'any' || name === kind || families[name]?.includes(kind));
}

/**
 * A signature has a kind or a family for each argument, as in `text|blob int? any*`.
 * `?` marks one that may be missing, and `*` any number of them.
 */
export function when(signature: string, overload: Overload): Overload {
  return (site) => {
    const words = signature.split(' ');
    const rest = signature.endsWith('*') ? words.at(-1) : undefined;
    const fits =
      words.every((word, index) => index < site.arguments.length || /[?*]$/.test(word)) &&
      site.arguments.every(({ type }, index) =>
        isOf(type, (words[index] ?? rest ?? '').replace(/[?*]$/, '')),
      );
    return fits ? overload(site) : undefined;
  };
}

/** A function that is null if an argument is. `specialize` runs once for each call in a query. */
export function strict(
  signature: string,
  specialize: (site: Site) => Operation | undefined,
): Overload {
  return when(signature, (site) => {
    const operation = specialize(site);
    return operation && applied(site, operation as Applicable);
  });
}

/** As `strict`, for a function that is the same for all calls. */
export function plain(signature: string, operation: Operation): Overload {
  return strict(signature, () => operation);
}

/** A function that also gets nulls. It gets all arguments in one new array. */
export function lenient(
  signature: string,
  specialize: (site: Site) => ((values: never) => Value) | undefined,
): Overload {
  return when(signature, (site) => {
    const operation = specialize(site) as ((values: Row) => Value) | undefined;
    const inputs = inputsOf(site);
    return operation && ((row) => operation(inputs.map((input) => input(row))));
  });
}

/** Gives the same definition to each of the names, which are separated by spaces. */
export function named(names: string, ...overloads: readonly Overload[]): Functions {
  return Object.fromEntries(names.split(' ').map((name) => [name, overloads]));
}

export function inputsOf(site: Site): Evaluate[] {
  return site.arguments.map((each) => site.compile(each));
}

export function inputAt(site: Site, index: number): Evaluate {
  return site.compile(at(site.arguments, index));
}

export function typeAt(site: Site, index: number): SqlType {
  return at(site.arguments, index).type;
}

/** `undefined` if the call has no such argument. */
export function constantAt(site: Site, index: number): Value | undefined {
  const argument = site.arguments[index];
  if (argument === undefined || argument.op === 'constant') return argument?.value;
  throw refusal(`${site.name} with a variable argument ${index + 1}`, 'Make it a constant.');
}

/**
 * Prepares a text argument, such as a pattern, again only when it changes. `prepare` throws a `SqlError`
 * for what it does not support. For a constant, that refuses the query.
 */
export function prepared<Result>(
  site: Site,
  index: number,
  prepare: (text: string) => Result,
): (bytes: string) => Result {
  const argument = at(site.arguments, index);
  let last: { readonly bytes: string; readonly result: Result } | undefined;
  if (argument.op === 'constant' && typeof argument.value === 'string') {
    const result = prepare(textOf(argument.value));
    return () => result;
  }
  return (bytes) => {
    try {
      if (last?.bytes !== bytes) last = { bytes, result: prepare(textOf(bytes)) };
      return last.result;
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      return unsupported(`${site.name} with this value of its argument ${index + 1}`);
    }
  };
}

function applied(site: Site, operation: Applicable): Evaluate {
  const inputs = inputsOf(site);
  const [first, second, third] = inputs;
  if (first === undefined || inputs.length > 3)
    return (row) => {
      const values = inputs.map((input) => input(row));
      return values.includes(null) ? null : operation(...values);
    };
  if (second === undefined)
    return (row) => {
      const a = first(row);
      return a === null ? null : operation(a);
    };
  if (third !== undefined)
    return (row) => {
      const a = first(row);
      const b = second(row);
      const c = third(row);
      return a === null || b === null || c === null ? null : operation(a, b, c);
    };
  const right = at(site.arguments, 1);
  if (right.op === 'constant' && right.value !== null) {
    const b = right.value;
    return (row) => {
      const a = first(row);
      return a === null ? null : operation(a, b);
    };
  }
  return (row) => {
    const a = first(row);
    const b = second(row);
    return a === null || b === null ? null : operation(a, b);
  };
}
