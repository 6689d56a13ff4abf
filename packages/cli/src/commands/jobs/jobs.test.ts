import assert from 'node:assert/strict';
import test from 'node:test';
import { Client } from '@odradek/client';
import { type FailedJob, Queue } from '@odradek/client/jobs';
import { Stage } from '../../testing/stage.ts';

test('failed jobs are listed, retried and removed', async () => {
  await using stage = await Stage.start();
  await using client = new Client({ bootstrapServers: stage.broker.bootstrapServers });
  const queue = new Queue<string>(client, 'emails');
  await queue.addAll([{ data: 'ann' }, { data: 'bob' }]);
  const { promise, resolve } = Promise.withResolvers<void>();
  let failureCount = 0;
  const worker = await queue.work(({ data }) => Promise.reject(new Error(`no\n\u001b[2J${data}`)), {
    attempts: 1,
    onFailure: () => ++failureCount === 2 && resolve(),
  });
  await promise;
  await worker.stop();

  assert.match((await stage.run('jobs list')).out, /emails +0 +2 +0/);
  const first = await stage.run('jobs failed emails --limit 1');
  assert.match(first.out, /1 +error +no \\x1b\[2Jann/);
  assert.match(first.error, /--limit shows more/);
  const jobs = JSON.parse((await stage.run('jobs failed emails --json')).out) as FailedJob[];
  assert.match((await stage.run('jobs retry emails')).error, /or --all/);
  assert.match((await stage.run('jobs retry emails nonsense')).error, /nothing was changed/);
  assert.match((await stage.run('jobs failed mails')).error, /no queue mails/);
  assert.match((await stage.run(`jobs retry emails ${jobs[1]?.reference}`)).out, /Added 1 job /);
  assert.match((await stage.run('jobs remove emails --all')).out, /Removed 1 job /);
  assert.match((await stage.run('jobs list')).out, /emails +\d+ +0 +0/);
  const retried = Promise.withResolvers<string>();
  await queue.work(({ data }) => retried.resolve(data));
  assert.equal(await retried.promise, 'bob');
});
