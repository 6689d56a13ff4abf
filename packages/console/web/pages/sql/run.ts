/** Runs one statement at a time. */
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Answer, SqlStep } from '../../../src/sql/answer.ts';
import type { LiveAnswer } from '../../../src/sql/live.ts';
import { messageOf, readLines } from '../../state/api.ts';

export type Run =
  | { readonly state: 'idle' }
  | { readonly state: 'running'; readonly progress?: Extract<SqlStep, { type: 'progress' }> }
  | { readonly state: 'failed'; readonly message: string; readonly position?: number | undefined }
  | { readonly state: 'done'; readonly answer: Answer; readonly elapsedMs: number }
  | Subscribed;

export interface Subscribed {
  readonly state: 'subscribed';
  readonly answer: LiveAnswer;
  /** The last few. */
  readonly warnings: readonly string[];
  /** When the rows were last known to be current. */
  readonly heardMs: number;
  /** Without an error, the user has stopped it. */
  readonly ending: { readonly error: string | undefined } | undefined;
}

interface Query {
  readonly statement: string;
  readonly badRecords: 'fail' | 'skip';
}

/** The console sends a sign of life every 5 seconds during a subscription. */
const SILENCE_MS_MAX = 20_000;
const WARNINGS_MAX = 3;
const LOST = 'The connection to the console was lost before the query had ended.';

export function isActive(run: Run): boolean {
  return run.state === 'running' || (run.state === 'subscribed' && run.ending === undefined);
}

export function useRun() {
  const [run, setRun] = useState<Run>({ state: 'idle' });
  const current = useRef<AbortController | undefined>(undefined);
  useEffect(() => () => current.current?.abort(), []);
  const end = (error: string | undefined, position?: number): void => {
    current.current?.abort();
    setRun((last) =>
      last.state === 'subscribed'
        ? { ...last, ending: { error } }
        : { state: 'failed', message: error ?? 'The query was stopped.', position },
    );
  };
  const start = (query: Query): void => {
    current.current?.abort();
    const { signal } = (current.current = new AbortController());
    setRun({ state: 'running' });
    follow(query, signal, { show: setRun, fail: end }).catch((error: unknown) => {
      // A browser has only a general error for a response that breaks off.
      if (!signal.aborted) end(error instanceof TypeError ? LOST : messageOf(error));
    });
  };
  return { run, start, stop: () => end(undefined) };
}

async function follow(
  query: Query,
  signal: AbortSignal,
  { show, fail }: { show: (run: Run) => void; fail: (message: string, position?: number) => void },
): Promise<void> {
  const startMs = performance.now();
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  let answer: LiveAnswer | undefined;
  let warnings: readonly string[] = [];
  let silence: ReturnType<typeof setTimeout> | undefined;
  try {
    for await (const step of readLines<SqlStep>('sql', { ...query, timeZone }, signal)) {
      if (signal.aborted) return;
      if (step.type === 'failure') return fail(step.message, step.position);
      if (step.type === 'answer')
        return show({ state: 'done', answer: step, elapsedMs: performance.now() - startMs });
      if (step.type === 'progress') {
        show({ state: 'running', progress: step });
        continue;
      }
      clearTimeout(silence);
      silence = setTimeout(() => signal.aborted || fail(LOST), SILENCE_MS_MAX);
      if (step.type === 'live') answer = step;
      if (step.type === 'warning') warnings = [...warnings, step.message].slice(-WARNINGS_MAX);
      if (answer !== undefined)
        show({ state: 'subscribed', answer, warnings, heardMs: Date.now(), ending: undefined });
    }
    throw new Error(LOST);
  } finally {
    clearTimeout(silence);
  }
}
