/** Finds the distinct texts of a column, if they are few. */
import { murmur32 } from '../format/murmur.ts';
import { Leaf } from './leaf.ts';

export interface Dictionary {
  /** Only values, without levels. */
  readonly entries: Leaf;
  readonly entryCount: number;
  /** For each value of the column. */
  readonly indexes: Uint16Array;
}

const ENTRIES_MAX = 4096;
/** Crafted texts can have equal hashes. */
const PROBES_MAX = 64;

export function dictionaryOf(leaf: Leaf): Dictionary | undefined {
  const { values, view, size, count, column } = leaf;
  const entryCountMax = Math.min(ENTRIES_MAX, count >> 1);
  if (column.width !== 0 || size === 0 || entryCountMax === 0) return undefined;
  const mask = (4 << (31 - Math.clz32(entryCountMax))) - 1;
  const slots = new Int16Array(mask + 1).fill(-1);
  const firstPositions: number[] = [];
  const indexes = new Uint16Array(count);
  const entries = new Leaf(column);
  let valueCount = 0;
  for (let at = 0, end = 0; at < size; at = end) {
    end = leaf.endOf(at);
    let slot = murmur32(values, at + 4, end) & mask;
    let entry = slots[slot] ?? -1;
    for (
      let probe = 0;
      entry >= 0 && !isRepeat(view, firstPositions[entry] ?? 0, at, end);
      probe++
    ) {
      if (probe === PROBES_MAX) return undefined;
      slot = (slot + 1) & mask;
      entry = slots[slot] ?? -1;
    }
    if (entry < 0) {
      if (firstPositions.length === entryCountMax) return undefined;
      entry = firstPositions.push(at) - 1;
      slots[slot] = entry;
      entries.reserve(0, end - at);
      entries.appendValue(view, at + 4, end);
    }
    indexes[valueCount++] = entry;
  }
  return { entries, entryCount: firstPositions.length, indexes: indexes.subarray(0, valueCount) };
}

/** The lengths are compared too, since they come first. */
function isRepeat(view: DataView, earlier: number, start: number, end: number): boolean {
  const distance = start - earlier;
  for (let at = start; at < end - 4; at += 4)
    if (view.getInt32(at, true) !== view.getInt32(at - distance, true)) return false;
  return view.getInt32(end - 4, true) === view.getInt32(end - 4 - distance, true);
}
