/**
 * What the source has read of one partition. After a crash the sink writes its latest objects again,
 * perhaps longer and with other boundaries, so those are remembered one by one.
 */
import type { Position } from '@odradek/connect';

const REMEMBERED_MAX = 100;

interface Read {
  readonly count: number;
  /** Of the contents that were read to their end. Directories by the clock can give it several. */
  readonly tags: readonly string[];
  /** Stands for its first value. An offset of an older version has none. */
  readonly first?: string | undefined;
}

export class ReadObjects {
  /** By start offset. */
  readonly #recent = new Map<number, Read>();
  #from: number;

  /** An offset of an older version has only `startOffset` and `read`. */
  constructor(stored: Position | undefined) {
    this.#from = Number(stored?.['from'] ?? stored?.['startOffset'] ?? 0);
    if (stored === undefined) return;
    for (const [, start, count, tags = '', first] of String(stored['recent']).matchAll(
      /(\d+):(\d+):([\w,-]*)(?:\^(\S+))?/g,
    ))
      this.#recent.set(Number(start), {
        count: Number(count),
        tags: tags.split(',').filter(Boolean),
        first,
      });
    const startOffset = Number(stored['startOffset']);
    const known = this.#recent.get(startOffset);
    this.#recent.set(startOffset, { tags: [], ...known, count: Number(stored['read']) });
  }

  /** Objects that start before this offset count as read. */
  get from(): number {
    return this.#from;
  }

  /** For an offset, which also has the object that is being read. */
  get position(): Position {
    const parts = Array.from(
      this.#recent,
      ([start, { count, tags, first }]) =>
        `${start}:${count}:${tags.join()}${first ? `,^${first}` : ''}`,
    );
    return { from: this.#from, recent: parts.join(' ') };
  }

  has(startOffset: number, tag: string): boolean {
    return startOffset < this.#from || this.#recent.get(startOffset)?.tags.includes(tag) === true;
  }

  /**
   * Returns how many values of this object were read. One that is written again starts with the same
   * value, unless it is of a recreated topic.
   */
  begin(startOffset: number, first: string): number {
    const known = this.#recent.get(startOffset);
    const count = (known?.first ?? first) === first ? (known?.count ?? 0) : 0;
    this.#recent.set(startOffset, { count, tags: known?.tags ?? [], first });
    return count;
  }

  add(startOffset: number, tag: string, count: number): void {
    const known = this.#recent.get(startOffset);
    const tags = [...(known?.tags ?? []), tag].slice(-REMEMBERED_MAX);
    this.#recent.set(startOffset, { ...known, count: Math.max(count, known?.count ?? 0), tags });
    if (this.#recent.size <= REMEMBERED_MAX) return;
    const oldest = Math.min(...this.#recent.keys());
    this.#recent.delete(oldest);
    this.#from = oldest + 1;
  }
}
