/**
 * Cuts a stream of chunks into Kafka's frames: a 4-byte length, then that many bytes.
 *
 * Chunks are only lent, so every frame is copied once: small ones that came together into one piece
 * of memory, a large one into a buffer of its own from the pool. A large buffer grows with the bytes that
 * arrive, so that a false length does not make the broker allocate memory.
 */
import { Buffer } from 'node:buffer';
import { int32At } from '@odradek/wire/records';
import { place } from '@odradek/world';
import type { BufferPool } from './buffer-pool.ts';

/** What a frame may hold. */
export interface FrameLimits {
  readonly bytesMin: number;
  readonly bytesMax: number;
}

/** No request header is smaller: api key, version, correlation id. */
export const REQUEST_BYTES_MIN = 8;

/** Frames up to this size are copied together; larger ones are worth a buffer of the pool. */
const SMALL_FRAME_BYTES_MAX = 4096;

/** Up to this length the whole buffer is allocated at once. */
const TRUSTED_BYTES_MAX = 2 * 1024 * 1024;

/** Frames from this size on are read to their place, instead of being copied there. */
const LARGE_FRAME_BYTES_MIN = 64 * 1024;
const HEAD_BYTES = 4096;

/** Why a length is refused, for the log. */
type FrameViolation = { readonly claimedBytes: number; readonly allowedBytes: number };

export class FrameReader {
  #limits: FrameLimits;
  readonly #pool: BufferPool;
  readonly #onFrame: (frame: Buffer, pooled: boolean) => void;
  readonly #length: Buffer = Buffer.alloc(4);
  #lengthFilled = 0;
  #frame: Buffer | undefined;
  #frameBytes = 0;
  #filled = 0;
  /** After a large frame another one is likely: of that only the head is read beforehand. */
  #wasLarge = false;
  #head: Buffer | undefined;

  constructor(
    limits: FrameLimits,
    pool: BufferPool,
    onFrame: (frame: Buffer, pooled: boolean) => void,
  ) {
    this.#limits = limits;
    this.#pool = pool;
    this.#onFrame = onFrame;
  }

  /** From the next frame on. */
  limit(limits: FrameLimits): void {
    this.#limits = limits;
  }

  /** Bytes of an unfinished frame held here. */
  get heldBytes(): number {
    return this.#filled;
  }

  /** Where the next bytes may be read to, so that `push` need not copy them. */
  get room(): Buffer | undefined {
    const frame = this.#frame;
    if (frame === undefined) {
      return this.#wasLarge ? (this.#head ??= Buffer.allocUnsafeSlow(HEAD_BYTES)) : undefined;
    }
    const end = Math.min(this.#frameBytes, frame.length);
    return end - this.#filled < LARGE_FRAME_BYTES_MIN
      ? undefined
      : frame.subarray(this.#filled, end);
  }

  /** Takes a chunk. Returns an error if the stream has no valid frame. */
  push(chunk: Buffer): FrameViolation | undefined {
    let at = 0;
    const end = chunk.length;
    while (at < end) {
      if (this.#frame !== undefined) {
        at = this.#fill(chunk, at);
        continue;
      }
      if (this.#lengthFilled === 0) {
        const copied = this.#copySmall(chunk, at);
        if (copied > at) {
          at = copied;
          continue;
        }
      }
      const take = Math.min(4 - this.#lengthFilled, end - at);
      chunk.copy(this.#length, this.#lengthFilled, at, at + take);
      this.#lengthFilled += take;
      at += take;
      if (this.#lengthFilled < 4) return undefined;
      this.#lengthFilled = 0;
      const frameBytes = this.#length.readInt32BE(0);
      const { bytesMin, bytesMax } = this.#limits;
      if (frameBytes < bytesMin || frameBytes > bytesMax) {
        return { claimedBytes: frameBytes, allowedBytes: bytesMax };
      }
      if (frameBytes === 0) {
        this.#onFrame(Buffer.alloc(0), false);
        continue;
      }
      this.#frameBytes = frameBytes;
      this.#frame = this.#pool.take(Math.min(frameBytes, TRUSTED_BYTES_MAX));
      this.#filled = 0;
    }
    return undefined;
  }

  /** Ends the reader. A read into an unfinished frame may still be under way, so it is not reused. */
  close(): void {
    this.#frame = undefined;
  }

  /** Passes on the complete small frames from `at` on. Returns where the first other frame begins. */
  #copySmall(chunk: Buffer, from: number): number {
    let to = from;
    while (chunk.length - to >= 4) {
      const frameBytes = int32At(chunk, to);
      const { bytesMin, bytesMax } = this.#limits;
      if (frameBytes < bytesMin || frameBytes > SMALL_FRAME_BYTES_MAX) break;
      if (frameBytes > bytesMax || to + 4 + frameBytes > chunk.length) break;
      to += 4 + frameBytes;
    }
    if (to === from) return from;
    this.#wasLarge = false;
    const copy = Buffer.allocUnsafe(to - from);
    chunk.copy(copy, 0, from, to);
    for (let at = 0; at < copy.length;) {
      const frameBytes = int32At(copy, at);
      this.#onFrame(copy.subarray(at + 4, at + 4 + frameBytes), false);
      at += 4 + frameBytes;
    }
    return to;
  }

  #fill(chunk: Buffer, at: number): number {
    let frame = this.#frame;
    if (frame === undefined) return at;
    const take = Math.min(this.#frameBytes - this.#filled, chunk.length - at);
    while (this.#filled + take > frame.length) frame = this.#grown(frame);
    place(chunk, at, at + take, frame, this.#filled);
    this.#filled += take;
    if (this.#filled === this.#frameBytes) {
      this.#frame = undefined;
      this.#wasLarge = this.#frameBytes >= LARGE_FRAME_BYTES_MIN;
      this.#onFrame(frame.subarray(0, this.#frameBytes), true);
      this.#filled = 0;
    }
    return at + take;
  }

  #grown(frame: Buffer): Buffer {
    const larger = this.#pool.take(Math.min(this.#frameBytes, frame.length * 2));
    frame.copy(larger, 0, 0, this.#filled);
    this.#pool.give(frame);
    this.#frame = larger;
    return larger;
  }
}
