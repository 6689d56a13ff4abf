/** Collects values of a fixed width: booleans, numbers, times and UUIDs. */
import { Buffer } from 'node:buffer';
import type { SqlType } from '../model/types.ts';
import type { ColumnData } from './column-data.ts';
import { outOfRange } from './misfit.ts';
import { Nulls } from './nulls.ts';

export type FixedType = SqlType & {
  readonly kind: Exclude<SqlType['kind'], 'varchar' | 'json' | 'blob' | 'list' | 'map' | 'struct'>;
};

interface Storage {
  readonly width: number;
  readonly min: bigint;
  readonly max: bigint;
}

const ROWS_AT_FIRST = 16;
const WORD = 2 ** 32;
const HEX_DIGITS = '0123456789abcdef';

const uuidText = Buffer.alloc(36, '-');

export class FixedBuilder {
  readonly layout = 'fixed';
  readonly type: FixedType;
  count = 0;
  readonly #storage: Storage;
  readonly #width: number;
  /** The part of the range in which numbers are exact. */
  readonly #min: number;
  readonly #max: number;
  readonly #nulls = new Nulls();
  #capacity = ROWS_AT_FIRST;
  #slots: DataView<ArrayBuffer>;

  constructor(type: FixedType) {
    this.type = type;
    this.#storage = storageOf(type);
    this.#width = this.#storage.width;
    this.#min = Math.max(Number(this.#storage.min), Number.MIN_SAFE_INTEGER);
    this.#max = Math.min(Number(this.#storage.max), Number.MAX_SAFE_INTEGER);
    this.#slots = new DataView(new ArrayBuffer(ROWS_AT_FIRST * this.#width));
  }

  get byteSize(): number {
    return this.count * this.#width;
  }

  appendNull(): void {
    this.#nulls.add(this.count);
    this.#store(0);
  }

  appendBoolean(value: boolean): void {
    this.#store(value ? 1 : 0);
  }

  /** In the unit of the type: days, microseconds, or the last digit of a decimal. */
  appendInteger(value: number): void {
    if (value >= this.#min && value <= this.#max) this.#store(value);
    else this.appendBigInt(BigInt(value));
  }

  appendBigInt(value: bigint): void {
    const { min, max } = this.#storage;
    if (value < min || value > max) throw outOfRange(this.type, String(value));
    this.appendUnchecked(this.#width < 8 ? Number(value) : value);
  }

  /** Appends `value * factor + rest`, which may have more than 53 bits. */
  appendProduct(value: number, factor: number, rest: number): void {
    const product = value * factor;
    if (Math.abs(product) + rest <= Number.MAX_SAFE_INTEGER) this.appendInteger(product + rest);
    else this.appendBigInt(BigInt(value) * BigInt(factor) + BigInt(rest));
  }

  /** For the types that count microseconds. */
  appendMillis(ms: number): void {
    this.appendProduct(ms, 1000, 0);
  }

  /** For dates and timestamps. */
  appendInfinity(isNegative: boolean): void {
    const value = (this.#storage.max + 1n) * (isNegative ? -1n : 1n);
    const position = this.#next();
    if (this.#width === 4) this.#slots.setInt32(position, Number(value), true);
    else this.#slots.setBigInt64(position, value, true);
  }

  /** For `float` and `double`. */
  appendFloat(value: number): void {
    const position = this.#next();
    if (this.#width === 8) this.#slots.setFloat64(position, value, true);
    else this.#slots.setFloat32(position, value, true);
  }

  /** DuckDB keeps a UUID as a 128-bit integer whose top bit is flipped, so that it sorts as text. */
  appendUuid(bytes: Uint8Array, start: number): void {
    const position = this.#next();
    for (let index = 0; index < 16; index++)
      this.#slots.setUint8(position + 15 - index, (bytes[start + index] ?? 0) ^ (index ? 0 : 0x80));
  }

  appendInterval(months: number, days: number, micros: bigint): void {
    if ((months | 0) !== months || (days | 0) !== days || BigInt.asIntN(64, micros) !== micros)
      throw outOfRange(this.type, `${months} months ${days} days ${micros} microseconds`);
    const position = this.#next();
    this.#slots.setInt32(position, months, true);
    this.#slots.setInt32(position + 4, days, true);
    this.#slots.setBigInt64(position + 8, micros, true);
  }

  /** For an integer that DuckDB has or could have computed, such as an infinite date. */
  appendUnchecked(value: number | bigint): void {
    if (typeof value === 'number') return this.#store(value);
    const position = this.#next();
    this.#slots.setBigInt64(position, value, true);
    if (this.#width === 16) this.#slots.setBigInt64(position + 8, value >> 64n, true);
  }

  isNullAt(row: number): boolean {
    return this.#nulls.has(row);
  }

  /** A number if it is a safe integer. */
  integerAt(row: number): number | bigint {
    const slots = this.#slots;
    const width = this.#width;
    const position = row * width;
    if (width === 4) return slots.getInt32(position, true);
    if (width < 4) return width === 2 ? slots.getInt16(position, true) : slots.getInt8(position);
    const low = slots.getInt32(position, true);
    const high = slots.getInt32(position + 4, true);
    // A small integer that came from arithmetic on doubles would be allocated on the heap.
    const value = high === low >> 31 ? low : high * WORD + (low >>> 0);
    if (width === 16) {
      const sign = high >> 31;
      const isNarrow =
        slots.getInt32(position + 8, true) === sign && slots.getInt32(position + 12, true) === sign;
      if (!isNarrow)
        return (slots.getBigInt64(position + 8, true) << 64n) + slots.getBigUint64(position, true);
    } else if (high < 0 && this.#min === 0) return slots.getBigUint64(position, true);
    return Math.abs(value) <= Number.MAX_SAFE_INTEGER ? value : slots.getBigInt64(position, true);
  }

  floatAt(row: number): number {
    const slots = this.#slots;
    return this.#width === 8 ? slots.getFloat64(8 * row, true) : slots.getFloat32(4 * row, true);
  }

  /** In lower case, with its dashes. */
  uuidAt(row: number): string {
    let length = 0;
    for (let index = 0; index < 16; index++) {
      const byte = this.#slots.getUint8(16 * row + 15 - index) ^ (index ? 0 : 0x80);
      if (index >= 4 && index <= 10 && index % 2 === 0) length++;
      uuidText[length++] = HEX_DIGITS.charCodeAt(byte >> 4);
      uuidText[length++] = HEX_DIGITS.charCodeAt(byte & 0xf);
    }
    return uuidText.toString('latin1');
  }

  intervalAt(row: number): [months: number, days: number, micros: bigint] {
    const slots = this.#slots;
    const position = 16 * row;
    return [
      slots.getInt32(position, true),
      slots.getInt32(position + 4, true),
      slots.getBigInt64(position + 8, true),
    ];
  }

  /** A text that is the same for equal values. */
  keyAt(row: number): string {
    return Buffer.from(this.#slots.buffer, row * this.#width, this.#width).toString('latin1');
  }

  truncate(count: number): void {
    this.count = Math.min(this.count, count);
    this.#nulls.truncate(count);
  }

  take(): ColumnData {
    const { count } = this;
    const slots = this.#slots.buffer.slice(0, this.byteSize);
    this.count = 0;
    const validity = this.#nulls.take(count);
    return { layout: 'fixed', count, validity, slots, heap: undefined, children: [] };
  }

  #store(value: number): void {
    const position = this.#next();
    const slots = this.#slots;
    const width = this.#width;
    if (width >= 8) {
      slots.setInt32(position, value | 0, true);
      slots.setInt32(position + 4, Math.floor(value / WORD), true);
      if (width === 8) return;
      slots.setInt32(position + 8, value < 0 ? -1 : 0, true);
      slots.setInt32(position + 12, value < 0 ? -1 : 0, true);
    } else if (width === 4) slots.setInt32(position, value, true);
    else if (width === 2) slots.setInt16(position, value, true);
    else slots.setInt8(position, value);
  }

  /** Adds a slot, and returns its position. */
  #next(): number {
    if (this.count === this.#capacity) this.#grow();
    return this.count++ * this.#width;
  }

  #grow(): void {
    this.#capacity *= 2;
    const larger = new Uint8Array(this.#capacity * this.#width);
    larger.set(new Uint8Array(this.#slots.buffer));
    this.#slots = new DataView(larger.buffer);
  }
}

/** Dates and timestamps stop short of the values that DuckDB uses for infinity or cannot print. */
function storageOf(type: FixedType): Storage {
  switch (type.kind) {
    case 'boolean':
    case 'tinyint':
      return signed(1);
    case 'smallint':
      return signed(2);
    case 'integer':
    case 'float':
      return signed(4);
    case 'bigint':
    case 'double':
      return signed(8);
    case 'ubigint':
      return { width: 8, min: 0n, max: 2n ** 64n - 1n };
    case 'hugeint':
    case 'uuid':
    case 'interval':
      return signed(16);
    case 'decimal': {
      const { precision } = type;
      const max = 10n ** BigInt(precision) - 1n;
      const width = precision <= 4 ? 2 : precision <= 9 ? 4 : precision <= 18 ? 8 : 16;
      return { width, min: -max, max };
    }
    case 'date':
      return { width: 4, min: 2n - 2n ** 31n, max: 2n ** 31n - 2n };
    case 'time':
      return { width: 8, min: 0n, max: 86_400_000_000n };
    case 'timestamp':
    case 'timestamptz':
      return { width: 8, min: -9_223_372_022_400_000_000n, max: 2n ** 63n - 2n };
    case 'timestamp_ns':
    case 'timestamptz_ns':
      return { width: 8, min: -9_223_286_400_000_000_000n, max: 2n ** 63n - 2n };
  }
}

function signed(width: number): Storage {
  const limit = 2n ** BigInt(8 * width - 1);
  return { width, min: -limit, max: limit - 1n };
}
