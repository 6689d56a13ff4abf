import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { globSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';

/** The files that a program leaves behind, which has a node's log and a segment in a temporary folder. */
function leftAfter(exitCode: number): string[] {
  using place = mkdtempDisposableSync(join(tmpdir(), 'odradek-exit-'));
  const program = `
    import { mkdirSync, writeFileSync } from 'node:fs';
    import { temporaryFolder } from ${JSON.stringify(import.meta.resolve('./cache.ts'))};
    const node = temporaryFolder('cluster') + '/node-1';
    mkdirSync(node + '/t-0', { recursive: true });
    for (const file of ['server.log', 't-0/${'0'.repeat(20)}.log']) writeFileSync(node + '/' + file, '');
    process.exit(${exitCode});`;
  const env = { ...process.env, TMPDIR: place.path, KEEP_INTEROP: undefined };
  const { status } = spawnSync(process.execPath, ['--input-type=module', '-e', program], { env });
  assert.equal(status, exitCode);
  return globSync('**/*.log', { cwd: place.path });
}

test('a run leaves its logs behind only if it has failed, and never its records', () => {
  assert.deepEqual(leftAfter(0), []);
  assert.match(leftAfter(1).join(), /^odradek-logs-\w+\/odradek-cluster-\w+\/node-1\/server\.log$/);
});
