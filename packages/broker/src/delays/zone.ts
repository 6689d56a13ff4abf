/** The offsets of a time zone from UTC. */

/** Zones change their offsets only at multiples of this. */
const STEP_MS = 15 * 60_000;
const REMEMBERED_MAX = 1000;

export class Zone {
  readonly #format: Intl.DateTimeFormat;
  /** Asking the format takes far longer. */
  readonly #offsets = new Map<number, number>();

  /** Throws a `RangeError` for an unknown name. */
  constructor(timeZone: string) {
    this.#format = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
  }

  offsetAt(timeMs: number): number {
    const step = Math.floor(timeMs / STEP_MS);
    const known = this.#offsets.get(step);
    if (known !== undefined) return known;
    const [, sign, hours = 0, minutes = 0] =
      /([+-])(\d\d):(\d\d)/.exec(this.#format.format(timeMs)) ?? [];
    const offset = (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
    if (this.#offsets.size >= REMEMBERED_MAX) this.#offsets.clear();
    this.#offsets.set(step, offset);
    return offset;
  }
}
