/** Reads the primitives of Avro's binary encoding. No length in the payload is trusted. */
import { LimitError, VALUE_DEPTH_MAX } from '../../model/limits.ts';
import { ValueError } from '../../model/value-error.ts';

/** Nulls and empty records take no bytes, so the size of a payload alone does not bound the work. */
const VALUES_MIN = 1024;
const VALUES_PER_BYTE = 16;

export class Input {
  readonly bytes: Buffer;
  position: number;
  #valuesLeft: number;
  #depth = 0;

  constructor(bytes: Buffer, position: number) {
    this.bytes = bytes;
    this.position = position;
    this.#valuesLeft = VALUES_MIN + VALUES_PER_BYTE * bytes.length;
  }

  /** Moves past `size` bytes and returns where they start. */
  take(size: number): number {
    const start = this.position;
    if (size < 0) throw new ValueError(`the length ${size} is negative`);
    if (size > this.bytes.length - start) throw new ValueError('the record ends too early');
    this.position = start + size;
    return start;
  }

  boolean(): boolean {
    const byte = this.#byte();
    if (byte > 1) throw new ValueError(`${byte} is not a boolean`);
    return byte === 1;
  }

  int(): number {
    const value = this.long();
    if (typeof value === 'number' && (value | 0) === value) return value;
    throw new ValueError(`${value} is out of range for an int`);
  }

  /** A number if it is exact as one. */
  long(): number | bigint {
    let byte = this.#byte();
    const isNegative = (byte & 1) === 1;
    let magnitude = (byte & 0x7f) >> 1;
    for (let scale = 64; byte > 0x7f; scale *= 128) {
      if (scale === 2 ** 48) return this.#largeLong(isNegative, magnitude);
      byte = this.#byte();
      magnitude += (byte & 0x7f) * scale;
    }
    return isNegative ? -magnitude - 1 : magnitude;
  }

  /** Reads the index of a union branch or an enum symbol. */
  choice<Item>(items: readonly Item[]): Item {
    const index = this.int();
    const item = items[index];
    if (item !== undefined) return item;
    throw new ValueError(`the index ${index} is not among the ${items.length} alternatives`);
  }

  /** The number of items in the next block of an array or map; 0 at its end. */
  block(): number {
    const count = this.int();
    // A negative count is followed by the size of the block.
    if (count < 0) this.long();
    this.#count(Math.abs(count));
    return Math.abs(count);
  }

  enterRecord(fieldCount: number): void {
    this.#count(fieldCount);
    if (++this.#depth > VALUE_DEPTH_MAX) {
      throw new LimitError(`it is nested more than ${VALUE_DEPTH_MAX} levels deep`);
    }
  }

  leaveRecord(): void {
    this.#depth--;
  }

  expectEnd(): void {
    const left = this.bytes.length - this.position;
    if (left > 0) throw new ValueError(`${left} bytes are left after the value`);
  }

  #count(values: number): void {
    this.#valuesLeft -= values;
    if (this.#valuesLeft < 0) {
      throw new ValueError(`too many values for a record of ${this.bytes.length} bytes`);
    }
  }

  #byte(): number {
    const byte = this.bytes[this.position++];
    if (byte === undefined) throw new ValueError('the record ends too early');
    return byte;
  }

  /** Continues after the low 48 bits. */
  #largeLong(isNegative: boolean, low: number): number | bigint {
    let high = 0;
    for (let shift = 0, byte = 0x80; byte > 0x7f; shift += 7) {
      byte = this.#byte();
      if (shift === 14 && byte > 1) throw new ValueError('a number has more than 64 bits');
      high |= (byte & 0x7f) << shift;
    }
    const rounded = isNegative ? -(high * 2 ** 48 + low) - 1 : high * 2 ** 48 + low;
    if (Number.isSafeInteger(rounded)) return rounded;
    const magnitude = (BigInt(high) << 48n) + BigInt(low);
    return isNegative ? -magnitude - 1n : magnitude;
  }
}
