/** The messages between the thread of a compaction and its owner. */
import type { CompactionResult } from '../compaction/options.ts';

/** Both wait for an answer before the work goes on. */
export type Question =
  | { readonly type: 'did'; readonly bytes: number }
  | { readonly type: 'replace'; readonly sources: readonly number[]; readonly baseOffset: number };

export type FromThread =
  | Question
  | { readonly type: 'ended'; readonly result: CompactionResult }
  /** The parts of a `DiskError`, which would lose its class on the way. */
  | {
      readonly type: 'failed';
      readonly code: string;
      readonly path: string;
      readonly operation: string;
    };

export type ToThread =
  { readonly type: 'answer'; readonly value: boolean } | { readonly type: 'abort' };
