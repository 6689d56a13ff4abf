/**
 * Buffers that are used again. A fresh buffer of a megabyte costs more in page faults than the copy
 * that fills it, so requests that are read and answers that are sent share this pool.
 *
 * Buffers come in sizes of powers of two from 16 KiB; smaller ones are not worth keeping. The pool
 * keeps a bounded number of bytes; what comes back beyond that is left to the garbage collector.
 * No view of a buffer may be in use when it is returned.
 */
const SMALLEST_CLASS = 14; // 16 KiB
const LARGEST_CLASS = 23; // 8 MiB

export class BufferPool {
  readonly #keptBytesMax: number;
  readonly #free: Buffer[][] = [];
  #keptBytes = 0;

  constructor(keptBytesMax: number) {
    this.#keptBytesMax = keptBytesMax;
    for (let sizeClass = SMALLEST_CLASS; sizeClass <= LARGEST_CLASS; sizeClass++)
      this.#free.push([]);
  }

  /** A buffer of exactly `size` bytes, with whatever they held before. */
  take(size: number): Buffer {
    const sizeClass = classOf(size);
    if (sizeClass < 0) return Buffer.allocUnsafeSlow(size);
    const kept = this.#free[sizeClass]?.pop();
    if (kept === undefined) {
      return Buffer.allocUnsafeSlow(1 << (sizeClass + SMALLEST_CLASS)).subarray(0, size);
    }
    this.#keptBytes -= kept.byteLength;
    return kept.subarray(0, size);
  }

  /** Like `take`, but a buffer that is not `isPooled` may share its memory, and must not be given back. */
  readonly memory = (size: number): Buffer =>
    isPooled(size) ? this.take(size) : Buffer.allocUnsafe(size);

  /** Returns a buffer that `take` gave, or a view that begins where it began. */
  give(buffer: Buffer): void {
    const bytes = buffer.buffer.byteLength;
    const sizeClass = classOf(bytes);
    if (sizeClass < 0 || 1 << (sizeClass + SMALLEST_CLASS) !== bytes) return;
    if (buffer.byteOffset !== 0 || this.#keptBytes + bytes > this.#keptBytesMax) return;
    this.#keptBytes += bytes;
    this.#free[sizeClass]?.push(Buffer.from(buffer.buffer, 0, bytes));
  }

  get keptBytes(): number {
    return this.#keptBytes;
  }
}

/** Whether the pool keeps buffers of this size. */
export function isPooled(size: number): boolean {
  return classOf(size) >= 0;
}

/** The index of the smallest class that holds `size` bytes; −1 when the pool has none. */
function classOf(size: number): number {
  if (size <= 4096) return -1;
  const sizeClass = Math.max(SMALLEST_CLASS, 32 - Math.clz32(size - 1));
  return sizeClass > LARGEST_CLASS ? -1 : sizeClass - SMALLEST_CLASS;
}
