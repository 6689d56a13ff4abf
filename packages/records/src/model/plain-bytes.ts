/** `@odradek/records/plain-bytes`: what a key or value without a schema is. Where that is not sure, it is bytes. */
import { isUtf8 } from 'node:buffer';

export const INT_BYTES = 4;
export const LONG_BYTES = 8;

/** Of the control characters, text has only white space and the escape that colours logs. */
export function isText(bytes: Buffer): boolean {
  for (const byte of bytes)
    if (byte < 0x09 || (byte > 0x0d && byte < 0x20 && byte !== 0x1b)) return false;
  return isUtf8(bytes);
}

/** As integers, the bits of everyday doubles are beyond 10^18. */
export function isEverydayDouble(bytes: Buffer): boolean {
  const size = bytes.length === LONG_BYTES ? Math.abs(bytes.readDoubleBE()) : 0;
  return size > 1e-9 && size < 1e15;
}

/** The integer that Java's serializers have written as this key, if they have. A value of that size could be anything. */
export function integerKeyOf(bytes: Buffer): number | bigint | undefined {
  if ((bytes.length !== INT_BYTES && bytes.length !== LONG_BYTES) || isText(bytes))
    return undefined;
  if (bytes.length === INT_BYTES) return bytes.readInt32BE();
  return isEverydayDouble(bytes) ? undefined : bytes.readBigInt64BE();
}
