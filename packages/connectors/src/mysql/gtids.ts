/** A set of MySQL's global transaction identifiers, as in `UUID:1-5:8,UUID:1-3`. */
import type { ByteReader } from '../capture/byte-reader.ts';

export class GtidSet {
  /** By server: first and last numbers, in order, with gaps between them. */
  readonly #ranges = new Map<string, [number, number][]>();

  /** Undefined if it has tags, which are not followed. */
  static parse(text: string): GtidSet | undefined {
    const set = new GtidSet();
    for (const entry of text.split(',')) {
      const [server = '', ...ranges] = entry.trim().split(':');
      for (const range of ranges) {
        const [first = Number.NaN, last = first] = range.split('-').map(Number);
        if (Number.isNaN(first)) return undefined;
        set.add(server, first, last);
      }
    }
    return set;
  }

  /** The event at the start of each file, with all transactions of the files before. */
  static decode(reader: ByteReader): GtidSet | undefined {
    const set = new GtidSet();
    const count = reader.littleEndian(7);
    // The format with tags has a mark here.
    if (reader.byte() !== 0) return undefined;
    for (let index = 0; index < count; index++) {
      const server = uuidOf(reader);
      for (let left = reader.littleEndian(8); left > 0; left--)
        set.add(server, reader.littleEndian(8), reader.littleEndian(8) - 1);
    }
    return set;
  }

  has(server: string, number: number): boolean {
    return (
      this.#ranges.get(server)?.some((range) => range[0] <= number && number <= range[1]) ?? false
    );
  }

  add(server: string, first: number, last = first): void {
    const ranges = this.#ranges.get(server) ?? [];
    const newest = ranges.at(-1);
    if (newest !== undefined && first === newest[1] + 1) {
      newest[1] = last;
      return;
    }
    const merged: [number, number][] = [];
    ranges.push([first, last]);
    for (const range of ranges.sort((a, b) => a[0] - b[0])) {
      const previous = merged.at(-1);
      if (previous === undefined || range[0] > previous[1] + 1) merged.push(range);
      else previous[1] = Math.max(previous[1], range[1]);
    }
    this.#ranges.set(server, merged);
  }

  toString(): string {
    return [...this.#ranges]
      .map(([server, ranges]) => [server, ...ranges.map((range) => range.join('-'))].join(':'))
      .join();
  }
}

export function uuidOf(reader: ByteReader): string {
  return [4, 2, 2, 2, 6].map((size) => reader.bytes(size).toString('hex')).join('-');
}
