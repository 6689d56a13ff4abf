/** Reads the messages that the address asks for. */
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import type { MessageQuery, Progress } from '../../../src/messages/message.ts';
import { messageOf, readMessages } from '../../state/api.ts';
import { numberParameter, parameter } from '../../state/location.ts';

export type Query = Partial<MessageQuery> & { topic: string };
export type Reading = Progress & { isRunning: boolean; hasAnswer?: boolean; error?: string };

const LIVE_COUNT_MAX = 200;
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
    includesUncommitted: parameter('isolation') === 'uncommitted',
    cursor: parameter('cursor') ? Object.fromEntries(cursor) : undefined,
  };
}

export function cursorText(next: Progress['next'] = {}): string {
  return Object.entries(next)
    .map((pair) => pair.join('-'))
    .join('_');
}

export function useReading(query: Query) {
  const [reading, setReading] = useState(begun);
  const [round, setRound] = useState(0);
  const stopping = useMemo(() => new AbortController(), [JSON.stringify(query), round]);
  const end = (outcome = {}): void =>
    setReading((last) => ({ ...last, ...outcome, isRunning: false }));
  useLayoutEffect(() => {
    const { signal } = stopping;
    const read = async (): Promise<void> => {
      for await (const step of readMessages(query, signal)) {
        setReading((last) => ({
          ...step,
          hasAnswer: true,
          isRunning: true,
          messages:
            query.from === 'live'
              ? [...step.messages.toReversed(), ...last.messages].slice(0, LIVE_COUNT_MAX)
              : step.messages,
        }));
      }
    };
    setReading(begun);
    read().then(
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
