/** Job queues under ACLs, and their pages. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Queue } from '@odradek/client/jobs';
import { eventually } from '@odradek/world/testing';
import { History } from '../history/history.ts';
import { Mover } from '../moves/mover.ts';
import { Session } from '../sessions/session.ts';
import { securedBroker } from '../testing/secured-broker.ts';
import { operations } from './operations.ts';

test('the permissions of the guide suffice, and failed jobs are masked', async (context) => {
  const { admin, client, options, stop } = await securedBroker(['adder', 'worker', 'operator']);
  const common = {
    options: { ...options, maskedFields: ['jobs.emails:to'] },
    history: new History(),
    mover: new Mover(),
  };
  const [adder, worker, operator] = ['adder', 'worker', 'operator'].map((name) => {
    const login = { type: 'password', username: name, password: 'secret' } as const;
    return new Session(common, { name, login, sasl: { mechanism: 'SCRAM-SHA-512', ...login } });
  }) as [Session, Session, Session];
  context.after(() => Promise.all([adder, worker, operator].map((it) => it.close())).then(stop));
  const [jobs, failed] = ['jobs.emails', 'dlq.jobs.emails'];
  const grants = [
    ['adder', 'topic', jobs, ['write']],
    ['worker', 'topic', jobs, ['read', 'write', 'delete', 'describe_configs']],
    ['worker', 'topic', failed, ['write', 'describe_configs']],
    ['worker', 'group', jobs, ['read', 'describe_configs']],
    ['operator', 'topic', jobs, ['read', 'write']],
    ['operator', 'topic', failed, ['read', 'write', 'delete']],
    ['operator', 'group', jobs, ['describe']],
  ] as const;
  const allow = { host: '*', permission: 'allow', patternType: 'literal' } as const;
  await admin.createAcls(
    grants.flatMap(([user, resourceType, resourceName, granted]) =>
      granted.map((operation) => ({
        ...allow,
        principal: `User:${user}`,
        resourceType,
        resourceName,
        operation,
      })),
    ),
  );

  const adding = new Queue(adder.client, 'emails');
  await assert.rejects(adding.add({}), { advice: /Setting it up needs Create/ });
  await new Queue(client, 'emails').addAll([]);
  await adding.addAll([1, 2].map((n) => ({ data: { to: 'ann', n } })));
  const { promise, resolve } = Promise.withResolvers<void>();
  const working = await new Queue(worker.client, 'emails').work(
    () => Promise.reject(new Error('ann is unknown')),
    { attempts: 1, onFailure: ({ text }) => text.includes('"n":2') && resolve() },
  );
  await promise;
  await working.stop();

  const queue = 'emails';
  const { rows } = (await operations.failedJobs.run({ queue }, operator)).jobs;
  assert.equal(rows.length, 2);
  assert.doesNotMatch(JSON.stringify(rows.map(({ text, error }) => [text, error])), /ann/);
  const references = [rows[0]!.reference];
  assert.equal(await operations.retryJobs.run({ queue, references }, operator), 1);
  assert.equal(await operations.removeJobs.run({ queue, references: 'all' }, operator), 1);
  const retried = Promise.withResolvers<void>();
  const again = await new Queue(worker.client, queue).work(() => retried.resolve());
  await retried.promise;
  await eventually(async () =>
    assert.deepEqual((await operations.queues.run({}, operator)).rows, [
      { queue, unfinished: 0, failed: 0, workers: 1 },
    ]),
  );
  await again.stop();
  await assert.rejects(operations.failedJobs.run({ queue }, adder), /no queue emails/);
});
