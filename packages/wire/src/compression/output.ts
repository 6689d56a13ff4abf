/**
 * The buffer into which codecs decompress. It is kept from batch to batch, because allocating
 * and collecting one for each takes longer than decompressing most.
 */
import { Buffer } from 'node:buffer';

const BYTES_MIN = 64 * 1024;
/** A larger buffer serves only the batch that needed it. */
const KEPT_BYTES_MAX = 8 * 1024 * 1024;
const NONE = Buffer.alloc(0);

class Output {
  bytes: Buffer = NONE;
  view: DataView = viewOf(NONE);
  size = 0;
  bytesMax = 0;

  begin(bytesMax: number): void {
    if (this.bytes.length > KEPT_BYTES_MAX) this.#use(NONE);
    this.size = 0;
    this.bytesMax = bytesMax;
  }

  /** How many more bytes fit without growing. */
  get room(): number {
    return this.bytes.length - this.size;
  }

  /** May replace `bytes` and `view`. */
  reserve(count: number): void {
    const needed = this.size + count;
    if (needed <= this.bytes.length) return;
    const limit = needed <= KEPT_BYTES_MAX ? KEPT_BYTES_MAX : this.bytesMax + 1;
    const doubled = Math.min(2 * this.bytes.length, limit);
    const larger = Buffer.allocUnsafeSlow(Math.max(needed, doubled, BYTES_MIN));
    this.bytes.copy(larger, 0, 0, this.size);
    this.#use(larger);
  }

  append(bytes: Uint8Array): void {
    this.reserve(bytes.length);
    this.bytes.set(bytes, this.size);
    this.size += bytes.length;
  }

  /** Valid until the next `begin`. */
  finish(): Buffer {
    const content = this.bytes.subarray(0, this.size);
    if (this.bytes.length > KEPT_BYTES_MAX) this.#use(NONE);
    return content;
  }

  /** Copies a result if it is lent. */
  keep(content: Buffer): Buffer {
    return content.buffer === this.bytes.buffer ? Buffer.from(content) : content;
  }

  #use(bytes: Buffer): void {
    this.bytes = bytes;
    this.view = viewOf(bytes);
  }
}

export const output: Output = new Output();

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
