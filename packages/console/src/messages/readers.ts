/** The three ways to read a topic: a page, live, and an export. All viewers share their limits. */
import { setTimeout as sleep } from 'node:timers/promises';
import { SpecialTime } from '@odradek/client';
import { HttpError } from '@odradek/rest';
import { Pace } from '../sessions/pace.ts';
import type { Session } from '../sessions/session.ts';
import { type Message, type MessageQuery, type Progress, previewOf } from './message.ts';
import { Page } from './page.ts';
import { type Range, Scanner } from './scanner.ts';

type Step = Omit<Progress, 'scannedCount' | 'totalCount'>;

const READERS_MAX = 32;
/** A reader with an expression has a thread and an interpreter, and counts as this many. */
const SANDBOX_WEIGHT = 6;
const BYTES_PER_SECOND = 64 * 1024 * 1024;
const SEARCH_MS_MAX = 30_000;
const REPORT_MS = 250;
const LIVE_COUNT_MAX = 50;
const EXPORT_LENGTH_MAX = 128 * 1024 * 1024;

export class Readers {
  readonly #bytes = new Pace(BYTES_PER_SECOND);
  #count = 0;

  async *read(
    session: Session,
    query: MessageQuery,
    signal: AbortSignal,
  ): AsyncGenerator<Progress> {
    const weight = query.expression === '' ? 1 : SANDBOX_WEIGHT;
    if (this.#count + weight > READERS_MAX)
      throw new HttpError(429, 'Too many searches are running. Try again shortly.');
    this.#count += weight;
    try {
      const { ranges, warning } = await rangesOf(session, query);
      const totalCount =
        query.from === 'live' ? 0 : ranges.reduce((sum, { start, end }) => sum + end - start, 0);
      await using scanner = new Scanner(session, query, this.#bytes, signal);
      for await (const step of stepsOf(scanner, ranges, query)) {
        yield {
          ...step,
          totalCount,
          scannedCount: scanner.scannedCount,
          warning: step.warning ?? warning ?? scanner.warning,
        };
      }
    } finally {
      this.#count -= weight;
    }
  }
}

async function rangesOf(
  { admin }: Session,
  { topic, partition, from, at, cursor, includesUncommitted }: MessageQuery,
) {
  const [described] = await admin.describeTopics([topic]);
  const chosen = (described?.partitions ?? []).filter(
    (each) => (partition ?? each.partition) === each.partition,
  );
  if (chosen.length === 0)
    throw new HttpError(404, `Topic ${topic} has no partition ${partition}.`);
  const led = chosen.filter(({ leader }) => leader >= 0);
  const isolation = includesUncommitted ? 'read_uncommitted' : 'read_committed';
  const offsetsAt = async (timestamp: number) => {
    const found = await admin.listOffsets(
      led.map(({ partition }) => ({ topic, partition, timestamp })),
      { isolation },
    );
    return new Map(
      found.filter(({ offset }) => offset >= 0).map((each) => [each.partition, each.offset]),
    );
  };
  const [starts, ends] = await Promise.all([
    offsetsAt(from === 'time' ? at : SpecialTime.earliest),
    offsetsAt(SpecialTime.latest),
  ]);
  const ranges = Array.from(ends, ([partition, end]): Range => {
    const whole = { topic, partition, start: starts.get(partition) ?? end, end };
    if (from === 'live') return { ...whole, start: end, end: Infinity };
    if (from === 'newest')
      return cursor ? { ...whole, end: Math.min(end, cursor[partition] ?? 0) } : whole;
    if (cursor) return { ...whole, start: Math.max(whole.start, cursor[partition] ?? end) };
    return from === 'offset' ? { ...whole, start: Math.max(whole.start, at) } : whole;
  });
  return {
    ranges: ranges.filter(({ start, end }) => start < end),
    warning: led.length < chosen.length ? 'Partitions without a leader were left out.' : undefined,
  };
}

function stepsOf(
  scanner: Scanner,
  ranges: readonly Range[],
  { from, exportCount }: MessageQuery,
): AsyncGenerator<Step> {
  if (exportCount !== undefined) return readWhole(scanner, ranges, exportCount);
  if (from === 'live') return follow(scanner, ranges);
  return readPage(scanner, new Page(ranges, from === 'newest' ? 'backward' : 'forward'));
}

async function* readPage(scanner: Scanner, page: Page): AsyncGenerator<Step> {
  const isReportDue = every(REPORT_MS);
  const isLate = every(SEARCH_MS_MAX);
  let hasOvertime = false;
  for (let windows = page.windows(); windows.length > 0 && !hasOvertime; windows = page.windows()) {
    for await (const matches of scanner.scan(windows)) {
      page.add(matches);
      if (isReportDue()) yield { messages: page.messages };
      if (!isLate()) continue;
      if (hasOvertime)
        throw new HttpError(
          504,
          'The search is too slow. Choose one partition, or simplify the expression.',
        );
      hasOvertime = true;
    }
    page.advance(windows);
  }
  const { messages, next } = page;
  const warning = `The search paused after ${SEARCH_MS_MAX / 1000} seconds. The next page continues it.`;
  yield { messages, next, warning: hasOvertime && next ? warning : undefined };
}

async function* follow(scanner: Scanner, ranges: readonly Range[]): AsyncGenerator<Step> {
  const isReportDue = every(REPORT_MS);
  let messages: Message[] = [];
  let warning: string | undefined;
  yield { messages };
  for await (const matches of scanner.scan(ranges)) {
    if (messages.length + matches.length > LIVE_COUNT_MAX)
      warning = 'Messages arrive faster than they can be shown, so some are skipped.';
    messages = [...messages, ...matches.slice(-LIVE_COUNT_MAX).map(previewOf)].slice(
      -LIVE_COUNT_MAX,
    );
    if (!isReportDue()) continue;
    yield { messages, warning };
    // Lets records gather, so that the broker does not answer a fetch for each one.
    if (messages.length > 0) await sleep(REPORT_MS / 2);
    messages = [];
  }
}

async function* readWhole(
  scanner: Scanner,
  ranges: readonly Range[],
  countMax: number,
): AsyncGenerator<Step> {
  let count = 0;
  let length = 0;
  for await (const matches of scanner.scan(ranges)) {
    const messages = matches.slice(0, countMax - count);
    count += messages.length;
    length += JSON.stringify(messages).length;
    const isFull = count === countMax || length > EXPORT_LENGTH_MAX;
    yield {
      messages,
      warning: isFull ? `The export reached its limit after ${count} messages.` : undefined,
    };
    if (isFull) return;
  }
}

/** Returns a function that is true at most once in each interval. */
function every(intervalMs: number): () => boolean {
  let lastMs = performance.now();
  return () => {
    if (performance.now() - lastMs < intervalMs) return false;
    lastMs = performance.now();
    return true;
  };
}
