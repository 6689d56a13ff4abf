/** Follows a subscription, and sends its rows to the page as often as people can take them in. */
import type { Writable } from 'node:stream';
import type { Result } from '@odradek/sql';
import { type AnswerColumn, type AnswerRow, shownColumn } from './cells.ts';
import { LiveRows } from './live-rows.ts';

export interface LiveAnswer {
  readonly columns: readonly AnswerColumn[];
  readonly rows: readonly AnswerRow[];
  /** More than `rows` has, if some are left out. */
  readonly totalCount: number;
}

/** `alive` lets the page tell a quiet subscription from a lost connection. */
export type LiveStep = ({ readonly type: 'live' } & LiveAnswer) | { readonly type: 'alive' };

const PAUSE_MS = 200;
const ALIVE_MS = 5000;

/** Never resolves. A page that is behind gets the latest rows when it is ready, and none before. */
export async function follow({ columns, batches }: Result, steps: Writable): Promise<never> {
  const live = new LiveRows(columns.slice(1));
  const shown = columns.slice(1).map(shownColumn);
  let state: 'catching up' | 'changed' | 'sent' = 'catching up';
  let sentMs = -Infinity;
  const send = (): void => {
    const quietMs = performance.now() - sentMs;
    if (steps.writableNeedDrain || quietMs < (state === 'changed' ? PAUSE_MS : ALIVE_MS)) return;
    sentMs = performance.now();
    if (state !== 'changed') return void steps.write({ type: 'alive' } satisfies LiveStep);
    state = 'sent';
    steps.write({
      type: 'live',
      columns: shown,
      rows: live.rows,
      totalCount: live.totalCount,
    } satisfies LiveStep);
  };
  using _timer = setInterval(send, PAUSE_MS / 2);
  for await (const batch of batches) {
    live.apply(batch);
    if (state !== 'catching up' || batch.length === 0) state = 'changed';
    send();
  }
  throw new Error('The SQL service has ended the subscription.');
}
