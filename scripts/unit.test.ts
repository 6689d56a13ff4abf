import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempDisposableSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, matchesGlob } from 'node:path';
import test from 'node:test';
import { root } from './run.ts';
import { slowTests } from './slow-tests.ts';
import { testFiles } from './unit.ts';

const failsOnce = `
import { existsSync, writeFileSync } from 'node:fs';
import test from 'node:test';

test('fails once', () => {
  if (existsSync('has-failed')) return;
  writeFileSync('has-failed', '');
  throw new Error('the first attempt');
});
`;

test('a test that fails once fails the run, although it would pass the next time', () => {
  // The runner looks for tests beside its own folder, so a copy finds only this one.
  using copy = mkdtempDisposableSync(join(tmpdir(), 'unit-'));
  const filter = (path: string) => !path.endsWith('.test.ts');
  cpSync(join(root, 'scripts'), join(copy.path, 'scripts'), { recursive: true, filter });
  symlinkSync(join(root, 'node_modules'), join(copy.path, 'node_modules'));
  writeFileSync(join(copy.path, 'package.json'), '{"type":"module"}');
  writeFileSync(join(copy.path, 'scripts/flaky.test.ts'), failsOnce);
  // With this variable, Node would take the runner for a part of this run.
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  const runUnit = () =>
    spawnSync(process.execPath, ['scripts/unit.ts'], { cwd: copy.path, env, encoding: 'utf8' });

  const first = runUnit();
  assert.match(first.stderr, /the first attempt/);
  assert.equal(first.status, 1);
  assert.equal(runUnit().status, 0);
});

test('each pattern of slow tests still names a file', () => {
  const files = testFiles();
  assert.deepEqual(
    slowTests.filter((pattern) => !files.some((file) => matchesGlob(file, pattern))),
    [],
  );
});
