/** Patterns of Java's `SimpleDateFormat`, in English, without numbers of weeks, eras and names of zones. */

export const months =
  'January February March April May June July August September October November December'.split(
    ' ',
  );
const days = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');
export const numbers: Readonly<Record<string, (date: Date) => number>> = {
  y: (date) => date.getUTCFullYear(),
  // The year of the week's Saturday, as in the United States.
  Y: (date) => new Date(date.getTime() + (6 - date.getUTCDay()) * 86_400_000).getUTCFullYear(),
  M: (date) => date.getUTCMonth() + 1,
  d: (date) => date.getUTCDate(),
  H: (date) => date.getUTCHours(),
  u: (date) => date.getUTCDay() || 7,
  k: (date) => date.getUTCHours() || 24,
  K: (date) => date.getUTCHours() % 12,
  h: (date) => date.getUTCHours() % 12 || 12,
  m: (date) => date.getUTCMinutes(),
  s: (date) => date.getUTCSeconds(),
  S: (date) => date.getUTCMilliseconds(),
};

/** A run of one letter, or a text. */
export type Token = { readonly letter: string; readonly width: number } | string;

export function tokensOf(pattern: string): readonly Token[] {
  const matches = pattern.matchAll(/'((?:[^']|'')*)'|([a-zA-Z])\2*|[^]/g);
  return Array.from(matches, ([all, quoted, letter]) => {
    if (letter !== undefined) return { letter, width: all.length };
    return quoted === undefined ? all : quoted.replaceAll("''", "'") || "'";
  });
}

/** The first letter of a pattern that is not among those that the caller supports. */
export function otherLetter(tokens: readonly Token[], supported: string): string | undefined {
  const letters = tokens.flatMap((token) => (typeof token === 'string' ? [] : token.letter));
  return letters.find((letter) => !supported.includes(letter));
}

/** In the zone that is `offsetMinutes` east of UTC. The letter `z` is only for UTC. */
export function formatDate(tokens: readonly Token[], date: Date, offsetMinutes = 0): string {
  const shifted = offsetMinutes === 0 ? date : new Date(date.getTime() + offsetMinutes * 60_000);
  return tokens.map((token) => textOf(token, shifted, offsetMinutes)).join('');
}

function textOf(token: Token, date: Date, offsetMinutes: number): string {
  if (typeof token === 'string') return token;
  const { letter, width } = token;
  if (letter === 'E' || (letter === 'M' && width > 2)) {
    const name = (letter === 'E' ? days[date.getUTCDay()] : months[date.getUTCMonth()]) ?? '';
    return width > 3 ? name : name.slice(0, 3);
  }
  const number = numbers[letter]?.(date);
  if (number !== undefined) {
    return String(letter.toLowerCase() === 'y' && width === 2 ? number % 100 : number).padStart(
      width,
      '0',
    );
  }
  if (letter === 'a') return date.getUTCHours() < 12 ? 'AM' : 'PM';
  if (letter === 'z') return 'UTC';
  if (letter === 'Z') return offsetText(offsetMinutes, 2);
  return offsetMinutes === 0 ? 'Z' : offsetText(offsetMinutes, width);
}

/** `+01`, `+0130` or `+01:30`, for a width of 1, 2 or 3. */
function offsetText(minutes: number, width: number): string {
  if (minutes === 0) return '+0000';
  const two = (value: number): string => String(Math.trunc(Math.abs(value))).padStart(2, '0');
  const rest = width === 1 ? '' : `${width === 3 ? ':' : ''}${two(minutes % 60)}`;
  return `${minutes < 0 ? '-' : '+'}${two(minutes / 60)}${rest}`;
}
