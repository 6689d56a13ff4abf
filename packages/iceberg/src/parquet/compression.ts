/** The codecs of pages. Zstandard is Iceberg's default. */
import { constants, gunzipSync, gzipSync, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import type { CompressionCodec, Compressors } from 'hyparquet';
import { snappyCompress } from 'hyparquet-writer/src/snappy.js';
import { TableError } from '../format/table-error.ts';

export interface Compression {
  readonly codec: CompressionCodec;
  pack(bytes: Uint8Array): Uint8Array;
}

const fastest = { params: { [constants.ZSTD_c_compressionLevel]: 1 }, chunkSize: 1 << 18 };

const compressions = new Map<string, Compression>([
  ['zstd', { codec: 'ZSTD', pack: (bytes) => zstdCompressSync(bytes, fastest) }],
  ['gzip', { codec: 'GZIP', pack: (bytes) => gzipSync(bytes) }],
  ['snappy', { codec: 'SNAPPY', pack: snappyCompress }],
  ['uncompressed', { codec: 'UNCOMPRESSED', pack: (bytes) => bytes }],
]);

export const unpackers: Compressors = {
  GZIP: (bytes, size) => gunzipSync(bytes, { maxOutputLength: size + 1 }),
  ZSTD: (bytes, size) => zstdDecompressSync(bytes, { maxOutputLength: size + 1 }),
};

export function compressionOf(name = 'zstd'): Compression {
  const found = compressions.get(name.toLowerCase());
  if (found !== undefined) return found;
  throw new TableError(
    `the table's write.parquet.compression-codec is ${name}. Use one of ${[...compressions.keys()].join(', ')}`,
  );
}
