/** The JavaScript that stands in for the native libraries agrees with them. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { createRequire } from 'node:module';
import test from 'node:test';
import { crc32c } from '@node-rs/crc32';
import * as fc from 'fast-check';
import * as lz4 from 'lz4-napi';
import * as snappy from 'snappy';
import { crc32cByTable } from './checksum/crc32c-table.ts';
import { readUnsignedVarint } from './codec/varint.ts';
import { output } from './compression/output.ts';
import { appendAnyLz4, appendAnySnappy } from './compression/plain-blocks.ts';
import { compressSnappyBlock } from './compression/snappy-block.ts';
import { lz4 as loadLz4, snappy as loadSnappy, nativeCrc32 } from './native.ts';

const contents = fc
  .array(fc.tuple(fc.uint8Array({ maxLength: 400, size: 'max' }), fc.nat(12)), { maxLength: 8 })
  .map((parts) => Buffer.concat(parts.flatMap(([bytes, times]) => Array(times).fill(bytes))));

function noise(size: number): Buffer {
  return createHash('shake128', { outputLength: size }).digest();
}

test('the native libraries are used where they are installed', () => {
  assert.equal(nativeCrc32()?.crc32c, crc32c);
  assert.equal(loadLz4()?.compressSync, lz4.compressSync);
  assert.ok(loadSnappy() !== undefined);
});

test('the library for CRC-32C has the version that was measured as the fastest', () => {
  const { version } = createRequire(import.meta.url)('@node-rs/crc32/package.json');
  const advice = 'compare its speed with that of 1.10.6 before you keep it (see decision 5)';
  assert.equal(version, '1.10.6', `@node-rs/crc32 ${version} is installed: ${advice}`);
});

test('the table gives the same CRC-32C, from any position and earlier checksum', async () => {
  await fc.assert(
    fc.property(contents, fc.nat(9), fc.nat(0xffff_ffff), (content, start, previous) => {
      const bytes = content.subarray(start);
      assert.equal(crc32cByTable(bytes, previous), crc32c(bytes, previous));
    }),
  );
});

test('the library reads our snappy blocks, and repeats shrink', async () => {
  const isRead = (content: Buffer): void =>
    assert.deepEqual(snappy.uncompressSync(compressSnappyBlock(content)), content);
  await fc.assert(fc.property(contents, isRead));
  isRead(noise(0xffff));
  assert.ok(compressSnappyBlock(Buffer.alloc(32_768, 'two spools ')).length < 2000);
});

test('blocks above a megabyte are decompressed', () => {
  const content = Buffer.concat([noise(1_500_000), Buffer.alloc(100_000, 'spool')]);
  const lz4Block = lz4.compressSync(content).subarray(4);
  const snappyBlock = snappy.compressSync(content);
  const cursor = { at: 0 };
  const size = readUnsignedVarint(snappyBlock, cursor, snappyBlock.length);
  // A literal with a length of three bytes, which Go's encoder writes.
  const literal = Buffer.concat([Buffer.alloc(4, 62 << 2), content]);
  literal.writeUIntLE(size - 1, 1, 3);
  for (const append of [
    () => appendAnyLz4(lz4Block, size, 0),
    () => appendAnySnappy(snappyBlock.subarray(cursor.at), size),
    () => appendAnySnappy(literal, size),
  ]) {
    output.begin(size);
    assert.ok(append());
    assert.ok(output.finish().equals(content));
  }
});

test('intact blocks are read, and of damaged ones only what the libraries read', async () => {
  const room = 65_536;
  const codecs = [
    {
      compress: (content: Buffer) => lz4.compressSync(content).subarray(4),
      append: (block: Buffer) => appendAnyLz4(block, room, 0),
      library: (block: Buffer) =>
        lz4.uncompressSync(Buffer.concat([Buffer.from([0, 0, 1, 0]), block])),
    },
    {
      compress: (content: Buffer) => snappy.compressSync(content),
      append: (block: Buffer) => {
        const cursor = { at: 0 };
        const size = readUnsignedVarint(block, cursor, block.length);
        return cursor.at > 0 && size <= room && appendAnySnappy(block.subarray(cursor.at), size);
      },
      library: (block: Buffer) => snappy.uncompressSync(block),
    },
  ];
  const property = fc.property(
    contents,
    fc.nat(),
    fc.nat(255),
    fc.nat(2),
    (content, at, byte, cut) => {
      for (const { compress, append, library } of codecs) {
        const read = (block: Buffer): Buffer | undefined => {
          output.begin(room);
          return append(block) ? output.finish() : undefined;
        };
        const block = compress(content);
        assert.deepEqual(read(block), content);
        block[at % block.length] = byte;
        const damaged = block.subarray(0, block.length - cut);
        const result = read(damaged);
        if (result !== undefined) assert.deepEqual(result, library(damaged));
      }
    },
  );
  await fc.assert(property, { numRuns: 500 });
});
