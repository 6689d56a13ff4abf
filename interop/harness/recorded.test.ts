import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { answersOfApache } from './recorded.ts';

test('recorded answers stand in for Apache Kafka, but only for the same cases', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-answers-'));
  let askCount = 0;
  const answers = (cases: unknown, flags: { all?: boolean; record?: boolean } = {}) =>
    answersOfApache(
      { all: false, record: false, ...flags },
      { name: 'tools', cases, ask: async () => [++askCount] },
      folder.path,
    );
  const cases = ['--list', (text: string) => text.trim()];
  await assert.rejects(answers(cases), /--record/);
  assert.deepEqual(await answers(cases, { record: true }), [1]);
  assert.deepEqual(await answers(cases, { all: true }), [2]);
  assert.deepEqual(await answers(cases), [1]);
  await assert.rejects(answers(['--describe', cases[1]]), /--record/);
  await assert.rejects(answers(['--list', (text: string) => text.trimEnd()]), /--record/);
});
