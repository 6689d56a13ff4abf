/**
 * The task of a compaction, and what it needs from the log meanwhile. The task has plain values
 * only, so that it can be sent to another thread.
 */
import type { World } from '@odradek/world';
import type { LogConfig } from '../config.ts';
import type { AbortedTransaction } from '../transaction-index.ts';
import type { CompactionBounds } from './bounds.ts';
import type { LastOfProducer } from './filter.ts';
import type { CompactionResult } from './options.ts';

/** The part of the world that a compaction needs. */
export type CompactionWorld = Pick<World, 'clock' | 'disk' | 'random'>;

export interface CompactionTask {
  readonly directory: string;
  readonly config: LogConfig;
  readonly bounds: CompactionBounds;
  /** The segments below `bounds.firstUncleanableOffset`, in order. */
  readonly baseOffsets: readonly number[];
  /** What the log has written to each of them. A shorter file would pass for a compacted one. */
  readonly sizes?: readonly number[];
  /** The base offset of the segment behind them. */
  readonly endOffset: number;
  /** Aborted transactions that touch these segments. */
  readonly aborted: readonly AbortedTransaction[];
  readonly producers: ReadonlyMap<number, LastOfProducer>;
  /** As in `CompactionOptions`. */
  readonly dedupeBytesMax: number;
  readonly loadFactor: number;
  readonly chunkBytes: number;
}

export interface CompactionOwner {
  /** Called with the bytes that were read or written; the compaction waits for the promise. */
  throttle(bytes: number): void | Promise<void>;
  /**
   * Replaces the source segments with the complete `.cleaned` one. False when they are not all
   * there any more.
   */
  replace(sources: readonly number[], baseOffset: number): Promise<boolean>;
}

export interface RunningCompaction {
  /** Rejects with a `DiskError`. Records that cannot be read are a result, not an error. */
  readonly ended: Promise<CompactionResult>;
  /** It ends soon. */
  abort(): void;
}

/** Begins a compaction, in this thread or in another. */
export type BeginCompaction = (
  world: CompactionWorld,
  task: CompactionTask,
  owner: CompactionOwner,
) => RunningCompaction;
