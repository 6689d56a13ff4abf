/**
 * Collects one page of messages from several partitions, ordered by time. Within a partition the
 * order of offsets wins, so that paging shows each message exactly once, whatever its timestamp.
 */
import type { Message } from './message.ts';
import type { Range } from './ranges.ts';

interface Lane {
  /** What is neither on this page nor known not to match. */
  rest: Range;
  windowSize: number;
  /** The sort key of its last message. It never decreases. */
  rank: number;
  /** One of its messages did not fit, so no further one can. */
  isClosed: boolean;
  /** The matches in the current window. */
  found: Message[];
}

const PAGE_SIZE = 50;
const WINDOW_SIZE_MAX = 100_000;
const LANES_AT_ONCE = 32;

export class Page {
  readonly #lanes = new Map<number, Lane>();
  readonly #isBackward: boolean;
  readonly #size: number;
  readonly #preview: (message: Message) => Message;
  readonly #entries: { message: Message; rank: number; lane: Lane }[] = [];

  constructor(
    ranges: readonly Range[],
    direction: 'forward' | 'backward',
    { size = PAGE_SIZE, preview = (message: Message) => message } = {},
  ) {
    this.#size = size;
    this.#preview = preview;
    this.#isBackward = direction === 'backward';
    for (const rest of ranges)
      this.#lanes.set(rest.partition, {
        rest,
        windowSize: size + 1,
        rank: -Infinity,
        isClosed: false,
        found: [],
      });
  }

  get messages(): Message[] {
    return this.#entries.map(({ message }) => message);
  }

  /** `undefined` on the last page. */
  get next(): Record<string, number> | undefined {
    const left = [...this.#lanes.values()]
      .map(({ rest }) => rest)
      .filter(({ start, end }) => start < end);
    if (left.length === 0) return undefined;
    return Object.fromEntries(
      left.map(({ partition, start, end }) => [partition, this.#isBackward ? end : start]),
    );
  }

  /** What to read next; nothing if the page is complete. */
  windows(): Range[] {
    const open = [...this.#lanes.values()].filter(
      ({ isClosed, rest }) => !isClosed && rest.start < rest.end,
    );
    const chosen = open.sort((a, b) => a.windowSize - b.windowSize).slice(0, LANES_AT_ONCE);
    return chosen.map(({ rest, windowSize }) => {
      const size = Math.min(
        windowSize,
        Math.ceil(WINDOW_SIZE_MAX / chosen.length),
        rest.end - rest.start,
      );
      return this.#isBackward
        ? { ...rest, start: rest.end - size }
        : { ...rest, end: rest.start + size };
    });
  }

  /** Takes matches of one window, in the order of their offsets. */
  add(matches: readonly Message[]): void {
    const lane = this.#lanes.get(matches[0]?.partition ?? -1);
    if (lane === undefined) return;
    // One more than fits, since that one marks where the next page begins.
    const nearest = (all: readonly Message[]) =>
      this.#isBackward ? all.slice(-this.#size - 1) : all.slice(0, this.#size + 1);
    lane.found = nearest([...lane.found, ...nearest(matches).map(this.#preview)]);
  }

  /** After these windows were read to their ends. */
  advance(windows: readonly Range[]): void {
    for (const { partition, start, end } of windows) {
      const lane = this.#lanes.get(partition);
      if (lane === undefined) continue;
      this.#continueAt(lane, this.#isBackward ? start - 1 : end);
      lane.windowSize *= 8;
      for (const message of this.#isBackward ? lane.found.reverse() : lane.found) {
        lane.rank = Math.max(lane.rank, this.#isBackward ? -message.timestamp : message.timestamp);
        this.#entries.push({ message, rank: lane.rank, lane });
      }
      lane.found = [];
    }
    const surplus = this.#entries.sort((a, b) => a.rank - b.rank).splice(this.#size);
    for (const { lane, message } of surplus.reverse()) {
      lane.isClosed = true;
      this.#continueAt(lane, message.offset);
    }
  }

  #continueAt(lane: Lane, offset: number): void {
    lane.rest = this.#isBackward
      ? { ...lane.rest, end: offset + 1 }
      : { ...lane.rest, start: offset };
  }
}
