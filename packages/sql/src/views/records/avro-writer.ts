/** Writes the scalars of Avro's binary encoding into one buffer that serves all records. */
import { Buffer } from 'node:buffer';
import { writeByteString } from '@odradek/streams/operators';
import type { Int } from '../values/value.ts';

const BYTES_AT_FIRST = 1024;
/** A larger buffer is not kept for the next record. */
const KEPT_BYTES_MAX = 1 << 20;
/** Up to this size, a loop is faster than a call into Node. */
const SHORT_BYTES = 24;
const VARINT_BYTES_MAX = 10;
const DECIMAL_BYTES_MAX = 17;

export class AvroWriter {
  #bytes = Buffer.allocUnsafeSlow(BYTES_AT_FIRST);
  #size = 0;

  /** Begins a record in Confluent's wire format. */
  open(schemaId: number): void {
    if (this.#bytes.length > KEPT_BYTES_MAX) this.#bytes = Buffer.allocUnsafeSlow(BYTES_AT_FIRST);
    this.#bytes[0] = 0;
    this.#size = this.#bytes.writeInt32BE(schemaId, 1);
  }

  /** A copy of the record. */
  take(): Buffer {
    const bytes = this.#bytes;
    const size = this.#size;
    const copy = Buffer.allocUnsafe(size);
    if (size > SHORT_BYTES) bytes.copy(copy, 0, 0, size);
    else for (let index = 0; index < size; index++) copy[index] = bytes[index] ?? 0;
    return copy;
  }

  byte(value: number): void {
    this.#room(1)[this.#size++] = value;
  }

  /** Also for an `int`. */
  long(value: Int): void {
    if (typeof value === 'bigint') return this.#bigLong(value);
    const bytes = this.#room(VARINT_BYTES_MAX);
    let at = this.#size;
    // The sign goes into the first byte apart, since twice a safe integer need not be safe.
    const sign = value < 0 ? 1 : 0;
    const magnitude = value < 0 ? -value - 1 : value;
    let byte = ((magnitude & 0x3f) << 1) | sign;
    for (let rest = Math.floor(magnitude / 64); rest > 0; rest = Math.floor(rest / 128)) {
      bytes[at++] = byte | 0x80;
      byte = rest & 0x7f;
    }
    bytes[at] = byte;
    this.#size = at + 1;
  }

  /** All NaNs get the same bits, since they are equal as keys. */
  float(value: number): void {
    const bytes = this.#room(4);
    this.#size = Number.isNaN(value)
      ? bytes.writeInt32LE(0x7fc00000, this.#size)
      : bytes.writeFloatLE(value, this.#size);
  }

  double(value: number): void {
    const bytes = this.#room(8);
    this.#size = Number.isNaN(value)
      ? bytes.writeBigInt64LE(0x7ff8n << 48n, this.#size)
      : bytes.writeDoubleLE(value, this.#size);
  }

  /** For `string` and `bytes`. `text` has a character for each byte. */
  bytes(text: string): void {
    const { length } = text;
    this.long(length);
    this.#size = writeByteString(this.#room(length), this.#size, text);
  }

  /** The fewest bytes of two's complement, with the highest first. */
  decimal(unscaled: Int): void {
    const bytes = this.#room(1 + DECIMAL_BYTES_MAX);
    const start = this.#size;
    let size = 1;
    if (typeof unscaled === 'number') {
      for (let limit = 128; unscaled >= limit || unscaled < -limit; limit *= 256) size++;
      for (let at = size, rest = unscaled; at > 0; at--, rest = Math.floor(rest / 256))
        bytes[start + at] = rest & 0xff;
    } else {
      while (BigInt.asIntN(8 * size, unscaled) !== unscaled) size++;
      for (let at = size, rest = unscaled; at > 0; at--, rest >>= 8n)
        bytes[start + at] = Number(rest & 0xffn);
    }
    bytes[start] = 2 * size;
    this.#size = start + 1 + size;
  }

  #bigLong(value: bigint): void {
    let rest = (value << 1n) ^ (value >> 63n);
    for (; rest > 0x7fn; rest >>= 7n) this.byte(Number(rest & 0x7fn) | 0x80);
    this.byte(Number(rest));
  }

  #room(size: number): Buffer {
    if (this.#size + size > this.#bytes.length) {
      const larger = Buffer.allocUnsafeSlow(2 * (this.#size + size));
      this.#bytes.copy(larger, 0, 0, this.#size);
      this.#bytes = larger;
    }
    return this.#bytes;
  }
}
