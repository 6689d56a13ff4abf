/**
 * How each kind of value gets into each type of column, whatever the format. Each function chooses
 * the way once, and what it returns appends one value exactly or throws a `Misfit`. Pairs that are
 * common have a direct way. All others go through the value's text, so that they agree with JSON.
 */
import { Buffer, isUtf8 } from 'node:buffer';
import type { Builder, BytesBuilder, FixedBuilder } from './builder.ts';
import {
  DAY_SECONDS,
  type Duration,
  durationText,
  parseDuration,
  scanned,
  scanTime,
  type TimeKind,
  timeText,
} from './iso-times.ts';
import { Misfit, outOfRange, quotation, tooFine, tooPrecise, wrongKind } from './misfit.ts';
import {
  appendShifted,
  decimalText,
  floatText,
  numeral,
  scaledInteger,
  scanNumeral,
  scannedDouble,
} from './numerals.ts';

export type AppendBytes = (bytes: Buffer, start: number, end: number) => void;
/** A number is a safe integer. */
export type AppendInteger = (value: number | bigint) => void;
export type AppendDecimal = (bytes: Buffer, start: number, end: number, scale: number) => void;

/** Longer decimals take more than linear time to print. */
const DECIMAL_BYTES_MAX = 512;
const PLAIN_NUMERAL = /^-?(0|[1-9]\d*)(\.\d+)?$/;

export function fromBoolean(target: Builder): (value: boolean) => void {
  if (target.layout === 'fixed' && target.type.kind === 'boolean')
    return (value) => target.appendBoolean(value);
  if (isText(target)) return (value) => target.appendString(String(value));
  return (value) => refuse('a boolean', target, String(value));
}

/** For the number that `scanNumeral` has just found in the bytes. */
export function fromNumeral(target: Builder): AppendBytes {
  if (isText(target)) return (bytes, start, end) => target.appendBytes(bytes, start, end);
  const scale = scaleOf(target);
  if (target.layout === 'fixed' && scale !== undefined) {
    return (bytes, start, end) => {
      if (!appendShifted(target, numeral.digits, numeral.exponent + scale))
        target.appendBigInt(scaledInteger(bytes.toString('latin1', start, end), scale, target));
    };
  }
  if (!isFloat(target))
    return (bytes, start, end) => refuse('a number', target, quotation(bytes, start, end));
  if (target.type.kind === 'double')
    return (bytes, start, end) => target.appendFloat(scannedDouble(bytes, start, end, target));
  return (bytes, start, end) => {
    const value = scannedDouble(bytes, start, end, target);
    const single = Math.fround(value);
    if (!Number.isFinite(single) || (single === 0 && value !== 0))
      throw outOfRange(target.type, String(value));
    const isRounded = (numeral.exponent === 0 || isStrict(target)) && single !== value;
    if (isRounded && Number(floatText(single)) !== value)
      throw tooPrecise(target.type, String(value));
    target.appendFloat(single);
  };
}

export function fromInteger(target: Builder): AppendInteger {
  const scale = scaleOf(target);
  const slowly = viaNumeral(target);
  if (target.layout === 'fixed' && scale === 0) {
    return (value) =>
      typeof value === 'number' ? target.appendInteger(value) : target.appendBigInt(value);
  }
  if (target.layout === 'fixed' && scale !== undefined) {
    return (value) => {
      if (typeof value !== 'number' || !appendShifted(target, value, scale)) slowly(String(value));
    };
  }
  if (!isFloat(target) || target.type.kind === 'float') return (value) => slowly(String(value));
  return (value) => (typeof value === 'number' ? target.appendFloat(value) : slowly(String(value)));
}

export function fromFloat(target: Builder, kind: 'float' | 'double'): (value: number) => void {
  if (isFloat(target)) {
    if (kind === 'float' || target.type.kind === 'double')
      return (value) => target.appendFloat(value);
    return (value) => {
      if (!Object.is(Math.fround(value), value)) throw tooPrecise(target.type, String(value));
      target.appendFloat(value);
    };
  }
  const [finite, other] = [viaNumeral(target), viaText(target, 'a number that is not finite')];
  const textOf = kind === 'float' ? floatText : String;
  return (value) => {
    if (!Number.isFinite(value)) other(String(value));
    else if (Object.is(value, -0)) finite('-0.0');
    // The shortest digits of a large integer end in zeros that it does not have.
    else if (!isText(target) && Number.isInteger(value)) finite(String(BigInt(value)));
    else finite(textOf(value));
  };
}

/** For an unscaled value in two's complement, with the highest byte first. */
export function fromDecimal(target: Builder): AppendDecimal {
  const targetScale = isTime(target) ? undefined : scaleOf(target);
  const slowly = viaNumeral(target);
  return (bytes, start, end, scale) => {
    const size = end - start;
    if (size > DECIMAL_BYTES_MAX) throw new Misfit(`a decimal has over ${DECIMAL_BYTES_MAX} bytes`);
    let digits = size > 0 && (bytes[start] ?? 0) > 0x7f ? -1 : 0;
    for (let at = start; at < end; at++) digits = digits * 256 + (bytes[at] ?? 0);
    // With a margin, since the last step can round a larger number down into the safe ones.
    const isExact = Math.abs(digits) < 2 ** 52;
    const isDirect = isExact && target.layout === 'fixed' && targetScale !== undefined;
    if (isDirect && appendShifted(target, digits, targetScale - scale)) return;
    const unscaled = isExact
      ? digits
      : BigInt.asIntN(8 * size, BigInt(`0x${bytes.toString('hex', start, end)}`));
    slowly(decimalText(unscaled, scale));
  };
}

/** For a count of `1 / perSecond` seconds, or of days for a date. Numeric columns get the count. */
export function fromTimeCount(target: Builder, kind: TimeKind, perSecond: number): AppendInteger {
  if (!isText(target) && !isTime(target) && !isStrict(target)) return fromInteger(target);
  const append = fromTime(target, kind);
  if (kind === 'date') return (days) => append(Number(days) * DAY_SECONDS, 0);
  const factor = kind === 'time' || target.layout !== 'fixed' ? 0 : perSecondOf(target) / perSecond;
  const isDirect = factor >= 1 && isTime(target) && takesTime(target, kind);
  const unit = BigInt(perSecond);
  return (count) => {
    if (isDirect && target.layout === 'fixed') {
      if (typeof count === 'number') target.appendProduct(count, factor, 0);
      else target.appendBigInt(count * BigInt(factor));
      return;
    }
    const rest = typeof count === 'number' ? count % perSecond : Number(count % unit);
    const seconds = typeof count === 'number' ? (count - rest) / perSecond : Number(count / unit);
    if (rest < 0) append(seconds - 1, (rest + perSecond) * (1e9 / perSecond));
    else append(seconds, rest * (1e9 / perSecond));
  };
}

/** `nanos` is not negative. A local time counts as UTC in a column of instants, and the reverse. */
export function fromTime(
  target: Builder,
  kind: TimeKind,
): (seconds: number, nanos: number) => void {
  if (isTime(target)) return (seconds, nanos) => appendTime(target, kind, seconds, nanos);
  const slowly = viaText(target, 'a date or time');
  return (seconds, nanos) => {
    const text = timeText(kind, seconds, nanos);
    if (text === undefined) throw new Misfit('the time is out of range', `${seconds} s`);
    slowly(text);
  };
}

/** For a date or time before or after all others. `undefined` if the column has no such value. */
export function fromInfinity(target: Builder): ((isNegative: boolean) => void) | undefined {
  if (isTime(target) && target.type.kind !== 'time')
    return (isNegative) => target.appendInfinity(isNegative);
  if (!isText(target)) return undefined;
  const append = viaText(target, 'a date or time');
  return (isNegative) => append(isNegative ? '-infinity' : 'infinity');
}

export function fromDuration(target: Builder): (duration: Duration) => void {
  const slowly = viaText(target, 'a duration');
  if (target.layout === 'fixed' && target.type.kind === 'interval')
    return (duration) => appendDuration(target, duration);
  return (duration) => slowly(durationText(duration));
}

export function fromUuid(target: Builder): AppendBytes {
  if (target.type.kind === 'uuid' || target.type.kind === 'blob') return fromBytes(target);
  const slowly = viaText(target, 'a UUID');
  return (bytes, start, end) =>
    slowly(bytes.toString('hex', start, end).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'));
}

export function fromBytes(target: Builder): AppendBytes {
  if (target.layout === 'bytes') {
    if (target.type.kind !== 'json') return fromText(target);
    return (bytes, start, end) => target.appendString(`"${bytes.toString('base64', start, end)}"`);
  }
  return (bytes, start, end) => {
    if (target.layout === 'fixed' && target.type.kind === 'uuid' && end - start === 16)
      target.appendUuid(bytes, start);
    else refuse('bytes', target, bytes.toString('hex', start, Math.min(end, start + 32)));
  };
}

/** For UTF-8 that is not yet checked. `what` names the value in errors. */
export function fromText(target: Builder, what = 'the text'): AppendBytes {
  if (target.layout === 'bytes') {
    if (target.type.kind !== 'json')
      return (bytes, start, end) => target.appendBytes(bytes, start, end);
    return (bytes, start, end) => {
      if (!isUtf8(bytes.subarray(start, end))) throw new Misfit('the text is not valid UTF-8');
      target.appendString(JSON.stringify(bytes.toString('utf8', start, end)));
    };
  }
  const parse = target.layout === 'fixed' ? parserOf(target) : () => false;
  return (bytes, start, end) => {
    if (!parse(bytes, start, end)) refuse(what, target, quotation(bytes, start, end));
  };
}

/** Whether the column takes any value as text. */
export function isText(target: Builder): target is BytesBuilder & { type: { kind: 'json' } } {
  return target.type.kind === 'varchar' || target.type.kind === 'json';
}

/** What it returns says whether the text has the form of the type. */
function parserOf(target: FixedBuilder): (bytes: Buffer, start: number, end: number) => boolean {
  const { kind } = target.type;
  if (kind === 'uuid') return (bytes, start, end) => parseUuid(target, bytes, start, end);
  if (isTime(target)) {
    return (bytes, start, end) => {
      const found = scanTime(bytes, start, end);
      if (found !== undefined) appendTime(target, found, scanned.seconds, scanned.nanos);
      return found !== undefined;
    };
  }
  const appendNumeral = fromNumeral(target);
  return (bytes, start, end) => {
    if (scanNumeral(bytes, start, end) !== end)
      return parseWord(target, bytes.toString('latin1', start, end));
    if (isStrict(target) && !PLAIN_NUMERAL.test(bytes.toString('latin1', start, end))) return false;
    appendNumeral(bytes, start, end);
    return true;
  };
}

function parseWord(target: FixedBuilder, text: string): boolean {
  const { kind } = target.type;
  const duration = kind === 'interval' ? parseDuration(text) : undefined;
  if (duration !== undefined) appendDuration(target, duration);
  else if (kind === 'boolean' && /^(true|false)$/i.test(text))
    target.appendBoolean(text.length === 4);
  else if ((kind === 'float' || kind === 'double') && /^(NaN|-?Infinity)$/.test(text))
    target.appendFloat(Number(text));
  else return false;
  return true;
}

const uuid = new Uint8Array(16);
const hexValues = Int16Array.from({ length: 256 }, (_, byte) => {
  const value = Number.parseInt(String.fromCharCode(byte), 16);
  return Number.isNaN(value) ? -256 : value;
});

function parseUuid(target: FixedBuilder, bytes: Buffer, start: number, end: number): boolean {
  const hasDashes = end - start === 36;
  if (!hasDashes && end - start !== 32) return false;
  for (let index = 0, at = start; index < 16; index++, at += 2) {
    if (hasDashes && index >= 4 && index <= 10 && index % 2 === 0 && bytes[at++] !== 0x2d)
      return false;
    const value = 16 * (hexValues[bytes[at] ?? 0] ?? 0) + (hexValues[bytes[at + 1] ?? 0] ?? 0);
    if (value < 0) return false;
    uuid[index] = value;
  }
  target.appendUuid(uuid, 0);
  return true;
}

const timeNames: Readonly<Record<TimeKind, string>> = {
  time: 'a time of day',
  date: 'a date',
  timestamp: 'a time without an offset',
  timestamptz: 'a time with an offset',
};

function takesTime(target: FixedBuilder, kind: TimeKind): boolean {
  const own = target.type.kind;
  if (!isStrict(target)) return (kind === 'time') === (own === 'time');
  return kind === own || (kind === 'date' && own === 'timestamp');
}

function isStrict({ type }: Builder): boolean {
  return 'isStrict' in type && type.isStrict === true;
}

function appendTime(target: FixedBuilder, kind: TimeKind, seconds: number, nanos: number): void {
  const { type } = target;
  if (!takesTime(target, kind)) refuse(timeNames[kind], target, timeText(kind, seconds, nanos));
  if (type.kind === 'date') {
    if (nanos !== 0 || seconds % DAY_SECONDS !== 0)
      throw tooPrecise(type, timeText(kind, seconds, nanos) ?? '');
    target.appendInteger(seconds / DAY_SECONDS);
  } else if (perSecondOf(target) === 1e9) target.appendProduct(seconds, 1e9, nanos);
  else if (nanos % 1000 === 0) target.appendProduct(seconds, 1e6, nanos / 1000);
  else throw tooFine(type, timeText(kind, seconds, nanos) ?? '');
}

function appendDuration(target: FixedBuilder, duration: Duration): void {
  if (duration.nanos % 1000n !== 0n) throw tooFine(target.type, durationText(duration));
  target.appendInterval(duration.months, duration.days, duration.nanos / 1000n);
}

function viaNumeral(target: Builder): (text: string) => void {
  const append = fromNumeral(target);
  return (text) => {
    const bytes = Buffer.from(text, 'latin1');
    append(bytes, 0, scanNumeral(bytes, 0, bytes.length));
  };
}

function viaText(target: Builder, what: string): (text: string) => void {
  const append = fromText(target, what);
  return (text) => append(Buffer.from(text, 'latin1'), 0, text.length);
}

/** For the types that store an integer: the power of ten that a plain number is multiplied by. */
function scaleOf(target: Builder): number | undefined {
  const { type } = target;
  if (isStrict(target) && isTime(target)) return undefined;
  switch (type.kind) {
    case 'decimal':
      return type.scale;
    case 'tinyint':
    case 'smallint':
    case 'integer':
    case 'bigint':
    case 'ubigint':
    case 'hugeint':
    case 'date':
      return 0;
    // A plain number counts milliseconds, as everywhere in Kafka.
    case 'time':
    case 'timestamp':
    case 'timestamptz':
      return 3;
    case 'timestamp_ns':
    case 'timestamptz_ns':
      return 6;
    default:
      return undefined;
  }
}

function perSecondOf({ type: { kind } }: FixedBuilder): number {
  return kind === 'date' ? 0 : kind === 'timestamp_ns' || kind === 'timestamptz_ns' ? 1e9 : 1e6;
}

function isTime(target: Builder): target is FixedBuilder & { type: { kind: TimeKind } } {
  return target.type.kind === 'date' || target.type.kind.startsWith('time');
}

function isFloat(target: Builder): target is FixedBuilder & { type: { kind: 'float' | 'double' } } {
  return target.type.kind === 'float' || target.type.kind === 'double';
}

function refuse(what: string, { type }: Builder, found: string | undefined): never {
  throw wrongKind(what, type, found);
}
