/** The ways to read a topic: a page, live, an export and a replay. */
import { setTimeout as sleep } from 'node:timers/promises';
import { HttpError } from '@odradek/rest';
import { Pace } from '../sessions/pace.ts';
import type { Session } from '../sessions/session.ts';
import { type Message, type MessageQuery, type Progress, previewOf } from './message.ts';
import { Page } from './page.ts';
import { type Plan, planOf, type Range } from './ranges.ts';
import { replay } from './replay.ts';
import { Scanner } from './scanner.ts';
import { Slots } from './slots.ts';

type Step = Omit<Progress, 'scannedCount' | 'totalCount'>;
type Preview = (message: Message) => Message;

const BYTES_PER_SECOND = 64 * 1024 * 1024;
const SEARCH_MS_MAX = 30_000;
const REPORT_MS = 250;
const LIVE_COUNT_MAX = 50;
const POLL_COUNT_MAX = 200;
const EXPORT_LENGTH_MAX = 128 * 1024 * 1024;
const SKIPPING = 'Messages arrive faster than they can be shown, so some are skipped.';

export class Readers {
  readonly #bytes = new Pace(BYTES_PER_SECOND);
  readonly #searches = new Slots('searches', { perUser: 12, total: 64 });
  /** Each has a thread and an interpreter. */
  readonly #expressions = new Slots('searches with an expression', { perUser: 2, total: 6 });

  async *read(
    session: Session,
    query: MessageQuery,
    signal: AbortSignal,
  ): AsyncGenerator<Progress> {
    const user = session.user?.name;
    using _search = this.#searches.take(user);
    using _expression = query.expression === '' ? undefined : this.#expressions.take(user);
    const plan = await planOf(session.admin, query);
    const isLive = query.from === 'live';
    const totalCount = isLive
      ? 0
      : plan.ranges.reduce((sum, { start, end }) => sum + end - start, 0);
    await using scanner = new Scanner(session, query, this.#bytes, signal);
    for await (const step of stepsOf(scanner, plan, query, session)) {
      // A poll continues at what it could not read, so nothing is left out there.
      const isPoll = isLive && query.cursor !== undefined;
      yield {
        ...step,
        totalCount,
        scannedCount: scanner.scannedCount,
        warning: joined([step.warning, ...(isPoll ? [] : plan.gaps), ...scanner.warnings]),
        delay: isPoll ? joined(plan.gaps) : undefined,
      };
    }
  }
}

function joined(lines: readonly (string | undefined)[]): string | undefined {
  return lines.filter(Boolean).join('\n') || undefined;
}

function stepsOf(
  scanner: Scanner,
  plan: Plan,
  query: MessageQuery,
  session: Session,
): AsyncGenerator<Step> {
  const { from, exportCount, cursor } = query;
  const { ranges } = plan;
  const preview: Preview = (message) => previewOf(message, query.columns);
  if (query.replay !== undefined) return replay(scanner, ranges, query, session);
  if (exportCount !== undefined) return readWhole(scanner, ranges, exportCount);
  if (from === 'live')
    return cursor ? poll(scanner, plan, preview) : follow(scanner, ranges, preview);
  return readPage(
    scanner,
    new Page(ranges, from === 'newest' ? 'backward' : 'forward', { preview }),
  );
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

/** The newest of what has arrived since the last poll. */
async function* poll(
  scanner: Scanner,
  { ranges, ends }: Plan,
  preview: Preview,
): AsyncGenerator<Step> {
  const page = new Page(ranges, 'backward', { size: POLL_COUNT_MAX, preview });
  for await (const _ of readPage(scanner, page));
  yield { messages: page.messages.reverse(), next: ends, warning: page.next && SKIPPING };
}

async function* follow(
  scanner: Scanner,
  ranges: readonly Range[],
  preview: Preview,
): AsyncGenerator<Step> {
  const isReportDue = every(REPORT_MS);
  let messages: Message[] = [];
  let warning: string | undefined;
  yield { messages };
  for await (const matches of scanner.scan(ranges)) {
    if (messages.length + matches.length > LIVE_COUNT_MAX) warning = SKIPPING;
    messages = [...messages, ...matches.slice(-LIVE_COUNT_MAX).map(preview)].slice(-LIVE_COUNT_MAX);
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
  // Carries the warnings even if there is nothing to read.
  yield { messages: [] };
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
