/** Converts between instants and the local times of `db.timezone`. */
import { ConfigError, setting } from '@odradek/connect';
import { offsetsIn } from '@odradek/world/text/time-zone';
import { DAY_MS } from '../sql/time.ts';

/** `Intl` fails beyond the range of `Date`, which stands for infinity. */
const MS_MAX = 8e15;

export class TimeZone {
  readonly #offsets: ReturnType<typeof offsetsIn>;

  constructor(timeZone: string) {
    if (timeZone === 'UTC') return;
    this.#offsets = offsetsIn(timeZone);
    if (this.#offsets === undefined)
      throw new ConfigError('must be a time zone, such as Asia/Tokyo or +09:00');
  }

  get isUtc(): boolean {
    return this.#offsets === undefined;
  }

  /** What the local time is ahead of UTC at that instant. */
  offsetMsAt(instantMs: number): number {
    return Math.abs(instantMs) > MS_MAX ? 0 : (this.#offsets?.(instantMs) ?? 0);
  }

  /** Whether the clocks have just gone back, so that an earlier instant had the same local time. */
  isRepeatedAt(instantMs: number): boolean {
    const shiftMs = this.offsetMsAt(instantMs - DAY_MS) - this.offsetMsAt(instantMs);
    return shiftMs > 0 && this.offsetMsAt(instantMs - shiftMs) !== this.offsetMsAt(instantMs);
  }

  /** Of a local time that occurs twice, the earlier instant. */
  instantOf(localMs: number): number {
    const [before, after] = [this.offsetMsAt(localMs - DAY_MS), this.offsetMsAt(localMs + DAY_MS)];
    const isAfter =
      this.offsetMsAt(localMs - before) !== before && this.offsetMsAt(localMs - after) === after;
    return localMs - (isAfter ? after : before);
  }
}

export const timeZoneSetting = setting.parsed((text) => new TimeZone(text))(
  'The time zone of the values in columns that store no time zone, such as `Asia/Tokyo`.',
  'UTC',
);
