import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { until } from '../testing/eventually.ts';
import { nodeWorld } from './world.ts';

const openCount = (): number => readdirSync('/dev/fd').length;

test('large files lose their names at once, and are freed in the background', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-late-freeing-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  for (const name of ['a', 'b', 'c']) writeFileSync(join(directory, name), Buffer.alloc(300_000));
  writeFileSync(join(directory, 'small'), 'small');
  const { disk } = nodeWorld();
  const before = openCount();
  disk.remove(join(directory, 'a'));
  disk.removeDirectory(directory);
  assert.equal(existsSync(directory), false);
  // The first may be closed already.
  assert.ok([2, 3].includes(openCount() - before));
  await until('all are closed', () => openCount() === before);
});
