import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import { diagnose } from './diagnose.ts';
import type { View } from './view-check.ts';

const broker = await startBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } });
const client = new Client({ bootstrapServers: broker.bootstrapServers });
const admin = client.admin();
after(() => client.close().then(() => broker.stop()));

const group = '_sql-view-totals-0a1b';
await admin.createTopics(
  ['_sql-catalog', 'orders'].map((name) => ({
    name,
    partitions: 1,
    configs: name === 'orders' ? {} : { 'cleanup.policy': 'compact' },
  })),
);
const old = { topic: 'orders', value: 'x', timestamp: Date.now() - 300_000 };
await client.producer().sendAll([old, old, old]);
await admin.alterGroupOffsets(group, [{ topic: 'orders', partition: 0, offset: 0 }]);
await client
  .consumer({ topics: 'orders', groupId: group, autoCommit: false })
  .poll({ timeoutMs: 30_000 });

/** The view has these states in turn, and keeps the last one. */
async function problemsIn(...states: string[]): Promise<string> {
  const views = async (): Promise<View[]> => [
    {
      name: 'totals',
      kind: 'table',
      group,
      state: (states.length > 1 ? states.shift() : states[0])!,
    },
  ];
  const { findings } = await diagnose(admin, { views, watchMs: 1 });
  return findings.map(({ problem }) => problem).join();
}

test('a view whose group stands still has one finding, which fits its state', async () => {
  assert.equal(await problemsIn('running'), 'ViewBehind');
  assert.equal(await problemsIn('failed'), 'ViewFailed');
  assert.equal(await problemsIn('retrying'), 'ViewFailed');
  assert.equal(await problemsIn('stalled'), 'ViewStalled');
  assert.equal(await problemsIn('unknown'), 'ViewsUnknown');
  assert.equal(await problemsIn('waiting'), 'ViewHasNoWorker');
});

test('a view that is paused, or only waits for a moment, has none', async () => {
  assert.equal(await problemsIn('paused'), '');
  assert.equal(await problemsIn('waiting', 'starting'), '');
});

test('views are not checked if the SQL service does not answer', async () => {
  const { notChecked } = await diagnose(admin, { views: () => Promise.reject(new Error('down')) });
  assert.deepEqual(notChecked, [{ check: 'views', reason: 'down' }]);
});

async function findingFor(status: Pick<View, 'error' | 'problem'>) {
  const view: View = { name: 'totals', kind: 'table', group, state: 'failed', ...status };
  const { findings } = await diagnose(admin, { views: async () => [view], watchMs: 1 });
  assert.deepEqual(
    findings.map(({ problem }) => problem),
    ['ViewFailed'],
  );
  return findings[0]!;
}

test('the advice for a failed view follows its code, and not the wording of its error', async () => {
  const problem = { code: 'view.field-missing', advice: 'Name it in missing_fields.' };
  const first = await findingFor({ problem, error: 'its schema no longer has the field n' });
  assert.deepEqual([first.codes, first.steps[0]], [[problem.code], problem.advice]);
  const reworded = await findingFor({ problem, error: 'n is gone' });
  assert.deepEqual(reworded.steps, first.steps);
  assert.deepEqual(reworded.affected, ['totals (failed): n is gone [view.field-missing]']);

  const ofOldService = await findingFor({ error: 'its schema no longer has the field n' });
  assert.deepEqual([ofOldService.codes, ofOldService.steps], [undefined, first.steps.slice(1)]);
});
