/** What one reader wants of some feeds, and its steps through them. A step depends only on a cursor and the pages. */
import { SpecialTime } from '@odradek/client';
import type { KeyLookup } from '@odradek/records/key-lookup';
import { HttpError } from '@odradek/rest';
import { codes } from '../base/errors.ts';
import { type Cursor, markOf, type TopicPosition } from './cursor.ts';
import { checkPartitionCount, type Feed } from './feed.ts';
import { type Entry, gapOf, type Page } from './pages.ts';

/** `latest`, `earliest`, or a time in milliseconds. */
type Start = 'latest' | 'earliest' | number;

export interface Step {
  /** After the step. */
  readonly cursor: Cursor;
  /** `more`: the limits were reached. Otherwise there is nothing until a page is loaded, or a feed has news. */
  readonly next: 'more' | 'wait' | { readonly load: () => Promise<void> };
}

/** A reader at its start. `gaps` come before all else. */
export interface Begun {
  readonly reading: Reading;
  readonly keys: readonly string[] | undefined;
  readonly cursor: Cursor;
  readonly gaps: readonly Entry[];
}

interface StepLimits {
  readonly count: number;
  readonly length: number;
}

/** Gets each entry, with a cursor after it that is valid only during the call. */
type Take = (entry: Entry, cursor: Cursor) => void;

type Position = TopicPosition & { readonly offsets: number[] };

interface Place {
  readonly offsets: number[];
  readonly partition: number;
  /** Those of the wanted keys in this topic. */
  readonly identities: ReadonlySet<string> | undefined;
}

export class Reading {
  /** In the order of the cursor's topics. */
  readonly feeds: readonly Feed[];
  readonly #keys: ReadonlySet<string> | undefined;
  readonly #identities = new Map<KeyLookup, { revision: number; all: ReadonlySet<string> }>();

  constructor(feeds: readonly Feed[], keys: readonly string[] | undefined) {
    checkPartitionCount(feeds.reduce((count, { ends }) => count + ends.length, 0));
    this.feeds = feeds;
    this.#keys = keys && new Set(keys);
  }

  /** Set once a feed has ended. */
  get failure(): HttpError | undefined {
    for (const { failure } of this.feeds) if (failure !== undefined) return failure;
    return undefined;
  }

  /** Fits a reader's cursor to the topics as they are now. Those that it lacks begin at `start`. */
  async begin(given: Cursor, start: Start): Promise<{ cursor: Cursor; gaps: Entry[] }> {
    const gaps: Entry[] = [];
    const positionOf = async (feed: Feed): Promise<TopicPosition> => {
      await feed.keys?.prepare([...(this.#keys ?? [])]);
      const known = given.find(({ topic }) => topic === feed.topic);
      const offsets = await (known ? resumed(feed, known, gaps) : offsetsAt(feed, start));
      return { topic: feed.topic, mark: markOf(feed.topicId), term: feed.term, offsets };
    };
    return { cursor: await Promise.all(this.feeds.map(positionOf)), gaps };
  }

  step(from: Cursor, limits: StepLimits, take: Take): Step {
    const cursor = from.map((each): Position => ({ ...each, offsets: [...each.offsets] }));
    const left = { ...limits };
    let next: Step['next'] = 'wait';
    const takeEntry = (entry: Entry): void => take(entry, cursor);
    for (const [feed, { offsets }, partition] of this.#behind(cursor)) {
      for (;;) {
        const offset = offsets[partition] ?? 0;
        if (offset >= (feed.ends[partition] ?? 0)) break;
        if (left.count <= 0 || left.length <= 0) return { cursor, next: 'more' };
        const page = feed.pageAt(partition, offset);
        if (page === undefined) {
          if (next === 'wait') next = { load: () => feed.load(partition, offset) };
          break;
        }
        this.#takeFrom(
          page,
          { offsets, partition, identities: this.#identitiesIn(feed) },
          left,
          takeEntry,
        );
      }
    }
    return { cursor, next };
  }

  /** From a random one on, so that a reader that never catches up still gets all partitions. */
  #behind(cursor: readonly Position[]): (readonly [Feed, Position, number])[] {
    const behind: (readonly [Feed, Position, number])[] = [];
    for (const [index, feed] of this.feeds.entries()) {
      const position = cursor[index];
      for (const [partition, end] of feed.ends.entries())
        if (position !== undefined && (position.offsets[partition] ?? 0) < end)
          behind.push([feed, position, partition]);
    }
    return [...behind.splice(Math.floor(Math.random() * behind.length)), ...behind];
  }

  #takeFrom(
    { entries, to }: Page,
    { offsets, partition, identities }: Place,
    left: { count: number; length: number },
    take: (entry: Entry) => void,
  ): void {
    const from = offsets[partition] ?? 0;
    for (const entry of entries) {
      if (entry.offset < from || !this.#wants(entry, identities)) continue;
      if (left.count <= 0 || left.length <= 0) return;
      offsets[partition] = entry.offset + 1;
      left.count--;
      left.length -= entry.json.length;
      take(entry);
    }
    offsets[partition] = to;
  }

  #identitiesIn({ keys: lookup }: Feed): Place['identities'] {
    if (lookup === undefined) return undefined;
    const known = this.#identities.get(lookup);
    if (known?.revision === lookup.revision) return known.all;
    const all = lookup.identitiesOf([...(this.#keys ?? [])]);
    this.#identities.set(lookup, { revision: lookup.revision, all });
    return all;
  }

  #wants({ type, key, identity }: Entry, identities: Place['identities']): boolean {
    if (identity !== undefined && identities?.has(identity)) return true;
    return this.#keys === undefined || type === 'gap' || (key !== undefined && this.#keys.has(key));
  }
}

export function parseStart(text = 'latest'): Start {
  if (text === 'latest' || text === 'earliest') return text;
  const timeMs = /^\d{1,15}$/.test(text) ? Number(text) : Date.parse(text.replace(' ', '+'));
  if (timeMs >= 0 && /^\d+$|^\d{4}-\d\d-\d\d(T.*(Z|[ +-]\d\d:\d\d))?$/.test(text)) return timeMs;
  throw new HttpError(
    codes.badRequest,
    'from must be latest, earliest, milliseconds since 1970, or a time such as 2026-12-01T09:30:00Z.',
  );
}

async function offsetsAt(feed: Feed, start: Start): Promise<number[]> {
  if (start === 'latest') return [...feed.ends];
  return feed.offsetsAt(start === 'earliest' ? SpecialTime.earliest : start);
}

async function resumed(feed: Feed, known: TopicPosition, gaps: Entry[]): Promise<number[]> {
  const { topic, ends } = feed;
  const kept = await keptEnds(feed, known);
  if (kept === undefined) {
    const starts = await offsetsAt(feed, 'earliest');
    const message = 'The topic is not the one that was read before. It is read from its beginning.';
    gaps.push(...starts.map((start, partition) => gapOf({ topic, partition }, start, message)));
    return starts;
  }
  // All records of a partition that was added are new to the reader.
  const offsets = ends.map((_, partition) => known.offsets[partition] ?? 0);
  // Another gateway may just have been a moment ahead, so only the brokers can tell.
  const written = offsets.every((offset, partition) => offset <= (ends[partition] ?? 0))
    ? ends
    : await feed.offsetsAt(SpecialTime.latest, 'read_uncommitted');
  return offsets.map((offset, partition) => {
    const end = Math.min(written[partition] ?? 0, kept[partition] ?? Infinity);
    const message = 'The partition has lost records that were read before.';
    if (offset > end) gaps.push(gapOf({ topic, partition }, end, message));
    return Math.min(offset, end);
  });
}

/**
 * By partition, where the records end that the topic has in common with the one of the cursor. Empty if it is the
 * same topic in the same term, and undefined if it is another one.
 */
async function keptEnds(feed: Feed, known: TopicPosition): Promise<number[] | undefined> {
  const isSameTopic = known.mark === markOf(feed.topicId);
  const fits = known.offsets.length <= feed.ends.length;
  if (isSameTopic && fits && known.term === feed.term) return [];
  // It may be this feed that is out of date, and not the cursor.
  await feed.check();
  if (feed.failure !== undefined) throw feed.failure;
  if (!isSameTopic) return fits ? feed.endsOfCopy(known.mark) : undefined;
  if (known.term > feed.term)
    throw new HttpError(
      codes.unavailable,
      'The cursor is of a site that has taken over from this one. Use a gateway of that site.',
    );
  return known.term < feed.term ? feed.endsOfTerm(known.term) : undefined;
}
