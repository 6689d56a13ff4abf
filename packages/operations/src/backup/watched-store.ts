/** Says when a store hangs. Its own timeouts take minutes, and a mount has none. */
import { type ObjectStore, observedStore, type Timer } from '@odradek/world';
import type { Context } from '../context/context.ts';

const TELL_MS = 10_000;

export function watched(store: ObjectStore, { world, onEvent }: Context): ObjectStore {
  let pending = 0;
  let timer: Timer | undefined;
  const restart = (): void => {
    timer?.cancel();
    if (pending === 0) return;
    timer = world.clock.after(TELL_MS, () => {
      onEvent({ type: 'waiting', reason: `no response from ${store.url}` });
      restart();
    });
  };
  return observedStore(store, (call) => {
    if (pending++ === 0) restart();
    return call.finally(() => {
      pending--;
      restart();
    });
  });
}
