/** Dates in UTC by a pattern of Java's `SimpleDateFormat`, such as `yyyy-MM-dd'T'HH:mm:ss.SSSZ`. */
import { ConfigError, DataError } from './errors.ts';

const months =
  'January February March April May June July August September October November December'.split(
    ' ',
  );
const days = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');
const numbers: Readonly<Record<string, (date: Date) => number>> = {
  y: (date) => date.getUTCFullYear(),
  M: (date) => date.getUTCMonth() + 1,
  d: (date) => date.getUTCDate(),
  H: (date) => date.getUTCHours(),
  h: (date) => date.getUTCHours() % 12 || 12,
  m: (date) => date.getUTCMinutes(),
  s: (date) => date.getUTCSeconds(),
  S: (date) => date.getUTCMilliseconds(),
};

/** A run of one letter, or a text. */
type Token = { readonly letter: string; readonly width: number } | string;

export class DateFormat {
  readonly #pattern: string;
  readonly #tokens: readonly Token[];
  readonly #expression: RegExp;

  /** Throws `ConfigError`. */
  constructor(pattern: string) {
    this.#pattern = pattern;
    this.#tokens = [...pattern.matchAll(/'((?:[^']|'')*)'|([a-zA-Z])\2*|[^]/g)].map(
      ([all, quoted, letter]) => {
        if (letter === undefined)
          return quoted === undefined ? all : quoted.replaceAll("''", "'") || "'";
        if (letter in numbers || 'EaZXz'.includes(letter)) return { letter, width: all.length };
        throw new ConfigError(
          `the date pattern ${pattern} has the letter ${letter}; supported are y M d E H h a m s S z Z X`,
        );
      },
    );
    const parts = this.#tokens.map(
      (token, index) => `(${expressionOf(token, this.#tokens[index + 1])})`,
    );
    this.#expression = new RegExp(`^${parts.join('')}`);
  }

  format(date: Date): string {
    return this.#tokens.map((token) => textOf(token, date)).join('');
  }

  /** Throws `DataError`. */
  parse(text: string): Date {
    const match = this.#expression.exec(text) ?? [];
    const found = Object.fromEntries(
      this.#tokens.flatMap((token, index) =>
        typeof token === 'string' ? [] : [[token.letter, match[index + 1]]],
      ),
    );
    const {
      y = '1970',
      M = '1',
      d = 1,
      H,
      h = 0,
      a = '',
      m = 0,
      s = 0,
      S = 0,
      z,
      Z = z,
      X = Z ?? '',
    } = found;
    const year = y.length === 2 ? Number(y) + (Number(y) < 50 ? 2000 : 1900) : Number(y);
    const month =
      Number(M) || months.findIndex((name) => name.toLowerCase().startsWith(M.toLowerCase())) + 1;
    if (match.length === 0 || month === 0)
      throw new DataError(`"${text.slice(0, 60)}" is not a date of the form ${this.#pattern}`);
    const hour = Number(H ?? (Number(h) % 12) + (a.toUpperCase() === 'PM' ? 12 : 0));
    const [, sign, hours = 0, minutes = 0] = /([+-])(\d\d):?(\d\d)?/.exec(X) ?? [];
    const offset = (sign === '-' ? -1 : 1) * (60 * Number(hours) + Number(minutes));
    const date = new Date(0);
    date.setUTCFullYear(year, month - 1, Number(d));
    date.setUTCHours(hour, Number(m) - offset, Number(s), Number(S));
    return date;
  }
}

function textOf(token: Token, date: Date): string {
  if (typeof token === 'string') return token;
  const { letter, width } = token;
  const name =
    letter === 'E'
      ? days[date.getUTCDay()]
      : letter === 'M' && width > 2
        ? months[date.getUTCMonth()]
        : undefined;
  if (name !== undefined) return width > 3 ? name : name.slice(0, 3);
  const number = numbers[letter]?.(date);
  if (number !== undefined)
    return String(letter === 'y' && width === 2 ? number % 100 : number).padStart(width, '0');
  return { z: 'UTC', Z: '+0000', X: 'Z' }[letter] ?? (date.getUTCHours() < 12 ? 'AM' : 'PM');
}

function expressionOf(token: Token, next: Token | undefined): string {
  if (typeof token === 'string') return token.replaceAll(/\W/g, '\\$&');
  const { letter, width } = token;
  if ('zZX'.includes(letter)) return '(?:GMT)?[+-]\\d\\d(?::?\\d\\d)?|Z|UTC|GMT';
  if (!(letter in numbers) || (letter === 'M' && width > 2)) return '[a-zA-Z]{2,9}';
  // Only the width separates two numbers that follow each other.
  return typeof next === 'object' && next.letter in numbers ? `\\d{${width}}` : '\\d{1,9}';
}
