/** How long to wait before another attempt, and how a clock waits. Spec: KIP-580. */
import type { AbortSignalLike, Clock } from './clock.ts';

/** Keeps the factor finite: a first pause of 0 times infinity would be NaN. */
const DOUBLINGS_MAX = 40;

/** Exponential back-off: `firstMs` for retry 0, then twice as long for each, up to `longestMs`. */
export function exponentialMs(retry: number, firstMs: number, longestMs: number): number {
  return Math.min(firstMs * 2 ** Math.min(retry, DOUBLINGS_MAX), longestMs);
}

/** Longer or shorter by a random `fraction` from 0 to 1, so that clients do not retry together. */
export function withJitter(delayMs: number, fraction: number, spread = 0.2): number {
  return delayMs * (1 + spread * (2 * fraction - 1));
}

/** Resolves with true after the delay, or with false as soon as the signal is aborted. */
export function pauseOn(
  clock: Pick<Clock, 'sleep'>,
  delayMs: number,
  signal: AbortSignalLike,
): Promise<boolean> {
  return clock
    .sleep(delayMs, signal)
    .then(() => true)
    .catch(() => false);
}

/** For implementations of `Clock`. */
export function sleepOn(
  clock: Pick<Clock, 'after'>,
  delayMs: number,
  signal: AbortSignalLike | undefined,
): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted === true) return reject(signal.reason);
    const onAbort = (): void => {
      timer.cancel();
      reject(signal?.reason);
    };
    const timer = clock.after(delayMs, () => {
      signal?.removeEventListener('abort', onAbort);
      resolve();
    });
    signal?.addEventListener('abort', onAbort, { once: true });
  });
}
