/**
 * Node keeps a signal of `AbortSignal.any` for as long as it has listeners. A killed process never removes
 * its listeners, so each finished run would stay in memory, and a long range of seeds would fill the heap.
 */
import { getEventListeners } from 'node:events';

const any = AbortSignal.any.bind(AbortSignal);

/** On disposal, removes the listeners of all such signals that were made in the meantime. */
export function watchCompositeSignals(): Disposable {
  const made: AbortSignal[] = [];
  AbortSignal.any = (sources) => {
    const signal = any(sources);
    made.push(signal);
    return signal;
  };
  return {
    [Symbol.dispose](): void {
      AbortSignal.any = any;
      for (const signal of made)
        for (const listener of getEventListeners(signal, 'abort'))
          signal.removeEventListener('abort', listener as () => void);
    },
  };
}
