/** A hash of bytes with 52 bits. Stored sketches and the cursors of subscriptions have it, so it never changes. */

/** `bytes` has one character for each byte. */
export function hashOfBytes(bytes: string): number {
  let high = 0x811c9dc5;
  let low = bytes.length;
  for (let index = 0; index < bytes.length; index++) {
    const byte = bytes.charCodeAt(index);
    high = Math.imul(high ^ byte, 0x9e3779b1);
    low = Math.imul(low ^ byte, 0x85ebca77);
    high ^= high >>> 15;
    low = (low ^ (low >>> 13)) + high;
  }
  return (mixed(high ^ mixed(low)) >>> 12) * 2 ** 32 + (mixed(low + mixed(high)) >>> 0);
}

function mixed(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return second ^ (second >>> 16);
}
