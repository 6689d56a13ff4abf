/**
 * MurmurHash2 with 32 bits and the seed of the Java client: which partition a key belongs to.
 *
 * Spec: https://github.com/aappleby/smhasher/blob/master/src/MurmurHash2.cpp; the seed and the
 * masking of the sign are Kafka's (`partitioner` in the producer's configuration).
 */

const SEED = 0x9747b28c;
const MULTIPLIER = 0x5bd1e995;
const SHIFT = 24;
const SHORT_TEXT = 32;
const TEXT_BYTES_MAX = 384;
/** Where short text becomes UTF-8: its longest characters take three bytes for each unit. */
const textBytes: Buffer = Buffer.allocUnsafeSlow(TEXT_BYTES_MAX);

/** The hash of the first `length` bytes as a signed number, as in Java. */
export function murmur2(bytes: Uint8Array, length: number = bytes.length): number {
  let hash = SEED ^ length;
  let at = 0;
  for (; at + 4 <= length; at += 4) {
    let word =
      (bytes[at] as number) |
      ((bytes[at + 1] as number) << 8) |
      ((bytes[at + 2] as number) << 16) |
      ((bytes[at + 3] as number) << 24);
    word = Math.imul(word, MULTIPLIER);
    word ^= word >>> SHIFT;
    word = Math.imul(word, MULTIPLIER);
    hash = Math.imul(hash, MULTIPLIER) ^ word;
  }
  const rest = length - at;
  if (rest === 3) hash ^= (bytes[at + 2] as number) << 16;
  if (rest >= 2) hash ^= (bytes[at + 1] as number) << 8;
  if (rest >= 1) hash = Math.imul(hash ^ (bytes[at] as number), MULTIPLIER);
  hash ^= hash >>> 13;
  hash = Math.imul(hash, MULTIPLIER);
  return hash ^ (hash >>> 15);
}

/** The partition that the Java client's default partitioner gives a record with this key. */
export function partitionForKey(key: Uint8Array | string, partitionCount: number): number {
  const hash = typeof key === 'string' ? murmur2OfText(key) : murmur2(key);
  return (hash & 0x7fff_ffff) % partitionCount;
}

function murmur2OfText(text: string): number {
  const { length } = text;
  const bytes = textBytes;
  if (length * 3 > TEXT_BYTES_MAX) return murmur2(Buffer.from(text));
  if (length > SHORT_TEXT) return murmur2(bytes, bytes.write(text));
  // Most keys are short and ASCII, which a loop copies faster than a call into the runtime.
  let bits = 0;
  for (let index = 0; index < length; index++) {
    const code = text.charCodeAt(index);
    bytes[index] = code;
    bits |= code;
  }
  return murmur2(bytes, bits < 0x80 ? length : bytes.write(text));
}
