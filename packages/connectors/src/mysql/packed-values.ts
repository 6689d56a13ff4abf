/** MySQL's binary numbers and times, as the text that a query would give. */
import { ByteReader } from '../capture/byte-reader.ts';

export function integerText(
  reader: ByteReader,
  size: number,
  { isUnsigned }: { readonly isUnsigned: boolean },
): string {
  const { buffer } = reader;
  const at = reader.skip(size);
  if (size === 8)
    return String(isUnsigned ? buffer.readBigUInt64LE(at) : buffer.readBigInt64LE(at));
  return String(isUnsigned ? buffer.readUIntLE(at, size) : buffer.readIntLE(at, size));
}

/** Groups of nine digits from the point outwards. A negative number has all bits inverted. */
export function decimalText(reader: ByteReader, precision: number, scale: number): string {
  const groupsOf = (digits: number) =>
    [...Array.from({ length: digits / 9 }, () => 9), digits % 9].filter(Boolean);
  const sizeOf = (digits: number): number => Math.min(4, (digits + 1) >> 1);
  const groups = [...groupsOf(precision - scale).reverse(), ...groupsOf(scale)];
  const stored = reader.bytes(groups.reduce((sum, digits) => sum + sizeOf(digits), 0));
  const isNegative = stored.readUInt8() < 0x80;
  const plain = new ByteReader(
    Buffer.from(
      stored.map((byte, index) => byte ^ (isNegative ? 0xff : 0) ^ (index === 0 ? 0x80 : 0)),
    ),
  );
  const text = groups.map((digits) => padded(plain.bigEndian(sizeOf(digits)), digits)).join('');
  return `${isNegative ? '-' : ''}${BigInt(text.slice(0, precision - scale))}${scale > 0 ? `.${text.slice(-scale)}` : ''}`;
}

export function dateText(year: number, month: number, day: number): string {
  return `${padded(year, 4)}-${padded(month)}-${padded(day)}`;
}

/** Bit fields: hours, and six bits each for minutes and seconds. */
export function timeText(fields: number, micros: number): string {
  return `${padded(fields >> 12)}:${padded((fields >> 6) & 63)}:${padded(fields & 63)}.${padded(micros, 6)}`;
}

/** Bit fields: year × 13 + month, five bits for the day, and 17 for the time. */
export function datetimeText(fields: number, micros: number): string {
  const date = Math.floor(fields / 2 ** 17);
  const months = date >> 5;
  return `${dateText(Math.floor(months / 13), months % 13, date & 31)} ${timeText(fields % 2 ** 17, micros)}`;
}

function padded(value: number, digits = 2): string {
  return String(value).padStart(digits, '0');
}
