/** Finds the offsets that a query covers, and what it has to leave out. */
import { type Admin, SpecialTime, type TopicPartition } from '@odradek/client';
import { HttpError } from '@odradek/rest';
import type { MessageQuery } from './message.ts';

export interface Range extends TopicPartition {
  readonly start: number;
  /** Exclusive. */
  readonly end: number;
}

export interface Plan {
  readonly ranges: readonly Range[];
  /** By partition, where the next live poll begins. */
  readonly ends: Readonly<Record<string, number>>;
  /** A sentence for each reason why something is not in the ranges. */
  readonly gaps: readonly string[];
}

/** In a live cursor: wherever the partition ends once it has a leader. */
const UNKNOWN_END = Number.MAX_SAFE_INTEGER;

export async function planOf(admin: Admin, query: MessageQuery): Promise<Plan> {
  const { topic, partition, from, at, until, cursor, includesUncommitted } = query;
  const [described] = await admin.describeTopics([topic]);
  const chosen = (described?.partitions ?? []).filter(
    (each) => (partition ?? each.partition) === each.partition,
  );
  if (chosen.length === 0)
    throw new HttpError(404, `Topic ${topic} has no partition ${partition}.`);
  const led = chosen.filter(({ leader }) => leader >= 0);
  const offsetsAt = async (timestamp: number, isUncommitted = true) => {
    const found = await admin.listOffsets(
      led.map(({ partition }) => ({ topic, partition, timestamp })),
      { isolation: isUncommitted ? 'read_uncommitted' : 'read_committed' },
    );
    return new Map(
      found.filter(({ offset }) => offset >= 0).map((each) => [each.partition, each.offset]),
    );
  };
  const [starts, written, later] = await Promise.all([
    offsetsAt(from === 'time' ? at : SpecialTime.earliest),
    offsetsAt(SpecialTime.latest),
    until === undefined || from === 'live' ? undefined : offsetsAt(until + 1),
  ]);
  // Asked afterwards, so that only a transaction can put it before what is written.
  const stable = includesUncommitted ? written : await offsetsAt(SpecialTime.latest, false);

  const ranges: Range[] = [];
  const ends = Object.fromEntries(
    chosen.map(({ partition }) => [partition, cursor?.[partition] ?? UNKNOWN_END]),
  );
  let blockedCount = 0;
  for (const [partition, last] of written) {
    const readable = Math.min(last, stable.get(partition) ?? last);
    const whole = {
      topic,
      partition,
      start: starts.get(partition) ?? last,
      end: later?.get(partition) ?? last,
    };
    const { start, end } = narrowed(whole, readable, query);
    blockedCount += Math.max(0, Math.min(end, last) - Math.max(start, readable));
    const range = { ...whole, start, end: end === Infinity ? end : Math.min(end, readable) };
    if (range.start < range.end) ranges.push(range);
    ends[partition] = readable;
  }
  const gaps = [
    led.length < chosen.length && 'Partitions without a leader were left out.',
    blockedCount > 0 &&
      `An open transaction holds back the last ${blockedCount.toLocaleString('en')} offsets, including messages of other producers. To read them, choose "Also open and aborted" under Advanced.`,
    Boolean(later?.size) &&
      'Each partition was read up to its first message after the end time. If messages with an earlier time follow that one, they are left out.',
  ];
  return { ranges, ends, gaps: gaps.filter((gap) => gap !== false) };
}

function narrowed(whole: Range, readable: number, { from, at, cursor }: MessageQuery): Range {
  const { partition, start, end } = whole;
  const known = cursor?.[partition];
  if (from === 'live') {
    if (cursor === undefined) return { ...whole, start: readable, end: Infinity };
    // A partition that an earlier poll did not know is new.
    const polled = known ?? (Object.keys(cursor).length === 0 ? readable : start);
    return { ...whole, start: Math.max(start, Math.min(polled, readable)) };
  }
  if (from === 'newest') return cursor ? { ...whole, end: Math.min(end, known ?? 0) } : whole;
  // The previous pages have finished this partition, as far as it could be read.
  if (cursor) return { ...whole, start: Math.max(start, known ?? readable) };
  return from === 'offset' ? { ...whole, start: Math.max(start, at) } : whole;
}
