/**
 * Executes reads, writes and syncs of a drive: immediately, or later by the scheduler, like large
 * transfers on a real machine and all transfers on a slow one. A crash may interrupt them.
 */
import { DiskError, type LentRange } from '@odradek/world';
import type { SimulatedProcess } from '../engine/process.ts';
import type { DiskCallType, DiskDelay, Drive } from './drive.ts';
import type { FileContent } from './file-content.ts';
import type { DiskImage } from './image.ts';

/**
 * Larger transfers return a promise. The limit is lower than Node's, so that tests cover both
 * cases.
 */
const AT_ONCE_BYTES_MAX = 16 * 1024;
const USUAL: DiskDelay = { msMin: 0.02, msMax: 0.5 };
const USUAL_SYNC: DiskDelay = { msMin: 0.1, msMax: 5 };
const NOT_CACHED_CHANCE = 0.2;

interface WriteUnderWay {
  readonly path: string;
  readonly content: FileContent;
  readonly chunks: readonly Uint8Array[];
  readonly position: number;
}

interface TransferParts {
  readonly drive: Drive;
  readonly nowMs: () => number;
  /** Without a process, transfers take no time. */
  readonly process: SimulatedProcess | undefined;
}

export class Transfers {
  readonly #drive: Drive;
  readonly #nowMs: () => number;
  readonly #process: SimulatedProcess | undefined;
  readonly #image: DiskImage;
  readonly #underWay = new Set<WriteUnderWay>();

  constructor(parts: TransferParts) {
    this.#drive = parts.drive;
    this.#nowMs = parts.nowMs;
    this.#process = parts.process;
    this.#image = parts.drive.image;
    this.#process?.onDeath(() => this.#abandon());
  }

  /** Starts a call. Throws if the process is dead or the call must fail. */
  enter(type: DiskCallType, path: string, operation: string): void {
    this.#checkAlive(path, operation);
    const code = this.#drive.called(type, path);
    if (code !== undefined) throw new DiskError(code, path, operation);
    // `failWhen` may have stopped the machine.
    this.#checkAlive(path, operation);
  }

  write(
    path: string,
    content: FileContent,
    chunks: readonly Uint8Array[],
    position: number,
  ): void | Promise<void> {
    const delay = this.#delayOf(byteCount(chunks));
    if (delay === undefined) return this.writeNow(path, content, chunks, position);
    return this.writeLater({ path, content, chunks, position }, delay);
  }

  writeLater(write: WriteUnderWay, delay: DiskDelay = this.#drive.slow ?? USUAL): Promise<void> {
    if (this.#process === undefined) return Promise.resolve(this.#store(write));
    const { content } = write;
    this.#underWay.add(write);
    this.#drive.image.opened(content.number);
    return this.#later(delay, 'write', () => {
      this.#underWay.delete(write);
      this.#drive.image.closed(content.number);
      // The data is copied only now, so changes in the meantime would be written.
      this.#store(write);
    });
  }

  writeNow(
    path: string,
    content: FileContent,
    chunks: readonly Uint8Array[],
    position: number,
  ): void {
    this.#block('write');
    this.#store({ path, content, chunks, position });
  }

  #store({ path, content, chunks, position }: WriteUnderWay): void {
    const bytes = joined(chunks);
    const grownBytes = position + bytes.byteLength - content.current.size;
    const missing = bytes.byteLength === 0 ? 0 : grownBytes - this.#drive.space(path).usableBytes;
    const kept = missing > 0 ? bytes.subarray(0, Math.max(0, bytes.byteLength - missing)) : bytes;
    if (kept.byteLength > 0) this.#apply(content, kept, position);
    if (missing <= 0) return;
    this.#drive.wasFull = true;
    throw new DiskError('ENOSPC', path, 'write');
  }

  read(content: FileContent, target: Uint8Array, position: number): number | Promise<number> {
    const delay = this.#delayOf(target.byteLength);
    if (delay === undefined) return content.current.read(target, position);
    return this.#later(delay, 'read', () => content.current.read(target, position));
  }

  /** Now and then nothing, as where the system has not got the bytes in memory. */
  lend(content: FileContent, position: number, length: number): LentRange | undefined {
    if (this.#process === undefined || this.#drive.slow !== undefined) return undefined;
    if (this.#drive.random.chance(NOT_CACHED_CHANCE)) return undefined;
    const { image } = this.#drive;
    image.opened(content.number);
    return content.lend(position, length, () => image.closed(content.number));
  }

  syncDirectory(path: string): Promise<void> {
    const done = (): void => this.#drive.apply({ type: 'syncDirectory', path });
    if (this.#process === undefined) return Promise.resolve(done());
    return this.#later(this.#drive.slow ?? USUAL_SYNC, 'sync', done);
  }

  sync(content: FileContent): Promise<void> {
    // The sync does not include writes that start after it.
    const { changes } = content;
    const done = (): void => this.#drive.apply({ type: 'sync', file: content.number, changes });
    if (this.#process === undefined) return Promise.resolve(done());
    return this.#later(this.#drive.slow ?? USUAL_SYNC, 'sync', done);
  }

  syncNow(content: FileContent): void {
    this.#block('sync');
    this.#drive.apply({ type: 'sync', file: content.number, changes: content.changes });
  }

  truncate(content: FileContent, size: number): void {
    this.#drive.apply({ type: 'truncate', file: content.number, size, atMs: this.#nowMs() });
  }

  #apply(content: FileContent, bytes: Uint8Array, position: number): void {
    const file = content.number;
    this.#drive.apply({ type: 'write', file, position, bytes, atMs: this.#nowMs() });
  }

  #delayOf(bytes: number): DiskDelay | undefined {
    if (this.#process === undefined) return undefined;
    return this.#drive.slow ?? (bytes > AT_ONCE_BYTES_MAX ? USUAL : undefined);
  }

  #block(call: 'write' | 'sync'): void {
    const waitMs = this.#drive.waitMs?.(call) ?? 0;
    if (waitMs > 0) this.#process?.block(waitMs);
  }

  #later<Result>(
    delay: DiskDelay,
    call: 'read' | 'write' | 'sync',
    task: () => Result,
  ): Promise<Result> {
    return new Promise((resolve, reject) => {
      const delayMs = this.#drive.random.between(delay.msMin, delay.msMax);
      const waitMs = call === 'read' ? 0 : (this.#drive.waitMs?.(call) ?? 0);
      this.#process?.after(delayMs + waitMs, `disk ${call}`, () => {
        try {
          resolve(task());
        } catch (error) {
          reject(error);
        }
      });
    });
  }

  // The process died during its writes, so some of them may have been executed.
  #abandon(): void {
    const { random } = this.#drive;
    for (const { path, content, chunks, position } of this.#underWay) {
      const bytes = joined(chunks);
      const taken = bytes.subarray(0, random.integer(bytes.byteLength + 1));
      const usable = taken.subarray(0, this.#drive.space(path).usableBytes);
      if (usable.byteLength > 0) this.#apply(content, usable, position);
    }
    this.#underWay.clear();
  }

  #checkAlive(path: string, operation: string): void {
    const isAlive = this.#process?.isAlive !== false && this.#drive.image === this.#image;
    if (!isAlive) throw new DiskError('ESRCH', path, operation);
  }
}

function byteCount(chunks: readonly Uint8Array[]): number {
  let bytes = 0;
  for (const chunk of chunks) bytes += chunk.byteLength;
  return bytes;
}

function joined(chunks: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(byteCount(chunks));
  let at = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, at);
    at += chunk.byteLength;
  }
  return bytes;
}
