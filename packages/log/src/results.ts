/** The answers to an append. */
import { ErrorCode, type LogError } from './errors.ts';
import type { AppendResult } from './options.ts';
import type { KnownBatch } from './producer-state.ts';

export function appended(
  firstOffset: number,
  lastOffset: number,
  logAppendTimeMs: number,
  logStartOffset: number,
): AppendResult {
  return {
    errorCode: ErrorCode.NONE,
    firstOffset,
    lastOffset,
    logAppendTimeMs,
    logStartOffset,
    duplicate: false,
  };
}

/** For a repeated batch: the same answer as the first time. */
export function appendedBefore(batch: KnownBatch, logStartOffset: number): AppendResult {
  return {
    errorCode: ErrorCode.NONE,
    firstOffset: batch.firstOffset,
    lastOffset: batch.lastOffset,
    logAppendTimeMs: batch.timestamp,
    logStartOffset,
    duplicate: true,
  };
}

export function refused(error: LogError, logStartOffset: number): AppendResult {
  return {
    ...error,
    firstOffset: -1,
    lastOffset: -1,
    logAppendTimeMs: -1,
    logStartOffset,
    duplicate: false,
  };
}
