/**
 * Items that leave by time, and in the order of arrival within one time. The heap has one entry for
 * each distinct millisecond, so it stays small when events are frequent.
 */
import { EarliestFirst } from '../task/earliest-first.ts';
import { PREFETCH_COUNT } from './prefetch.ts';

interface Instant<Item> {
  readonly timeMs: number;
  readonly items: Item[];
  taken: number;
}

export class TimeQueue<Item> {
  /** By the time since `#baseMs`: a `Map` finds small integers faster. */
  readonly #byTime = new Map<number, Instant<Item>>();
  readonly #instants = new EarliestFirst<Instant<Item>>();
  #lastUsed: Instant<Item> | undefined;
  readonly #prefetch: (items: readonly Item[]) => void;
  #baseMs = 0;
  size = 0;

  /** `prefetch` is shown groups of items just before they are taken. */
  constructor(prefetch: (items: readonly Item[]) => void) {
    this.#prefetch = prefetch;
  }

  /** Infinity if it is empty. */
  get earliestMs(): number {
    return this.#instants.first?.timeMs ?? Infinity;
  }

  add(timeMs: number, item: Item): void {
    if (this.size === 0) this.#baseMs = timeMs;
    const key = timeMs - this.#baseMs;
    let instant = this.#lastUsed?.timeMs === timeMs ? this.#lastUsed : this.#byTime.get(key);
    if (instant === undefined) {
      instant = { timeMs, items: [item], taken: 0 };
      this.#byTime.set(key, instant);
      this.#instants.add(instant);
    } else instant.items.push(item);
    this.#lastUsed = instant;
    this.size++;
  }

  take(): Item | undefined {
    const instant = this.#instants.first;
    if (instant === undefined) return undefined;
    const { items, taken } = instant;
    if (taken % PREFETCH_COUNT === 0 && items.length > taken + 1) {
      this.#prefetch(items.slice(taken, taken + PREFETCH_COUNT));
    }
    const item = items[instant.taken++];
    this.size--;
    if (instant.taken === items.length) {
      // Once it is in V8's old generation, even a dead array keeps its items alive.
      items.length = 0;
      this.#instants.take();
      this.#byTime.delete(instant.timeMs - this.#baseMs);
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
