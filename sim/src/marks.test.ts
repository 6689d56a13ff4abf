import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Explorer } from './explorer.ts';
import { IN_SCENARIOS } from './marks.ts';
import { plainProduce } from './workloads/plain-produce.ts';

test('a scenario waits for each mark that is left to scenarios', () => {
  const calls = globSync(join(import.meta.dirname, '*.test.ts'))
    .flatMap((path) => readFileSync(path, 'utf8').match(/stage\.reached\([^;]*;/g) ?? [])
    .join();
  const missing = IN_SCENARIOS.filter((mark) => !calls.includes(`'${mark}'`));
  assert.deepEqual(missing, []);
});

test('reached marks are counted, and others fail unless another test keeps them', async () => {
  const lines: string[] = [];
  const plan = [{ atMs: 500, nodeId: 1, fault: { type: 'disk error', calls: 1 } }] as const;
  const failureCount = await new Explorer({
    from: 1,
    to: 0,
    workloads: [],
    cases: [{ about: 'a disk fails', seed: 1, workload: plainProduce, faultMs: 2000, plan }],
    shapeOf: () => ({ nodeCount: 1 }),
    once: true,
    shrink: false,
    trace: false,
    probes: false,
    marks: true,
    keepsMarks: true,
    print: (line) => void lines.push(line),
  }).run();
  assert.ok(lines.includes('     1 log: directory failed (found: plain-produce, seed 1)'));
  assert.ok(lines.includes('not reached: follower: refilled (left to a scenario)'));
  const failures = lines.filter((line) => line.startsWith('no run reaches'));
  assert.equal(failures.length, failureCount);
  assert.ok(failures.some((line) => line.includes('"tier: step failed"')));
  assert.ok(!failures.some((line) => line.includes('"follower: refilled"')));
});
