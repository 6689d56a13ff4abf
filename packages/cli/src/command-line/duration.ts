/** Options that take a length of time. */
import { UsageMistake } from '../process/failure.ts';

const unitMs: Readonly<Record<string, number>> = {
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

/** Converts `90s`, `30m`, `12h` or `7d` to milliseconds. Throws a `UsageMistake`. */
export function durationMs(name: string, text: string): number {
  const [, count, unit = ''] = /^(\d{1,9})([smhd])$/.exec(text) ?? [];
  const ms = Number(count) * (unitMs[unit] ?? Number.NaN);
  if (!Number.isSafeInteger(ms))
    throw new UsageMistake(`--${name} ${text}: must be a duration such as 90s, 12h or 7d`);
  return ms;
}
