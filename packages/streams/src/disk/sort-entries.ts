/** Sorts packed entries by key. A radix sort reads each byte once, which beats comparing keys. */
import { compareEntries, HEADER_SIZE, keySizeAt } from '../stores/packed-entry.ts';

/** Below this count, an insertion sort is faster. */
const RADIX_COUNT_MIN = 16;
/** One for each byte, and the first for a key that has ended. */
const BUCKETS = 257;

/** Reorders the positions of entries with distinct keys. */
export function sortEntries(buffer: Buffer, positions: Uint32Array): void {
  const moved = new Uint32Array(positions.length);
  const buckets = new Uint16Array(positions.length);
  const places = new Uint32Array(BUCKETS);
  const ranges = [{ start: 0, end: positions.length, depth: 0 }];
  for (let range = ranges.pop(); range !== undefined; range = ranges.pop()) {
    const { start, end, depth } = range;
    if (end - start < RADIX_COUNT_MIN) {
      insertionSort(buffer, positions, start, end);
      continue;
    }
    places.fill(0);
    for (let index = start; index < end; index++) {
      const at = positions[index] ?? 0;
      const bucket =
        depth < keySizeAt(buffer, at) ? 1 + (buffer[at + HEADER_SIZE + depth] ?? 0) : 0;
      buckets[index] = bucket;
      places[bucket] = (places[bucket] ?? 0) + 1;
    }
    for (let bucket = 0, place = start; bucket < BUCKETS; bucket++) {
      const count = places[bucket] ?? 0;
      if (count > 1 && bucket > 0)
        ranges.push({ start: place, end: place + count, depth: depth + 1 });
      places[bucket] = place;
      place += count;
    }
    for (let index = start; index < end; index++) {
      const bucket = buckets[index] ?? 0;
      const place = places[bucket] ?? 0;
      moved[place] = positions[index] ?? 0;
      places[bucket] = place + 1;
    }
    positions.set(moved.subarray(start, end), start);
  }
}

function insertionSort(buffer: Buffer, positions: Uint32Array, start: number, end: number): void {
  for (let next = start + 1; next < end; next++) {
    const at = positions[next] ?? 0;
    let index = next;
    for (
      ;
      index > start && compareEntries(buffer, positions[index - 1] ?? 0, buffer, at) > 0;
      index--
    ) {
      positions[index] = positions[index - 1] ?? 0;
    }
    positions[index] = at;
  }
}
