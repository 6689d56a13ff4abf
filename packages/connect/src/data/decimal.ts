/** An exact decimal number: `unscaled` × 10 to the power of −`scale`. */
import { DataError } from './errors.ts';

/** PostgreSQL's longest numbers fit. */
const DIGITS_MAX = 150_000;

export class Decimal {
  readonly unscaled: bigint;
  readonly scale: number;

  constructor(unscaled: bigint, scale: number) {
    if (!Number.isInteger(scale) || Math.abs(scale) > DIGITS_MAX)
      throw new DataError(`${scale} is not the scale of a decimal`);
    this.unscaled = unscaled;
    this.scale = scale;
  }

  /** Such as `-12.50` or `1e3`. Throws `DataError`. */
  static parse(text: string): Decimal {
    const match =
      text.length > DIGITS_MAX
        ? null
        : /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i.exec(text);
    if (match === null) throw new DataError(`"${text.slice(0, 40)}" is not a decimal number`);
    const [, sign, whole, fraction = '', exponent = 0] = match;
    return new Decimal(BigInt(`${sign}${whole}${fraction}`), fraction.length - Number(exponent));
  }

  /** From two's complement, big-endian. */
  static fromBytes(bytes: Buffer, scale: number): Decimal {
    return new Decimal(
      BigInt.asIntN(8 * bytes.length, BigInt(`0x0${bytes.toString('hex')}`)),
      scale,
    );
  }

  /** Throws `DataError` if digits would be lost. */
  withScale(scale: number): Decimal {
    if (scale === this.scale) return this;
    const factor = 10n ** BigInt(Math.abs(new Decimal(0n, scale).scale - this.scale));
    if (scale > this.scale) return new Decimal(this.unscaled * factor, scale);
    if (this.unscaled % factor === 0n) return new Decimal(this.unscaled / factor, scale);
    throw new DataError(`${this} has more than ${scale} digits after the point`);
  }

  toBytes(): Buffer {
    const { unscaled } = this;
    const size = ((unscaled < 0n ? ~unscaled : unscaled).toString(2).length >> 3) + 1;
    return Buffer.from(
      BigInt.asUintN(8 * size, unscaled)
        .toString(16)
        .padStart(2 * size, '0'),
      'hex',
    );
  }

  toString(): string {
    const { unscaled, scale } = this;
    if (scale <= 0) return String(this.withScale(0).unscaled);
    const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0');
    return `${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
  }
}
