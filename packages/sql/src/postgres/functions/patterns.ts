/** `to_char`, `to_timestamp` and `to_date`. Spec: PostgreSQL's manual, "Data Type Formatting Functions". */
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import { quotedText } from '../../model/types.ts';
import { failure } from './text.ts';

/** All that PostgreSQL knows, so that one which we lack is an error and not a text. */
const KEYWORDS = `A.D. A.M. AD AM B.C. BC CC DAY DDD DD DY D FF1 FF2 FF3 FF4 FF5 FF6 FX HH24 HH12 HH IDDD ID
  IW IYYY IYY IY I J MI MM MONTH MON MS OF P.M. PM Q RM SSSSS SSSS SS TZH TZM TZ US WW W Y,YYY YYYY YYY YY Y`;
const keywords = [KEYWORDS, KEYWORDS.toLowerCase(), 'Day Dy Month Mon'].join(' ').split(/\s+/);
const longestFirst = keywords
  .toSorted((a, b) => b.length - a.length)
  .join('|')
  .replaceAll('.', '\\.');
const timePart = new RegExp(
  `(FM|fm|TM|tm)?(${longestFirst})(TH|th|SP)?|"((?:[^"\\\\]|\\\\.)*)"?|(?:\\\\(?="))?(.)`,
  'gs',
);
const numberPattern = /^(FM)?(S)?([90]+(?:[,G][90]+)*)(?:[.D]([90]+))?(%?)$/i;

interface TimePart {
  /** As it is written. */
  readonly keyword: string | undefined;
  /** With `FM`. */
  readonly isUnpadded: boolean;
  readonly text: string;
}

const written = (format: string): string => `strftime(a1, '${format}')`;
const padded = (value: string, width: number): string => `lpad((${value})::VARCHAR, ${width}, '0')`;
const secondOfDay = '(hour(a1) * 3600 + minute(a1) * 60 + second(a1))::VARCHAR';

/** `FM` drops their leading zeros. */
const writtenNumbers: Readonly<Record<string, string>> = {
  YYYY: written('%Y'),
  YYY: `right(${written('%Y')}, 3)`,
  YY: written('%y'),
  Y: `right(${written('%Y')}, 1)`,
  IYYY: padded('isoyear(a1)', 4),
  Q: 'quarter(a1)::VARCHAR',
  MM: written('%m'),
  DDD: padded('dayofyear(a1)', 3),
  DD: written('%d'),
  D: '(dayofweek(a1) + 1)::VARCHAR',
  ID: 'isodow(a1)::VARCHAR',
  IW: padded('week(a1)', 2),
  WW: padded('(dayofyear(a1) + 6) // 7', 2),
  W: '((day(a1) + 6) // 7)::VARCHAR',
  HH: written('%I'),
  HH12: written('%I'),
  HH24: written('%H'),
  MI: written('%M'),
  SS: written('%S'),
  SSSS: secondOfDay,
  SSSSS: secondOfDay,
};

/** They take the case of their keyword. */
const writtenWords: Readonly<Record<string, string>> = {
  MONTH: written('%B'),
  MON: written('%b'),
  DAY: written('%A'),
  DY: written('%a'),
  AM: written('%p'),
  PM: written('%p'),
};

const writtenOthers: Readonly<Record<string, string>> = {
  MS: written('%g'),
  US: written('%f'),
  ...Object.fromEntries(
    [1, 2, 3, 4, 5, 6].map((count) => [`FF${count}`, `left(${written('%f')}, ${count})`]),
  ),
  OF: written('%z'),
  TZH: `left(${written('%z')}, 3)`,
  TZM: `substr(${written('%z')} || ':00', 5, 2)`,
};

/** Without `YY`, whose century DuckDB chooses differently. */
const parsed: Readonly<Record<string, string>> = {
  ...{ YYYY: '%Y', MM: '%m', MON: '%b', MONTH: '%B', DD: '%d', DDD: '%j', DY: '%a', DAY: '%A' },
  ...{
    HH24: '%H',
    HH12: '%I',
    HH: '%I',
    AM: '%p',
    PM: '%p',
    MI: '%M',
    SS: '%S',
    MS: '%g',
    US: '%f',
  },
};

/** An expression that writes `a1`. */
export function writing(pattern: string): string {
  if (pattern === '') return 'NULL::VARCHAR';
  const number = /[90]/.test(pattern) ? numberPattern.exec(pattern) : null;
  if (number !== null) return writingNumber(number);
  const parts = timeParts(pattern);
  if (
    parts.every(({ keyword }) => keyword === undefined) ||
    /^(FM)?[SL]?[90]+[^-/: ]*$/i.test(pattern)
  )
    throw unsupported(pattern, pattern);
  return parts.map((part) => writingPart(part, pattern)).join(' || ');
}

/** An expression that reads `a1` as a `TIMESTAMP`, or as a `TIMESTAMPTZ` if the pattern has an offset. */
export function reading(pattern: string): string {
  const hasOffset = /TZH(:?TZM)?$/i.test(pattern);
  const parts = timeParts(pattern.replace(/TZH(:?TZM)?$/i, ''));
  const codes = parts.map(({ keyword, text }) => {
    if (keyword === undefined) return text.replaceAll('%', '%%');
    const code = parsed[keyword.toUpperCase()];
    if (code === undefined) throw unsupported(keyword, pattern);
    return code;
  });
  if (!codes.includes('%Y') || codes.includes('%I') !== codes.includes('%p')) {
    throw new SqlError(
      sqlStates.notSupported,
      `The pattern "${pattern}" needs YYYY, and either HH24, or HH12 with AM.`,
    );
  }
  return `strptime(a1, ${quotedText(codes.join('') + (hasOffset ? '%z' : ''))})`;
}

function timeParts(pattern: string): TimePart[] {
  return Array.from(
    pattern.matchAll(timePart),
    ([all, prefix = '', keyword, suffix, quoted, other]) => {
      if (suffix !== undefined || /tm/i.test(prefix)) throw unsupported(all, pattern);
      const text = quoted?.replace(/\\(.)/gs, '$1') ?? other ?? '';
      return { keyword, isUnpadded: prefix !== '', text };
    },
  );
}

function writingPart({ keyword, isUnpadded, text }: TimePart, pattern: string): string {
  if (keyword === undefined) return quotedText(text);
  const key = keyword.toUpperCase();
  const [number, word, other] = [writtenNumbers[key], writtenWords[key], writtenOthers[key]];
  if (number !== undefined) return isUnpadded ? `${number}::INTEGER::VARCHAR` : number;
  if (other !== undefined && !(isUnpadded && key === 'OF')) return other;
  if (word === undefined) throw unsupported(keyword, pattern);
  const cased =
    keyword === key ? `upper(${word})` : /^[a-z]/.test(keyword) ? `lower(${word})` : word;
  return isUnpadded || !['MONTH', 'DAY'].includes(key) ? cased : `rpad(${cased}, 9, ' ')`;
}

function writingNumber([
  ,
  unpadded,
  signed,
  whole = '',
  fraction = '',
  suffix,
]: RegExpExecArray): string {
  const places = whole.replace(/\D/g, '');
  const scale = fraction.length;
  const zeroCount = places.includes('0')
    ? places.length - places.indexOf('0')
    : Number(scale === 0);
  // A double is rounded by its exact value and keeps its sign, as in C.
  const isInexact = `${scale} > 0 AND abs(a1::DOUBLE) >=
    CASE typeof(a1) WHEN 'DOUBLE' THEN 1e${15 - scale} WHEN 'FLOAT' THEN 1e${6 - scale} END`;
  const rounded = `CASE WHEN ${isInexact} THEN ${failure('The pattern of to_char has more digits than the number. Cast it to a DECIMAL.')}
    WHEN typeof(a1) IN ('DOUBLE', 'FLOAT') THEN printf('%.${scale}f', a1::DOUBLE)
    ELSE (a1 * 1)::DECIMAL(38, ${scale})::VARCHAR END`;
  const digits = "ltrim(split_part(number, '.', 1), '-0')";
  const all = `lpad(lpad(${digits}, greatest(${zeroCount}, length(${digits}))::INTEGER, '0'), ${places.length}, ' ')`;
  let start = 1;
  const groups = whole
    .split(/\D/)
    .map(({ length }) => `substr(${all}, ${(start += length) - length}, ${length})`);
  const sign = `CASE WHEN starts_with(number, '-') THEN '-' ELSE '${signed ? '+' : ''}' END`;
  const left = `${sign} || ltrim(${groups.join(" || ',' || ")}, ' ,')`;
  const kept = fraction.lastIndexOf('0') + 1;
  const decimals = "split_part(number, '.', 2)";
  const right = unpadded
    ? `left(${decimals}, ${kept}) || rtrim(substr(${decimals}, ${kept + 1}), '0')`
    : decimals;
  const pieces = [
    unpadded ? left : `lpad(${left}, ${whole.length + 1}, ' ')`,
    ...(scale > 0 ? ["'.'", right] : []),
    `'${suffix}'`,
  ];
  const hashes = `${whole}${scale > 0 ? '.' : ''}${fraction}${suffix}`
    .replace(/\d/g, '#')
    .replace(/g/gi, ',');
  // In PostgreSQL, a whole part of zero has a digit if no other is left.
  const zero =
    unpadded && zeroCount === 0 && kept === 0
      ? `WHEN number::DOUBLE = 0 THEN ${sign} || '0.${suffix}'`
      : '';
  return `list_transform([${rounded}], lambda number: CASE
    WHEN NOT regexp_matches(number, '\\d') THEN ${failure('to_char needs a finite number.')}
    WHEN length(${digits}) > ${places.length} THEN lpad(${sign} || '${hashes}', ${hashes.length} + ${unpadded ? `length(${sign})::INTEGER` : 1}, ' ')
    ${zero} ELSE ${pieces.join(' || ')} END)[1]`;
}

function unsupported(part: string, pattern: string): SqlError {
  const subject =
    part === pattern ? `The pattern "${pattern}"` : `${part} in the pattern "${pattern}"`;
  return new SqlError(
    sqlStates.notSupported,
    `${subject} is not supported. The manual lists the patterns, and strftime, strptime and format have others.`,
  );
}
