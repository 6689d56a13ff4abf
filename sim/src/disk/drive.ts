/**
 * The drive of a simulated machine, which survives its processes. It can let chosen calls fail, has
 * a limited capacity, and can record all operations.
 */
import type { DirectoryNode } from '@odradek/world';
import type { SimulatedRandom } from '../engine/random.ts';
import type { FileContent } from './file-content.ts';
import { DiskImage } from './image.ts';
import { type Crash, type DiskOperation, printedOperation } from './operations.ts';
import { DiskRecording } from './recording.ts';

/** A call of a `Disk` or an open file, before it is executed. */
export interface DiskCall {
  /** The number of calls before this one. */
  readonly index: number;
  readonly type: DiskCallType;
  readonly path: string;
}

export type DiskCallType =
  DiskOperation['type'] | 'open' | 'list' | 'status' | 'read' | 'lock' | 'space';

/** The duration of asynchronous transfers and syncs. */
export interface DiskDelay {
  readonly msMin: number;
  readonly msMax: number;
}

export interface DriveOptions {
  readonly random: SimulatedRandom;
  readonly image?: DiskImage;
  readonly capacityBytes?: number;
  /** Receives a line for each operation. */
  readonly trace?: (line: string) => void;
}

/** A directory that is a file system of its own. Both sizes may be changed at any time. */
export interface Mount {
  totalBytes: number;
  /** What other programs have stored there. */
  foreignBytes: number;
}

const CAPACITY_BYTES = 2 ** 40;

export class Drive {
  readonly random: SimulatedRandom;
  readonly #trace: ((line: string) => void) | undefined;
  #image: DiskImage;
  #recording: DiskRecording | undefined;
  #callCount = 0;
  /** Whether the current process has seen a disk error, so that it may stop. */
  hasFailed = false;
  wasFull = false;
  /** The owner of each lock file. */
  readonly locks = new Map<string, object>();

  /** The total for all files. It may be changed at any time. */
  capacityBytes: number;
  /** By their paths. `capacityBytes` does not apply below them. */
  readonly mounts = new Map<string, Mount>();

  /** Returns an error code if the call must fail. It may also stop the machine. */
  failWhen: ((call: DiskCall) => string | undefined) | undefined;

  /** If set, small transfers take time as well. */
  slow: DiskDelay | undefined;

  /** How much longer a write or a sync takes now. A synchronous one blocks its process. */
  waitMs: ((call: 'write' | 'sync') => number) | undefined;

  constructor(options: DriveOptions) {
    this.random = options.random;
    this.#image = options.image ?? new DiskImage();
    this.#trace = options.trace;
    this.capacityBytes = options.capacityBytes ?? CAPACITY_BYTES;
  }

  get image(): DiskImage {
    return this.#image;
  }

  get callCount(): number {
    return this.#callCount;
  }

  /** Counts a call, and returns the error code if it must fail. */
  called(type: DiskCallType, path: string): string | undefined {
    const index = this.#callCount;
    this.#callCount += 1;
    const code = this.failWhen?.({ index, type, path });
    if (code !== undefined) this.hasFailed = true;
    return code;
  }

  apply(operation: DiskOperation): void {
    this.#image.apply(operation);
    this.#recording?.add(operation);
    this.#trace?.(printedOperation(operation));
  }

  /** Starts recording all operations. Existing data counts as synced. */
  record(): DiskRecording {
    const recording = new DiskRecording(this.#image, this.random.fork('recording'));
    this.#recording = recording;
    return recording;
  }

  stopRecording(): void {
    this.#recording = undefined;
  }

  /** Applies a crash. All open files and locks become invalid. */
  crash(crash: Crash): void {
    this.#image = this.#image.after(crash, this.random);
    this.#recording = undefined;
    this.locks.clear();
  }

  /** Puts in a copy of another disk. No process may be running. */
  replace(image: DiskImage): void {
    this.#image = image;
    this.crash({ type: 'kill' });
  }

  /** Of the file system that holds `path`. */
  space(path: string): { readonly totalBytes: number; readonly usableBytes: number } {
    for (const [directory, { totalBytes, foreignBytes }] of this.mounts) {
      if (!`${path}/`.startsWith(`${directory}/`)) continue;
      const node = this.#image.tree.find(directory);
      const usedBytes = foreignBytes + (node?.type === 'directory' ? bytesIn(node) : 0);
      return { totalBytes, usableBytes: Math.max(0, totalBytes - usedBytes) };
    }
    const totalBytes = this.capacityBytes;
    // A shortcut for runs without a limit.
    const usedBytes = totalBytes === CAPACITY_BYTES ? 0 : this.usedBytes();
    return { totalBytes, usableBytes: Math.max(0, totalBytes - usedBytes) };
  }

  usedBytes(): number {
    return bytesIn(this.#image.tree.root);
  }
}

function bytesIn(directory: DirectoryNode<FileContent>): number {
  let bytes = 0;
  for (const node of directory.entries.values()) {
    if (node.type === 'directory') bytes += bytesIn(node);
    else bytes += Math.min(node.file.current.size, node.file.current.allocatedBytes);
  }
  return bytes;
}
