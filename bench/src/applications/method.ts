/** The figures of the method of the section "applications", which the manual states too. */
import type { StepResult } from './load-program.ts';
import type { ApplicationLoad } from './loads.ts';

/** For a divisor of 1. */
export const SECONDS = {
  firstWarmUp: 40,
  warmUp: 12,
  floorWarmUp: 4,
  quiet: 20,
  fixed: 8,
  sustained: 5,
} as const;
/** Servers that wait for their turn count as quiet below this. */
export const QUIET_CORES = 0.1;
export const P99_MS_MAX = 100;
export const RATE_FACTOR = 1.25;

/** A p99 needs some hundred records. For a divisor of 1. */
const ROUND_RECORDS_MIN = 1200;

export const COUNT_UNITS = [
  ['produces', 'Produce requests'],
  ['consumerFetches', 'fetches of consumers'],
  ['replicationRequests', 'replication requests'],
  ['wakeUps', 'wake-ups'],
  ['systemCalls', 'system calls'],
  ['allocatedBytes', 'allocated bytes'],
] as const;

/** Of a round at the fixed rate, for a divisor of 1. */
export function roundSeconds({ rate }: ApplicationLoad): number {
  return Math.max(SECONDS.fixed, ROUND_RECORDS_MIN / rate);
}

export function isHeld(result: StepResult | undefined): boolean {
  return result !== undefined && result.p99Ms < P99_MS_MAX;
}
