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
}

export class ReadObjects {
  /** By start offset. */
  readonly #recent = new Map<number, Read>();
  #from: number;

  /** An offset of an older version has only `startOffset` and `read`. */
  constructor(stored: Position | undefined) {
    this.#from = Number(stored?.['from'] ?? stored?.['startOffset'] ?? 0);
    if (stored === undefined) return;
    for (const [, start, count, tags = ''] of String(stored['recent']).matchAll(
      /(\d+):(\d+):(\S*)/g,
    ))
      this.#recent.set(Number(start), {
        count: Number(count),
        tags: tags.split(',').filter(Boolean),
      });
    const startOffset = Number(stored['startOffset']);
    const tags = this.#recent.get(startOffset)?.tags ?? [];
    this.#recent.set(startOffset, { count: Number(stored['read']), tags });
  }

  /** Objects that start before this offset count as read. */
  get from(): number {
    return this.#from;
  }

  /** For an offset, which also has the object that is being read. */
  get position(): Position {
    const parts = Array.from(
      this.#recent,
      ([start, { count, tags }]) => `${start}:${count}:${tags.join()}`,
    );
    return { from: this.#from, recent: parts.join(' ') };
  }

  has(startOffset: number, tag: string): boolean {
    return startOffset < this.#from || this.#recent.get(startOffset)?.tags.includes(tag) === true;
  }

  /** An object that starts at the same offset starts with the same values. */
  countOf(startOffset: number): number {
    return this.#recent.get(startOffset)?.count ?? 0;
  }

  add(startOffset: number, tag: string, count: number): void {
    const tags = [...(this.#recent.get(startOffset)?.tags ?? []), tag].slice(-REMEMBERED_MAX);
    this.#recent.set(startOffset, { count: Math.max(count, this.countOf(startOffset)), tags });
    if (this.#recent.size <= REMEMBERED_MAX) return;
    const oldest = Math.min(...this.#recent.keys());
    this.#recent.delete(oldest);
    this.#from = oldest + 1;
  }
}
