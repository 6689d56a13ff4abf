/** MurmurHash3, the x86 variants. */

export function rotate(word: number, bits: number): number {
  return (word << bits) | (word >>> (32 - bits));
}

export function avalanche(word: number): number {
  const first = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return second ^ (second >>> 16);
}

/** Up to four bytes, the lowest first. */
export function wordAt(bytes: Uint8Array, at: number, end: number): number {
  let word = 0;
  for (let index = Math.min(end, at + 4) - 1; index >= at; index--)
    word = (word << 8) | (bytes[index] ?? 0);
  return word;
}

/** With 32 bits and the seed 0, as Iceberg's buckets use it. */
export function murmur32(bytes: Uint8Array, start: number, end: number): number {
  let hash = 0;
  for (let at = start; at < end; at += 4) {
    hash ^= Math.imul(rotate(Math.imul(wordAt(bytes, at, end), 0xcc9e2d51), 15), 0x1b873593);
    if (at + 4 <= end) hash = (Math.imul(rotate(hash, 13), 5) + 0xe6546b64) | 0;
  }
  return avalanche(hash ^ (end - start));
}
