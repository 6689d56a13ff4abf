/** Protobuf's timestamps have nanoseconds, and Connect's only milliseconds. A sink that can store more finds the rest here. */
import { type Schema, schemas } from '@odradek/connect';

export const preciseTimestamp: Schema = {
  ...schemas.timestamp,
  logicalType: 'google.protobuf.Timestamp',
};

export const preciseTime: Schema = { ...schemas.time, logicalType: 'google.type.TimeOfDay' };

const MILLIS_END = '0000-00-00T00:00:00.000'.length;

/** From RFC 3339 in UTC. */
export function timestampOf(text: string): Date {
  return text.length > MILLIS_END + 1 ? new PreciseDate(text) : new Date(text);
}

/** On the first day of 1970, as Connect has it. */
export function timeOfDayOf(seconds: number, nanos: number): Date {
  const date = new Date(1000 * seconds + Math.floor(nanos / 1e6));
  if (nanos % 1e6 === 0 || Number.isNaN(date.getTime())) return date;
  return new PreciseDate(
    date.toISOString().replace('Z', `${String(nanos % 1e6).padStart(6, '0')}Z`),
  );
}

export function isPrecise({ logicalType }: Schema): boolean {
  return logicalType === preciseTimestamp.logicalType || logicalType === preciseTime.logicalType;
}

export class PreciseDate extends Date {
  /** After its last whole millisecond. */
  readonly #nanos: number;

  constructor(text: string) {
    super(text);
    const digits = text.slice(MILLIS_END, -1);
    this.#nanos = Number(digits.padEnd(6, '0'));
  }

  /** Whether it has digits below this unit, which is at most a millisecond. */
  static isFinerThan(value: unknown, unitNanos: number): boolean {
    return value instanceof PreciseDate && value.#nanos % unitNanos !== 0;
  }

  static nanosOf(date: Date): bigint {
    return BigInt(date.getTime()) * 1_000_000n + BigInt(#nanos in date ? date.#nanos : 0);
  }
}

export function hasNestedTimestamps({ fields = [], items, values }: Schema): boolean {
  return [...fields.map(({ schema }) => schema), items, values].some(
    (inner) => inner && (isPrecise(inner) || hasNestedTimestamps(inner)),
  );
}

/** Whether a timestamp anywhere in the value has more than milliseconds. */
export function hasFinerTime(value: unknown): boolean {
  if (value instanceof Date) return value instanceof PreciseDate;
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return false;
  return (value instanceof Map ? [...value.values()] : Object.values(value)).some(hasFinerTime);
}
