/**
 * The logical types that have a JavaScript value of their own. The others stay numbers or bytes: a
 * `Date` would lose the microseconds of a timestamp, and give a time zone to a local one.
 */
import { mismatch, ValueError } from '../../model/value-error.ts';
import type { AvroSchema } from '../schema/schema.ts';

interface Conversion {
  readonly kind: 'date' | 'string';
  fromRaw(raw: unknown): unknown;
  /** A value of the underlying type passes unchanged. */
  toRaw(value: unknown): unknown;
}

const DAY_MS = 86_400_000;

/** Longer decimals stay bytes, since printing them takes more than linear time. */
const DIGITS_MAX = 1000;

export function conversionOf(schema: AvroSchema): Conversion | undefined {
  const logical = 'logicalType' in schema ? schema.logicalType : undefined;
  const size = schema.type === 'fixed' ? schema.size : undefined;
  switch (logical?.name) {
    case 'date':
      return dates(DAY_MS);
    case 'timestamp-millis':
      return dates(1);
    case 'uuid':
      return size === undefined ? undefined : uuids;
    case 'decimal':
      return Math.max(logical.precision, size ?? 0) > DIGITS_MAX
        ? undefined
        : decimals(logical.precision, logical.scale, size);
    default:
      return undefined;
  }
}

function dates(unitMs: number): Conversion {
  return {
    kind: 'date',
    fromRaw: (raw) => {
      const date = new Date(Number(raw) * unitMs);
      // Some producers write the largest long for "never".
      return Number.isNaN(date.getTime()) ? raw : date;
    },
    toRaw: (value) => (value instanceof Date ? Math.floor(value.getTime() / unitMs) : value),
  };
}

const uuids: Conversion = {
  kind: 'string',
  fromRaw: (raw) =>
    (raw as Buffer).toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
  toRaw: (value) =>
    typeof value === 'string' ? Buffer.from(value.replaceAll('-', ''), 'hex') : value,
};

function decimals(precision: number, scale: number, size: number | undefined): Conversion {
  return {
    kind: 'string',
    fromRaw: (raw) => {
      const bytes = raw as Buffer;
      if (bytes.length > DIGITS_MAX) throw new ValueError(`a decimal has ${bytes.length} bytes`);
      const unscaled = BigInt.asIntN(8 * bytes.length, BigInt(`0x0${bytes.toString('hex')}`));
      const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0');
      const text = scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
      return unscaled < 0n ? `-${text}` : text;
    },
    toRaw: (value) => {
      if (value instanceof Uint8Array) return value;
      const parts = typeof value === 'string' ? /^(-?)(\d+)(?:\.(\d+))?$/.exec(value) : null;
      if (parts === null) throw mismatch('a decimal such as "12.50"', value);
      const [, sign, whole, fraction = ''] = parts;
      const digits = `${whole}${fraction.slice(0, scale).padEnd(scale, '0')}`.replace(/^0+/, '');
      if (digits.length > precision || /[1-9]/.test(fraction.slice(scale))) {
        throw new ValueError(`the decimal does not fit precision ${precision} and scale ${scale}`);
      }
      return twosComplement(BigInt(`${sign}0${digits}`), size);
    },
  };
}

function twosComplement(value: bigint, fixedSize: number | undefined): Buffer {
  const size = fixedSize ?? ((value < 0n ? ~value : value).toString(2).length >> 3) + 1;
  return Buffer.from(
    BigInt.asUintN(8 * size, value)
      .toString(16)
      .padStart(2 * size, '0'),
    'hex',
  );
}
