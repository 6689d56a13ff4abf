/** Converts between instants and the clocks of a time zone, as ICU does in DuckDB. */
import type { Int } from '../../values/value.ts';
import { refusal, unsupported } from '../errors.ts';
import { add, divideDown, subtract } from '../integers.ts';
import { DAY_US, SECOND_US } from './calendar.ts';

/** The offsets of one day in UTC. No zone changes its offset twice in a day. */
interface Day {
  readonly before: number;
  readonly after: number;
  readonly changeSeconds: number;
}

const DAY_SECONDS = 86_400;
const DAYS_MAX = 4096;
const ZONES_MAX = 1024;
/** The range of `Date`. */
const DAY_MAX = 99_999_999;

const zones = new Map<string, Zone>();

export function zoneOf(name: string): Zone {
  let zone = zones.get(name);
  if (zone === undefined) {
    if (zones.size === ZONES_MAX) zones.clear();
    zone = new Zone(name);
    zones.set(name, zone);
  }
  return zone;
}

export class Zone {
  /** `undefined` for UTC, which then does not load the data of `Intl`. */
  readonly #format: Intl.DateTimeFormat | undefined;
  /** `Intl` takes microseconds for each answer. */
  readonly #days = new Map<number, Day>();

  constructor(name: string) {
    this.#format = /^(etc\/)?(utc|gmt)$/i.test(name) ? undefined : formatOf(name);
  }

  /** In microseconds. */
  offsetAt(instant: Int): number {
    if (this.#format === undefined) return 0;
    const seconds = Number(divideDown(instant, SECOND_US));
    const index = Math.floor(seconds / DAY_SECONDS);
    const day = this.#days.get(index) ?? this.#load(index);
    return seconds < day.changeSeconds ? day.before : day.after;
  }

  toLocal(instant: Int): Int {
    return add(instant, this.offsetAt(instant));
  }

  /** A time that is repeated means the later one. One that is skipped has the offset from before. */
  toInstant(local: Int): Int {
    if (this.#format === undefined) return local;
    const after = this.offsetAt(add(local, DAY_US));
    const instant = subtract(local, after);
    if (this.offsetAt(instant) === after) return instant;
    return subtract(local, this.offsetAt(subtract(local, DAY_US)));
  }

  #load(index: number): Day {
    if (Math.abs(index) >= DAY_MAX) unsupported('a local time beyond the year 270,000');
    let [low, high] = [index * DAY_SECONDS, (index + 1) * DAY_SECONDS];
    const [before, after] = [this.#ask(low), this.#ask(high)];
    while (before !== after && high - low > 1) {
      const middle = Math.floor((low + high) / 2);
      if (this.#ask(middle) === before) low = middle;
      else high = middle;
    }
    const day = { before, after, changeSeconds: high };
    if (this.#days.size === DAYS_MAX) this.#days.clear();
    this.#days.set(index, day);
    return day;
  }

  #ask(seconds: number): number {
    const text = this.#format?.format(1000 * seconds) ?? '';
    const [, sign, hours = 0, minutes = 0, rest = 0] =
      /GMT([+-])(\d+):(\d+)(?::(\d+))?/.exec(text) ?? [];
    const offset = (3600 * Number(hours) + 60 * Number(minutes) + Number(rest)) * SECOND_US;
    return sign === '-' ? 0 - offset : offset;
  }
}

function formatOf(timeZone: string): Intl.DateTimeFormat {
  const unknown = () => refusal(`The time zone ${timeZone}`, 'Use a name such as Europe/Prague.');
  // `Intl` also takes offsets, which DuckDB reads differently or not at all.
  if (!/^[a-z]/i.test(timeZone)) throw unknown();
  try {
    return new Intl.DateTimeFormat('en-US', {
      timeZone,
      timeZoneName: 'longOffset',
      hour: 'numeric',
    });
  } catch {
    throw unknown();
  }
}
