/** The times of a cron expression in a time zone. Spec: crontab(5), with an optional first field for seconds. */
import { Zone } from './zone.ts';

export class CronError extends Error {}

interface Field {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  /** For the values from `min` on. */
  readonly words?: readonly string[];
}

const SECOND_MS = 1000;
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** The longest time between two leap days. */
const GAP_MS_MAX = 8 * 366 * DAY_MS;

const fields: readonly Field[] = [
  { name: 'second', min: 0, max: 59 },
  { name: 'minute', min: 0, max: 59 },
  { name: 'hour', min: 0, max: 23 },
  { name: 'day', min: 1, max: 31 },
  {
    name: 'month',
    min: 1,
    max: 12,
    words: 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' '),
  },
  { name: 'weekday', min: 0, max: 7, words: 'sun mon tue wed thu fri sat'.split(' ') },
];
const aliases: ReadonlyMap<string, string> = new Map([
  ['@hourly', '0 * * * *'],
  ['@daily', '0 0 * * *'],
  ['@weekly', '0 0 * * 0'],
  ['@monthly', '0 0 1 * *'],
  ['@yearly', '0 0 1 1 *'],
]);
/** By names in lower case, of which there are only so many. */
const zones = new Map<string, Zone>();

export class Cron {
  /** In the order of `fields`. */
  readonly #allowed: readonly ReadonlySet<number>[];
  /** If both the day and the weekday are restricted, either is enough. */
  readonly #takesEitherDay: boolean;
  readonly #zone: Zone;

  /** Throws `CronError`. */
  constructor(expression: string, zone = 'UTC') {
    const text = expression.trim().toLowerCase();
    const parts = (aliases.get(text) ?? text).split(/\s+/);
    if (parts.length === 5) parts.unshift('0');
    if (parts.length !== fields.length)
      throw new CronError(
        'it needs five fields, such as "30 9 * * mon-fri", or six with seconds first',
      );
    this.#allowed = fields.map((field, index) => valuesOf(parts[index] ?? '', field));
    this.#takesEitherDay = [parts[3], parts[5]].every((part) => !/^[*?]/.test(part ?? ''));
    this.#zone = zoneNamed(zone);
    if (this.#nextLocal(0) === Infinity) throw new CronError('none of its months has such a day');
  }

  /**
   * The first time after this one. A local time that summer time skips comes an hour later, and one that it repeats
   * counts once. An expression for all hours simply follows the clock.
   */
  after(timeMs: number): number {
    const offsets = this.#offsetsAround(timeMs);
    let best = Infinity;
    for (const offset of offsets) {
      for (let local = timeMs + offset, isFound = false; !isFound;) {
        local = this.#nextLocal(local);
        const { times, isSkipped } = this.#timesOf(local);
        const later = times.filter((time) => time > timeMs);
        best = Math.min(best, ...later);
        // A local time after a skipped one may come before it.
        isFound = later.length > 0 && !isSkipped;
      }
    }
    return best;
  }

  #timesOf(local: number): { times: number[]; isSkipped: boolean } {
    const offsets = this.#offsetsAround(local);
    const candidates = offsets.map((offset) => local - offset);
    const times = candidates.filter(
      (time) => offsets.length === 1 || time + this.#zone.offsetAt(time) === local,
    );
    const isSkipped = times.length === 0;
    if (this.#allowed[2]?.size === 24) return { times, isSkipped };
    return { times: (isSkipped ? candidates : times).slice(0, 1), isSkipped };
  }

  /** The earlier one comes first. */
  #offsetsAround(timeMs: number): number[] {
    return [
      ...new Set([this.#zone.offsetAt(timeMs - DAY_MS), this.#zone.offsetAt(timeMs + DAY_MS)]),
    ];
  }

  /** Local times are counted as if they were in UTC. */
  #nextLocal(after: number): number {
    const [seconds, minutes, hours] = this.#allowed;
    let local = startOfNext(after, SECOND_MS);
    while (local - after < GAP_MS_MAX) {
      const date = new Date(local);
      if (!this.#hasDay(date)) local = startOfNext(local, DAY_MS);
      else if (!hours?.has(date.getUTCHours())) local = startOfNext(local, HOUR_MS);
      else if (!minutes?.has(date.getUTCMinutes())) local = startOfNext(local, 60 * SECOND_MS);
      else if (!seconds?.has(date.getUTCSeconds())) local += SECOND_MS;
      else return local;
    }
    return Infinity;
  }

  #hasDay(date: Date): boolean {
    const [days, months, weekdays] = this.#allowed.slice(3);
    const isDay = days?.has(date.getUTCDate()) === true;
    const isWeekday = [date.getUTCDay(), date.getUTCDay() || 7].some((day) => weekdays?.has(day));
    return (
      months?.has(date.getUTCMonth() + 1) === true &&
      (this.#takesEitherDay ? isDay || isWeekday : isDay && isWeekday)
    );
  }
}

function startOfNext(timeMs: number, unitMs: number): number {
  return (Math.floor(timeMs / unitMs) + 1) * unitMs;
}

function valuesOf(text: string, { name, min, max, words = [] }: Field): Set<number> {
  const numberOf = (word: string): number =>
    /^\d+$/.test(word)
      ? Number(word)
      : words.includes(word)
        ? min + words.indexOf(word)
        : Number.NaN;
  const values = new Set<number>();
  for (const item of text.split(',')) {
    const [, all, from = '', to, step] =
      /^(?:([*?])|(\w+)(?:-(\w+))?)(?:\/([1-9]\d*))?$/.exec(item) ?? [];
    const first = all ? min : numberOf(from);
    const end = to === 'sun' && first > 0 ? '7' : to;
    const last = end === undefined ? (all || step ? max : first) : numberOf(end);
    if (!(min <= first && first <= last && last <= max))
      throw new CronError(
        `its ${name} "${item.slice(0, 20)}" is no value, range or step from ${min} to ${max}`,
      );
    for (let value = first; value <= last; value += Number(step ?? 1)) values.add(value);
  }
  return values;
}

function zoneNamed(name: string): Zone {
  try {
    const zone = zones.get(name.toLowerCase()) ?? new Zone(name);
    zones.set(name.toLowerCase(), zone);
    return zone;
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new CronError(
      `the time zone "${name.slice(0, 50)}" is unknown; use a name such as Europe/Prague`,
    );
  }
}
