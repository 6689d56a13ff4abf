/**
 * AbortedTxn, version 0: in a segment's transaction index, after a version number.
 * The offsets of an aborted transaction.
 */
import { type Decoded, int64, message } from '../../codec/schema.ts';

export const abortedTxn = message(
  'AbortedTxn',
  { type: 'data', versions: '0', flexible: 'none' },
  {
    producerId: int64(),
    firstOffset: int64(),
    lastOffset: int64(),
    lastStableOffset: int64(),
  },
);
export type AbortedTxn = Decoded<typeof abortedTxn>;
