/**
 * Finds the columns of an object's keys. The records of a topic mostly have the same keys in the
 * same order, so a key is first compared with those that followed its predecessor before.
 */
import { Buffer } from 'node:buffer';
import type { FieldMatcher } from '../hints.ts';
import { CLOSE_OBJECT, firstMember, nextMember, skipColon, skipKey, wordsOf } from './scanner.ts';

export interface Key<Column> {
  /** All bytes from the brace or the previous value up to this key's value. The last word overlaps. */
  readonly words: readonly number[];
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
    this.start = this.#keyOf(Buffer.alloc(0), undefined);
  }

  /** `at` is at the opening brace, or at the end of a value. `undefined` if no key follows. */
  after(previous: Key<Column>, bytes: Buffer, at: number, end: number): Key<Column> | undefined {
    const { next } = previous;
    return next !== undefined && isAt(next, bytes, at, end)
      ? next
      : this.#unexpected(previous, bytes, at, end);
  }

  #unexpected(
    previous: Key<Column>,
    bytes: Buffer,
    at: number,
    end: number,
  ): Key<Column> | undefined {
    const { next, otherNext } = previous;
    const name = (previous === this.start ? firstMember : nextMember)(bytes, at, end, CLOSE_OBJECT);
    if (name < 0) return undefined;
    const isOther = otherNext !== undefined && isAt(otherNext, bytes, at, end);
    const key = isOther ? otherNext : this.#find(bytes, at, name, end);
    previous.otherNext = next;
    previous.next = key;
    return key;
  }

  #find(bytes: Buffer, at: number, nameStart: number, end: number): Key<Column> {
    const nameEnd = skipKey(bytes, nameStart, end);
    const keyEnd = skipColon(bytes, nameEnd, end);
    const written = bytes.toString('latin1', at, keyEnd);
    const known = this.#known.get(written);
    if (known !== undefined) return known;
    if (this.#knownBytes > KNOWN_BYTES_MAX) this.#forget();
    const name = JSON.parse(bytes.toString('utf8', nameStart, nameEnd)) as string;
    const key = this.#keyOf(bytes.subarray(at, keyEnd), name);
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

  #keyOf(written: Buffer, name: string | undefined): Key<Column> {
    const match = name === undefined ? undefined : this.#matcher.match(name);
    if (name !== undefined && match === undefined) this.#matcher.noteUnread(name);
    const column = match && this.#columns[match.index];
    const size = written.length;
    const words: number[] = [];
    for (let at = 0; at < size; at += 4) words.push(written.readInt32LE(Math.min(at, size - 4)));
    return { words, size, column, rank: match?.rank ?? 0, next: undefined, otherNext: undefined };
  }
}

/** The shortest key, `{"":`, has four bytes. */
function isAt({ words, size }: Key<unknown>, bytes: Buffer, at: number, end: number): boolean {
  if (at + size > end) return false;
  const found = wordsOf(bytes);
  const last = words.length - 1;
  for (let index = 0; index < last; index++)
    if (found.getInt32(at + 4 * index, true) !== words[index]) return false;
  return found.getInt32(at + size - 4, true) === words[last];
}
