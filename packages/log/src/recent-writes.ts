/**
 * Copies of a log's last small writes, so that consumers and followers that keep up cost no system
 * call for each partition. All logs of a thread share one ring, and a log only copies while it is read.
 */
import { Buffer } from 'node:buffer';
import type { WriteTarget } from './write-queue.ts';

const RING_BYTES = 4 * 1024 * 1024;
/** For more, a read from the page cache costs little beside the copying. */
const WRITE_BYTES_MAX = 16 * 1024;
const READ_BYTES_MAX = 32 * 1024;
const WRITES_MAX = 32;

let ring: Buffer | undefined;
/** All bytes that were ever copied into the ring. */
let ringEnd = 0;

export class RecentWrites {
  #target: WriteTarget | undefined;
  /** Of neighbouring writes: where each begins in the file, and in the ring. */
  readonly #positions: number[] = [];
  readonly #ringStarts: number[] = [];
  #endPosition = 0;
  /** Copying stops at 0. */
  #writesLeft = 0;

  add(target: WriteTarget, position: number, chunks: readonly Uint8Array[], size: number): void {
    if (this.#writesLeft === 0 || size > WRITE_BYTES_MAX) return;
    this.#writesLeft -= 1;
    if (target !== this.#target || position !== this.#endPosition) this.clear();
    if (this.#positions.length === WRITES_MAX) {
      this.#positions.shift();
      this.#ringStarts.shift();
    }
    this.#target = target;
    this.#positions.push(position);
    this.#ringStarts.push(ringEnd);
    this.#endPosition = position + size;
    for (const chunk of chunks) copyIn(chunk);
  }

  /** A buffer from `memory` with these bytes of the file; undefined unless all of them are here. */
  read(
    target: WriteTarget,
    position: number,
    size: number,
    memory: (size: number) => Buffer = Buffer.allocUnsafe,
  ): Buffer | undefined {
    if (size > READ_BYTES_MAX || position + size !== target.writtenSize) return undefined;
    this.#writesLeft = WRITES_MAX;
    if (target !== this.#target || position + size !== this.#endPosition) return undefined;
    const positions = this.#positions;
    let index = positions.length - 1;
    while (index >= 0 && (positions[index] ?? 0) > position) index -= 1;
    if (index < 0 || ringEnd - (this.#ringStarts[index] ?? 0) > RING_BYTES) return undefined;
    const bytes = memory(size);
    for (let done = 0; done < size; index += 1) {
      const skipped = position + done - (positions[index] ?? 0);
      const end = (positions[index + 1] ?? this.#endPosition) - position;
      copyOut((this.#ringStarts[index] ?? 0) + skipped, bytes, done, end);
      done = end;
    }
    return bytes;
  }

  clear(): void {
    this.#target = undefined;
    this.#positions.length = 0;
    this.#ringStarts.length = 0;
  }
}

function copyIn(chunk: Uint8Array): void {
  ring ??= Buffer.allocUnsafeSlow(RING_BYTES);
  const at = ringEnd % RING_BYTES;
  ringEnd += chunk.length;
  if (at + chunk.length <= RING_BYTES) return ring.set(chunk, at);
  ring.set(chunk.subarray(0, RING_BYTES - at), at);
  ring.set(chunk.subarray(RING_BYTES - at), 0);
}

function copyOut(ringStart: number, bytes: Buffer, start: number, end: number): void {
  const at = ringStart % RING_BYTES;
  const copied = ring?.copy(bytes, start, at, Math.min(at + end - start, RING_BYTES)) ?? 0;
  if (start + copied < end) ring?.copy(bytes, start + copied, 0, end - start - copied);
}
