/**
 * CRC-32C (Castagnoli) of bytes, natively: the checksum of record batches and of state files. A
 * loop of our own was measured: it is faster below 100 bytes only, which no batch is.
 *
 * The library is kept at 1.10.6, because 1.10.8 is much slower (decision 5). Measure before you raise it.
 *
 * Not the CRC-32 of message formats 0 and 1: that is `crc32.ts`.
 * Spec: RFC 3720, appendix B.4; KIP-98.
 */
import { nativeCrc32 } from '../native.ts';
import { crc32cByTable } from './crc32c-table.ts';

let compute: typeof crc32cByTable | undefined;

/** The checksum as an unsigned number. With `previous`, goes on from the checksum of what came before. */
export function crc32c(bytes: Uint8Array, previous = 0): number {
  compute ??= nativeCrc32()?.crc32c ?? crc32cByTable;
  return previous === 0 ? compute(bytes) : compute(bytes, previous);
}
