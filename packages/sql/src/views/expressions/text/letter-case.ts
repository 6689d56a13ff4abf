/** DuckDB maps each character to one character, whatever surrounds it. JavaScript does not. */
import { bytesOf, isAscii, textOf } from './utf8.ts';

/** The letters that have had another case only since Unicode 16, which DuckDB does not know. */
const recent =
  /[\u019b\u0264\u1c89\u1c8a\ua7cb-\ua7cf\ua7d2-\ua7d5\ua7da-\ua7dc\u{10d50}-\u{10d85}\u{16ea0}-\u{16ed3}]/u;

export function lowerOf(bytes: string): string {
  if (isAscii(bytes)) return bytes.toLowerCase();
  return bytesOf(textOf(bytes).replaceAll(/\p{Changes_When_Lowercased}/gu, lowerLetter));
}

export function upperOf(bytes: string): string {
  if (isAscii(bytes)) return bytes.toUpperCase();
  return bytesOf(textOf(bytes).replaceAll(/\p{Changes_When_Uppercased}/gu, upperLetter));
}

function lowerLetter(letter: string): string {
  if (recent.test(letter)) return letter;
  return letter === 'İ' ? 'i' : letter.toLowerCase();
}

function upperLetter(letter: string): string {
  if (recent.test(letter)) return letter;
  const upper = letter.toUpperCase();
  if (upper.length === letter.length) return upper;
  if (letter === 'ß') return 'ẞ';
  // A Greek letter with an iota below it has its capital a little further on.
  const capitals = [8, 9].map((step) => String.fromCharCode(letter.charCodeAt(0) + step));
  return capitals.find((capital) => capital.toLowerCase() === letter) ?? letter;
}
