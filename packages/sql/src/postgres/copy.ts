/** `COPY … TO STDOUT`, in the text, CSV and binary formats. Spec: PostgreSQL's manual, "COPY". */
import { SqlError, sqlStates } from '../model/sql-error.ts';
import type { TokenReader } from '../model/token-reader.ts';
import { quotedName } from '../model/types.ts';
import { booleanOf } from './settings.ts';

export interface CopyFormat {
  readonly name: 'text' | 'csv' | 'binary';
  readonly hasHeader: boolean;
  readonly delimiter: string;
  readonly nullText: string;
}

export interface Copy {
  readonly query: string;
  /** Where the query is in the statement, unless the statement only names a table. */
  readonly start: number | undefined;
  readonly format: CopyFormat;
}

/** Reads what follows `COPY`. */
export function readCopy(words: TokenReader): Copy {
  const start = words.take('(') ? words.position : undefined;
  const query = start === undefined ? tableQuery(words) : words.enclosed();
  if (!words.take('to stdout')) {
    throw new SqlError(
      sqlStates.notSupported,
      'COPY can only write TO STDOUT. In psql, \\copy writes to a file of yours.',
      words.position,
    );
  }
  return { query, start, format: readFormat(words) };
}

/** Returns a function that makes the line of a row. */
export function linesIn(format: CopyFormat): (values: readonly (string | null)[]) => string {
  const { delimiter, nullText } = format;
  const code = `\\x${delimiter.charCodeAt(0).toString(16).padStart(2, '0')}`;
  const needsQuotes = new RegExp(`["\\n\\r${code}]|^\\\\\\.$`);
  const needsEscape = new RegExp(`[\\\\\\n\\r\\t${code}]`, 'g');
  const field = (value: string): string => {
    if (format.name === 'text') {
      return value.replace(needsEscape, (found) => `\\${letters[found] ?? found}`);
    }
    const isQuoted = value === nullText || needsQuotes.test(value);
    return isQuoted ? `"${value.replaceAll('"', '""')}"` : value;
  };
  return (values) =>
    `${values.map((value) => (value === null ? nullText : field(value))).join(delimiter)}\n`;
}

const formatNames = ['text', 'csv', 'binary'] as const;
const letters: Readonly<Record<string, string>> = { '\n': 'n', '\r': 'r', '\t': 't' };

function tableQuery(words: TokenReader): string {
  const path = words.path();
  const columns = words.take('(') ? words.enclosed() : '*';
  return `SELECT ${columns} FROM ${path.map(quotedName).join('.')}`;
}

/** Reads both `(FORMAT csv, HEADER)` and the older `CSV HEADER`. */
function readFormat(words: TokenReader): CopyFormat {
  words.take('with');
  const isList = words.take('(') !== undefined;
  let name: CopyFormat['name'] = 'text';
  let hasHeader = false;
  const texts: { delimiter?: string; null?: string } = {};
  while (isList ? !words.take(')') : !words.isAtEnd) {
    const option = words.expect('format', 'csv', 'binary', 'header', 'delimiter', 'null');
    words.take('as');
    if (option === 'csv' || option === 'binary') name = option;
    else if (option === 'format') {
      const value = words.value();
      name =
        formatNames.find((each) => each === value) ?? words.fail('TEXT, CSV or BINARY before it');
    } else if (option === 'header') {
      hasHeader = booleanOf(words.take('true', 'false', 'on', 'off', '1', '0') ?? 'on') === 'on';
    } else texts[option] = words.value();
    words.take(',');
  }
  if (name === 'binary' && (hasHeader || Object.keys(texts).length > 0)) {
    throw new SqlError(sqlStates.syntaxError, 'A binary COPY has no HEADER, DELIMITER or NULL.');
  }
  const { delimiter = name === 'csv' ? ',' : '\t', null: nullText = name === 'csv' ? '' : '\\N' } =
    texts;
  if (!/^[\t -~]$/.test(delimiter) || /[\da-z"\\.]/i.test(delimiter)) {
    throw new SqlError(
      sqlStates.invalidParameter,
      'The delimiter of COPY must be one character, such as a comma, a semicolon or a tab.',
    );
  }
  return { name, hasHeader, delimiter, nullText };
}
