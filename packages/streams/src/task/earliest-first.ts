/**
 * A heap by time. Of two with the same time, the first is the one that Java's `PriorityQueue` would
 * give: that decides in which order records of two topics are processed.
 */
export interface Timed {
  readonly timeMs: number;
}

export class EarliestFirst<Item extends Timed> {
  readonly #items: Item[] = [];

  get size(): number {
    return this.#items.length;
  }

  get first(): Item | undefined {
    return this.#items[0];
  }

  add(item: Item): void {
    const items = this.#items;
    let at = items.length;
    items.push(item);
    while (at > 0) {
      const above = (at - 1) >>> 1;
      const parent = items[above];
      if (parent === undefined || item.timeMs >= parent.timeMs) break;
      items[at] = parent;
      at = above;
    }
    items[at] = item;
  }

  take(): Item | undefined {
    const items = this.#items;
    const first = items[0];
    const last = items.pop();
    if (last !== undefined && items.length > 0) this.#sink(last);
    return first;
  }

  /** Puts an item at the top, and lets it down to where it belongs. */
  #sink(item: Item): void {
    const items = this.#items;
    let at = 0;
    for (;;) {
      const left = 2 * at + 1;
      let child = items[left];
      if (child === undefined) break;
      let below = left;
      const right = items[left + 1];
      if (right !== undefined && right.timeMs < child.timeMs) {
        child = right;
        below = left + 1;
      }
      if (item.timeMs <= child.timeMs) break;
      items[at] = child;
      at = below;
    }
    items[at] = item;
  }
}
