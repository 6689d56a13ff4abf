/** A value of a column with its meaning, from which each format makes its own form. */
import { isDeepStrictEqual } from 'node:util';
import { parseJsonExactly } from '@odradek/schemas';
import type { Builder, FixedBuilder } from '../columns/builder.ts';
import {
  DAY_SECONDS,
  type Duration,
  durationText,
  type TimeKind,
  timeText,
} from '../columns/iso-times.ts';
import { Misfit } from '../columns/misfit.ts';
import { decimalText, floatText } from '../columns/numerals.ts';
import { FieldMatcher, foldCase, type Hints } from '../formats/hints.ts';
import type { SqlType } from '../model/types.ts';

export type Datum =
  | { readonly kind: 'boolean'; readonly value: boolean }
  /** A number has all its digits, or is `NaN` or an `Infinity`. */
  | { readonly kind: 'number' | 'text' | 'json'; readonly text: string }
  | { readonly kind: 'bytes'; readonly bytes: Buffer }
  /** Since 1970, or since midnight. */
  | { readonly kind: 'time'; readonly of: TimeKind; readonly nanos: bigint }
  | ({ readonly kind: 'duration' } & Duration)
  | { readonly kind: 'list'; readonly items: readonly (Datum | null)[] }
  | { readonly kind: 'map' | 'struct'; readonly entries: readonly Entry[] };

export type Entry = readonly [name: string, value: Datum | null];

const SECOND_NANOS = 1_000_000_000n;
const DAY_NANOS = BigInt(DAY_SECONDS) * SECOND_NANOS;

type ReadDatum = (row: number) => Datum | null;

/** The builder may have text where `type` has JSON. Fields get the names that they have in records. */
export function datumReader(builder: Builder, type: SqlType, hints?: Hints): ReadDatum {
  const read = presentReader(builder, type, hints);
  return (row) => (builder.isNullAt(row) ? null : read(row));
}

/** The path to the first value that differs. */
export function differenceOf(one: Datum | null, other: Datum | null): string[] | undefined {
  if (one !== null && other !== null && 'entries' in one && 'entries' in other) {
    const others = new Map(other.entries);
    for (const [name, value] of one.entries) {
      const path = differenceOf(value, others.get(name) ?? null);
      if (path !== undefined) return [name, ...path];
    }
    return one.entries.length === other.entries.length ? undefined : [];
  }
  if (one?.kind === 'list' && other?.kind === 'list') {
    const paths = one.items.map((item, index) => differenceOf(item, other.items[index] ?? null));
    return one.items.length === other.items.length ? paths.find(Boolean) : [];
  }
  const [own, others] = [comparable(one), comparable(other)];
  const isSame = one?.kind === other?.kind && (own === others || isDeepStrictEqual(own, others));
  return isSame ? undefined : [];
}

/** As plain JSON has it, for `stringifyExactly`. */
export function jsonOf(datum: Datum | null): unknown {
  if (datum === null) return null;
  switch (datum.kind) {
    case 'boolean':
      return datum.value;
    case 'number':
      return numberOf(datum.text);
    case 'json':
      return parseJsonExactly(datum.text);
    case 'list':
      return datum.items.map(jsonOf);
    case 'map':
    case 'struct':
      return objectOf(datum.entries, (name, value) => [name, jsonOf(value)]);
    default:
      return textOf(datum);
  }
}

/** For a field that has text, whatever type its column is declared with. */
export function textOf(datum: Datum): string {
  switch (datum.kind) {
    case 'number':
    case 'text':
    case 'json':
      return datum.text;
    case 'bytes':
      return datum.bytes.toString('base64');
    case 'time': {
      const { seconds, nanos } = secondsOf(datum.nanos);
      const text = timeText(datum.of, seconds, nanos);
      if (text === undefined) throw new Misfit('the time is out of range');
      return text;
    }
    case 'duration':
      return durationText(datum);
    default:
      return JSON.stringify(jsonOf(datum));
  }
}

/** For a field that has a number. As when it is read, a time counts milliseconds, and a date days. */
export function asNumber(datum: Datum): unknown {
  if (datum.kind === 'time') return countOf(datum, datum.of === 'date' ? DAY_NANOS : 1_000_000n);
  return datum.kind === 'text' ? numberOf(datum.text) : jsonOf(datum);
}

/** What is no time passes as a number, for a column that is declared as the count. */
export function countOf(datum: Datum, unitNanos: bigint): unknown {
  if (datum.kind !== 'time' && datum.kind !== 'duration') return asNumber(datum);
  const nanos = datum.kind === 'time' ? datum.nanos : nanosOf(datum);
  if (nanos % unitNanos === 0n) return numberOf(String(nanos / unitNanos));
  throw Misfit.ofPrecision(
    'the topic has a coarser unit for it, so it would have to be rounded',
    textOf(datum),
  );
}

export function nanosOf({ months, days, nanos }: Duration): bigint {
  if (months !== 0) throw new Misfit('the topic has a fixed length for it, which months lack');
  return BigInt(days) * DAY_NANOS + nanos;
}

/** `nanos` is never negative. */
export function secondsOf(count: bigint): { seconds: number; nanos: number } {
  const nanos = ((count % SECOND_NANOS) + SECOND_NANOS) % SECOND_NANOS;
  return { seconds: Number((count - nanos) / SECOND_NANOS), nanos: Number(nanos) };
}

/** The digits of a decimal in two's complement, with the highest byte first. By default it keeps its scale. */
export function unscaledOf(datum: Datum, wanted?: number): { bytes: Buffer; scale: number } {
  const text = textOf(datum);
  const [, whole, fraction = ''] = /^(-?\d+)(?:\.(\d+))?$/.exec(text) ?? [];
  const scale = wanted ?? fraction.length;
  if (whole === undefined || scale < 0 || /[1-9]/.test(fraction.slice(scale)))
    throw new Misfit(`the value is no decimal with ${scale} places`, text);
  const value = BigInt(whole + fraction.slice(0, scale).padEnd(scale, '0'));
  const size = ((value < 0n ? ~value : value).toString(2).length >> 3) + 1;
  const digits = BigInt.asUintN(8 * size, value).toString(16);
  return { bytes: Buffer.from(digits.padStart(2 * size, '0'), 'hex'), scale };
}

/** `convert` leaves an entry out by returning nothing. Its misfits get the entry's name. */
export function objectOf(
  entries: readonly Entry[],
  convert: (name: string, value: Datum | null) => readonly [string, unknown] | undefined,
): Record<string, unknown> {
  const converted = entries.map(([name, value]) => {
    try {
      return convert(name, value);
    } catch (error) {
      throw Misfit.within(name, error);
    }
  });
  return Object.fromEntries(converted.filter((entry) => entry !== undefined));
}

/** The exact name comes before one in another case. */
export function fieldNamed<Field>(
  fields: readonly Field[],
  nameOf: (field: Field) => string,
  name: string,
): Field | undefined {
  return (
    fields.find((field) => nameOf(field) === name) ??
    fields.find((field) => foldCase(nameOf(field)) === foldCase(name))
  );
}

/** For a column of which the schema that is written has no field, such as one that was removed. */
export function withoutField(value: Datum | null): undefined {
  if (value !== null) throw new Misfit('the schema that is written has no such field');
}

function numberOf(text: string): unknown {
  const value = Number(text);
  if (Number.isFinite(value) && String(value) === text) return value;
  return /^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/i.test(text) ? parseJsonExactly(text) : text;
}

function comparable(datum: Datum | null): unknown {
  if (datum?.kind === 'json') return JSON.parse(datum.text);
  if (datum?.kind === 'duration') return [datum.months, nanosOf({ ...datum, months: 0 })];
  if (datum?.kind === 'time') return datum.nanos;
  return datum !== null && 'text' in datum ? datum.text : datum;
}

function presentReader(builder: Builder, type: SqlType, hints?: Hints): (row: number) => Datum {
  switch (builder.layout) {
    case 'fixed':
      return (row) => fixedAt(builder, row);
    case 'bytes':
      if (type.kind === 'blob')
        return (row) => ({
          kind: 'bytes',
          bytes: Buffer.from(builder.textAt(row, 'latin1'), 'latin1'),
        });
      return (row) => ({ kind: type.kind === 'json' ? 'json' : 'text', text: builder.textAt(row) });
    case 'struct': {
      const types = type.kind === 'struct' ? type.fields : [];
      const matcher = new FieldMatcher(builder, hints);
      const fields = builder.children.map((child, index) => {
        const [hint, field] = [matcher.hints[index], types[index]];
        const read = datumReader(child, field?.type ?? child.type, hint?.inner);
        return { name: hint?.names[0] ?? field?.name ?? '', read };
      });
      return (row) => ({
        kind: 'struct',
        entries: fields.map(({ name, read }) => [name, read(row)]),
      });
    }
    case 'list': {
      const rowsOf = (row: number) => {
        const start = builder.endOf(row);
        return Array.from({ length: builder.endOf(row + 1) - start }, (_, index) => start + index);
      };
      const { entries, items } = builder;
      if (entries === undefined || type.kind !== 'map') {
        const read = datumReader(items, type.kind === 'list' ? type.items : items.type, hints);
        return (row) => ({ kind: 'list', items: rowsOf(row).map(read) });
      }
      const readKey = presentReader(entries.keys, type.keys);
      const read = datumReader(entries.values, type.values, hints);
      return (row) => ({
        kind: 'map',
        entries: rowsOf(row).map((at) => [textOf(readKey(at)), read(at)]),
      });
    }
  }
}

function fixedAt(builder: FixedBuilder, row: number): Datum {
  const { type } = builder;
  const time = (of: TimeKind, unitNanos: bigint): Datum => ({
    kind: 'time',
    of,
    nanos: BigInt(builder.integerAt(row)) * unitNanos,
  });
  switch (type.kind) {
    case 'boolean':
      return { kind: 'boolean', value: builder.integerAt(row) !== 0 };
    case 'float':
    case 'double': {
      const value = builder.floatAt(row);
      if (Object.is(value, -0)) return { kind: 'number', text: '-0.0' };
      const text = type.kind === 'float' ? floatText(value) : String(value);
      // With a point, so that the records still say that the field is no integer.
      return { kind: 'number', text: /^-?\d+$/.test(text) ? `${text}.0` : text };
    }
    case 'uuid':
      return { kind: 'text', text: builder.uuidAt(row) };
    case 'interval': {
      const [months, days, micros] = builder.intervalAt(row);
      return { kind: 'duration', months, days, nanos: micros * 1000n };
    }
    case 'date':
      return time('date', DAY_NANOS);
    case 'time':
    case 'timestamp':
    case 'timestamptz':
      return time(type.kind, 1000n);
    case 'timestamp_ns':
      return time('timestamp', 1n);
    case 'timestamptz_ns':
      return time('timestamptz', 1n);
    default: {
      const scale = type.kind === 'decimal' ? type.scale : 0;
      return { kind: 'number', text: decimalText(builder.integerAt(row), scale) };
    }
  }
}
