/**
 * Appended bytes on their way to the disk. The bytes of many appends are written together; one
 * write is under way at a time, and what is queued meanwhile goes into the next.
 *
 * What clients send is bounded by the memory for their requests, which they hold until it is
 * written.
 */
import { type Clock, DiskError, type DiskFile, type Timer, troubleOf } from '@odradek/world';
import { assert } from '@odradek/world/assert';
import type { WriteTimes } from './write-times.ts';

/** A file to write to. `file` is read when the write begins, and may open it. */
export interface WriteTarget {
  readonly file: DiskFile;
  /** How many bytes of the file are written; set by the queue. */
  writtenSize: number;
}

/** Neighbouring bytes of one file, written at once. */
interface Run {
  readonly target: WriteTarget;
  readonly position: number;
  readonly chunks: Uint8Array[];
  bytes: number;
  endOffset: number;
  next: Run | undefined;
}

/** Chunks of one write. */
const CHUNKS_MAX = 1024;

/** After a lack of space or file handles, a write is tried again after so long. */
const RETRY_MS = 500;

/** Larger writes go through the thread pool even when other nodes wait for them. */
const AWAITED_BYTES_MAX = 1024 * 1024;

export class WriteQueue {
  /** A linked list: an array would allocate room for many runs whenever it gets its first one. */
  #first: Run | undefined;
  #last: Run | undefined;
  #underWay: Promise<void> | undefined;
  /** From the first write that failed for a lack of space until one that succeeds. */
  #isShort = false;
  #isClosing = false;
  /** Everything below this offset is handed to the operating system. */
  writtenEndOffset: number;
  /** Records written since the last sync. */
  #unsynced = 0;
  /** [flush.messages] Syncs after this many records. */
  syncEvery: number;
  /**
   * Other nodes wait for each write. They wait longer when it goes through the thread pool, and the
   * event loop, which that would spare, has little else to do meanwhile.
   */
  isAwaited = false;
  failure: DiskError | undefined;
  /** Why nothing can be written at the moment; it is tried again and again. */
  shortage: DiskError | undefined;
  /**
   * Whether to wait when the disk is full. If others have the same data, they go on without this
   * node.
   */
  waitsForRoom: () => boolean = () => !this.isAwaited;
  readonly #clock: Pick<Clock, 'after'>;
  /** Ends the wait for the next try. */
  #tryNow: (() => void) | undefined;
  /** Makes the names of new files durable: without them synced bytes are lost. */
  syncNames: (() => Promise<void>) | undefined;
  times: WriteTimes | undefined;
  onWritten: (() => void) | undefined;
  /** Called for each write that has ended, while its buffers are still valid. */
  onRun: ((run: Readonly<Run>) => void) | undefined;
  /** Called when a shortage begins. The buffers of what is queued are free then. */
  onShortage: ((shortage: DiskError) => void) | undefined;

  constructor(endOffset: number, syncEvery: number, clock: Pick<Clock, 'after'>) {
    this.#clock = clock;
    this.writtenEndOffset = endOffset;
    this.syncEvery = syncEvery;
  }

  get isIdle(): boolean {
    return this.#underWay === undefined && this.#first === undefined;
  }

  add(target: WriteTarget, position: number, chunk: Uint8Array, endOffset: number): void {
    const last = this.#last;
    if (last !== undefined && last.target === target && last.chunks.length < CHUNKS_MAX) {
      const end = last.position + last.bytes;
      assert(position === end, 'position = end of what is queued', position, end);
      last.chunks.push(chunk);
      last.bytes += chunk.byteLength;
      last.endOffset = endOffset;
      return;
    }
    const bytes = chunk.byteLength;
    this.#last = { target, position, chunks: [chunk], bytes, endOffset, next: undefined };
    if (last === undefined) this.#first = this.#last;
    else last.next = this.#last;
  }

  /** Begins to write what is queued. If a write is under way, the next one follows by itself. */
  flush(): void {
    if (this.#underWay !== undefined || this.failure !== undefined) return;
    let advanced = false;
    while (this.#underWay === undefined) {
      const run = this.#first;
      if (run === undefined) break;
      this.#first = run.next;
      if (run === this.#last) this.#last = undefined;
      try {
        const startMs = this.times?.nowMs() ?? 0;
        const result = this.#write(run);
        this.times?.add(startMs, run.bytes, result);
        if (result === undefined) {
          this.#finish(run);
          advanced = true;
        } else {
          this.#await(run, result);
        }
      } catch (error) {
        if (this.waitsOut(error)) this.#await(run, Promise.reject(error));
        else this.#fail(error);
        break;
      }
    }
    if (advanced || this.failure !== undefined) this.onWritten?.();
  }

  /** Done when everything is written, or the disk has failed. */
  settled(): Promise<void> {
    return this.writtenTo(Number.POSITIVE_INFINITY);
  }

  /** Done when everything below `offset` is written, or the disk has failed. */
  async writtenTo(offset: number): Promise<void> {
    this.flush();
    while (this.#underWay !== undefined && this.writtenEndOffset < offset) await this.#underWay;
  }

  /** Whether a failed write is tried again later: for a lack of space or of file handles. */
  waitsOut(error: unknown): error is DiskError {
    if (!(error instanceof DiskError) || this.#isClosing) return false;
    const trouble = troubleOf(error);
    return trouble === 'handles' || (trouble === 'room' && this.waitsForRoom());
  }

  /** The log is closed: what cannot be written now is given up. */
  giveUpWaiting(): void {
    this.#isClosing = true;
    this.#tryNow?.();
  }

  /** Everything from `offset` on was removed from the log. */
  truncateTo(offset: number): void {
    assert(this.#underWay === undefined, 'no write is under way at a truncation to', offset);
    this.#first = undefined;
    this.#last = undefined;
    this.writtenEndOffset = offset;
  }

  #write(run: Run): void | Promise<void> {
    const file = run.target.file;
    const atOnce = this.isAwaited && run.bytes <= AWAITED_BYTES_MAX;
    // On a slow disk each turn would wait for every log, and the node would hear of nothing else.
    const later = this.times?.isSlow ? file.writeLater?.(run.chunks, run.position) : undefined;
    const written =
      later ??
      (atOnce ? file.writeNow(run.chunks, run.position) : file.write(run.chunks, run.position));
    this.#unsynced += run.endOffset - this.writtenEndOffset;
    if (this.#unsynced < this.syncEvery) return written ?? undefined;
    this.#unsynced = 0;
    return this.#sync(file, written);
  }

  async #sync(file: DiskFile, written: void | Promise<void>): Promise<void> {
    await written;
    await file.sync();
    await this.syncNames?.();
  }

  #await(run: Run, written: Promise<void>): void {
    this.#underWay = written.then(
      () => this.#settle(run, undefined),
      (error: unknown) => {
        if (!this.waitsOut(error)) return this.#settle(run, error);
        this.#await(run, this.#retry(run, error));
        return this.#underWay;
      },
    );
  }

  /** Tries again after a while. The write stays under way until it succeeds. */
  async #retry(run: Run, shortage: DiskError): Promise<void> {
    if (this.#isShort) this.shortage = shortage;
    else this.#beginShortage(run, shortage);
    try {
      await this.#pause();
      await this.#write(run);
      this.#isShort = false;
    } finally {
      this.shortage = undefined;
    }
  }

  /** The bytes may stay queued for long. They are copied, so that their buffers can be reused. */
  #beginShortage(run: Run, shortage: DiskError): void {
    this.#isShort = true;
    this.shortage = shortage;
    copyChunks(run);
    for (let queued = this.#first; queued !== undefined; queued = queued.next) copyChunks(queued);
    this.onShortage?.(shortage);
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => {
      const timer: Timer = this.#clock.after(RETRY_MS, resolve);
      this.#tryNow = () => {
        timer.cancel();
        resolve();
      };
    });
  }

  #settle(run: Run, error: unknown): void {
    this.#underWay = undefined;
    if (error === undefined) {
      this.#finish(run);
      this.onWritten?.();
      this.flush();
    } else {
      this.#fail(error);
      this.onWritten?.();
    }
  }

  /** Runs are written one after the other, in order: files have no holes, offsets no gaps. */
  #finish(run: Run): void {
    const { target, position, bytes, endOffset } = run;
    const before = this.writtenEndOffset;
    assert(
      position === target.writtenSize,
      'position = written size',
      position,
      target.writtenSize,
    );
    assert(endOffset > before, 'written end offset > the one before', endOffset, before);
    target.writtenSize = position + bytes;
    this.writtenEndOffset = endOffset;
    this.onRun?.(run);
  }

  /** The disk has failed in another operation: nothing more is written. */
  failed(error: unknown): void {
    this.#fail(error);
    this.onWritten?.();
  }

  #fail(error: unknown): void {
    if (!(error instanceof DiskError)) throw error;
    this.failure = error;
  }
}

function copyChunks({ chunks }: Run): void {
  for (const [index, chunk] of chunks.entries()) chunks[index] = Buffer.from(chunk);
}
