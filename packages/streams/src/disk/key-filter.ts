/** A Bloom filter. Most keys that a growing table is asked for are new, and it tells so without reading the disk. */
import { assert } from '@odradek/world/assert';
import type { ByteString } from '../records/bytes.ts';
import { hashOf } from '../records/key-hash.ts';
import type { PackedMap } from '../stores/packed-map.ts';

const BITS_PER_KEY = 8;
/** The first keys are taken for this part of all. */
const GROWTH = 8;
const WORDS_MAX = 1 << 19;

export class KeyFilter {
  readonly #seed: number;
  #words: Int32Array | undefined;
  #keyCount = 0;

  /** The filter reuses the hashes of the maps that are added, so all must have this seed. */
  constructor(seed: number) {
    this.#seed = seed;
  }

  /** It then lacks too few keys to be worth its memory. */
  get isFull(): boolean {
    return BITS_PER_KEY * this.#keyCount > 2 * 32 * (this.#words?.length ?? 0);
  }

  add(map: PackedMap): void {
    assert(map.seed === this.#seed, 'the map has the seed of the filter');
    const wanted = Math.ceil((GROWTH * BITS_PER_KEY * map.size) / 32);
    const words = (this.#words ??= new Int32Array(Math.min(WORDS_MAX, wanted + 1)));
    map.forEachHash((hash) => {
      const index = hash % words.length;
      const word = words[index] ?? 0;
      const bits = bitsOf(hash);
      if ((word & bits) !== bits) this.#keyCount++;
      words[index] = word | bits;
    });
  }

  /** If it is false, the key may be missing all the same. */
  lacks(key: ByteString): boolean {
    const words = this.#words;
    if (words === undefined) return true;
    const hash = hashOf(key, this.#seed);
    const bits = bitsOf(hash);
    return ((words[hash % words.length] ?? 0) & bits) !== bits;
  }
}

/** All three are in one word, so a key costs one access to memory. */
function bitsOf(hash: number): number {
  const mixed = Math.imul(hash, 0x9e3779b1);
  return (1 << (mixed >>> 27)) | (1 << (mixed >>> 22)) | (1 << (mixed >>> 17));
}
