/** Keys in the order of their last use, for stores that evict the least recently used entry. */
import type { ByteString } from '../records/bytes.ts';

class Link {
  readonly key: ByteString;
  older: Link = this;
  newer: Link = this;

  constructor(key: ByteString) {
    this.key = key;
  }
}

export class RecentKeys {
  readonly #sizeMax: number;
  readonly #links = new Map<ByteString, Link>();
  /** The links form a ring, in which this one lies between the newest and the oldest. */
  readonly #end = new Link('');

  constructor(sizeMax: number) {
    this.#sizeMax = sizeMax;
  }

  /** The oldest key, if there are too many. */
  get surplus(): ByteString | undefined {
    return this.#links.size > this.#sizeMax ? this.#end.newer.key : undefined;
  }

  use(key: ByteString): void {
    const link = this.#links.get(key) ?? new Link(key);
    this.#links.set(key, link);
    unlink(link);
    link.older = this.#end.older;
    link.newer = this.#end;
    link.older.newer = link;
    this.#end.older = link;
  }

  remove(key: ByteString): void {
    const link = this.#links.get(key);
    if (link !== undefined) unlink(link);
    this.#links.delete(key);
  }
}

function unlink({ older, newer }: Link): void {
  older.newer = newer;
  newer.older = older;
}
