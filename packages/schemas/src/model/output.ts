/** Writes records one after the other into a shared slab, so that none needs a copy. */
import { mismatch } from './value-error.ts';

const SLAB_BYTES = 64 * 1024;

/** Up to this length a loop is faster than a call into Node, and the length takes one byte. */
const SHORT_LENGTH = 40;

const SAFE_MAX = BigInt(Number.MAX_SAFE_INTEGER);

class Output {
  #bytes = Buffer.allocUnsafeSlow(0);
  /** Asking a buffer for it is a call into the engine. */
  #memory = this.#bytes.buffer;
  #start = 0;
  #position = 0;

  /** Drops what a failed record has left. */
  begin(prefix: Uint8Array): void {
    this.#position = this.#start;
    for (let index = 0; index < prefix.length; index++) this.byte(prefix[index] ?? 0);
  }

  end(): Buffer {
    const record = Buffer.from(this.#memory, this.#start, this.size);
    this.#start = this.#position;
    // Small records must not keep the memory of a large one alive.
    if (this.#bytes.length > SLAB_BYTES) this.#grow(0);
    return record;
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#position++] = value;
  }

  raw(value: Uint8Array): void {
    this.#reserve(value.length);
    this.#bytes.set(value, this.#position);
    this.#position += value.length;
  }

  /** A safe integer as a zigzag varint. */
  zigzag(value: number): void {
    this.#reserve(10);
    const bytes = this.#bytes;
    let position = this.#position;
    const magnitude = value < 0 ? -value - 1 : value;
    let byte = ((magnitude & 0x3f) << 1) | (value < 0 ? 1 : 0);
    for (let rest = Math.floor(magnitude / 64); rest > 0; rest = Math.floor(rest / 128)) {
      bytes[position++] = byte | 0x80;
      byte = rest & 0x7f;
    }
    bytes[position] = byte;
    this.#position = position + 1;
  }

  zigzag64(value: bigint): void {
    this.varint64((value << 1n) ^ (value >> 63n));
  }

  /** A safe integer that is not negative. */
  varint(value: number): void {
    let rest = value;
    for (; rest > 0x7f; rest = Math.floor(rest / 128)) this.byte((rest & 0x7f) | 0x80);
    this.byte(rest);
  }

  varint64(value: bigint): void {
    let rest = BigInt.asUintN(64, value);
    for (; rest > SAFE_MAX; rest >>= 7n) this.byte(Number(rest & 0x7fn) | 0x80);
    this.varint(Number(rest));
  }

  fixed32(value: number): void {
    this.#reserve(4);
    this.#position = this.#bytes.writeInt32LE(value | 0, this.#position);
  }

  fixed64(value: bigint): void {
    this.#reserve(8);
    this.#position = this.#bytes.writeBigInt64LE(BigInt.asIntN(64, value), this.#position);
  }

  float(value: number): void {
    if (!Number.isFinite(Math.fround(value)) && Number.isFinite(value))
      throw mismatch('a number in the range of a 32-bit float', value);
    this.#reserve(4);
    this.#position = this.#bytes.writeFloatLE(value, this.#position);
  }

  double(value: number): void {
    this.#reserve(8);
    this.#position = this.#bytes.writeDoubleLE(value, this.#position);
  }

  text(value: string): void {
    const sizeMax = 3 * value.length;
    this.#reserve(sizeMax < SLAB_BYTES / 4 ? sizeMax : Buffer.byteLength(value));
    this.#position += this.#bytes.write(value, this.#position);
  }

  /** UTF-8 after its size. */
  sizedText(value: string, sizeAs: 'zigzag' | 'varint'): void {
    const factor = sizeAs === 'zigzag' ? 2 : 1;
    if (value.length <= SHORT_LENGTH && this.#tryAscii(value, factor * value.length)) return;
    this.varint(factor * Buffer.byteLength(value));
    this.text(value);
  }

  /** Leaves one byte for the size of what follows. Pass the result to `endSized`. */
  beginSized(): number {
    this.byte(0);
    return this.size;
  }

  endSized(start: number): void {
    const size = this.size - start;
    if (size > 0x7f) {
      const shift = Math.floor((31 - Math.clz32(size)) / 7);
      this.#reserve(shift);
      this.#bytes.copyWithin(this.#start + start + shift, this.#start + start, this.#position);
    }
    this.truncateTo(start - 1);
    this.varint(size);
    this.#position += size;
  }

  /** The bytes of the current record so far. */
  get size(): number {
    return this.#position - this.#start;
  }

  isZeroFrom(start: number): boolean {
    for (let index = this.#start + start; index < this.#position; index++) {
      if (this.#bytes[index] !== 0) return false;
    }
    return true;
  }

  truncateTo(size: number): void {
    this.#position = this.#start + size;
  }

  #tryAscii(value: string, sizeByte: number): boolean {
    this.#reserve(1 + value.length);
    const bytes = this.#bytes;
    let position = this.#position;
    bytes[position++] = sizeByte;
    for (let index = 0; index < value.length; index++) {
      const code = value.charCodeAt(index);
      if (code > 0x7f) return false;
      bytes[position++] = code;
    }
    this.#position = position;
    return true;
  }

  #reserve(size: number): void {
    if (this.#position + size > this.#bytes.length) this.#grow(size);
  }

  #grow(size: number): void {
    const written = this.#position - this.#start;
    const bytes = Buffer.allocUnsafeSlow(Math.max(SLAB_BYTES, 2 * written + size));
    this.#position = this.#bytes.copy(bytes, 0, this.#start, this.#position);
    this.#start = 0;
    this.#bytes = bytes;
    this.#memory = bytes.buffer;
  }
}

/** Encoding is synchronous, so one is enough for a thread. */
export const output: Output = new Output();
