/** From the expressions in the result of DuckDB's `json_serialize_plan` to ours. */

import { isDeepStrictEqual } from 'node:util';
import { assert } from '@odradek/world/assert';
import type { ScalarKind, SqlType } from '../../model/types.ts';
import { blobOfText, bytesOf } from '../../views/expressions/text/utf8.ts';
import {
  booleanType,
  call,
  column,
  constant,
  type Expression,
} from '../../views/plan/expression.ts';
import { at } from '../../views/plan/relation.ts';
import { type Int, intOf, type Value } from '../../views/values/value.ts';
import { CLOCK_CALL } from './clock-calls.ts';

export interface BoundExpression {
  readonly expression_class: string;
  readonly type: string;
  readonly return_type?: unknown;
  readonly children?: readonly BoundExpression[];
  readonly qname?: { readonly path: readonly string[] };
  readonly [property: string]: unknown;
}

interface BoundType {
  readonly id: string;
  readonly type_info: {
    readonly alias?: string;
    readonly collation?: string;
    readonly width?: number;
    readonly scale?: number;
    readonly child_type?: BoundType;
    readonly child_types?: readonly { readonly first: string; readonly second: BoundType }[];
  } | null;
}

export interface BoundValue {
  readonly type?: unknown;
  readonly is_null: boolean;
  readonly value?: unknown;
}

/** Within a lambda, a reference counts its parameters from the last, and then what it captures. */
interface Scope {
  readonly depth: number;
  readonly references?: (index: number, type: SqlType) => Expression;
}

const kinds: Readonly<Record<string, ScalarKind>> = {
  BOOLEAN: 'boolean',
  TINYINT: 'tinyint',
  SMALLINT: 'smallint',
  INTEGER: 'integer',
  BIGINT: 'bigint',
  UBIGINT: 'ubigint',
  HUGEINT: 'hugeint',
  FLOAT: 'float',
  DOUBLE: 'double',
  VARCHAR: 'varchar',
  BLOB: 'blob',
  UUID: 'uuid',
  DATE: 'date',
  TIME: 'time',
  TIMESTAMP: 'timestamp',
  TIMESTAMP_NS: 'timestamp_ns',
  'TIMESTAMP WITH TIME ZONE': 'timestamptz',
  TIMESTAMPTZ_NS: 'timestamptz_ns',
  INTERVAL: 'interval',
  NULL: 'varchar',
};

const operators: Readonly<Record<string, string>> = {
  COMPARE_EQUAL: '=',
  COMPARE_NOTEQUAL: '<>',
  COMPARE_LESSTHAN: '<',
  COMPARE_LESSTHANOREQUALTO: '<=',
  COMPARE_GREATERTHAN: '>',
  COMPARE_GREATERTHANOREQUALTO: '>=',
  COMPARE_NOT_DISTINCT_FROM: 'is not distinct from',
  COMPARE_IN: 'in',
  CONJUNCTION_AND: 'and',
  CONJUNCTION_OR: 'or',
  OPERATOR_NOT: 'not',
  OPERATOR_IS_NULL: 'is null',
  OPERATOR_COALESCE: 'coalesce',
  OPERATOR_TRY: 'try',
};

const negations: Readonly<Record<string, string>> = {
  COMPARE_DISTINCT_FROM: 'is not distinct from',
  COMPARE_NOT_IN: 'in',
  OPERATOR_IS_NOT_NULL: 'is null',
};

/** Integers are an `Int`. `NaN` and the infinities become strings, which `Number` reads. */
export function parsePlanJson(text: string): unknown {
  const valid = text.replaceAll(
    /"[^"\\]*(?:\\.[^"\\]*)*"|(-?)(nan|inf)(?:inity)?/gi,
    (all, sign: string, word?: string) =>
      word === undefined ? all : `"${/^n/i.test(word) ? 'NaN' : `${sign}Infinity`}"`,
  );
  return JSON.parse(valid, (_key, value: unknown, context?: { source?: string }) => {
    if (typeof value !== 'number' || Number.isSafeInteger(value)) return value;
    return /^-?\d+$/.test(context?.source ?? '') ? BigInt(context?.source ?? '') : value;
  });
}

/** A type that we lack is given as `varchar`. No expression of such a type compiles. */
export function typeOfBound(type: unknown): SqlType {
  const { id, type_info: info } = type as BoundType;
  const parts = partsOf(type as BoundType).map(typeOfBound);
  switch (id) {
    case 'DECIMAL':
      return { kind: 'decimal', precision: info?.width ?? 18, scale: info?.scale ?? 3 };
    case 'LIST':
      return { kind: 'list', items: at(parts, 0) };
    case 'MAP':
      return { kind: 'map', keys: at(parts, 0), values: at(parts, 1) };
    case 'STRUCT': {
      const names = (info?.child_types ?? []).map(({ first }) => first);
      return { kind: 'struct', fields: names.map((name, i) => ({ name, type: at(parts, i) })) };
    }
    default:
      return { kind: info?.alias === 'JSON' ? 'json' : (kinds[id] ?? 'varchar') };
  }
}

/** What is unknown becomes a call that does not compile. */
export function expressionOf(bound: BoundExpression): Expression {
  return converted(bound, { depth: 0 });
}

/** The name of a type within `type` that views cannot compute with. */
export function lackingTypeIn(type: unknown): string | undefined {
  const { id, type_info: info } = type as BoundType;
  const parts = partsOf(type as BoundType);
  if (info?.collation) return `VARCHAR COLLATE ${info.collation}`;
  if (info?.alias && info.alias !== 'JSON') return info.alias;
  if (id === 'DECIMAL' || id in kinds) return undefined;
  if (!['LIST', 'MAP', 'STRUCT'].includes(id) || parts.length === 0) return id;
  if (info?.child_types?.[0]?.first === '') return 'TUPLE';
  return parts.map(lackingTypeIn).find((name) => name !== undefined);
}

export function valueOfBound(bound: BoundValue, type: SqlType): Value {
  const { value } = bound;
  if (bound.is_null) return null;
  const children = () => (value as { children: readonly BoundValue[] }).children;
  switch (type.kind) {
    case 'boolean':
      return value === true;
    case 'float':
      return Math.fround(Number(value));
    case 'double':
      return Number(value);
    case 'varchar':
    case 'json':
      return bytesOf(String(value));
    case 'blob':
      return blobOfText(String(value)) ?? null;
    case 'uuid':
      return (BigInt(integerOf(value)) + 2n ** 127n)
        .toString(16)
        .padStart(32, '0')
        .replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
    case 'interval': {
      const { months, days, micros } = value as Record<'months' | 'days' | 'micros', Int>;
      return [months, days, micros];
    }
    case 'list':
      return children().map((item) => valueOfBound(item, type.items));
    case 'struct':
      return children().map((item, index) => valueOfBound(item, at(type.fields, index).type));
    case 'map': {
      const fields = [type.keys, type.values].map((each) => ({ name: '', type: each }));
      return children().map((entry) => valueOfBound(entry, { kind: 'struct', fields }));
    }
    default:
      return integerOf(value);
  }
}

function integerOf(value: unknown): Int {
  if (typeof value !== 'object') return value as Int;
  const { upper, lower } = value as Record<'upper' | 'lower', Int>;
  return intOf((BigInt(upper) << 64n) + BigInt(lower));
}

function partsOf({ id, type_info: info }: BoundType): readonly BoundType[] {
  if (info?.child_type) return id === 'MAP' ? partsOf(info.child_type) : [info.child_type];
  return info?.child_types?.map(({ second }) => second) ?? [];
}

function boundTypeOf(bound: BoundExpression): BoundType {
  const type = bound.return_type ?? (bound['value'] as BoundValue | undefined)?.type;
  return (type ?? { id: 'BOOLEAN', type_info: null }) as BoundType;
}

function converted(bound: BoundExpression, scope: Scope): Expression {
  const type = typeOfBound(boundTypeOf(bound));
  const lacking = lackingTypeIn(boundTypeOf(bound));
  if (lacking !== undefined) return call(`type ${lacking}`, type);
  switch (bound.expression_class) {
    case 'BOUND_REF':
      return (scope.references ?? column)(bound['index'] as number, type);
    case 'BOUND_COLUMN_REF':
      return column((bound['binding'] as { column_index: number }).column_index, type);
    case 'BOUND_CONSTANT':
      return constant(valueOfBound(bound['value'] as BoundValue, type), type);
    // The query's own parameters are constants by now, so this is the one of `clock-calls.ts`.
    case 'BOUND_PARAMETER':
      return call('now', type);
    case 'BOUND_CASE': {
      const checks = bound['case_checks'] as Record<'when_expr' | 'then_expr', BoundExpression>[];
      const parts = checks.flatMap((check) => [check.when_expr, check.then_expr]);
      parts.push(bound['else_expr'] as BoundExpression);
      return call('case', type, ...parts.map((part) => converted(part, scope)));
    }
    default:
      return bound.children?.[1]?.type === 'LAMBDA'
        ? lambdaCallOf(bound, type, scope)
        : callOf(bound, type, scope);
  }
}

function callOf(bound: BoundExpression, type: SqlType, scope: Scope): Expression {
  if (nameOf(bound) === CLOCK_CALL) return call('now', type);
  const children = bound.children ?? [];
  const isOfEntries = nameOf(bound) === 'map_from_entries';
  const inputs = children.map((child) => converted(isOfEntries ? uncast(child) : child, scope));
  const data = (bound['function_data'] ?? {}) as Readonly<Record<string, unknown>>;
  if (bound.type === 'OPERATOR_CAST') {
    const from = withoutNullType(boundTypeOf(at(children, 0)), boundTypeOf(bound));
    const input = { ...at(inputs, 0), type: typeOfBound(from) };
    return call(data['try_cast'] === true ? 'try_cast' : 'cast', type, input);
  }
  if (bound.type === 'COMPARE_BETWEEN') {
    const compared = (name: string, index: number) =>
      call(name, type, at(inputs, 0), at(inputs, index));
    const lower = compared(data['lower_inclusive'] === false ? '>' : '>=', 1);
    return call('and', type, lower, compared(data['upper_inclusive'] === false ? '<' : '<=', 2));
  }
  const negated = negations[bound.type];
  if (negated !== undefined) return call('not', type, call(negated, booleanType, ...inputs));
  return call(operators[bound.type] ?? nameOf(bound), type, ...inputs);
}

/** Leaves out a cast that only makes tuples of the structs in a list. */
function uncast(bound: BoundExpression): BoundExpression {
  const [input] = bound.children ?? [];
  if (bound.type !== 'OPERATOR_CAST' || input === undefined) return bound;
  const fieldsOf = (each: BoundExpression) => partsOf(boundTypeOf(each)).flatMap(partsOf);
  return isDeepStrictEqual(fieldsOf(input), fieldsOf(bound)) ? input : bound;
}

function nameOf(bound: BoundExpression): string {
  return (bound.qname?.path.at(-1) ?? bound.type).toLowerCase();
}

/** What has the type of `NULL` is null, so it can be given the type that it is cast to. */
function withoutNullType(from: BoundType, to: BoundType): BoundType {
  if (from.id === 'NULL') return to;
  const [info, target] = [from.type_info, to.type_info];
  if (from.id !== to.id || info === null || target === null) return from;
  if (info.child_type && target.child_type) {
    const items = withoutNullType(info.child_type, target.child_type);
    return { ...from, type_info: { ...info, child_type: items } };
  }
  const fields = info.child_types?.map(({ first, second }) => {
    const match = target.child_types?.find((each) => each.first === first);
    return { first, second: withoutNullType(second, match?.second ?? second) };
  });
  return fields === undefined ? from : { ...from, type_info: { ...info, child_types: fields } };
}

/** The captured columns move into the body, where the planner finds them like any other. */
function lambdaCallOf(bound: BoundExpression, type: SqlType, scope: Scope): Expression {
  const [list, lambda, ...rest] = bound.children ?? [];
  assert(list !== undefined && lambda !== undefined, 'a lambda follows its list');
  const name = nameOf(bound);
  if (!/transform|filter|apply/.test(name)) return call(name, type);
  const captures = rest.map((each) => converted(each, scope));
  const count = lambda['parameter_count'] as number;
  const integer = (value: number) => constant(value, { kind: 'integer' });
  const level = integer(scope.depth);
  const body = converted(lambda['lambda_expr'] as BoundExpression, {
    depth: scope.depth + 1,
    references: (index, type) =>
      index < count
        ? call('parameter', type, level, integer(count - 1 - index))
        : { ...at(captures, index - count), type },
  });
  return call(name, type, converted(list, scope), call('lambda', body.type, level, body));
}
