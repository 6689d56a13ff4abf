/** Reading by cursor, which needs no consumer and no particular gateway. */
import { HttpError, Reply, text, texts } from '@odradek/rest';
import * as z from 'zod/mini';
import { demand } from '../access/tickets.ts';
import { codes } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { topicIn } from '../base/names.ts';
import { Wait } from '../base/waiting.ts';
import { cursorText, parseCursor } from '../feeds/cursor.ts';
import { Feed } from '../feeds/feed.ts';
import type { Entry } from '../feeds/pages.ts';
import { type Begun, parseStart, Reading } from '../feeds/reading.ts';
import { type Format, ownFormats, recordSchema } from '../records/decoders.ts';
import {
  between,
  type Context,
  type GatewayRoute,
  oneOf,
  route,
  timeout,
} from '../routing/route.ts';

const COUNT_DEFAULT = 100;
const COUNT_MAX = 10_000;
const TIMEOUT_MS_DEFAULT = 1000;

export const readingQuery = {
  cursor: text,
  from: text,
  key: texts,
  format: oneOf(ownFormats),
  ticket: text,
};

interface ReadingQuery {
  readonly cursor: string | undefined;
  readonly from: string | undefined;
  readonly key: readonly string[];
  readonly format: Format | undefined;
}

export const cursorRoutes: readonly GatewayRoute[] = [
  route('GET /topics/:topic/records', {
    summary: 'Returns the committed records after a cursor, and the cursor for the next request',
    query: { ...readingQuery, limit: between(1, COUNT_MAX), timeout },
    response: z.object({
      records: z.array(recordSchema),
      gaps: z.array(
        z.object({
          topic: z.string(),
          partition: z.int(),
          next_offset: z.int(),
          message: z.string(),
        }),
      ),
      cursor: z.string(),
    }),
    checksTicket: true,
    async handle(request, context) {
      const { query } = request;
      const begun = await beginReading(context, [topicIn(request.params)], query);
      using wait = new Wait(request, query.timeout ?? TIMEOUT_MS_DEFAULT);
      return await readSome(begun, query.limit ?? COUNT_DEFAULT, wait);
    },
  }),
];

export async function beginReading(
  { shared, session, ticket }: Context,
  topics: readonly string[],
  { cursor = '', from, key, format = 'auto' }: ReadingQuery,
): Promise<Begun> {
  demand(ticket, 'read', topics);
  demand(ticket, 'keys', key);
  // In another format, other keys would have the same text.
  if (ticket?.keys !== undefined && format === 'binary')
    throw new HttpError(codes.forbidden, 'A ticket with keys does not allow the format binary.');
  const given = cursor === '' ? [] : parseCursor(cursor);
  const start = parseStart(from);
  const keys = key.length > 0 ? key : ticket?.keys;
  const compares = keys?.some((each) => each.startsWith('{')) ? 'values' : 'texts';
  const feeds = topics.map((topic) =>
    shared.feeds.findOrAdd(
      session,
      [topic, format, compares],
      () => new Feed(session, topic, { format, compares }, shared.pages),
    ),
  );
  await Promise.all(feeds.map(({ ready }) => ready));
  const reading = new Reading(feeds, keys);
  return { reading, keys, ...(await reading.begin(given, start)) };
}

/** Returns as soon as it has something, but first loads what is known to be there. */
async function readSome(begun: Begun, count: number, wait: Wait): Promise<Reply> {
  const { reading } = begun;
  const entries = [...begun.gaps];
  const left = { count, length: limits.responseBytes };
  const take = (entry: Entry): void => {
    entries.push(entry);
    left.count--;
    left.length -= entry.json.length;
  };
  let { cursor } = begun;
  // A filter may have to pass many records.
  const searchUntilMs = performance.now() + Math.max(wait.leftMs, TIMEOUT_MS_DEFAULT);
  while (!wait.isCallerGone) {
    if (reading.failure !== undefined) throw reading.failure;
    const { next, cursor: after } = reading.step(cursor, left, take);
    cursor = after;
    if (next === 'more') break;
    if (next === 'wait') {
      if (entries.length > 0 || !(await news(reading, wait))) break;
    } else if (performance.now() > searchUntilMs) break;
    else await next.load();
  }
  const listOf = (type: Entry['type']): string =>
    entries.flatMap((entry) => (entry.type === type ? entry.json : [])).join(',');
  const members = `"records":[${listOf('record')}],"gaps":[${listOf('gap')}]`;
  return new Reply(200, `{${members},"cursor":"${cursorText(cursor)}"}`, {
    'cache-control': 'no-store',
  });
}

/** Resolves with false if the wait is over first. */
async function news({ feeds }: Reading, wait: Wait): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<true>();
  const listener = (): void => resolve(true);
  for (const { listeners } of feeds) listeners.add(listener);
  const hasNews = await wait.for(promise);
  for (const { listeners } of feeds) listeners.delete(listener);
  return hasNews === true;
}
