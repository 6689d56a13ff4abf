/**
 * Reads a segment's batches in chunks, into two buffers in turn: the thread pool reads the next
 * chunk while the compaction processes this one. A buffer grows only for a batch that is larger.
 */
import { BATCH_MAGIC_END, RecordsError, RecordsFault, wholeBatchSize } from '@odradek/wire/records';
import type { DiskFile } from '@odradek/world';

export class Chunks {
  readonly #bytes: number;
  #buffer: Buffer;
  #other: Buffer;
  #file: DiskFile | undefined;
  #position = 0;
  #to = 0;
  /** The bytes read of the next chunk into `#other`, if that has begun. */
  #ahead: Promise<number> | undefined;
  /** The whole batches of the last chunk lie in `buffer` from 0 up to `end`. */
  end = 0;

  constructor(bytes: number) {
    this.#bytes = Math.max(bytes, 4096);
    this.#buffer = Buffer.allocUnsafeSlow(this.#bytes);
    this.#other = Buffer.allocUnsafeSlow(this.#bytes);
  }

  /** It does not change until `next` has been called twice. */
  get buffer(): Buffer {
    return this.#buffer;
  }

  /**
   * Begins to read a part of a file, which begins and ends with whole batches. Earlier reads must
   * have ended.
   */
  begin(file: DiskFile, part: { readonly from: number; readonly to: number }): void {
    this.#file = file;
    this.#position = part.from;
    this.#to = part.to;
    this.end = 0;
  }

  /** Reads the next chunk. False when nothing is left. */
  async next(): Promise<boolean> {
    this.#position += this.end;
    this.end = 0;
    const left = this.#to - this.#position;
    if (left <= 0 || this.#file === undefined) return false;
    const ahead = this.#ahead ?? this.#readOther();
    this.#ahead = undefined;
    let read = await ahead;
    [this.#buffer, this.#other] = [this.#other, this.#buffer];
    for (;;) {
      this.end = this.#wholeBatches(read);
      if (this.end > 0) break;
      this.#grow(read, left);
      read = await this.#file.read(this.#buffer, this.#position);
    }
    if (this.#other.length > this.#bytes) this.#other = Buffer.allocUnsafeSlow(this.#bytes);
    if (this.end < left) {
      this.#ahead = this.#readOther();
      // `next` rejects with it, if it is called at all.
      this.#ahead.catch(() => undefined);
    }
    return true;
  }

  /** Done when nothing is read any more: then the file may be closed. */
  async ended(): Promise<void> {
    await this.#ahead?.catch(() => undefined);
    this.#ahead = undefined;
    this.#file = undefined;
  }

  async #readOther(): Promise<number> {
    const position = this.#position + this.end;
    const bytes = Math.min(this.#to - position, this.#other.length);
    return (await this.#file?.read(this.#other.subarray(0, bytes), position)) ?? 0;
  }

  #wholeBatches(read: number): number {
    let at = 0;
    for (let size = wholeBatchSize(this.#buffer, at, read); size > 0;) {
      at += size;
      size = wholeBatchSize(this.#buffer, at, read);
    }
    return at;
  }

  /** Makes room for the batch of which only the beginning was read. */
  #grow(read: number, left: number): void {
    const isThere = read >= BATCH_MAGIC_END && wholeBatchSize(this.#buffer, 0, left) > 0;
    const size = isThere ? wholeBatchSize(this.#buffer, 0, left) : 0;
    if (size <= this.#buffer.length) throw new RecordsError(RecordsFault.batchSize);
    this.#buffer = Buffer.allocUnsafeSlow(size);
  }
}
