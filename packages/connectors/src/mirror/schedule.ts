/** Says when a repeated job is due: at once, and then after each interval. An endless one means never. */
export function schedule(intervalMs: number): () => boolean {
  let nextMs = intervalMs === Infinity ? Infinity : 0;
  return () => {
    if (performance.now() < nextMs) return false;
    nextMs = performance.now() + intervalMs;
    return true;
  };
}

/** How often to ask. */
export const TICK_MS = 250;
