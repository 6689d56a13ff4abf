/** The index of a remote segment. It is stored last, so a segment that has one is complete. */
import type { AbortedTransaction } from '@odradek/log';
import { readInt64, writeInt64 } from '@odradek/wire/records';

/** The size of a block, unless it is the last one or has very large batches. */
export const BLOCK_BYTES: number = 2 * 1024 * 1024;

/** Whole batches that are read, checked and cached together. */
export type Block = Readonly<Record<(typeof blockFields)[number], number>>;

export interface SegmentIndex {
  readonly blocks: readonly Block[];
  /** All that touch the segment, also if their markers come later: a read needs no other index. */
  readonly aborted: readonly AbortedTransaction[];
}

const blockFields = ['endOffset', 'maxTimestamp', 'part', 'position', 'length', 'crc'] as const;
const abortedFields = ['producerId', 'firstOffset', 'lastOffset', 'lastStableOffset'] as const;
const NUMBER_SIZE = 8;

export function encodeIndex({ blocks, aborted }: SegmentIndex): Buffer {
  const numbers = [
    blocks.length,
    ...blocks.flatMap((block) => blockFields.map((name) => block[name])),
    aborted.length,
    ...aborted.flatMap((transaction) => abortedFields.map((name) => transaction[name])),
  ];
  const bytes = Buffer.alloc(numbers.length * NUMBER_SIZE);
  for (const [index, value] of numbers.entries()) writeInt64(bytes, index * NUMBER_SIZE, value);
  return bytes;
}

/** The checksum must have been verified. */
export function decodeIndex(bytes: Buffer): SegmentIndex {
  let index = 0;
  const next = (): number => readInt64(bytes, index++ * NUMBER_SIZE);
  const rows = <Name extends string>(names: readonly Name[]) =>
    Array.from(
      { length: next() },
      () => Object.fromEntries(names.map((name) => [name, next()])) as Record<Name, number>,
    );
  return { blocks: rows(blockFields), aborted: rows(abortedFields) };
}
