/**
 * Decompresses gzip and zstd with the libraries in Node's own binary, called through `node:ffi`.
 * `node:zlib` creates a context and buffers for each call, which takes longer than a small batch.
 *
 * Only plain cases are decided here. For all others, and without `node:ffi`, the caller uses
 * `node:zlib`, so that all platforms accept the same bytes and give the same errors.
 */
import { Buffer } from 'node:buffer';
import { tooLarge } from './error.ts';
import { type Ffi, withFfi } from './ffi.ts';
import { output } from './output.ts';

/** Whether all of `bytes` was one valid stream, whose content is now in the output. */
export type DirectDecompression = (bytes: Uint8Array) => boolean;

const ZSTD_SIGNATURES = {
  ZSTD_estimateDStreamSize: { return: 'uint64', arguments: ['uint64'] },
  ZSTD_initStaticDStream: { return: 'pointer', arguments: ['pointer', 'uint64'] },
  ZSTD_DCtx_reset: { return: 'int64', arguments: ['pointer', 'int32'] },
  ZSTD_decompressStream: { return: 'int64', arguments: ['pointer', 'pointer', 'pointer'] },
} as const;
const ZLIB_SIGNATURES = {
  zlibVersion: { return: 'pointer', arguments: [] },
  inflateInit2_: { return: 'int32', arguments: ['pointer', 'int32', 'pointer', 'int32'] },
  inflateEnd: { return: 'int32', arguments: ['pointer'] },
  inflate: { return: 'int32', arguments: ['pointer', 'int32'] },
} as const;

const ZSTD_RESET_SESSION = 1;
/** Enough for all levels up to 19. Only the part that batches fill takes memory. */
const ZSTD_WINDOW_BYTES_MAX = 8n * 1024n * 1024n;
/** `ZSTD_inBuffer` and `ZSTD_outBuffer`, one after the other. */
const zstdBuffers = { source: 0, sourceSize: 8, read: 16, target: 24, targetSize: 32, written: 40 };
/** `z_stream` with 64-bit pointers and longs. */
const zStream = { nextIn: 0, availableIn: 8, nextOut: 24, availableOut: 32, size: 112 };
const GZIP_WINDOW_BITS = 15 + 16;
const Z_OK = 0;
const Z_STREAM_END = 1;
const Z_FINISH = 4;
const Z_BUF_ERROR = -5;
/** Much more than is needed: V8 may move small buffers. */
const STRUCT_BYTES = 4096;

let zstd: DirectDecompression | null | undefined;
let gzip: DirectDecompression | null | undefined;

export function directZstd(): DirectDecompression | null {
  if (zstd === undefined) zstd = withFfi(loadZstd);
  return zstd;
}

export function directGzip(): DirectDecompression | null {
  if (gzip === undefined) gzip = withFfi(loadGzip);
  return gzip;
}

function loadZstd({ dlopen, getRawPointer }: Ffi): DirectDecompression | null {
  const library = dlopen(null, ZSTD_SIGNATURES).functions;
  // The context lies behind the structs in our own memory, which is freed when a thread ends.
  const contextSize = library.ZSTD_estimateDStreamSize(ZSTD_WINDOW_BYTES_MAX);
  const struct = Buffer.allocUnsafeSlow(STRUCT_BYTES + Number(contextSize)).fill(
    0,
    0,
    STRUCT_BYTES,
  );
  const sourceAt = getRawPointer(struct);
  const context = library.ZSTD_initStaticDStream(sourceAt + BigInt(STRUCT_BYTES), contextSize);
  if (context === 0n) return null;
  const targetAt = sourceAt + BigInt(zstdBuffers.target);
  return (bytes) => {
    library.ZSTD_DCtx_reset(context, ZSTD_RESET_SESSION);
    struct.writeBigUInt64LE(getRawPointer(bytes), zstdBuffers.source);
    struct.writeUInt32LE(bytes.length, zstdBuffers.sourceSize);
    struct.writeUInt32LE(0, zstdBuffers.read);
    for (;;) {
      const end = output.size + nextRoom();
      struct.writeBigUInt64LE(getRawPointer(output.bytes), zstdBuffers.target);
      struct.writeUInt32LE(end, zstdBuffers.targetSize);
      struct.writeUInt32LE(output.size, zstdBuffers.written);
      const result = library.ZSTD_decompressStream(context, targetAt, sourceAt);
      if (result < 0n) return false;
      grewTo(struct.readUInt32LE(zstdBuffers.written));
      if (result === 0n) return struct.readUInt32LE(zstdBuffers.read) === bytes.length;
      if (output.size < end) return false;
    }
  };
}

function loadGzip({ dlopen, getRawPointer }: Ffi): DirectDecompression | null {
  const library = dlopen(null, ZLIB_SIGNATURES).functions;
  const struct = Buffer.alloc(STRUCT_BYTES);
  const stream = getRawPointer(struct);
  const version = library.zlibVersion();
  const inflate: DirectDecompression = (bytes) => {
    struct.writeBigUInt64LE(getRawPointer(bytes), zStream.nextIn);
    struct.writeUInt32LE(bytes.length, zStream.availableIn);
    for (;;) {
      const room = nextRoom();
      struct.writeBigUInt64LE(getRawPointer(output.bytes) + BigInt(output.size), zStream.nextOut);
      struct.writeUInt32LE(room, zStream.availableOut);
      const result = library.inflate(stream, Z_FINISH);
      const left = struct.readUInt32LE(zStream.availableOut);
      grewTo(output.size + room - left);
      if (result === Z_STREAM_END) return struct.readUInt32LE(zStream.availableIn) === 0;
      if (result !== Z_BUF_ERROR || left > 0) return false;
    }
  };
  return (bytes) => {
    // zlib refuses a struct of another size than its own.
    if (library.inflateInit2_(stream, GZIP_WINDOW_BITS, version, zStream.size) !== Z_OK)
      return false;
    try {
      return inflate(bytes);
    } finally {
      library.inflateEnd(stream);
    }
  };
}

/** One byte more than is allowed, to tell a full output from one that is too large. */
function nextRoom(): number {
  output.reserve(1);
  return Math.min(output.room, output.bytesMax + 1 - output.size);
}

function grewTo(size: number): void {
  if (size > output.bytesMax) throw tooLarge(output.bytesMax);
  output.size = size;
}
