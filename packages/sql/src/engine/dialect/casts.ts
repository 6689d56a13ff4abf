/** Casts, and the names of types that mean something else in DuckDB. */
import { numericType, quotedText, type SqlType, typeText } from '../../model/types.ts';
import { failure, floatingText, intervalText, numericText } from '../../postgres/functions/text.ts';
import { decimalTypeOf, familyOf } from './numbers.ts';
import { type Context, type OperandType, type Rules, refusal } from './rule.ts';
import { call, constantTextOf, type Node, textConstant } from './tree.ts';

type Cast = (node: Node, value: Node, target: Node, context: Context) => Node | undefined;

const NUMERIC = typeText(numericType);
/** The most binary digits for which `float(n)` is a `real`. */
const REAL_BITS = 24;

export const castRules: Rules = {
  CAST(node, context) {
    const { child: value, type_expr: target } = node;
    if (node.try_cast || value === undefined || target === undefined) return undefined;
    return casts[target.type_name?.toLowerCase() ?? '']?.(node, value, target, context);
  },
  TYPE(node, { wordsOf }) {
    const words = wordsOf(node);
    const [digits] = modifiersOf(node);
    if (/^float\b/.test(words)) return typeNamed((digits ?? 53) > REAL_BITS ? 'DOUBLE' : 'FLOAT');
    if (/^interval\s+\w/.test(words)) throw refusal(`A cast to ${words} is not supported.`);
    const [items] = node.type_name === 'list' ? (node.children ?? []) : [];
    if (items?.type_name === 'VARCHAR' && modifiersOf(items).length > 0)
      throw refusal('A cast to an array cannot limit the length of its texts. Cast to text[].');
    const isOpen = items?.type_name === 'DECIMAL' && modifiersOf(items).length === 0;
    const { precision, scale } = numericType;
    return isOpen ? { ...node, children: [typeNamed('DECIMAL', precision, scale)] } : undefined;
  },
};

const toText: Cast = (node, value, target, context) => {
  const words = context.wordsOf(target);
  const isPadded = /^(bpchar\s*\(|n?char(acter)?\b(?!\s+varying))/.test(words);
  const [length = isPadded ? 1 : undefined] = modifiersOf(target);
  const template = textTemplate(context.typeOf(value));
  if (length === undefined) return template === undefined ? node : context.sql(template, value);
  const cut = `left(${template ?? 'a1::VARCHAR'}, ${length})`;
  if (!isPadded) return context.sql(cut, value);
  // PostgreSQL shows the spaces that it adds, but does not count or compare them.
  const padded = failure(
    `A cast to char(${length}) cannot add spaces. Cast to varchar(${length}).`,
  );
  return context.sql(
    `CASE WHEN length(rtrim(${cut})) < ${length} THEN ${padded} ELSE ${cut} END`,
    value,
  );
};

const toNumeric: Cast = (node, value, target, { typeOf, sql }) => {
  const type = typeOf(value);
  const family = familyOf(type);
  const isOpen = modifiersOf(target).length === 0;
  if (family === 'real' || family === 'double')
    return isOpen ? call('numeric_of', value) : { ...node, child: call('numeric_of', value) };
  if (!isOpen || type === undefined) return undefined;
  if (type.kind === 'decimal') return sql('a1', value);
  if (family === 'integer' || family === 'numeric') return sql('a1::HUGEINT', value);
  return sql(`a1::${decimalTypeOf(constantTextOf(value) ?? '') ?? NUMERIC}`, value);
};

/** PostgreSQL ignores the offset in a text, whereas DuckDB computes the time in UTC. */
function withoutOffset(value: Node, { typeOf, sql }: Context): Node {
  const offset = /(:\d\d(?:\.\d*)?) ?[+-]\d[\d:]*$/;
  const text = constantTextOf(value);
  if (text !== undefined)
    return offset.test(text) ? textConstant(text.replace(offset, '$1')) : value;
  if (typeOf(value)?.kind !== 'varchar') return value;
  return sql(`regexp_replace(a1, ${quotedText(offset.source)}, '\\1')`, value);
}

const toLocalTime: Cast = (node, value, target, context) => {
  const digits = /\(\s*(\d+)\s*\)/.exec(context.wordsOf(target))?.[1] ?? '6';
  if (!'036'.includes(digits))
    throw refusal('A timestamp can be rounded to 0, 3 or 6 decimal places.');
  const child = withoutOffset(value, context);
  if (digits === '6') return { ...node, child };
  // PostgreSQL rounds a half away from the year 2000, and DuckDB away from 1970.
  const time = 'a1::TIMESTAMP';
  const moved = `${time} - to_microseconds((${time} >= '1970-01-01' AND ${time} < '2000-01-01')::INTEGER)`;
  return { ...node, child: context.sql(moved, child) };
};

const toBytes: Cast = (node, value, _target, { typeOf, sql }) => {
  const text = constantTextOf(value);
  // The engine writes a parameter in this way, which PostgreSQL would refuse.
  if (/^(\\x[\da-f]{2})*$/i.test(text ?? '?')) return node;
  if (text === undefined && typeOf(value)?.kind !== 'varchar') return undefined;
  const escaped = failure(
    'A text for bytea must be in hex format, such as \\x01ff, or have no backslash.',
  );
  return sql(
    `CASE WHEN regexp_full_match(a1, '\\\\x([[:xdigit:]]{2})*') THEN unhex(substr(a1, 3))
      WHEN contains(a1, '\\') THEN ${escaped} ELSE encode(a1) END`,
    value,
  );
};

const casts: Readonly<Record<string, Cast>> = {
  varchar: toText,
  text: toText,
  bpchar: toText,
  decimal: toNumeric,
  numeric: toNumeric,
  timestamp: toLocalTime,
  timestamp_s: toLocalTime,
  timestamp_ms: toLocalTime,
  timestamp_us: toLocalTime,
  blob: toBytes,
  bytea: toBytes,
};

/** For a value `a1` that PostgreSQL writes in another way than DuckDB. */
export function textTemplate(type: OperandType | undefined, value = 'a1'): string | undefined {
  switch (type?.kind) {
    case 'float':
    case 'double':
      return floatingText(value, type.kind);
    case 'decimal':
      return typeText(type) === NUMERIC ? numericText(value) : undefined;
    case 'interval':
      return intervalText(value);
    case 'blob':
      return `'\\x' || lower(hex(${value}))`;
    case 'list':
      return /^(list|struct|map)$/.test(type.items.kind)
        ? failure('A nested array cannot be cast to text as in PostgreSQL. Use to_json.')
        : arrayText(type.items, value);
    default:
      return undefined;
  }
}

function arrayText(items: SqlType, value: string): string {
  const item = '"the item"';
  const text =
    items.kind === 'boolean'
      ? `left(${item}::VARCHAR, 1)`
      : (textTemplate(items, item) ?? `${item}::VARCHAR`);
  const quoted = `CASE WHEN ${item} IS NULL THEN 'NULL'
    WHEN regexp_matches(${item}, '(?i)^(null)?$|[{},"\\\\[:space:]]')
      THEN '"' || replace(replace(${item}, '\\', '\\\\'), '"', '\\"') || '"' ELSE ${item} END`;
  const texts = `list_transform(list_transform(${value}, lambda ${item}: ${text}), lambda ${item}: ${quoted})`;
  return `'{' || array_to_string(${texts}, ',') || '}'`;
}

function modifiersOf({ children = [] }: Node): number[] {
  return children.map(({ literal }) => Number(literal?.text));
}

function typeNamed(name: string, ...modifiers: readonly number[]): Node {
  const children = modifiers.map((each) => ({
    ...textConstant(''),
    literal: { kind: 'INTEGER', text: String(each) },
  }));
  return {
    class: 'TYPE',
    type: 'TYPE',
    type_name: name,
    qualified_name: { path: [name] },
    children,
  };
}
