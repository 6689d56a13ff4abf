import assert from 'node:assert/strict';
import test from 'node:test';
import { MemoryDisk } from '@odradek/world';
import * as fc from 'fast-check';
import { RecentWrites } from './recent-writes.ts';

/** A file with its recent writes. */
class Written {
  readonly file = new MemoryDisk().open('/log', { create: true });
  readonly recent = new RecentWrites();
  writtenSize = 0;

  write(size: number): void {
    const bytes = Buffer.alloc(size, `${this.writtenSize},`);
    const chunks = [bytes.subarray(0, size >> 1), bytes.subarray(size >> 1)];
    this.file.writeNow(chunks, this.writtenSize);
    this.recent.add(this, this.writtenSize, chunks, size);
    this.writtenSize += size;
  }

  /** Whether the last bytes were in memory. If so, they must be those of the file. */
  hasLast(size: number): boolean {
    const found = this.recent.read(this, this.writtenSize - size, size);
    const expected = Buffer.alloc(size);
    this.file.readNow(expected, this.writtenSize - size);
    assert.ok(found === undefined || found.equals(expected));
    return found !== undefined;
  }
}

test('a reader that keeps up is served from memory, also where the ring wraps', () => {
  const logs = [new Written(), new Written()];
  for (const log of logs) log.write(10);
  for (const log of logs) assert.equal(log.hasLast(10), false);
  for (let round = 0; round < 200; round++) {
    for (const size of [9001, 7003]) for (const log of logs) log.write(size);
    for (const log of logs) assert.equal(log.hasLast(12_000), true);
  }
});

test('bytes that other logs have overwritten in the ring are not served', () => {
  const [quiet, busy] = [new Written(), new Written()];
  for (const log of [quiet, busy]) log.hasLast(0);
  quiet.write(100);
  assert.equal(quiet.hasLast(100), true);
  for (let round = 0; round < 300; round++) {
    busy.write(16_000);
    busy.hasLast(1);
  }
  assert.equal(quiet.hasLast(100), false);
});

test('any writes and reads give the bytes of the file', async () => {
  const steps = fc.array(
    fc.tuple(
      fc.boolean(),
      fc.oneof(fc.integer({ min: 1, max: 300 }), fc.integer({ min: 1, max: 20_000 })),
    ),
    { size: 'medium' },
  );
  await fc.assert(
    fc.property(steps, (all) => {
      const log = new Written();
      for (const [isWrite, size] of all) {
        if (isWrite) log.write(size);
        else log.hasLast(Math.min(size, log.writtenSize));
      }
    }),
  );
});
