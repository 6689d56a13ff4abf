import assert from 'node:assert/strict';
import test from 'node:test';
import { changeOf } from './view-change.ts';
import { runStatement, type ViewChange } from './view-service.ts';

async function explained(lines: string[], viewChange?: ViewChange): Promise<ViewChange> {
  async function* batches() {
    yield lines.map((line) => [line]);
    return { viewChange };
  }
  const service = { views: async () => [], run: async () => ({ batches: batches() }) };
  return changeOf(await runStatement(service, 'EXPLAIN', new AbortController().signal));
}

test('the summary decides whether a view changes, whatever the rows say', async () => {
  const none = { type: 'none', warnings: [] };
  assert.deepEqual(await explained(['All stays as it is.'], none), none);
  const replace = { type: 'replace', warnings: ['it grows'] };
  assert.deepEqual(await explained(['Nothing changes in its state.'], replace), replace);
});

test('a service of release 0.4.0 is still understood', async () => {
  assert.deepEqual(
    await explained(['Nothing changes, since v exists already.', 'Warning: it grows']),
    { type: 'none', warnings: ['it grows'] },
  );
  assert.equal((await explained(['The state is kept.'])).type, 'replace');
});
