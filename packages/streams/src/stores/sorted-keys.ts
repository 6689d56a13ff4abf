/**
 * Keys in their order, for stores in memory: sorted pieces of a few hundred keys each, so that a new
 * one moves few others.
 */
import type { ByteString } from '../records/bytes.ts';

const PIECE_LENGTH_MAX = 512;

export class SortedKeys {
  /** None is empty. */
  #pieces: ByteString[][] = [];

  constructor(keys: Iterable<ByteString>) {
    const sorted = Array.from(keys).sort(compare);
    for (let at = 0; at < sorted.length; at += PIECE_LENGTH_MAX / 2) {
      this.#pieces.push(sorted.slice(at, at + PIECE_LENGTH_MAX / 2));
    }
  }

  /** Adds or removes a key, after a write has changed the size of its store by 1 or -1. */
  follow(key: ByteString, sizeChange: number): void {
    if (sizeChange > 0) this.add(key);
    else if (sizeChange < 0) this.remove(key);
  }

  /** The key must not be there yet. */
  add(key: ByteString): void {
    const index = Math.max(0, this.#pieceBefore(key));
    const piece = this.#pieces[index];
    if (piece === undefined) {
      this.#pieces.push([key]);
      return;
    }
    const last = piece.at(-1);
    // Mostly keys come in their order.
    if (last !== undefined && last < key) piece.push(key);
    else piece.splice(firstFrom(piece, key), 0, key);
    if (piece.length > PIECE_LENGTH_MAX) {
      this.#pieces.splice(index + 1, 0, piece.splice(PIECE_LENGTH_MAX / 2));
    }
  }

  /** The key must be there. */
  remove(key: ByteString): void {
    const index = this.#pieceBefore(key);
    const piece = this.#pieces[index];
    if (piece === undefined) return;
    piece.splice(firstFrom(piece, key), 1);
    if (piece.length === 0) this.#pieces.splice(index, 1);
  }

  /** The first key that is not before this one. */
  from(key: ByteString): ByteString | undefined {
    const index = Math.max(0, this.#pieceBefore(key));
    const piece = this.#pieces[index];
    if (piece === undefined) return undefined;
    return piece[firstFrom(piece, key)] ?? this.#pieces[index + 1]?.[0];
  }

  /** The first key after this one. */
  after(key: ByteString): ByteString | undefined {
    const index = Math.max(0, this.#pieceBefore(key));
    const piece = this.#pieces[index];
    if (piece === undefined) return undefined;
    const at = firstFrom(piece, key);
    return piece[piece[at] === key ? at + 1 : at] ?? this.#pieces[index + 1]?.[0];
  }

  /** The last key that is before this one; without one, the last of all. */
  before(key: ByteString | undefined): ByteString | undefined {
    if (key === undefined) return this.#pieces.at(-1)?.at(-1);
    const index = this.#pieceBefore(key);
    const piece = this.#pieces[index];
    if (piece === undefined) return undefined;
    const at = firstFrom(piece, key) - 1;
    return at >= 0 ? piece[at] : this.#pieces[index - 1]?.at(-1);
  }

  /** The last piece whose first key is not after this one; -1 when all of them are. */
  #pieceBefore(key: ByteString): number {
    let low = 0;
    let high = this.#pieces.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const first = this.#pieces[middle]?.[0];
      if (first !== undefined && first <= key) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }
}

/** Where the first key is that is not before this one. */
function firstFrom(piece: readonly ByteString[], key: ByteString): number {
  let low = 0;
  let high = piece.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const found = piece[middle];
    if (found !== undefined && found < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

function compare(a: ByteString, b: ByteString): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
