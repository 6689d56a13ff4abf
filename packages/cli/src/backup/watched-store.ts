/** Says when a store hangs. Its own timeouts take minutes, and a mount has none. */
import { type ObjectStore, observedStore } from '@odradek/world';
import type { Context } from '../process/context.ts';

const TELL_MS = 10_000;

export function watched(store: ObjectStore, context: Context): ObjectStore {
  let pending = 0;
  let timer: NodeJS.Timeout | undefined;
  const watch = async <Result>(call: Promise<Result>): Promise<Result> => {
    if (pending++ === 0)
      timer = setInterval(
        () => context.printError(`waiting: no response from ${store.url}`),
        TELL_MS,
      );
    try {
      return await call;
    } finally {
      if (--pending === 0) clearInterval(timer);
      else timer?.refresh();
    }
  };
  return observedStore(store, watch);
}
