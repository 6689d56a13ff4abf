/** Keeps what a page shows up to date. */
import { createContext } from 'preact';
import { useContext, useLayoutEffect, useState } from 'preact/hooks';
import { call, events, type Input, messageOf, type Name, type Output } from './api.ts';

export interface Answer<Value> {
  readonly value?: Value | undefined;
  readonly error?: string;
  readonly atMs?: number;
}

const REFRESH_MS = 3000;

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
    const refresh = (): void => {
      if (refreshMs > 0 && !document.hidden) void load();
    };
    const load = async (): Promise<void> => {
      clearTimeout(timer);
      const turn = ++latest;
      const next = await call(name, input).then(
        (value) => ({ value, atMs: Date.now() }),
        (error: unknown) => ({ error: messageOf(error) }),
      );
      if (turn !== latest) return;
      setAnswer(({ value }) => ({ value, ...next }));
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
