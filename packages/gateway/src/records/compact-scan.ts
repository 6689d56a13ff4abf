/**
 * Finds the end of JSON as `JSON.stringify` writes it, several times faster than `json-scan.ts`. It gives up at
 * anything else, valid or not, and leaves white space, rare escapes and the wording of errors to that one.
 *
 * Bytes: 0x22 is a quote, 0x2c a comma, 0x3a a colon, 0x5b and 0x7b open an array and an object, 0x5c is a backslash.
 */

/** In place of a position. Each function passes it on, since no byte is there. A negative index would slow all loads. */
export const GAVE_UP = 0x2000_0000;

/** Its stack is the bits of one small integer. */
const DEPTH_MAX = 29;

/** The caller must check what follows, since a number ends before its exponent here. */
export function afterCompact(bytes: Uint8Array, start: number): number {
  /** After a leading 1, a bit for each open bracket: 1 for an object. */
  let open = 1;
  let at = start;
  for (;;) {
    const first = bytes[at] ?? 0;
    if (first === 0x22) at = afterText(bytes, at);
    else if (first <= 0x39) at = afterNumber(bytes, at);
    else if ((first | 0x20) !== 0x7b) at = afterWord(bytes, at);
    else if (bytes[at + 1] === first + 2) at += 2;
    else {
      if (open >> DEPTH_MAX > 0) return GAVE_UP;
      open = (open << 1) | ((first >> 5) & 1);
      at = open & 1 ? afterName(bytes, at + 1) : at + 1;
      continue;
    }
    // A closing brace is 0x20 after a closing bracket.
    for (; open > 1 && bytes[at] === 0x5d + ((open & 1) << 5); open >>= 1) at++;
    if (open === 1) return at;
    if (bytes[at] !== 0x2c) return GAVE_UP;
    at = open & 1 ? afterName(bytes, at + 1) : at + 1;
  }
}

function afterName(bytes: Uint8Array, start: number): number {
  if (bytes[start] !== 0x22) return GAVE_UP;
  const at = afterText(bytes, start);
  return bytes[at] === 0x3a ? at + 1 : GAVE_UP;
}

function afterText(bytes: Uint8Array, start: number): number {
  for (let at = start + 1; ; at++) {
    const byte = bytes[at] ?? 0;
    if (byte > 0x22 && byte !== 0x5c) continue;
    if (byte === 0x22) return at + 1;
    if (byte < 0x20 || (byte === 0x5c && !isUsualEscape(bytes[++at] ?? 0))) return GAVE_UP;
  }
}

function isUsualEscape(letter: number): boolean {
  return '"\\bfnrt'.includes(String.fromCharCode(letter));
}

function afterNumber(bytes: Uint8Array, start: number): number {
  let at = bytes[start] === 0x2d ? start + 1 : start;
  at = bytes[at] === 0x30 ? at + 1 : afterDigits(bytes, at);
  return bytes[at] === 0x2e ? afterDigits(bytes, at + 1) : at;
}

function afterDigits(bytes: Uint8Array, start: number): number {
  let at = start;
  while (((bytes[at] ?? 0) ^ 0x30) < 10) at++;
  return at > start ? at : GAVE_UP;
}

function afterWord(bytes: Uint8Array, at: number): number {
  const word = bytes[at] === 0x74 ? 'true' : bytes[at] === 0x66 ? 'false' : 'null';
  for (let index = 0; index < word.length; index++)
    if (bytes[at + index] !== word.charCodeAt(index)) return GAVE_UP;
  return at + word.length;
}
