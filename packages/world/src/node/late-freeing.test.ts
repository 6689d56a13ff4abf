import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { until } from '../testing/eventually.ts';
import { nodeWorld } from './world.ts';

/** Tells this test's files from whatever else the process has open. */
const SIZE = 300_007;
const SMALL_SIZE = 107;

function openCount(size = SIZE): number {
  const sizeOf = (fd: string): number | undefined =>
    statSync(`/dev/fd/${fd}`, { throwIfNoEntry: false })?.size;
  return readdirSync('/dev/fd').filter((fd) => sizeOf(fd) === size).length;
}

test('files lose their names at once, and are freed in the background', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-late-freeing-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  for (const name of ['a', 'b', 'c']) writeFileSync(join(directory, name), Buffer.alloc(SIZE));
  writeFileSync(join(directory, 'small'), Buffer.alloc(SMALL_SIZE));
  const { disk } = nodeWorld();
  disk.remove(join(directory, 'a'));
  disk.removeDirectory(directory);
  assert.equal(existsSync(directory), false);
  // The first may be closed already.
  assert.ok(openCount() >= 2);
  assert.equal(openCount(SMALL_SIZE), 1);
  await until('all are closed', () => openCount() + openCount(SMALL_SIZE) === 0);
});
