/** The figures of the method of the section "applications", which the manual states too. */
import type { StepResult } from './load-program.ts';

/** For a divisor of 1. */
export const SECONDS = { firstWarmUp: 40, warmUp: 12, fixed: 8, sustained: 5 } as const;
export const P99_MS_MAX = 100;
export const RATE_FACTOR = 1.25;

export function isHeld(result: StepResult | undefined): boolean {
  return result !== undefined && result.p99Ms < P99_MS_MAX;
}
