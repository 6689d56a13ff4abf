/** The hash function of the tables that stores keep in memory. */
import type { ByteString } from './bytes.ts';

let nextSeed = 0;

/** A secret seed keeps producers from choosing keys that collide. No result depends on it. */
export function seedHashTables(seed: number): void {
  nextSeed = seed | 0;
}

/** For a new table, which has to keep it. */
export function hashSeed(): number {
  return nextSeed;
}

/** Has 30 bits, so that it is always a small integer for the engine. */
export function hashOf(key: ByteString, seed: number): number {
  let hash = seed ^ key.length;
  for (let index = 0; index < key.length; index++) {
    hash = Math.imul(hash ^ key.charCodeAt(index), 0x5bd1e995);
    hash ^= hash >>> 15;
  }
  return hash & 0x3fff_ffff;
}
