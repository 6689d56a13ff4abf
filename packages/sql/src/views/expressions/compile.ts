/** Turns an expression into a closure that gives DuckDB's result. */
import { SqlError } from '../../model/sql-error.ts';
import { typeText } from '../../model/types.ts';
import { type Call, columnsIn, constant, type Expression } from '../plan/expression.ts';
import { EvaluationError } from '../values/value.ts';
import type { Evaluate, Site } from './definition.ts';
import { refusal } from './errors.ts';
import { overloadsOf } from './functions.ts';
import { RepeatedCalls } from './repeated-calls.ts';
import { type Zone, zoneOf } from './time/zone.ts';

const changing =
  /^(now|today|random|setseed|uuid(v\d)?|gen_random_uuid|nextval|currval|(get_)?current_\w+|transaction_timestamp|txid_current)$/;

/** Throws a `SqlError` that names what is not supported. */
export function compileExpression(expression: Expression, timeZone: string): Evaluate {
  const whole = folded(expression, timeZone);
  return compiled(whole, zoneOf(timeZone), new Map(), new RepeatedCalls(whole));
}

/** Constant parts become constants, unless they fail or are not supported. */
export function folded(expression: Expression, timeZone: string): Expression {
  if (expression.op !== 'call') return expression;
  const call = {
    ...expression,
    arguments: expression.arguments.map((each) => folded(each, timeZone)),
  };
  if (columnsIn(call).length > 0) return call;
  try {
    return constant(compiled(call, zoneOf(timeZone), new Map())([]), call.type);
  } catch (error) {
    if (error instanceof SqlError || error instanceof EvaluationError) return call;
    throw error;
  }
}

function compiled(
  expression: Expression,
  zone: Zone,
  parameters: Site['parameters'],
  repeated?: RepeatedCalls,
): Evaluate {
  if (expression.op === 'column') {
    const { index } = expression;
    // Release 0.4.0 has stored such plans for an `unnest` of constants.
    if (index < 0)
      throw refusal('A plan that has lost a column', 'Run the statement again with OR REPLACE.');
    return (row) => row[index] ?? null;
  }
  if (expression.op === 'constant') {
    const { value } = expression;
    return () => value;
  }
  const compile = (each: Expression, inner = parameters) => compiled(each, zone, inner, repeated);
  const anew = () => compiledCall({ ...expression, zone, parameters, compile });
  // Within a lambda, a result depends on more than the row.
  return repeated && parameters.size === 0 ? repeated.shared(expression, anew) : anew();
}

function compiledCall(site: Site): Evaluate {
  for (const overload of overloadsOf(site.name)) {
    const evaluate = overload(site);
    if (evaluate !== undefined) return evaluate;
  }
  // An argument of a type that we lack is the better explanation.
  for (const each of site.arguments)
    if (each.op === 'call' && each.name.startsWith('type ')) throw refusalOf(each);
  throw refusalOf(site);
}

function refusalOf({ name, type, arguments: inputs }: Call): SqlError {
  const types = inputs.map((each) => typeText(each.type)).join(', ');
  if (name === 'type TUPLE')
    return refusal('A tuple such as (a, b)', 'Give its fields names, as in {a: a, b: b}.');
  if (name.startsWith('type ')) return refusal(`The ${name}`, 'Use another type.');
  if (name === 'cast' || name === 'try_cast')
    return refusal(`The cast from ${types} to ${typeText(type)}`);
  if (name === 'now')
    return refusal(
      'This use of now()',
      'Its result changes, so the rows would not stay equal to the query. Compare with it, and keep the columns on the other side, as in WHERE time > now() - INTERVAL 5 MINUTE. In the condition of an outer join, it cannot stand beside columns of the outer row.',
    );
  if (changing.test(name))
    return refusal(
      `The function ${name}()`,
      'Its result changes, so the rows would not stay equal to the query.',
    );
  return refusal(`The function ${name}(${types})`);
}
