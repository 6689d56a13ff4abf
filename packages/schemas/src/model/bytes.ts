/** Byte handling that the formats share. */
import { isUtf8 } from 'node:buffer';
import { ValueError } from './value-error.ts';

/** Up to this size, a loop is faster than a call into Node. */
const SHORT_BYTES = 64;

export const noBytes: Uint8Array = new Uint8Array(0);

export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** Throws a `ValueError`. */
export function checkUtf8(bytes: Uint8Array, start: number, end: number): void {
  if (end - start <= SHORT_BYTES) {
    let bits = 0;
    for (let index = start; index < end; index++) bits |= bytes[index] ?? 0;
    if (bits < 0x80) return;
  }
  if (!isUtf8(bytes.subarray(start, end))) throw new ValueError('the text is not valid UTF-8');
}
