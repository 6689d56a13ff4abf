/** Runs one statement at a time. */
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Answer, SqlStep } from '../../../src/sql/answer.ts';
import { messageOf, readLines } from '../../state/api.ts';

export type Run =
  | { readonly state: 'idle' }
  | { readonly state: 'running'; readonly progress?: Extract<SqlStep, { type: 'progress' }> }
  | { readonly state: 'failed'; readonly message: string; readonly position?: number | undefined }
  | { readonly state: 'done'; readonly answer: Answer; readonly elapsedMs: number };

interface Query {
  readonly statement: string;
  readonly badRecords: 'fail' | 'skip';
}

export function useRun() {
  const [run, setRun] = useState<Run>({ state: 'idle' });
  const current = useRef<AbortController | undefined>(undefined);
  useEffect(() => () => current.current?.abort(), []);
  const start = (query: Query): void => {
    current.current?.abort();
    const { signal } = (current.current = new AbortController());
    setRun({ state: 'running' });
    outcomeOf(query, signal, setRun).then(
      (outcome) => signal.aborted || setRun(outcome),
      (error: unknown) => signal.aborted || setRun({ state: 'failed', message: messageOf(error) }),
    );
  };
  const stop = (): void => {
    current.current?.abort();
    setRun({ state: 'failed', message: 'The query was stopped.' });
  };
  return { run, start, stop };
}

async function outcomeOf(
  query: Query,
  signal: AbortSignal,
  show: (run: Run) => void,
): Promise<Run> {
  const startMs = performance.now();
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  for await (const step of readLines<SqlStep>('sql', { ...query, timeZone }, signal)) {
    if (step.type === 'answer')
      return { state: 'done', answer: step, elapsedMs: performance.now() - startMs };
    if (step.type === 'failure') return { state: 'failed', ...step };
    if (!signal.aborted) show({ state: 'running', progress: step });
  }
  throw new Error('The console stopped answering before the query had ended.');
}
