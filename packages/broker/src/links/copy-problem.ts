/** Why a linked partition is not copied. */
import { AuthenticationError, BrokerError, isBrokerError } from '@odradek/client/any-world';
import type { CopyProblemCode } from '@odradek/wire/links';
import { DiskError } from '@odradek/world';
import { DamagedBatch } from './copied-batches.ts';

export interface CopyProblem {
  readonly code: CopyProblemCode;
  readonly message: string;
}

/** This cluster has refused the source's records. The source can fail with the same error codes. */
export class AppendRefused extends BrokerError {}

/** For an attempt that is made again. */
export function problemOf(error: unknown): CopyProblem {
  return { code: codeOf(error), message: error instanceof Error ? error.message : String(error) };
}

function codeOf(error: unknown): CopyProblemCode {
  if (error instanceof DamagedBatch) return 'link.damaged-batch';
  if (error instanceof AppendRefused || error instanceof DiskError) return 'link.cannot-append';
  const isDenied =
    error instanceof AuthenticationError || isBrokerError(error, 'TOPIC_AUTHORIZATION_FAILED');
  return isDenied ? 'link.access-denied' : 'link.copy-interrupted';
}
