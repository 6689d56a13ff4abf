/**
 * Odradek's own tagged fields for the comparison of replicas, in a Fetch for one partition. The request has
 * the digest of the asker's batches, and a broker whose own begin with the same bytes sends no records.
 * Other brokers skip the field, and send them.
 *
 * Spec: KIP-482 (unknown tags).
 */
import { decode, encode } from './codec/codec.ts';
import { bool, bytes, int32, message, type UnknownTag } from './codec/schema.ts';

export interface BatchesDigest {
  readonly size: number;
  readonly sha256: Uint8Array;
}

interface ComparisonResult {
  readonly isSame: boolean;
  /** The log is compacted, or once was. */
  readonly isCompacted: boolean;
}

const TAG = 20_310;
const versions = { type: 'data', versions: '0', flexible: '0+' } as const;
const digest = message('BatchesDigest', versions, { size: int32(), sha256: bytes() });
const result = message('ComparisonResult', versions, { isSame: bool(), isCompacted: bool() });

export function batchesDigestTags(value: BatchesDigest): readonly UnknownTag[] {
  return [{ tag: TAG, bytes: encode(digest, 0, value) }];
}

export function batchesDigestIn(
  tags: readonly UnknownTag[] | undefined,
): BatchesDigest | undefined {
  const found = tags?.find(({ tag }) => tag === TAG);
  return found && decode(digest, 0, Buffer.from(found.bytes));
}

export function comparisonResultTags(value: ComparisonResult): readonly UnknownTag[] {
  return [{ tag: TAG, bytes: encode(result, 0, value) }];
}

export function comparisonResultIn(
  tags: readonly UnknownTag[] | undefined,
): ComparisonResult | undefined {
  const found = tags?.find(({ tag }) => tag === TAG);
  return found && decode(result, 0, Buffer.from(found.bytes));
}
