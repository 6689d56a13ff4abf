/** Reads the messages that the address asks for. */
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import type { MessageQuery, Progress } from '../../../src/messages/message.ts';
import { messageOf, readMessages } from '../../state/api.ts';
import { numberParameter, parameter } from '../../state/location.ts';

export type Query = Partial<MessageQuery> & { topic: string };
export type Reading = Progress & {
  isRunning: boolean;
  hasAnswer?: boolean;
  error?: string | undefined;
};

const LIVE_COUNT_MAX = 200;
const POLL_MS = 1000;
const RETRY_MS = 5000;
const begun: Reading = { messages: [], scannedCount: 0, totalCount: 0, isRunning: true };

/** The server validates it. */
export function currentQuery(topic: string): Query {
  const given = ['from', 'text', 'expression', 'keyFormat', 'valueFormat'].filter(parameter);
  const cursor = parameter('cursor')
    .split('_')
    .map((pair) => pair.split('-').map(Number));
  return {
    ...Object.fromEntries(given.map((name) => [name, parameter(name)])),
    topic,
    partition: numberParameter('partition'),
    at: numberParameter('at') ?? 0,
    until: numberParameter('until'),
    includesUncommitted: parameter('isolation') === 'uncommitted',
    cursor: parameter('cursor') ? Object.fromEntries(cursor) : undefined,
  };
}

export function cursorText(next: Progress['next'] = {}): string {
  return Object.entries(next)
    .map((pair) => pair.join('-'))
    .join('_');
}

/** Reads again when `topicId` changes, since the topic was then recreated. */
export function useReading(query: Query, topicId?: string) {
  const [reading, setReading] = useState(begun);
  const [round, setRound] = useState(0);
  const stopping = useMemo(() => new AbortController(), [JSON.stringify(query), topicId, round]);
  const end = (outcome = {}): void =>
    setReading((last) => ({ ...last, ...outcome, isRunning: false }));
  useLayoutEffect(() => {
    const { signal } = stopping;
    const read = async (): Promise<void> => {
      for await (const step of readMessages(query, signal))
        setReading({ ...step, hasAnswer: true, isRunning: true });
    };
    setReading(begun);
    (query.from === 'live' ? follow(query, signal, setReading) : read()).then(
      () => signal.aborted || end(),
      (error: unknown) => signal.aborted || end({ error: messageOf(error) }),
    );
    return () => stopping.abort();
  }, [stopping]);
  const stop = (): void => {
    stopping.abort();
    end();
  };
  return { ...reading, stop, restart: () => setRound(round + 1) };
}

/** Polls, because a browser has only six connections to a host for all its tabs. */
async function follow(
  query: Query,
  signal: AbortSignal,
  update: (change: (last: Reading) => Reading) => void,
): Promise<void> {
  let cursor: Progress['next'];
  while (!signal.aborted) {
    let pauseMs = POLL_MS;
    try {
      for await (const step of readMessages({ ...query, cursor: cursor ?? {} }, signal)) {
        cursor = step.next;
        update((last) => ({
          ...begun,
          hasAnswer: true,
          messages: [...step.messages.toReversed(), ...last.messages].slice(0, LIVE_COUNT_MAX),
          scannedCount: last.scannedCount + step.scannedCount,
          warning: step.warning ?? last.warning,
          delay: step.delay,
        }));
      }
    } catch (error) {
      if (cursor === undefined || signal.aborted) throw error;
      update((last) => ({ ...last, error: `${messageOf(error)} Live keeps trying.` }));
      pauseMs = RETRY_MS;
    }
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}
