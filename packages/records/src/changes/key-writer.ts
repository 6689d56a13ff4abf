/** Collects the bytes of a key's identity in one buffer that serves all records. */
import { Buffer } from 'node:buffer';

const LENGTH_BYTES = 4;

export class KeyWriter {
  bytes = Buffer.allocUnsafeSlow(256);
  size = 0;

  byte(value: number): void {
    const at = this.#extend(1);
    this.bytes[at] = value;
  }

  /** Each character is one byte. */
  text(text: string): void {
    const at = this.#extend(text.length);
    for (let index = 0; index < text.length; index++)
      this.bytes[at + index] = text.charCodeAt(index);
  }

  integer(value: number | bigint): void {
    if (typeof value !== 'number' || value < 0) return this.text(String(value));
    let digitCount = 1;
    for (let limit = 10; limit <= value; limit *= 10) digitCount++;
    const start = this.#extend(digitCount);
    for (let at = start + digitCount - 1, rest = value; at >= start; at--) {
      const digit = rest % 10;
      this.bytes[at] = 0x30 + digit;
      rest = (rest - digit) / 10;
    }
  }

  /** Without the zeros that only its scale has given it. */
  decimal(text: string): void {
    this.text(text.includes('.') ? text.replace(/\.?0*$/, '') : text);
  }

  /** Writes the name, and leaves room for the length of the value. Returns where the value starts. */
  openField(name: string): number {
    this.text(name);
    this.byte(0);
    return this.#extend(LENGTH_BYTES) + LENGTH_BYTES;
  }

  closeField(valueStart: number): void {
    this.bytes.writeUInt32BE(this.size - valueStart, valueStart - LENGTH_BYTES);
  }

  /** Whether all that was written from `start` on is these bytes. */
  endsWith(bytes: Buffer, start: number): boolean {
    if (this.size - start !== bytes.length) return false;
    for (let index = 0; index < bytes.length; index++)
      if (this.bytes[start + index] !== bytes[index]) return false;
    return true;
  }

  #extend(count: number): number {
    const start = this.size;
    this.size += count;
    if (this.size > this.bytes.length) {
      const larger = Buffer.allocUnsafeSlow(2 * this.size);
      this.bytes.copy(larger, 0, 0, start);
      this.bytes = larger;
    }
    return start;
  }
}
