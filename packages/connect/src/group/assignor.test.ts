import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { type JobId, jobId, parseJobId } from '../storage/job-id.ts';
import { Assignor } from './assignor.ts';

const tasks = (length: number) => Array.from({ length }, (_, task) => jobId('c', task));
const worker = (id: string, canRun = (_job: JobId) => true) => ({
  id,
  owned: [] as JobId[],
  canRun,
});

function round(assignor: Assignor, jobs: JobId[], workers: ReturnType<typeof worker>[], nowMs = 0) {
  const running = workers.flatMap(({ owned }) => owned);
  const { changes, delayMs } = assignor.assign(jobs, workers, nowMs);
  for (const each of workers) {
    const change = changes.get(each.id)!;
    assert.ok(!change.jobs.some((job) => running.includes(job)), 'a job would run twice');
    each.owned = [...each.owned.filter((job) => !change.revoked.includes(job)), ...change.jobs];
  }
  return { delayMs, counts: workers.map(({ owned }) => owned.length) };
}

test('two rounds after any change, each job runs once, on a worker that can run it', async () => {
  const change = fc.tuple(fc.nat(30), fc.subarray([0, 1, 2, 3], { minLength: 1 }));
  const property = fc.property(fc.array(change), (changes) => {
    const assignor = new Assignor(0);
    const all = [
      worker('a'),
      worker('b'),
      worker('c'),
      worker('odd', (job) => parseJobId(job).task % 2 === 1),
    ];
    for (const [count, indexes] of changes) {
      // A worker that comes back still claims its old jobs.
      const present = indexes.map((index) => all[index]!);
      round(assignor, tasks(count), present);
      const { counts } = round(assignor, tasks(count), present);
      assert.deepEqual(present.flatMap(({ owned }) => owned).sort(), tasks(count).sort());
      if (present.length > 1) assert.ok(present.every(({ owned, canRun }) => owned.every(canRun)));
      if (!indexes.includes(3)) assert.ok(Math.max(...counts) - Math.min(...counts) <= 1);
    }
  });
  await fc.assert(property, { seed: 1 });
});

test('the jobs of a worker that is gone wait for a new worker, or for the end of the delay', () => {
  const assignor = new Assignor(100);
  const staying = worker('a');
  round(assignor, tasks(4), [staying, worker('b')]);
  assert.deepEqual(round(assignor, tasks(4), [staying], 0), { delayMs: 100, counts: [2] });
  assert.deepEqual(round(assignor, tasks(4), [staying, worker('c')], 10), {
    delayMs: 0,
    counts: [2, 2],
  });
  assert.deepEqual(round(assignor, tasks(4), [staying], 20), { delayMs: 100, counts: [2] });
  assert.deepEqual(round(assignor, tasks(5), [staying], 50), { delayMs: 70, counts: [3] });
  assert.deepEqual(round(assignor, tasks(5), [staying], 120), { delayMs: 0, counts: [5] });
});
