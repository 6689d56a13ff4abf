/** Records for load tests. Values are random letters, lines of a file, or numbers; keys are numbers. */
import { readText } from '../process/read-text.ts';

export type Payload = (number: number) => Uint8Array;

const LETTERS = 26;
const CAPITAL_A = 65;
/** Several values, so that compression is neither trivial nor useless. */
const POOL = 64;

export function randomPayload(size: number, seed = 0): Payload {
  const pool = Array.from({ length: POOL }, (_, place) => {
    const bytes = Buffer.alloc(size);
    let state = mixed(seed) + place + 1;
    for (let at = 0; at < size; at++) {
      state = (Math.imul(state, 1_103_515_245) + 12_345) & 0x7fff_ffff;
      bytes[at] = CAPITAL_A + ((state >>> 16) % LETTERS);
    }
    return bytes;
  });
  const first = pool[0] ?? Buffer.alloc(0);
  return (number) => pool[number % POOL] ?? first;
}

/** Cycles through the parts of a file between `delimiter`. */
export function filePayload(path: string, delimiter: string): Payload {
  const parts = readText(path)
    .split(delimiter)
    .filter((part) => part !== '')
    .map((part) => Buffer.from(part));
  const first = parts[0];
  if (first === undefined) throw new Error(`File is empty or no files provided: ${path}`);
  return (number) => parts[number % parts.length] ?? first;
}

export function countingPayload(): Payload {
  return (number) => Buffer.from(String(number));
}

/** The keys 0 to `count` − 1, in turn. */
export function rangeKeys(count: number): (number: number) => string {
  return (number) => String(number % count);
}

/** The same keys in an order that looks random, and follows from the seed. */
export function randomKeys(count: number, seed: number): (number: number) => string {
  const start = mixed(seed);
  return (number) => String(Math.floor((mixed(start + number + 1) / 2 ** 32) * count));
}

/** Spreads an integer over 32 bits with the finalizer of MurmurHash3. 0 stays 0. */
function mixed(integer: number): number {
  let bits = integer ^ Math.imul(Math.floor(integer / 2 ** 32), 0x9e37_79b1);
  bits = Math.imul(bits ^ (bits >>> 16), 0x85eb_ca6b);
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2_ae35);
  return (bits ^ (bits >>> 16)) >>> 0;
}
