/** Writes records one after the other into a shared slab, so that none needs a copy. */

const SLAB_BYTES = 16 * 1024;

/** Up to this length a loop is faster than a call into Node, and the length takes one byte. */
const SHORT_LENGTH = 40;

class Output {
  #bytes = Buffer.allocUnsafeSlow(0);
  #start = 0;
  #position = 0;

  /** Drops what a failed record has left. */
  begin(prefix: Uint8Array): void {
    this.#position = this.#start;
    this.raw(prefix);
  }

  end(): Buffer {
    const record = this.#bytes.subarray(this.#start, this.#position);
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
    let rest = (value << 1n) ^ (value >> 63n);
    for (; rest > 0x7fn; rest >>= 7n) this.byte(Number(rest & 0x7fn) | 0x80);
    this.byte(Number(rest));
  }

  float(value: number): void {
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

  /** UTF-8 after its size as a zigzag varint. */
  sizedText(value: string): void {
    if (value.length <= SHORT_LENGTH && this.#tryAscii(value)) return;
    this.zigzag(Buffer.byteLength(value));
    this.text(value);
  }

  #tryAscii(value: string): boolean {
    this.#reserve(1 + value.length);
    const bytes = this.#bytes;
    let position = this.#position;
    bytes[position++] = value.length << 1;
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
  }
}

/** Encoding is synchronous, so one is enough for a thread. */
export const output: Output = new Output();
