/** The fast paths give what the libraries give, for intact and damaged input, or decide nothing. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { constants, gunzipSync, gzipSync, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import * as fc from 'fast-check';
import * as lz4 from 'lz4-napi';
import * as snappy from 'snappy';
import { readUnsignedVarint } from '../codec/varint.ts';
import { appendLz4, appendSnappy } from './blocks.ts';
import { Compression, compress, decompress, decompressLent } from './codec.ts';
import { type DirectDecompression, directGzip, directZstd } from './direct-calls.ts';
import { CompressionError } from './error.ts';
import { output } from './output.ts';

const BYTES_MAX = 1024 * 1024;
const EARLIER = Buffer.alloc(70_000, 'earlier ');
const CODECS = [Compression.gzip, Compression.snappy, Compression.lz4, Compression.zstd];

/** Repeats at all distances, and literals with lengths of one and two bytes. */
const contents = fc
  .array(
    fc.tuple(
      fc.oneof(fc.uint8Array({ maxLength: 20 }), fc.uint8Array({ maxLength: 300, size: 'max' })),
      fc.integer({ min: 1, max: 12 }),
    ),
    { maxLength: 7 },
  )
  .map((parts) => Buffer.concat(parts.flatMap(([bytes, times]) => Array(times).fill(bytes))));

const damages = fc.record({
  changes: fc.array(fc.tuple(fc.nat(), fc.constantFrom(0, 1, 15, 128, 240, 255)), { maxLength: 2 }),
  cut: fc.constantFrom(0, 0, 1, 2, 9),
  added: fc.uint8Array({ maxLength: 1 }),
});

interface Path {
  readonly compress: (content: Buffer) => Buffer;
  readonly fast: (bytes: Buffer) => Buffer | undefined;
  readonly library: (bytes: Buffer) => Buffer | string;
}

function through(direct: DirectDecompression | null, bytes: Buffer): Buffer | undefined {
  assert.ok(direct !== null, 'the Node of this project has node:ffi, zlib and zstd');
  output.begin(BYTES_MAX);
  return direct(bytes) ? output.finish() : undefined;
}

/** A block must not refer to the content of the blocks before it. */
function behindOthers(append: () => boolean): Buffer | undefined {
  output.begin(BYTES_MAX);
  output.append(EARLIER);
  return append() ? output.finish().subarray(EARLIER.length) : undefined;
}

const paths: Readonly<Record<string, Path>> = {
  gzip: {
    compress: (content) => gzipSync(content),
    fast: (bytes) => through(directGzip(), bytes),
    library: gunzipSync,
  },
  zstd: {
    compress: (content) => zstdCompressSync(content),
    fast: (bytes) => through(directZstd(), bytes),
    library: zstdDecompressSync,
  },
  lz4: {
    compress: (content) => lz4.compressSync(content).subarray(4),
    fast: (bytes) => behindOthers(() => appendLz4(bytes, BYTES_MAX, output.size)),
    library: (bytes) => lz4.uncompressSync(Buffer.concat([Buffer.from([0, 0, 1, 0]), bytes])),
  },
  snappy: {
    compress: (content) => snappy.compressSync(content),
    fast: (bytes) => {
      const cursor = { at: 0 };
      const size = readUnsignedVarint(bytes, cursor, bytes.length);
      if (cursor.at < 0 || size > BYTES_MAX) return undefined;
      return behindOthers(() => appendSnappy(bytes.subarray(cursor.at), size));
    },
    library: (bytes) => snappy.uncompressSync(bytes, { asBuffer: true }),
  },
};

for (const [name, path] of Object.entries(paths)) {
  test(`${name}: the fast path reads small batches, and accepts only what the library does`, async () => {
    const property = fc.property(contents, damages, (content, { changes, cut, added }) => {
      const intact = path.compress(content);
      const bytes = Buffer.concat([intact.subarray(0, Math.max(0, intact.length - cut)), added]);
      for (const [at, value] of changes) if (bytes.length > 0) bytes[at % bytes.length] = value;
      const result = path.fast(bytes);
      if (result !== undefined) assert.deepEqual(result, path.library(bytes));
      // A failure must leave nothing behind for the next batch.
      assert.deepEqual(path.fast(intact), content);
    });
    await fc.assert(property, { numRuns: 1500 });
  });
}

test('snappy: the fast path reads copies with a distance of four bytes, and checks it', () => {
  const path = paths['snappy']!;
  const withDistance = (distance: number): Buffer => {
    // 12 bytes of content: a literal of 4, and a copy of 8.
    const block = Buffer.from([12, 3 << 2, 1, 2, 3, 4, (7 << 2) | 3, 0, 0, 0, 0]);
    block.writeUInt32LE(distance, 7);
    return block;
  };
  for (const distance of [1, 4])
    assert.deepEqual(path.fast(withDistance(distance)), path.library(withDistance(distance)));
  for (const distance of [0, 5, 2 ** 16 + 4, 2 ** 31 + 4, 2 ** 32 - 1])
    assert.equal(path.fast(withDistance(distance)), undefined);
  assert.equal(path.fast(withDistance(4).subarray(0, -1)), undefined);
});

test('checking batches allocates no memory for their content', () => {
  for (const size of [2000, 500_000]) {
    const batches = CODECS.map((codec) => compress(codec, Buffer.alloc(size, 'event ')));
    const memories = (): ArrayBufferLike[] =>
      CODECS.map((codec, index) => decompressLent(codec, batches[index]!, BYTES_MAX).buffer);
    // The first round lets the output grow.
    memories();
    assert.equal(new Set(memories()).size, 1);
  }
});

test('a result of decompress outlives the next one', () => {
  for (const codec of CODECS) {
    const [first, second] = ['first ', 'second '].map((text) =>
      decompress(codec, compress(codec, Buffer.alloc(600, text))),
    );
    assert.deepEqual([first, second], [Buffer.alloc(600, 'first '), Buffer.alloc(600, 'second ')]);
  }
});

test('the output grows to the limit, and a large one is not kept', () => {
  const content = Buffer.alloc(12_000_000, 'grows and grows ');
  for (const codec of CODECS) {
    const bytes = compress(codec, content);
    assert.ok(decompress(codec, bytes, content.length).equals(content));
    assert.throws(
      () => decompress(codec, bytes, content.length - 1),
      (error) => error instanceof CompressionError && error.fault === 'tooLarge',
    );
    decompress(codec, compress(codec, Buffer.alloc(100)));
    assert.ok(output.bytes.length < content.length);
  }
});

test('zstd with a window above that of the kept context is read', () => {
  const content = Buffer.alloc(9_000_000, 'wide ');
  const bytes = zstdCompressSync(content, { params: { [constants.ZSTD_c_windowLog]: 25 } });
  assert.ok(decompress(Compression.zstd, bytes).equals(content));
});
