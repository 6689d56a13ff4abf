import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempDisposableSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { root } from './run.ts';

const failsOnce = `
import { existsSync, writeFileSync } from 'node:fs';
import test from 'node:test';

test('fails once', () => {
  if (existsSync('has-failed')) return;
  writeFileSync('has-failed', '');
  throw new Error('the first attempt');
});
`;

/** The runner looks for tests beside its own folder, so a copy finds only the one with this text. */
function runnerOf(text: string) {
  const copy = mkdtempDisposableSync(join(tmpdir(), 'unit-'));
  const filter = (path: string) => !path.endsWith('.test.ts');
  cpSync(join(root, 'scripts'), join(copy.path, 'scripts'), { recursive: true, filter });
  symlinkSync(join(root, 'node_modules'), join(copy.path, 'node_modules'));
  writeFileSync(join(copy.path, 'package.json'), '{"type":"module"}');
  writeFileSync(join(copy.path, 'scripts/only.test.ts'), text);
  // With this variable, Node would take the runner for a part of this run.
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  const options = { cwd: copy.path, env, encoding: 'utf8' } as const;
  return {
    run: () => spawnSync(process.execPath, ['scripts/unit.ts'], options),
    [Symbol.dispose]: () => copy.remove(),
  };
}

test('a test that fails once fails the run, although it would pass the next time', () => {
  using runner = runnerOf(failsOnce);
  const first = runner.run();
  assert.match(first.stdout, /the first attempt/);
  assert.equal(first.status, 1);
  assert.equal(runner.run().status, 0);
});

const failures: Readonly<Record<string, string>> = {
  'an error while a file loads': 'fail();',
  'a rejection that nothing handles':
    "test('t', async () => { await 0; void Promise.try(fail); });",
  'an exception in a timer':
    "test('t', async () => { await 0; await new Promise(() => setInterval(fail)); });",
  'a failed hook of a suite': "test.suite('s', () => { test.after(fail); test('t', () => {}); });",
};
for (const [name, code] of Object.entries(failures)) {
  test(`${name} fails the run, and is printed at its end`, () => {
    const fail = "function fail() { throw new Error('the reason'); }";
    using runner = runnerOf(`import test from 'node:test';\n${fail}\n${code}`);
    const { status, stdout } = runner.run();
    assert.match(stdout, /the reason[^]*\nFAILED: unit\/scripts\n0 passed, 1 failed\n$/);
    assert.equal(status, 1);
  });
}
