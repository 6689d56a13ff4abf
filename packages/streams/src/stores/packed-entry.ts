/**
 * A key and a value in a buffer, as both hash tables in memory and blocks on disk have them: the size
 * of the key, the size of the value (-1 for a deleted key), the key, and the value.
 */
import { type ByteString, readByteString, writeByteString } from '../records/bytes.ts';

export const HEADER_SIZE = 8;
const DELETED = -1;

/** Returns the position after the entry. */
export function writeEntry(
  buffer: Buffer,
  at: number,
  key: ByteString,
  value: ByteString | undefined,
): number {
  writeInt(buffer, at, key.length);
  writeByteString(buffer, at + HEADER_SIZE, key);
  return writeValue(buffer, at, value);
}

/** The caller makes sure that it fits. Returns the position after the entry. */
export function writeValue(buffer: Buffer, at: number, value: ByteString | undefined): number {
  writeInt(buffer, at + 4, value?.length ?? DELETED);
  return writeByteString(buffer, at + HEADER_SIZE + keySizeAt(buffer, at), value ?? '');
}

export function keySizeAt(buffer: Buffer, at: number): number {
  return readInt(buffer, at);
}

export function isDeletedAt(buffer: Buffer, at: number): boolean {
  return readInt(buffer, at + 4) === DELETED;
}

export function entrySizeAt(buffer: Buffer, at: number): number {
  return HEADER_SIZE + keySizeAt(buffer, at) + Math.max(0, readInt(buffer, at + 4));
}

export function keyAt(buffer: Buffer, at: number): ByteString {
  return readByteString(buffer, at + HEADER_SIZE, keySizeAt(buffer, at));
}

export function valueAt(buffer: Buffer, at: number): ByteString | undefined {
  const size = readInt(buffer, at + 4);
  return size === DELETED
    ? undefined
    : readByteString(buffer, at + HEADER_SIZE + keySizeAt(buffer, at), size);
}

/** Negative if the entry comes before the key. */
export function compareKey(buffer: Buffer, at: number, key: ByteString): number {
  const size = keySizeAt(buffer, at);
  const common = Math.min(size, key.length);
  for (let index = 0; index < common; index++) {
    const difference = (buffer[at + HEADER_SIZE + index] ?? 0) - key.charCodeAt(index);
    if (difference !== 0) return difference;
  }
  return size - key.length;
}

/** Negative if the key of the first entry comes before that of the second. */
export function compareEntries(buffer: Buffer, at: number, other: Buffer, otherAt: number): number {
  const size = keySizeAt(buffer, at);
  const otherSize = keySizeAt(other, otherAt);
  const end = HEADER_SIZE + Math.min(size, otherSize);
  for (let index = HEADER_SIZE; index < end; index++) {
    const difference = (buffer[at + index] ?? 0) - (other[otherAt + index] ?? 0);
    if (difference !== 0) return difference;
  }
  return size - otherSize;
}

/** Little-endian, without the argument checks of `Buffer`. */
export function readInt(buffer: Buffer, at: number): number {
  const low = (buffer[at] ?? 0) | ((buffer[at + 1] ?? 0) << 8);
  return low | ((buffer[at + 2] ?? 0) << 16) | ((buffer[at + 3] ?? 0) << 24);
}

export function writeInt(buffer: Buffer, at: number, value: number): void {
  buffer[at] = value;
  buffer[at + 1] = value >> 8;
  buffer[at + 2] = value >> 16;
  buffer[at + 3] = value >> 24;
}
