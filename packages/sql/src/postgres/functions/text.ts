/** Values as PostgreSQL writes them, and its `format`. Spec: PostgreSQL's manual, "String Functions". */
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import { numericType, quotedText, typeText } from '../../model/types.ts';
import { quotedIdentifier, quotedLiteral } from '../catalog/functions.ts';
import type { Call } from './calls.ts';

/** Their results need no conversion. That also keeps nested macros from growing exponentially. */
const textFunctions = /^(concat|concat_ws|format|to_char|upper|lower|substr|substring|replace)$/i;
const WIDTH_MAX = 10_000;
const failedCast = /^Could not convert string '(\w+ cannot write .+)' to INT32$/;

export const DUCKDB_ADVICE = "SET dialect = duckdb gives DuckDB's answer.";

/** An expression that fails when it is computed. */
export function failure(message: string): string {
  return `error(${quotedText(message)})`;
}

/**
 * The same in the place of a text. With `error()`, DuckDB would plan a correlated subquery as if each row
 * gave another result, even if the types rule the error out, and a view cannot have that plan.
 */
export function textFailure(message: string): string {
  return `${quotedText(message)}::INTEGER::VARCHAR`;
}

/** DuckDB's message, without what it has put around that of `textFailure`. */
export function withoutFailedCast(message: string): string {
  return failedCast.exec(message)?.[1] ?? message;
}

export function isText(call: Call, index: number): boolean {
  const { text, tokens = [] } = call.arguments[index] ?? {};
  if (text !== undefined) return true;
  if (!textFunctions.test(tokens[tokens[0]?.text === 'pg_catalog' ? 2 : 0]?.text ?? ''))
    return false;
  let depth = 0;
  const end = tokens.findIndex((token) => {
    if (token.text === '(') depth++;
    return token.text === ')' && --depth === 0;
  });
  return end === tokens.length - 1;
}

/** The argument with this index as a text. */
export function textOf(call: Call, index: number): string {
  const value = `a${index + 1}`;
  if (isText(call, index)) return value;
  const text = `${value}::VARCHAR`;
  return `CASE WHEN typeof(${value}) = 'BOOLEAN' THEN left(${text}, 1)
    WHEN typeof(${value}) = 'DOUBLE' THEN ${floatingText(value, 'double')}
    WHEN typeof(${value}) = 'FLOAT' THEN ${floatingText(value, 'float')}
    WHEN typeof(${value}) = 'INTERVAL' THEN ${intervalText(value)}
    WHEN typeof(${value}) = '${typeText(numericType)}' THEN ${numericText(value)}
    WHEN typeof(${value}) = 'BLOB' OR ends_with(typeof(${value}), ']')
      THEN ${textFailure(`${call.name} cannot write a list or bytes as PostgreSQL does. Use array_to_string, list_concat or encode.`)}
    ELSE ${text} END`;
}

/** DuckDB writes an exponent from 17 digits on, and PostgreSQL from 16, or from 7 for a `real`. */
export function floatingText(value: string, kind: 'float' | 'double'): string {
  let text = `${value}::VARCHAR`;
  for (let exponent = kind === 'float' ? 6 : 15; exponent <= 15; exponent++)
    text = `regexp_replace(${text}, '^(-?\\d)(\\d{${exponent}})\\.(\\d+)$', '\\1.\\2\\3e+${String(exponent).padStart(2, '0')}')`;
  return `replace(replace(regexp_replace(${text}, '\\.0$|\\.?0*(e)', '\\1'), 'inf', 'Infinity'), 'nan', 'NaN')`;
}

/** PostgreSQL writes the sign of a positive part that follows a negative one, and -1 in the plural. */
export function intervalText(value: string): string {
  const plural = `regexp_replace(replace(${value}::VARCHAR, 'month', 'mon'), '(-1 (?:year|mon|day))\\b', '\\1s', 'g')`;
  return `regexp_replace(${plural}, '(-\\d+ \\w+ )(\\d)', '\\1+\\2', 'g')`;
}

/** Without the zeros that only its type has. */
export function numericText(value: string): string {
  return `rtrim(rtrim(${value}::VARCHAR, '0'), '.')`;
}

/** A template with `{}` is DuckDB's. */
export function format(call: Call): string | undefined {
  const [first, ...values] = call.arguments;
  if (first === undefined) return undefined;
  const template = first.text;
  if (template === undefined) {
    const list = call.arguments.map((_, index) => `a${index + 1}`).join(', ');
    return `CASE WHEN contains(a1, '%') AND NOT regexp_matches(a1, ${quotedText(placeholder.source)})
      THEN ${failure('A template of format with % must be a constant.')} ELSE format(${list}) END`;
  }
  if (placeholder.test(template) || !template.includes('%')) return undefined;
  let position = 0;
  const parts = template.split(/(%%|%(?:\d+\$)?-?\d*[sIL])/).map((part) => {
    const [, given, flag, width, kind] = /^%(?:(\d+)\$)?(-?)(\d*)([sIL])$/.exec(part) ?? [];
    if (part === '%%') return "'%'";
    if (kind === undefined && !part.includes('%')) return quotedText(part);
    position = given === undefined ? position + 1 : Number(given);
    if (
      kind === undefined ||
      position < 1 ||
      position > values.length ||
      Number(width) > WIDTH_MAX
    ) {
      throw new SqlError(
        sqlStates.invalidParameter,
        `The template of format can have %s, %I, %L and %%, and needs a value for each. It fails at "${part.slice(0, 20)}".`,
      );
    }
    const text = specified(kind, textOf(call, position));
    return width
      ? `${flag ? 'rpad' : 'lpad'}(${text}, greatest(${width}, length(${text}))::INTEGER, ' ')`
      : text;
  });
  return parts.join(' || ');
}

const placeholder = /\{\w*(?::[^{}%]*)?\}/;

function specified(kind: string, text: string): string {
  if (kind === 's') return `coalesce((${text})::VARCHAR, '')`;
  const [quoted, ofNull] =
    kind === 'L'
      ? [quotedLiteral('text'), "'NULL'"]
      : [quotedIdentifier('text'), failure('format cannot write NULL as a name.')];
  return `coalesce(list_transform([(${text})::VARCHAR], lambda text: ${quoted})[1], ${ofNull})`;
}
