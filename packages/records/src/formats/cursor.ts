/** Reads the numbers of Avro and Protobuf. One cursor serves all records, and trusts no length. */
import { Buffer } from 'node:buffer';
import { Misfit } from '../columns/misfit.ts';

const DEPTH_MAX = 200;
/** Nulls and empty records take no bytes, so the size of a record alone does not bound the work. */
const VALUES_MIN = 1024;
const VALUES_PER_BYTE = 16;

const floatBytes = new Uint8Array(8);
const floatView = new DataView(floatBytes.buffer);

export class Cursor {
  bytes: Buffer = Buffer.alloc(0);
  at = 0;
  end = 0;
  /** The halves of the last varint of more than 28 bits, as signed integers. */
  #low = 0;
  #high = 0;
  #depth = 0;
  #valuesLeft = 0;
  readonly #format: string;

  constructor(format: 'Avro' | 'Protobuf') {
    this.#format = format;
  }

  open(bytes: Buffer, start: number, end: number): void {
    this.bytes = bytes;
    this.at = start;
    this.end = end;
    this.#depth = 0;
    this.#valuesLeft = VALUES_MIN + VALUES_PER_BYTE * (end - start);
  }

  malformed(why: string, found?: string): Misfit {
    return new Misfit(`the record is not valid ${this.#format}: ${why}`, found);
  }

  /** Moves past `size` bytes, and returns where they start. */
  take(size: number): number {
    const start = this.at;
    if (size < 0 || size > this.end - start) throw this.malformed('it ends too early');
    this.at = start + size;
    return start;
  }

  /** A varint that has at most 32 bits. */
  uint32(): number {
    const short = this.#varint();
    if (short >= 0) return short;
    if (this.#high !== 0) throw this.malformed('a number has more than 32 bits');
    return this.#low >>> 0;
  }

  zigzag32(): number {
    const value = this.uint32();
    return (value >>> 1) ^ -(value & 1);
  }

  /** Like all that follow, it returns a number if that is exact. */
  zigzag64(): number | bigint {
    const short = this.#varint();
    if (short >= 0) return (short >>> 1) ^ -(short & 1);
    const sign = -(this.#low & 1);
    return joined((this.#high >>> 1) ^ sign, ((this.#low >>> 1) | (this.#high << 31)) ^ sign);
  }

  int64(): number | bigint {
    const short = this.#varint();
    return short >= 0 ? short : joined(this.#high, this.#low);
  }

  uint64(): number | bigint {
    const short = this.#varint();
    return short >= 0 ? short : joined(this.#high >>> 0, this.#low);
  }

  skipVarint(): void {
    this.#varint();
  }

  /** Signed, with the lowest byte first. */
  fixed32(): number {
    const { bytes } = this;
    const at = this.take(4);
    const low = (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8);
    return low | ((bytes[at + 2] ?? 0) << 16) | ((bytes[at + 3] ?? 0) << 24);
  }

  fixed64(sign: 'signed' | 'unsigned'): number | bigint {
    const low = this.fixed32();
    const high = this.fixed32();
    return joined(sign === 'signed' ? high : high >>> 0, low);
  }

  float(): number {
    floatView.setInt32(0, this.fixed32(), true);
    return floatView.getFloat32(0, true);
  }

  double(): number {
    floatView.setInt32(0, this.fixed32(), true);
    floatView.setInt32(4, this.fixed32(), true);
    return floatView.getFloat64(0, true);
  }

  enter(): void {
    if (++this.#depth > DEPTH_MAX)
      throw new Misfit(`the record is nested more than ${DEPTH_MAX} levels deep`);
  }

  leave(): void {
    this.#depth--;
  }

  countValues(count: number): void {
    this.#valuesLeft -= count;
    if (this.#valuesLeft < 0) throw this.malformed('it has too many values for its size');
  }

  /** Returns a value of up to 28 bits. For a larger one it returns -1, and sets the halves. */
  #varint(): number {
    const byte = this.at < this.end ? (this.bytes[this.at] ?? 0) : 0x80;
    if (byte > 0x7f) return this.#severalBytes();
    this.at++;
    return byte;
  }

  #severalBytes(): number {
    const { bytes, end } = this;
    let { at } = this;
    let value = 0;
    for (let shift = 0; shift < 28 && at < end; shift += 7) {
      const byte = bytes[at++] ?? 0;
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) {
        this.at = at;
        return value;
      }
    }
    this.at = at;
    this.#longVarint(value);
    return -1;
  }

  #longVarint(first: number): void {
    const { bytes } = this;
    let byte = bytes[this.take(1)] ?? 0;
    this.#low = first | (byte << 28);
    let high = (byte & 0x7f) >> 4;
    for (let shift = 3; byte > 0x7f; shift += 7) {
      byte = bytes[this.take(1)] ?? 0;
      if (shift === 31 && byte > 1) throw this.malformed('a number has more than 64 bits');
      high |= (byte & 0x7f) << shift;
    }
    this.#high = high;
  }
}

function joined(high: number, low: number): number | bigint {
  const value = high * 2 ** 32 + (low >>> 0);
  if (Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value;
  return (BigInt(high) << 32n) + BigInt(low >>> 0);
}
