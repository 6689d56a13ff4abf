/** A length of time in several units. A `Temporal.Duration` of days or less has this shape. */
export interface Duration {
  readonly days?: number;
  readonly hours?: number;
  readonly minutes?: number;
  readonly seconds?: number;
  readonly milliseconds?: number;
}

export function millisecondsOf(duration: Duration): number {
  const { days = 0, hours = 0, minutes = 0, seconds = 0, milliseconds = 0 } = duration;
  return Math.round((((days * 24 + hours) * 60 + minutes) * 60 + seconds) * 1_000 + milliseconds);
}
