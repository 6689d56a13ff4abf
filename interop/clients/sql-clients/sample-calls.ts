/** Makes calls of a function from its signature in `pg_proc`, with ordinary values and with edge cases. */

export interface Signature {
  readonly name: string;
  /** As `pg_type` names them. The last one of a variadic function is that of an item. */
  readonly types: readonly string[];
  readonly isVariadic: boolean;
}

const CALLS_MAX = 150;
const texts = (...values: string[]) => values.map((value) => `'${value.replaceAll("'", "''")}'`);
const words = (list: string) => texts(...list.split(/\s+/));
const cast = (type: string, ...values: string[]) =>
  texts(...values).map((text) => `${text}::${type}`);
const moments = [
  '2026-03-29 01:30:05.678912',
  '2021-01-03 00:00:00',
  '1969-12-31 23:59:59.5',
  '2000-02-29 12:07:00',
];

/** A negative constant can mark a call as DuckDB's, so these are in parentheses. Lists of lists are JSON. */
export const valuesByType: Readonly<Record<string, readonly string[]>> = {
  bool: ['true', 'false'],
  int2: cast('int2', '0', '3', '-7'),
  int4: ['0', '1', '2', '3', '12', '255', '(-1)', '(-3)'],
  int8: cast('int8', '0', '5', '-7', '20000', '9007199254740993'),
  float4: cast('float4', '0.5', '2.5', '-1.25'),
  float8: cast('float8', '0', '0.5', '2.5', '-3.5', '1234.567', '1e15', 'NaN', 'Infinity'),
  numeric: ['0.0', '0.5', '2.5', '-3.5', '10.00', '-0.04', '1234.567', '9999.995', '1234567.8'],
  text: texts(
    '',
    'a',
    ',',
    'ab',
    'abcab',
    'a,b,,c',
    ' Hi  yOu2x ',
    'žluťoučký',
    "it's",
    'a\\b',
    'a\nb',
    'select',
  ),
  bytea: cast(
    'bytea',
    '',
    'a',
    'abc',
    'A longer value, whose Base64 takes more than one line of 76 characters.',
  ),
  date: cast('date', '2026-03-29', '2021-01-03', '1969-12-31', '2000-02-29'),
  time: cast('time', '00:00:00', '13:04:05.678912'),
  timestamp: cast('timestamp', ...moments),
  timestamptz: cast('timestamptz', ...moments.map((moment) => `${moment}+00`)),
  interval: cast(
    'interval',
    '0 seconds',
    '1 year 2 months 3 days 04:05:06.5',
    '-36 hours',
    '-1 month -1 day -2 hours',
    '45 days',
    '15 minutes',
  ),
  json: cast('json', '{"a":{"b":1,"c":null},"b":"x","0":2}', '[1,"a",null,[2]]', '"a"', 'null'),
  _int4: ['ARRAY[1,2,2]', 'ARRAY[1,NULL]', 'ARRAY[]::int4[]'],
  _text: ["ARRAY['a','b']", "ARRAY['a',NULL,'','b']", 'ARRAY[]::text[]'],
};

const units =
  words(`microseconds milliseconds second seconds minute hour day week month quarter year
  decade century millennium`);
const patterns = texts(
  'a',
  'b*',
  '(a)(b)?',
  '^.',
  '.$',
  ',',
  '',
  '\\s+',
  '\\w+',
  '\\mab',
  'a|ab',
  '[[:upper:]]',
);
const flags = texts('', 'g', 'i', 'gi', 'n', 's', 'm', 'p');
const timePatterns = [
  ...words(`YYYY YYY YY Y IYYY Q MM MON Mon mon MONTH Month FMMonth DD FMDD DDD D ID DAY Day FMDay DY Dy
    IW WW W HH HH12 HH24 FMHH24 MI SS MS US FF3 SSSS AM pm A.M. CC J TZ OF TZH:TZM DDth RM YYYYMMDD yyyy-mm-dd`),
  ...texts('YYYY-MM-DD HH24:MI:SS.US', 'YYYY-MM-DD"T"HH24:MI:SS"Z"', 'IYYY-"W"IW', '100% x', ''),
];
const numberPatterns =
  words(`9 999 0000 9990 FM999 FM000 9999.99 0.00 .99 990.0 FM9999.99 FM9990.00 FM990.09
  9,999,999.99 FM9,999,999 FM9G999G990D00 S9999 9999MI 999PR L9999 RN 9.9EEEE 9999%`);

/** Where a text has a grammar of its own: by the function, and the index of the argument. */
const textsByPlace: Readonly<Record<string, readonly string[]>> = {
  'date_part 0': [...units, ...words('epoch dow isodow doy isoyear julian timezone timezone_hour')],
  'date_trunc 0': units,
  'date_trunc 2': words('UTC Asia/Kolkata'),
  'timezone 0': words('UTC Asia/Kolkata America/New_York EST CET UTC+3 +02:00'),
  'make_timestamptz 6': words('UTC Asia/Kolkata'),
  'format 0': texts(
    '%s',
    '%s and %s',
    '%I.%I',
    '%L, %L',
    '%2$s %1$s %s',
    '100%%',
    '%5s|%-5s|',
    '{"a": %s}',
    'a',
  ),
  'encode 1': words('hex base64 escape'),
  'decode 0': words('00ff YWJj'),
  'decode 1': words('hex base64 escape'),
  'regexp_replace 1': patterns,
  'regexp_replace 2': texts('', 'X', '<\\1>', '\\&'),
  'regexp_replace 3': flags,
  'regexp_matches 1': patterns,
  'regexp_matches 2': flags,
  'regexp_split_to_array 1': patterns,
  'regexp_split_to_array 2': flags,
  'regexp_split_to_table 1': patterns,
  'json_extract_path 1': words('a b 0 -1 a/b'),
  'json_extract_path_text 1': words('a b 0 -1 a/b'),
  'to_char 1': timePatterns,
  // The server has the locale C, which knows the case of no other letters.
  'upper 0': words('a Ab'),
};

/** Pairs of a text and its pattern, since most combinations are no time. */
const parsedTimes = [
  ['2013-01-02 03:04:05.000006', 'YYYY-MM-DD HH24:MI:SS.US'],
  ['2013-01-02 03:04:05.5', 'YYYY-MM-DD HH24:MI:SS.US'],
  ['2013-01-02 03:04:05.12', 'YYYY-MM-DD HH24:MI:SS.MS'],
  ['2013-01-02T03:04:05Z', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'],
  ['2013-1-2', 'yyyy-mm-dd'],
  ['13-01-02', 'YYYY-MM-DD'],
  ['20130102', 'YYYYMMDD'],
  ['2013-03', 'YYYY-MM'],
  ['05 Dec 2000', 'DD Mon YYYY'],
  ['december 5, 2000 12:30 AM', 'Month FMDD, YYYY HH12:MI AM'],
  ['2013-01-02 12:30', 'YYYY-MM-DD HH:MI'],
  ['2013/01/02', 'YYYY-MM-DD'],
  ['69-01-02', 'YY-MM-DD'],
  ['2013-060', 'YYYY-DDD'],
  ['10:30', 'HH24:MI'],
  ['2013-01-02 03:04 +05:30', 'YYYY-MM-DD HH24:MI TZH:TZM'],
].map((pair) => texts(...pair));

/** Lists of calls. Within one, each argument has one type. */
export function callsOf(
  { name, types, isVariadic }: Signature,
  written = (values: readonly string[]) => `${name}(${values.join(', ')})`,
): string[][] {
  const lists = isVariadic ? [types, [...types, ...types.slice(-1)]] : [types];
  if (/^to_(timestamp|date)$/.test(name) && types.length === 2) return [parsedTimes.map(written)];
  return lists.flatMap(concreteTypes).flatMap((concrete) => {
    const pools = concrete.map((type, index) => valuesAt(name, concrete, type, index));
    if (pools.some((pool) => pool.length === 0)) return [];
    const ordinary = pools.map((pool) => pool[1] ?? pool[0] ?? '');
    const withNull = concrete.map((type, index) =>
      ordinary.with(index, `NULL::${type.replace(/^_(.*)/, '$1[]')}`),
    );
    return [[...new Set([...combinations(pools), ...withNull].map(written))]];
  });
}

function valuesAt(
  name: string,
  types: readonly string[],
  type: string,
  index: number,
): readonly string[] {
  // Each error costs several statements, so values that always fail are left out or kept few.
  if (name === 'to_char' && type === 'float8') return valuesByType[type]?.slice(0, -3) ?? [];
  if (/^(array_length|generate_subscripts)$/.test(name) && index === 1) return ['2', '1'];
  if (type !== 'text') return valuesByType[type] ?? [];
  if (name === 'to_char' && /^(int\d|float|numeric)/.test(types[0] ?? '')) return numberPatterns;
  const place = name.startsWith('json_extract') ? 1 : index;
  return textsByPlace[`${name} ${place}`] ?? valuesByType[type] ?? [];
}

function concreteTypes(types: readonly string[]): string[][] {
  if (!types.some((type) => type.startsWith('any'))) return [[...types]];
  const hasArray = types.some((type) => /^any(compatible)?array$/.test(type));
  const items = hasArray
    ? ['int4', 'text']
    : [
        'int4',
        'text',
        'bool',
        'float8',
        'numeric',
        'timestamp',
        'timestamptz',
        'interval',
        '_text',
      ];
  return items.map((item) =>
    types.map((type) => {
      if (!type.startsWith('any')) return type;
      return /^any(compatible)?array$/.test(type) ? `_${item}` : item;
    }),
  );
}

/** All of them, or an even selection in which each value occurs several times. */
function combinations(pools: readonly (readonly string[])[]): string[][] {
  const total = pools.reduce((product, { length }) => product * length, 1);
  const count = Math.min(total, Math.max(CALLS_MAX, ...pools.map(({ length }) => 5 * length)));
  // A prime, so that the steps meet each combination once.
  const step = count === total ? 1 : 7919;
  return Array.from({ length: count }, (_, index) => {
    let rest = (index * step) % total;
    return pools.map((pool) => {
      const value = pool[rest % pool.length] ?? '';
      rest = Math.floor(rest / pool.length);
      return value;
    });
  });
}
