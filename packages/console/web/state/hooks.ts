/** Keeps what a page shows up to date. */
import { createContext } from 'preact';
import { useContext, useLayoutEffect, useState } from 'preact/hooks';
import { call, events, type Input, messageOf, type Name, type Output } from './api.ts';

export interface Answer<Value> {
  readonly value?: Value | undefined;
  readonly error?: string;
  /** Whether the server has not answered for a while. */
  readonly isLate?: boolean;
  /** The age of `value` at the last change of this answer. */
  readonly ageMs?: number;
}

const REFRESH_MS = 3000;
const LATE_MS = 8000;
const LATE_MS_MIN = 500;
/** Someone who only passes through a list causes no measurement. */
const PREPARE_AFTER_MS = 300;
/** Often enough for the server to renew its measurement before that expires. */
const PREPARE_EVERY_MS = 8000;

/** Asks again at intervals while the tab is visible, and after each change. 0 asks only once. */
export function useQuery<N extends Name>(
  name: N,
  input: Input<N>,
  refreshMs = REFRESH_MS,
): Answer<Output<N>> {
  const [answer, setAnswer] = useState<Answer<Output<N>>>({});
  useLayoutEffect(() => {
    let latest = 0;
    let timer = 0;
    let answeredMs = Date.now();
    let measuredMs = Date.now();
    const show = (next: Answer<Output<N>>): void =>
      setAnswer(({ value }) => ({ value, ...next, ageMs: Date.now() - measuredMs }));
    const showLate = (): void => {
      setAnswer((last) => ({ ...last, isLate: true, ageMs: Date.now() - measuredMs }));
      timer = window.setTimeout(showLate, REFRESH_MS);
    };
    const refresh = (): void => {
      if (refreshMs > 0 && !document.hidden) void load();
    };
    const load = async (): Promise<void> => {
      clearTimeout(timer);
      const turn = ++latest;
      // After a time in the background, what is shown is old from the start.
      const waitedMs = Math.max(0, Date.now() - answeredMs - refreshMs);
      timer = window.setTimeout(showLate, Math.max(LATE_MS_MIN, LATE_MS - waitedMs));
      const next = await call(name, input).then(
        (value) => ({ value }),
        (error: unknown) => ({ error: messageOf(error) }),
      );
      if (turn !== latest) return;
      clearTimeout(timer);
      answeredMs = Date.now();
      // An answer from the server's cache tells its age.
      if ('value' in next) measuredMs = answeredMs - (Object(next.value).ageMs ?? 0);
      show(next);
      timer = window.setTimeout(refresh, refreshMs);
    };
    const left = new AbortController();
    events.addEventListener('change', refresh, { signal: left.signal });
    document.addEventListener('visibilitychange', refresh, { signal: left.signal });
    void load();
    return () => {
      latest++;
      clearTimeout(timer);
      left.abort();
    };
  }, [name, JSON.stringify(input)]);
  return answer;
}

/** Has all rows of a long list measured while the user reads it, so that a sort need not wait. */
export function usePreparedSort(
  name: 'prepareTopicSort' | 'prepareGroupSort',
  { value }: Answer<{ readonly page: number; readonly pageCount: number }>,
): void {
  const isLong = (value?.pageCount ?? 1) > 1;
  useLayoutEffect(() => {
    if (!isLong) return undefined;
    let isOpen = true;
    const prepare = async (): Promise<void> => {
      // After a failure the sort measures for itself, and shows the error.
      if (!document.hidden) await call(name, {}).catch(() => undefined);
      if (isOpen) timer = window.setTimeout(() => void prepare(), PREPARE_EVERY_MS);
    };
    let timer = window.setTimeout(() => void prepare(), PREPARE_AFTER_MS);
    return () => {
      isOpen = false;
      clearTimeout(timer);
    };
  }, [name, isLong, value?.page]);
}

export function useEvent<Kind extends Event>(
  target: EventTarget,
  type: string,
  listener: (event: Kind) => void,
): void {
  useLayoutEffect(() => {
    target.addEventListener(type, listener as EventListener);
    return () => target.removeEventListener(type, listener as EventListener);
  });
}

/** Runs what the user asked for, one thing at a time, and keeps its error. */
export function useTask() {
  const [state, setState] = useState<{ isBusy: boolean; error?: string }>({ isBusy: false });
  const run = (task: () => Promise<unknown>): void => {
    if (state.isBusy) return;
    setState({ isBusy: true });
    task().then(
      () => setState({ isBusy: false }),
      (error: unknown) => setState({ isBusy: false, error: messageOf(error) }),
    );
  };
  return { ...state, run };
}

export function announceChange(text: string): void {
  events.dispatchEvent(new CustomEvent('change', { detail: text }));
}

export const SessionContext = createContext<Partial<Output<'session'>>>({});

export function useSession(): Partial<Output<'session'>> {
  return useContext(SessionContext);
}

/** Only decides which buttons are shown. The cluster checks each request. */
export function may(
  resource: { readonly operations?: readonly string[] | undefined },
  operation: string,
): boolean {
  return resource.operations?.includes(operation) ?? true;
}
