/**
 * Items that leave by time, and in the order of arrival within one time. The heap has one entry for
 * each distinct millisecond, so it stays small when events are frequent.
 */
import { EarliestFirst } from '../task/earliest-first.ts';

interface Instant<Item> {
  readonly timeMs: number;
  readonly items: Item[];
  taken: number;
}

export class TimeQueue<Item> {
  readonly #byTime = new Map<number, Instant<Item>>();
  readonly #instants = new EarliestFirst<Instant<Item>>();
  #lastUsed: Instant<Item> | undefined;
  size = 0;

  /** Infinity if it is empty. */
  get earliestMs(): number {
    return this.#instants.first?.timeMs ?? Infinity;
  }

  add(timeMs: number, item: Item): void {
    let instant = this.#lastUsed?.timeMs === timeMs ? this.#lastUsed : this.#byTime.get(timeMs);
    if (instant === undefined) {
      instant = { timeMs, items: [item], taken: 0 };
      this.#byTime.set(timeMs, instant);
      this.#instants.add(instant);
    } else instant.items.push(item);
    this.#lastUsed = instant;
    this.size++;
  }

  take(): Item | undefined {
    const instant = this.#instants.first;
    if (instant === undefined) return undefined;
    const item = instant.items[instant.taken++];
    this.size--;
    if (instant.taken === instant.items.length) {
      this.#instants.take();
      this.#byTime.delete(instant.timeMs);
      this.#lastUsed = undefined;
    }
    return item;
  }

  /** The items for which `isRecent` holds. It must hold for all that were added after such an item. */
  *recent(isRecent: (item: Item) => boolean): Generator<Item, void, undefined> {
    for (const { items, taken } of this.#byTime.values()) {
      const start = Math.max(taken, items.findLastIndex((item) => !isRecent(item)) + 1);
      if (start < items.length) yield* items.slice(start);
    }
  }
}
