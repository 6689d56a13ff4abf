/** Arithmetic, comparisons and aggregates of numbers. Spec: PostgreSQL's manual, "Type Conversion". */
import { numericType } from '../../model/types.ts';
import { failure } from '../../postgres/functions/text.ts';
import { bitCountOf } from '../../views/expressions/integers.ts';
import { binary, type Context, forNames, type OperandType, type Rules, unary } from './rule.ts';
import { meanInterval, movedTime } from './times.ts';
import { call, type Node, operandsOf, renamed, textConstant, withOperands } from './tree.ts';

type Family = 'integer' | 'numeric' | 'real' | 'double' | 'untyped' | 'other';

const families: Readonly<Record<string, Family>> = {
  tinyint: 'integer',
  smallint: 'integer',
  integer: 'integer',
  bigint: 'integer',
  ubigint: 'numeric',
  hugeint: 'numeric',
  decimal: 'numeric',
  float: 'real',
  double: 'double',
  untyped: 'untyped',
};

export const numberRules: Rules = {
  CONSTANT: (node, { sql }) => {
    const type = /e/i.test(numberTextOf(node)) ? decimalTypeOf(numberTextOf(node)) : undefined;
    return type === undefined ? undefined : sql(`a1::${type}`, textConstant(numberTextOf(node)));
  },
  '/': binary(quotient),
  '*': binary(product),
  '+': binary(
    (node, a, b, context) =>
      movedTime('+', a, b, context) ??
      movedTime('+', b, a, context) ??
      withOperands(node, ...widened(context, a, b)),
  ),
  '-': binary(
    (node, a, b, context) =>
      movedTime('-', a, b, context) ?? withOperands(node, ...widened(context, a, b)),
  ),
  // What PostgreSQL gives for another count depends on its processor.
  '>>': binary((node, value, count, { typeOf, sql }) => {
    const type = typeOf(value);
    if (type === undefined || type.kind === 'untyped') return undefined;
    const last = bitCountOf(type) - 1;
    const other = failure(`This shift needs a count from 0 to ${last}.`);
    const checked = sql(`CASE WHEN a1 NOT BETWEEN 0 AND ${last} THEN ${other} ELSE a1 END`, count);
    return withOperands(node, value, checked);
  }),
  sum: unary((node, value, { typeOf, sql }) => {
    const isSmall = /^(tinyint|smallint|integer)$/.test(typeOf(value)?.kind ?? '');
    return isSmall ? sql('a1::BIGINT', renamed(node, 'sum')) : undefined;
  }),
  avg: unary((node, value, context) => {
    const type = context.typeOf(value);
    if (type?.kind === 'interval') return meanInterval(node, value, context);
    if (!isExact(familyOf(type))) return undefined;
    const template = `numeric_quotient(a1::DECIMAL(38, ${scaleOf(type)}), a2::DECIMAL(38, 0))`;
    return context.sql(template, renamed(node, 'sum'), renamed(node, 'count'));
  }),
  ...forNames(
    'stddev stddev_pop stddev_samp variance var_pop var_samp',
    unary((node, value, { typeOf }) =>
      isExact(familyOf(typeOf(value))) ? call('numeric_of', { ...node, alias: '' }) : undefined,
    ),
  ),
  ...forNames('sqrt exp ln log log10 power pow ^', (node, { typeOf }) => {
    const given = operandsOf(node).map((operand) => familyOf(typeOf(operand)));
    const isNumeric = given.includes('numeric') && given.every(isExact);
    return isNumeric ? call('numeric_of', { ...node, alias: '' }) : undefined;
  }),
  ...forNames('round trunc floor ceil ceiling sign', (node, { typeOf, sql }) => {
    const [value, digits] = operandsOf(node);
    const family = value && familyOf(typeOf(value));
    const isNumeric = family === 'numeric' || (family === 'integer' && digits !== undefined);
    if (family === 'integer' || family === 'real' || node.function_name === 'sign')
      return sql(`a1::${isNumeric ? 'HUGEINT' : 'DOUBLE'}`, { ...node, alias: '' });
    return undefined;
  }),
  // It interpolates in the type of its values.
  quantile_cont(node, { wordsOf, sql }) {
    const { order_bys: order } = node;
    if (order === undefined || !wordsOf(node).startsWith('percentile_cont')) return undefined;
    const orders = order.orders.map((each) => ({
      ...each,
      ...(each.expression && { expression: sql('a1::DOUBLE', each.expression) }),
    }));
    return { ...node, order_bys: { ...order, orders } };
  },
};

/** With another number, a `real` is computed and compared as a double. DuckDB makes a `real` of the other. */
export function widened(context: Context, ...operands: readonly Node[]): Node[] {
  const given = operands.map((operand) => familyOf(context.typeOf(operand)));
  if (!given.some(isExact)) return [...operands];
  return operands.map((operand, index) =>
    given[index] === 'real' ? context.sql('a1::DOUBLE', operand) : operand,
  );
}

/** The type that holds a number exactly, if one with no more decimal places than `numericType` does. */
export function decimalTypeOf(text: string): string | undefined {
  const match = /^\s*[+-]?(?=\.?\d)(\d*)\.?(\d*)(?:e([+-]?\d+))?\s*$/i.exec(text);
  if (match === null) return undefined;
  const [, whole = '', fraction = '', exponent = '0'] = match;
  const scale = Math.max(0, fraction.length - Number(exponent));
  const precision = Math.max(1, whole.length + Number(exponent)) + scale;
  const fits = precision <= numericType.precision && scale <= numericType.scale;
  return fits ? `DECIMAL(${precision}, ${scale})` : undefined;
}

export function familyOf(type: OperandType | undefined): Family | undefined {
  return type && (families[type.kind] ?? 'other');
}

function quotient(node: Node, a: Node, b: Node, context: Context): Node | undefined {
  const types = [context.typeOf(a), context.typeOf(b)];
  const given = types.map(familyOf);
  // Until the types are known, a product has the type that is most like that of the quotient.
  if (given.includes(undefined)) return renamed(node, context.isCautious ? '+' : '*');
  if (given.includes('other')) return undefined;
  if (given.includes('numeric') && !given.includes('real') && !given.includes('double'))
    return context.sql(`numeric_quotient(${decimalsOf(types)})`, a, b);
  // For floating-point numbers, it is the same as `/`, but fails for a divisor of zero.
  return withOperands(renamed(node, '//'), ...widened(context, a, b));
}

function product(node: Node, a: Node, b: Node, context: Context): Node | undefined {
  const types = [context.typeOf(a), context.typeOf(b)];
  const [scaleA = 0, scaleB = 0] = types.map(scaleOf);
  if (scaleA > 0 && scaleB > 0 && scaleA + scaleB > numericType.scale)
    return context.sql(`numeric_product(${decimalsOf(types)})`, a, b);
  if (context.isCautious && !types.map(familyOf).includes('other')) return renamed(node, '+');
  return withOperands(node, ...widened(context, a, b));
}

function decimalsOf(types: readonly (OperandType | undefined)[]): string {
  const casts = types.map((type, index) => {
    const scale = type?.kind === 'untyped' ? numericType.scale : scaleOf(type);
    return `a${index + 1}::DECIMAL(38, ${scale})`;
  });
  return casts.join(', ');
}

function scaleOf(type: OperandType | undefined): number {
  return type?.kind === 'decimal' ? type.scale : 0;
}

function isExact(family: Family | undefined): boolean {
  return family === 'integer' || family === 'numeric';
}

function numberTextOf({ literal }: Node): string {
  return literal?.kind === 'NUMERIC' ? (literal.text ?? '') : '';
}
