/**
 * The functions for which DuckDB has another answer than PostgreSQL, as a differential test has found
 * them. A call keeps DuckDB's function where both agree, or where its text only makes sense there.
 */
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import { quotedText } from '../../model/types.ts';
import { type Call, type Definition, integerOf, parametersOf } from './calls.ts';
import { replacing, splitting } from './regular-expressions.ts';
import { DUCKDB_ADVICE, failure, isText, textFailure, textOf } from './text.ts';

const typeNames = {
  VARCHAR: 'text',
  BLOB: 'bytea',
  FLOAT: 'real',
  DOUBLE: 'double precision',
  TINYINT: 'smallint',
  '(HUGEINT|UBIGINT|DECIMAL\\(.*\\))': 'numeric',
  '(TIME|TIMESTAMP)(_NS)?': '\\1 without time zone',
};

/** The condition of their `FILTER` is a further parameter of their macro. */
export const correctedAggregates: readonly string[] = ['corr', 'regr_slope'];

export const corrected: Readonly<Record<string, Definition>> = {
  array_length: taking(2, 'nullif(array_length(a1, a2), 0)'),
  array_to_json: (call) => (call.arguments.length === 1 ? nestedJson(call) : undefined),
  array_to_string(call) {
    checkOneDimension(call);
    return call.arguments.length === 2 && !isText(call, 1)
      ? 'CASE WHEN a2 IS NOT NULL THEN array_to_string(a1, a2) END'
      : undefined;
  },
  cardinality: taking(
    1,
    `cardinality(CASE WHEN regexp_matches(typeof(a1), '\\]\\[\\d*\\]$') THEN ${failure(dimensionsText('cardinality'))} ELSE a1 END)::INTEGER`,
  ),
  concat: joining,
  concat_ws: joining,
  corr: withoutNaN,
  regr_slope: withoutNaN,
  date_part: datePart,
  date_trunc: dateTrunc,
  generate_series: (call) => (call.isSelectItem ? `unnest(${plain(call)})` : undefined),
  json_array_length: taking(1, 'json_array_length(a1)::INTEGER'),
  json_build_object: jsonObject,
  json_extract_path: jsonPath,
  json_extract_path_text: jsonPath,
  make_date: withPositiveYear,
  make_timestamp: withPositiveYear,
  make_timestamptz: withPositiveYear,
  overlay: (call) =>
    call.arguments.length === 4
      ? `CASE WHEN a4 < 0 THEN ${failure('overlay needs a length of at least 0.')} ELSE ${plain(call)} END`
      : undefined,
  pg_size_pretty: taking(1, sizeText()),
  pg_typeof: taking(
    1,
    `lower(${Object.entries(typeNames).reduce(
      (text, [own, name]) =>
        `regexp_replace(${text}, '^${own}(\\[\\])?$', '${name}' || CASE WHEN ends_with(typeof(a1), ']') THEN '[]' ELSE '' END)`,
      'typeof(a1)',
    )})`,
  ),
  regexp_matches(call) {
    if (!call.isSelectItem) return undefined;
    throw new SqlError(
      sqlStates.notSupported,
      "As a column, regexp_matches would be true or false, and not PostgreSQL's rows. Write regexp_extract_all(…) for the matches, or regexp_matches(…) = true.",
    );
  },
  regexp_replace: replacing,
  regexp_split_to_array: splitting,
  regexp_split_to_table(call) {
    const list = splitting(call);
    return list && `unnest(${list})`;
  },
  // Doubles round to the even neighbour.
  round: taking(
    1,
    `cast_to_type(round(a1) - CASE WHEN typeof(a1) IN ('DOUBLE', 'FLOAT') AND abs(a1::DOUBLE % 2) = 0.5
      THEN sign(a1) ELSE 0 END, round(a1))`,
  ),
  row_to_json: (call) => (call.arguments.length === 1 ? nestedJson(call) : undefined),
  sha256: () => ({ type: 'BLOB', ofType: 'unhex(sha256(a1))', ofOthers: 'sha256(a1)' }),
  split_part: (call) =>
    call.arguments.length === 3 && !call.arguments[1]?.text
      ? `CASE WHEN a2 = '' THEN left(a1, length(a1) * (abs(a3) = 1)::INTEGER) ELSE ${plain(call)} END`
      : undefined,
  string_to_array: taking(
    2,
    "CASE WHEN a1 = '' THEN [] WHEN a2 = '' AND a1 IS NOT NULL THEN [a1] ELSE string_to_array(a1, coalesce(a2, '')) END",
  ),
  substr: substring,
  substring,
  to_hex: taking(
    1,
    "lower(CASE WHEN typeof(a1) = 'INTEGER' THEN right(to_hex(a1), 8) ELSE to_hex(a1) END)",
  ),
  to_json: (call) => (call.arguments.length === 1 ? jsonOf(call, 0) : undefined),
  unnest: checkOneDimension,
};

function taking(count: number, body: string): Definition {
  return (call) => (call.arguments.length === count ? body : undefined);
}

/** DuckDB's own call. */
function plain(call: Call): string {
  return `"${call.name}"(${parametersOf(call).join(', ')})`;
}

function joining(call: Call): string | undefined {
  if (call.arguments.every((_, index) => isText(call, index))) return undefined;
  return `${call.name}(${call.arguments.map((_, index) => textOf(call, index)).join(', ')})`;
}

/** Where PostgreSQL has null, DuckDB has NaN. That must not hide a NaN among the values. */
function withoutNaN({ name, arguments: { length }, filter }: Call): string | undefined {
  if (length !== 2) return undefined;
  const finite = `CASE WHEN isfinite(a1::DOUBLE) AND isfinite(a2::DOUBLE) THEN a1
    WHEN a1 IS NOT NULL AND a2 IS NOT NULL THEN ${failure(`${name} needs finite numbers.`)} END`;
  // A pair with a null does not count.
  const first = filter ? `CASE WHEN a3 THEN ${finite} END` : finite;
  // Without the cast, the alias of a call with OVER would become the name of nullif's argument.
  return `nullif(${name}(${first}, a2)::DOUBLE, 'NaN'::DOUBLE)`;
}

/** `extract` gives a `numeric` and `date_part` a double, so a division of either has a fraction. */
function datePart({ arguments: [unit, ...others], separators }: Call): string | undefined {
  if (unit === undefined || others.length !== 1 || unit.tokens[0]?.text === '[') return undefined;
  const micros = "date_part('microseconds', a2)";
  const units = [
    [/^(s|secs?|seconds?)$/i, `(${micros} * 0.000001)`],
    [/^(ms|msecs?|mseconds?|milliseconds?)$/i, `(${micros} * 0.001)`],
  ] as const;
  const { text } = unit;
  if (text === undefined) {
    const cases = units.map(
      ([names, value]) => `WHEN regexp_matches(a1, '(?i)${names.source}') THEN ${value}::DOUBLE`,
    );
    return `CASE ${cases.join(' ')} ELSE date_part(a1, a2)::DOUBLE END`;
  }
  const fraction = units.find(([names]) => names.test(text))?.[1];
  const value = fraction ?? 'date_part(a1, a2)';
  if (separators.length === 0 || /^j/i.test(text)) return `${value}::DOUBLE`;
  return fraction ?? `${value}::${/^epoch$/i.test(text) ? 'DECIMAL(38, 6)' : 'HUGEINT'}`;
}

/** Centuries begin with the year 1. */
function dateTrunc({ arguments: [unit, ...others] }: Call): string | undefined {
  const names = /^(c|cent.*|mils?|millenn?i(um|a)s?)$/i;
  if (unit === undefined || others.length !== 1 || !names.test(unit.text ?? 'c')) return undefined;
  const years = `to_years((regexp_matches(a1, '(?i)${names.source}') AND typeof(a2) <> 'INTERVAL')::INTEGER)`;
  return `date_trunc(a1, a2 - ${years}) + ${years}`;
}

/** A constant path that begins with `$` or `/` is DuckDB's, and so is a list of paths or an index. */
function jsonPath({ name, arguments: [, ...keys] }: Call): string | undefined {
  const [first] = keys;
  const isOwn =
    /^[$/]/.test(first?.text ?? '') ||
    first?.tokens[0]?.text === '[' ||
    integerOf(first) !== undefined;
  if (first === undefined || (keys.length === 1 && isOwn)) return undefined;
  const refusal = failure(
    `${name} cannot count from the end of an array. Use -> with a negative number.`,
  );
  const steps = keys.map(({ text }, index) => {
    if (text !== undefined && !/^-\d+$/.test(text))
      return quotedText(`/${text.replaceAll('~', '~0').replaceAll('/', '~1')}`);
    const key = `a${index + 2}::VARCHAR`;
    return `CASE WHEN regexp_full_match(${key}, '-\\d+') THEN ${refusal}
      ELSE '/' || replace(replace(${key}, '~', '~0'), '/', '~1') END`;
  });
  return `${name}(a1, ${steps.join(' || ')})`;
}

/** PostgreSQL has no year 0, so it counts the years before 1 differently. */
function withPositiveYear(call: Call): string | undefined {
  if (call.arguments.length < 3 || (integerOf(call.arguments[0]) ?? 0) > 0) return undefined;
  return `CASE WHEN a1 < 1 THEN ${failure(`${call.name} needs a year of at least 1.`)} ELSE ${plain(call)} END`;
}

/** A constant start below 1 counts from the end in DuckDB, and would be pointless in PostgreSQL. */
function substring({ arguments: [, start, length], separators }: Call): string | undefined {
  const isConstant = integerOf(start) !== undefined || start?.text !== undefined;
  if (start === undefined || isConstant || separators[0]?.text.toLowerCase() === 'for')
    return undefined;
  const first = 'CASE WHEN a2 < 1 THEN 1 ELSE a2 END';
  if (length === undefined) return `substr(a1, ${first})`;
  return `substr(a1, ${first}, CASE WHEN a2 >= 1 THEN a3 WHEN a2 + a3 < 1 THEN 0 ELSE a2 + a3 - 1 END)`;
}

function jsonOf(call: Call, index: number): string {
  const value = `a${index + 1}`;
  return `CASE WHEN regexp_full_match(typeof(${value}), 'TIMESTAMP[A-Z_ ]*')
          THEN to_json(regexp_replace(replace(${value}::VARCHAR, ' ', 'T'), '(:.*[+-]\\d\\d)$', '\\1:00'))
        WHEN typeof(${value}) = 'INTERVAL' OR (typeof(${value}) IN ('DOUBLE', 'FLOAT') AND ${value}::VARCHAR IN ('nan', 'inf', '-inf'))
          THEN to_json(${textOf(call, index)})
        WHEN typeof(${value}) = 'BLOB' THEN to_json('\\x' || lower(hex(${value}::VARCHAR::BLOB)))
        ELSE ${nestedJson(call, value)} END`;
}

function jsonObject(call: Call): string | undefined {
  const parts = parametersOf(call).map((name, index) =>
    index % 2 === 0 ? `${name}::VARCHAR` : jsonOf(call, index),
  );
  return parts.length > 0 ? `json_object(${parts.join(', ')})` : undefined;
}

/** `to_json` of a list or a struct. Within those, DuckDB writes some types otherwise. */
function nestedJson({ name }: Call, value = 'a1'): string {
  const time = 'TIMESTAMP(TZ)?(_[MN]?S| WITH TIME ZONE)?';
  const unquoted = (text: string, escape: string) =>
    `regexp_replace(${text}, '"(${escape}|[^"])*"', '', 'g')`;
  const [type, json] = [unquoted(`typeof(${value})`, '""'), `to_json(${value})::VARCHAR`];
  const times = `regexp_replace(replace(${json}, ' ', 'T'), '(:[\\d.]+[+-]\\d\\d)"', '\\1:00"', 'g')`;
  const refusal = textFailure(
    `${name} cannot write a row without names, or nested times, intervals, bytes or NaN, as PostgreSQL does. Name the fields, and apply to_json to each such value first. ${DUCKDB_ADVICE}`,
  );
  return `CASE WHEN regexp_full_match(typeof(${value}), '${time}(\\[\\d*\\])+') THEN ${times}::JSON
    WHEN regexp_matches(${type}, '\\b(${time}|INTERVAL|BLOB)[\\[,)]|TUPLE\\(') THEN ${refusal}::JSON
    WHEN regexp_matches(${type}, 'DOUBLE|FLOAT') AND regexp_matches(${unquoted(json, '\\\\.')}, 'NaN|Infinity') THEN ${refusal}::JSON
    ELSE to_json(${value}) END`;
}

/** PostgreSQL takes the items of all dimensions, where DuckDB has a list of lists. */
function checkOneDimension({ name, arguments: [first] }: Call): undefined {
  const start = first?.tokens.slice(0, 3).map(({ text }) => text);
  if (!/^array\[(\[|array)$/i.test(start?.join('') ?? '')) return undefined;
  throw new SqlError(sqlStates.notSupported, dimensionsText(name));
}

function dimensionsText(name: string): string {
  return `${name} cannot take an array of arrays as PostgreSQL does. Apply flatten to it first. ${DUCKDB_ADVICE}`;
}

function sizeText(): string {
  const units = ['kB', 'MB', 'GB', 'TB', 'PB'].map((unit, index, { length }) => {
    const halves = `a1::HUGEINT // ${2 ** (10 * index + 9)}`;
    const condition = index < length - 1 ? `abs(${halves}) < 20479` : 'true';
    return `WHEN ${condition} THEN (${halves} + sign(a1)) // 2 || ' ${unit}'`;
  });
  return `CASE WHEN abs(a1) < 10240 THEN a1 || ' bytes' ${units.join(' ')} END`;
}
