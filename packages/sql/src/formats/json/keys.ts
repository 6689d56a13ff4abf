/**
 * Finds the columns of an object's keys. The records of a topic mostly have the same keys in the
 * same order, so a key is first compared with those that followed its predecessor before.
 */
import type { FieldMatcher } from '../hints.ts';
import { skipColon, skipKey, skipSpace } from './scanner.ts';

export interface Key<Column> {
  /** As written, with its quotes and its colon. */
  readonly bytes: Uint8Array;
  readonly size: number;
  readonly column: Column | undefined;
  readonly rank: number;
  /** The last two keys that followed this one. */
  next: Key<Column> | undefined;
  otherNext: Key<Column> | undefined;
}

const KNOWN_BYTES_MAX = 1 << 17;

export class Keys<Column> {
  /** Stands before the first key of an object. */
  readonly start: Key<Column>;
  readonly #matcher: FieldMatcher;
  readonly #columns: readonly Column[];
  readonly #known = new Map<string, Key<Column>>();
  #knownBytes = 0;

  constructor(matcher: FieldMatcher, columns: readonly Column[]) {
    this.#matcher = matcher;
    this.#columns = columns;
    this.start = this.#keyOf(new Uint8Array(0), undefined);
  }

  /** The key at `at`. */
  after(previous: Key<Column>, bytes: Buffer, at: number, end: number): Key<Column> {
    const { next } = previous;
    if (next !== undefined && isAt(next, bytes, at, end)) return next;
    const { otherNext } = previous;
    const isOther = otherNext !== undefined && isAt(otherNext, bytes, at, end);
    const key = isOther ? otherNext : this.#find(bytes, at, end);
    previous.otherNext = next;
    previous.next = key;
    return key;
  }

  #find(bytes: Buffer, at: number, end: number): Key<Column> {
    const nameEnd = skipKey(bytes, at, end);
    skipColon(bytes, nameEnd, end);
    const keyEnd = skipSpace(bytes, nameEnd, end) + 1;
    const written = bytes.toString('latin1', at, keyEnd);
    const known = this.#known.get(written);
    if (known !== undefined) return known;
    if (this.#knownBytes > KNOWN_BYTES_MAX) this.#forget();
    const name = JSON.parse(bytes.toString('utf8', at, nameEnd)) as string;
    const key = this.#keyOf(new Uint8Array(bytes.subarray(at, keyEnd)), name);
    this.#known.set(written, key);
    this.#knownBytes += key.size;
    return key;
  }

  #forget(): void {
    for (const key of [this.start, ...this.#known.values()]) {
      key.next = undefined;
      key.otherNext = undefined;
    }
    this.#known.clear();
    this.#knownBytes = 0;
  }

  #keyOf(bytes: Uint8Array, name: string | undefined): Key<Column> {
    const match = name === undefined ? undefined : this.#matcher.match(name);
    const column = match && this.#columns[match.index];
    const rank = match?.rank ?? 0;
    return { bytes, size: bytes.length, column, rank, next: undefined, otherNext: undefined };
  }
}

function isAt(key: Key<unknown>, bytes: Buffer, at: number, end: number): boolean {
  const { bytes: expected, size } = key;
  if (at + size > end) return false;
  for (let index = 0; index < size; index++)
    if (bytes[at + index] !== expected[index]) return false;
  return true;
}
