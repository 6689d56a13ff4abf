/** A growing buffer that is written again and again. */
import { Buffer } from 'node:buffer';
import { readByteString } from '@odradek/streams/operators';

/** Up to this size, a loop is faster than a call into Node. */
const SHORT_BYTES = 20;

export class ByteWriter {
  bytes = Buffer.allocUnsafeSlow(256);
  view = new DataView(this.bytes.buffer);
  size = 0;

  /** Adds so many bytes, and returns the position of the first. It may replace `bytes` and `view`. */
  extend(count: number): number {
    const start = this.size;
    this.size += count;
    if (this.size > this.bytes.length) this.#grow(start);
    return start;
  }

  byte(value: number): void {
    const position = this.extend(1);
    this.bytes[position] = value;
  }

  /** One byte for each character. */
  text(text: string): void {
    const { length } = text;
    const start = this.extend(length);
    const { bytes } = this;
    if (length > SHORT_BYTES) bytes.write(text, start, length, 'latin1');
    else for (let index = 0; index < length; index++) bytes[start + index] = text.charCodeAt(index);
  }

  takeText(): string {
    const { size } = this;
    this.size = 0;
    return readByteString(this.bytes, 0, size);
  }

  #grow(keptSize: number): void {
    const larger = Buffer.allocUnsafeSlow(2 * this.size);
    this.bytes.copy(larger, 0, 0, keptSize);
    this.bytes = larger;
    this.view = new DataView(larger.buffer);
  }
}
