/** What two brokers tell each other of their batches, so that equal ones need not be sent. */
import { createHash } from 'node:crypto';
import type { BatchesDigest } from '@odradek/wire';
import type { Replica } from './replica.ts';

export function digestOf(batches: Buffer): BatchesDigest {
  return { size: batches.length, sha256: createHash('sha256').update(batches).digest() };
}

export function beginsWith(batches: Buffer, { size, sha256 }: BatchesDigest): boolean {
  if (size <= 0 || size > batches.length) return false;
  return Buffer.compare(digestOf(batches.subarray(0, size)).sha256, sha256) === 0;
}

/** A log keeps its gaps when `cleanup.policy` changes. Throws a `DiskError`. */
export function mayBeCompacted({ log }: Replica): boolean {
  return log.config.cleanupCompact || log.compactor.basisOffset > 0;
}
