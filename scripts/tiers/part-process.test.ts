import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { type Outcome, runPart, verdictOf } from './part-process.ts';

const notRun = 'not run: mysql: micromamba is not installed\n';
const missing = ['mysql: micromamba is not installed'];

async function outcomeOf(program: string, timeoutMs?: number): Promise<Outcome> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-part-'));
  const part = { name: 'part', args: ['-e', program], inputs: [] };
  return await runPart(part, { logFile: join(folder.path, 'log'), timeoutMs });
}

test('the processor time of a part includes that of its children', async () => {
  const busy = 'while (process.cpuUsage().user < 500_000);';
  const { type, cpuSeconds } = await outcomeOf(
    `child_process.execFileSync(process.execPath, ['-e', '${busy}'])`,
  );
  assert.equal(type, 'passed');
  assert.ok(cpuSeconds >= 0.5, `${cpuSeconds} s`);
});

test('a part that does not end is stopped, and fails even if it then exits with 0', async () => {
  const program = "process.on('SIGTERM', () => process.exit(0)); setInterval(() => {}, 1000)";
  const { type, output } = await outcomeOf(program, 500);
  assert.equal(type, 'failed');
  assert.match(output, /had not ended after 500 ms/);
});

test('a part that passes in part names what did not run', () => {
  assert.deepEqual(verdictOf(0, `${notRun}3 passed, 0 failed`), { type: 'passed', missing });
});

test('a part of which no check can run has not failed', () => {
  const output = `${notRun}FAILED: no check could run\n0 passed, 1 failed`;
  assert.deepEqual(verdictOf(1, output), { type: 'not run', missing });
});

test('a failed check, a crash, and a missing tool with ODRADEK_INTEROP=all are failures', () => {
  for (const output of [
    `FAILED: redis: timed out\n${notRun}0 passed, 1 failed`,
    '',
    `${notRun}FAILED: no check could run\n0 passed, 2 failed`,
  ]) {
    assert.equal(verdictOf(1, output).type, 'failed');
  }
});
