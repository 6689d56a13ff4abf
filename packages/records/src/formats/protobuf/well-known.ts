/** The messages that stand for a single value, such as a timestamp or a decimal. */
import type { DescMessage } from '@bufbuild/protobuf';
import type { Builder } from '../../columns/builder.ts';
import { fromDecimal, fromDuration, fromTime } from '../../columns/conversions.ts';
import { DAY_SECONDS, daysOf } from '../../columns/iso-times.ts';
import { Misfit } from '../../columns/misfit.ts';
import type { Cursor } from '../cursor.ts';
import type { Scalar } from '../draft.ts';
import { type Read, readTag, SIZED, skipField, VARINT } from './scalars.ts';

interface WellKnown {
  readonly type: Scalar;
  /** What it returns reads up to the cursor's end. */
  reader(target: Builder): Read;
}

export const CONFLUENT_DECIMAL = 'confluent.type.Decimal';

export const wellKnown: ReadonlyMap<string, WellKnown> = new Map<string, WellKnown>([
  ['google.protobuf.Timestamp', { type: { kind: 'timestamptz' }, reader: timestampReader }],
  ['google.protobuf.Duration', { type: { kind: 'interval' }, reader: durationReader }],
  ['google.type.Date', { type: { kind: 'date' }, reader: dateReader }],
  ['google.type.TimeOfDay', { type: { kind: 'time' }, reader: timeReader }],
  // Unless the field's options have a scale.
  [
    CONFLUENT_DECIMAL,
    { type: { kind: 'decimal', precision: 38, scale: 9 }, reader: decimalReader },
  ],
]);

/** Whether the message only wraps its field `value`. */
export function isWrapper({ typeName }: DescMessage): boolean {
  return /^google\.(protobuf\.(Double|Float|U?Int(32|64)|Bool|String|Bytes)Value|type\.Decimal)$/.test(
    typeName,
  );
}

/** Whether the message's fields say less than its JSON. */
export function isDynamic({ typeName }: DescMessage): boolean {
  return /^google\.protobuf\.(Struct|Value|ListValue|Any|FieldMask)$/.test(typeName);
}

/** The integers of the last message by field number, and where the bytes of its field 1 are. */
const numbers = new Float64Array(5);
const content = { start: 0, end: 0 };

function readParts(cursor: Cursor, firstWireType: number): void {
  for (let index = 0; index < numbers.length; index++) numbers[index] = 0;
  content.start = 0;
  content.end = 0;
  while (cursor.at < cursor.end) {
    const tag = readTag(cursor);
    const number = tag >>> 3;
    if (number >= numbers.length) skipField(cursor, tag);
    else if ((tag & 7) !== (number === 1 ? firstWireType : VARINT))
      throw cursor.malformed('a field has the wrong wire type');
    else if ((tag & 7) === SIZED) {
      content.start = cursor.take(cursor.uint32());
      content.end = cursor.at;
    } else {
      const value = cursor.int64();
      if (typeof value === 'bigint') throw new Misfit('the value is out of range', String(value));
      numbers[number] = value;
    }
  }
}

function part(number: number): number {
  return numbers[number] ?? 0;
}

function partUpTo(number: number, max: number): number {
  const value = part(number);
  if (value < 0 || value > max) throw new Misfit('a part of a time is out of range', String(value));
  return value;
}

function timestampReader(target: Builder): Read {
  const append = fromTime(target, 'timestamptz');
  return (cursor) => {
    readParts(cursor, VARINT);
    append(part(1), partUpTo(2, 999_999_999));
  };
}

function durationReader(target: Builder): Read {
  const append = fromDuration(target);
  return (cursor) => {
    readParts(cursor, VARINT);
    append({ months: 0, days: 0, nanos: BigInt(part(1)) * 1_000_000_000n + BigInt(part(2)) });
  };
}

function dateReader(target: Builder): Read {
  const append = fromTime(target, 'date');
  return (cursor) => {
    readParts(cursor, VARINT);
    const days = daysOf(partUpTo(1, 9999), part(2), part(3));
    if (part(1) === 0 || Number.isNaN(days))
      throw new Misfit('the date is partial or does not exist', numbers.subarray(1, 4).join('-'));
    append(days * DAY_SECONDS, 0);
  };
}

function timeReader(target: Builder): Read {
  const append = fromTime(target, 'time');
  return (cursor) => {
    readParts(cursor, VARINT);
    const seconds = 3600 * partUpTo(1, 24) + 60 * partUpTo(2, 59) + partUpTo(3, 59);
    append(seconds, partUpTo(4, 999_999_999));
  };
}

function decimalReader(target: Builder): Read {
  const append = fromDecimal(target);
  return (cursor) => {
    readParts(cursor, SIZED);
    append(cursor.bytes, content.start, content.end, part(3) | 0);
  };
}
