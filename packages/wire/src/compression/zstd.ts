/**
 * zstd (codec 4) through Node's zlib, in one call. Since KIP-110; only for Produce ≥ 7 and Fetch ≥ 10.
 * Spec: RFC 8878.
 */
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { directZstd } from './direct-calls.ts';
import { output } from './output.ts';
import { outputChunkSize, zlibFailure } from './zlib.ts';

const ZSTD_LEVEL_DEFAULT = 3;
const ZSTD_LEVEL_MIN = -131_072;
const ZSTD_LEVEL_MAX = 22;

export function compressZstd(bytes: Uint8Array, level: number = ZSTD_LEVEL_DEFAULT): Buffer {
  if (!(level >= ZSTD_LEVEL_MIN && level <= ZSTD_LEVEL_MAX)) {
    throw new RangeError(`no zstd level ${level}`);
  }
  return zstdCompressSync(bytes, { params: { [constants.ZSTD_c_compressionLevel]: level } });
}

/**
 * The result may be lent: see `output.ts`.
 *
 * Node 26.0 takes bytes that were cut short for whole, and answers what there is of them. Records lose
 * nothing by it: their batch says how many they are.
 */
export function decompressZstd(bytes: Uint8Array, bytesMax: number): Buffer {
  output.begin(bytesMax);
  if (directZstd()?.(bytes) === true) return output.finish();
  try {
    return zstdDecompressSync(bytes, {
      maxOutputLength: bytesMax,
      chunkSize: outputChunkSize(bytes.length, bytesMax),
    });
  } catch (error) {
    throw zlibFailure(error, 'zstd', bytesMax);
  }
}
