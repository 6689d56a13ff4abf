/** The figures of topics and groups, as users with different permissions get them. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, test } from 'node:test';
import { History } from '../history/history.ts';
import { keys } from '../history/sample.ts';
import { Mover } from '../moves/mover.ts';
import { Session } from '../sessions/session.ts';
import { securedBroker } from '../testing/secured-broker.ts';
import { operations } from './operations.ts';
import { sorted } from './sorting.ts';

const { admin, client, options, stop } = await securedBroker(['root', 'ann']);
const common = { options, history: new History(), mover: new Mover() };
const [root, ann] = ['root', 'ann'].map((name) => {
  const login = { type: 'password', username: name, password: 'secret' } as const;
  return new Session(common, { name, login, sasl: { mechanism: 'SCRAM-SHA-512', ...login } });
}) as [Session, Session];
after(() => Promise.all([root.close(), ann.close()]).then(stop));

const allow = { host: '*', permission: 'allow', patternType: 'literal' } as const;
const forRoot = { ...allow, principal: 'User:root', operation: 'all', resourceName: '*' } as const;
const forAnn = { ...allow, principal: 'User:ann', operation: 'describe' } as const;
await admin.createAcls([
  { ...forRoot, resourceType: 'topic' },
  { ...forRoot, resourceType: 'group' },
  { ...forRoot, resourceType: 'cluster', resourceName: 'kafka-cluster' },
  { ...forAnn, resourceType: 'topic', resourceName: 't3' },
  { ...forAnn, resourceType: 'group', resourceName: 'both' },
]);
// The topic tN has N messages, and the group gN has read none of them.
const numbers = Array.from({ length: 30 }, (_, n) => n);
await admin.createTopics(numbers.map((n) => ({ name: `t${n}`, partitions: 1 })));
const producer = client.producer();
for (const n of numbers) {
  await Promise.all(numbers.slice(0, n).map(() => producer.send({ topic: `t${n}`, value: 'x' })));
  await admin.alterGroupOffsets(`g${n}`, [{ topic: `t${n}`, partition: 0, offset: 0 }]);
}
await admin.alterGroupOffsets(
  'both',
  ['t3', 't20'].map((topic) => ({ topic, partition: 0, offset: 1 })),
);

// What a node would have recorded: t3 got 1 message a second, t20 got 100, and each had a lag.
const nowMs = Date.now();
for (let minute = 0; minute <= 10; minute++) {
  const totals = new Map([
    [keys.topicEnd('t3'), 3 + 60 * (minute - 10)],
    [keys.topicEnd('t20'), 20 + 6000 * (minute - 10)],
    [keys.lag('t3', 'both'), 2],
    [keys.lag('t20', 'both'), 19],
    [keys.lag('t3', 'g3'), 3],
  ]);
  const partitionEnds = new Map([[keys.partitionEnd('t3', 0), minute < 5 ? 0 : 3]]);
  common.history.add({ atMs: nowMs - 60_000 * (10 - minute), totals, partitionEnds });
}

test('charts have the past, of only the topics and groups that the user may describe', async () => {
  const pastOf = async (session: Session) => {
    const charts = [
      await operations.throughput.run({}, session),
      await operations.lag.run({}, session),
    ];
    return charts.map(({ chart }) => Math.round(chart[20]!.value!));
  };
  assert.deepEqual(await pastOf(root), [101, 24]);
  assert.deepEqual(await pastOf(ann), [1, 2]);
  const seen = [
    await operations.throughput.run({}, ann),
    await operations.lag.run({}, ann),
    await operations.flow.run({}, ann),
    await operations.consumers.run({ topic: 't20' }, ann),
  ];
  assert.deepEqual(
    new Set(JSON.stringify(seen).match(/"([tg]\d+|both)"/g)),
    new Set(['"t3"', '"both"']),
  );
});

test('lag is told in seconds', async () => {
  const { waitMs, isWaitLonger } = await operations.group.run({ id: 'g3' }, root);
  assert.equal(isWaitLonger, false);
  // The first of three messages in the fifth minute.
  assert.ok(waitMs! >= 340_000 && waitMs! <= 340_000 + Date.now() - nowMs, String(waitMs));
});

test('lists are sorted over all rows, not only those of the page', async () => {
  const topics = await operations.topics.run({ sort: '-messageCount' }, root);
  assert.deepEqual(
    topics.rows.map(({ messageCount }) => messageCount),
    numbers.slice(5).reverse(),
  );
  const groups = await operations.groups.run({ sort: '-lag', page: 1, filter: 'g' }, root);
  assert.deepEqual(
    groups.rows.map(({ id }) => id),
    ['g4', 'g3', 'g2', 'g1', 'g0'],
  );
  assert.equal((await operations.topics.run({ sort: '-name' }, root)).rows[0]?.name, 't29');
  const rows = [{ n: 1 }, { n: undefined }, { n: 10 }, { n: 2 }];
  assert.deepEqual(
    sorted(rows, 'n').map(({ n }) => n),
    [1, 2, 10, undefined],
  );
  assert.deepEqual(
    sorted(rows, '-n').map(({ n }) => n),
    [10, 2, 1, undefined],
  );
});

test('a topic has its consumers and the ACLs that apply to it', async () => {
  const { rows } = await operations.consumers.run({ topic: 't20' }, root);
  assert.deepEqual(
    rows.map(({ id, lag }) => `${id} ${lag}`),
    ['both 19', 'g20 20'],
  );
  const aclsOf = async (topic: string) =>
    (await operations.acls.run({ topic }, root)).rows.map(
      (each) => `${each.principal} ${each.resourceName}`,
    );
  assert.deepEqual(await aclsOf('t3'), ['User:ann t3', 'User:root *']);
  assert.deepEqual(await aclsOf('t4'), ['User:root *']);
});

test('a compacted topic is marked, cannot be emptied, and says what it holds', async () => {
  const topic = '_schemas';
  await admin.createTopics([
    { name: topic, partitions: 2, configs: { 'cleanup.policy': 'compact' } },
  ]);
  const { isCompacted, retentionMs, loss } = await operations.topic.run({ topic }, root);
  assert.deepEqual([isCompacted, retentionMs], [true, Number.MAX_SAFE_INTEGER]);
  assert.match(loss!, /schemas here. All of them would be lost/);
  await assert.rejects(operations.emptyTopic.run({ topic }, root), /cleanup.policy lacks "delete"/);
  const plain = await operations.topic.run({ topic: 't1' }, root);
  assert.deepEqual(
    [plain.isCompacted, plain.retentionMs, plain.loss],
    [false, 604_800_000, undefined],
  );
});

test('only who may alter the cluster starts or stops moves', async () => {
  await assert.rejects(operations.startMoves.run({ goal: { type: 'balance' } }, ann), {
    status: 403,
  });
  await assert.rejects(operations.stopMoves.run({}, ann), { status: 403 });
  await assert.rejects(operations.moves.run({}, ann), /authoriz/i);
});

test('the first page does not start an idle Connect worker, and the map survives a failed one', async () => {
  let requestCount = 0;
  await using worker = createServer((_, response) => {
    requestCount++;
    response.writeHead(500, { connection: 'close' }).end('{"message":"out of order"}');
  });
  await once(worker.listen(0, '127.0.0.1'), 'listening');
  const connect = { url: `http://127.0.0.1:${(worker.address() as AddressInfo).port}` };
  let isUsed = false;
  const hasConnectors = async () => isUsed;
  const session = new Session(
    { ...common, options: { ...options, connect, hasConnectors } },
    ann.user,
  );
  assert.deepEqual((await operations.connectorSummary.run({}, session)).rows, []);
  assert.equal(requestCount, 0);
  isUsed = true;
  const { connectError, readers } = await operations.flow.run({}, session);
  await session.close();
  assert.deepEqual([connectError, readers[0]?.name], ['out of order', 'both']);
});

test('a reset is refused if the group has committed since its preview', async () => {
  const commit = (offset: number) =>
    admin.alterGroupOffsets('moving', [{ topic: 't20', partition: 0, offset }]);
  const preview = async () => {
    const input = { id: 'moving', topics: ['t20'], target: { type: 'shift', by: 1 } as const };
    return { id: 'moving', offsets: (await operations.previewReset.run(input, root)).offsets };
  };
  await commit(3);
  const outdated = await preview();
  await commit(9);
  await assert.rejects(operations.resetOffsets.run(outdated, root), /t20-0 has changed since/);
  await operations.resetOffsets.run(await preview(), root);
  assert.equal((await admin.listGroupOffsets('moving'))[0]?.offset, 10);
});

test('a lag is incomplete if the group does not read a partition with records', async () => {
  await admin.createTopics([{ name: 'grown', partitions: 3 }]);
  await admin.alterGroupOffsets('narrow', [{ topic: 'grown', partition: 0, offset: 0 }]);
  const page = () => operations.group.run({ id: 'narrow' }, root);
  assert.equal((await page()).isLagPartial, false);
  await producer.send({ topic: 'grown', partition: 2, value: 'unread' });
  const { isLagPartial, partitions } = await page();
  assert.deepEqual([isLagPartial, partitions.rows.map((row) => row.partition)], [true, [0, 2]]);
});

test("a group's page says how much of its lag was deleted", async () => {
  await admin.createTopics([{ name: 'trimmed', partitions: 1 }]);
  await producer.sendAll(numbers.map(() => ({ topic: 'trimmed', value: 'x' })));
  const partition = { topic: 'trimmed', partition: 0 };
  await admin.alterGroupOffsets('overtaken', [{ ...partition, offset: 4 }]);
  await operations.emptyTopic.run({ topic: 'trimmed' }, root);
  await producer.send({ topic: 'trimmed', value: 'x' });
  const { lag, deletedCount } = await operations.group.run({ id: 'overtaken' }, root);
  assert.deepEqual([lag, deletedCount], [27, 26]);
});

test('a new password replaces that of each mechanism', async () => {
  await admin.alterScramUsers([{ name: 'bob', mechanism: 'SCRAM-SHA-512', password: 'old' }]);
  await operations.setPassword.run(
    { name: 'bob', mechanism: 'SCRAM-SHA-256', password: 'new' },
    root,
  );
  const topicsWith = async (password: string): Promise<unknown> => {
    const login = { type: 'password', username: 'bob', password } as const;
    const session = new Session(common, {
      name: 'bob',
      login,
      sasl: { mechanism: 'SCRAM-SHA-512', ...login },
    });
    return session.admin.listTopics().finally(() => session.close());
  };
  assert.deepEqual(await topicsWith('new'), []);
  await assert.rejects(topicsWith('old'), /authenticat/i);
});

test('a change that was meant for a topic spares a new one of the same name', async () => {
  const topic = 'recreated';
  const create = async () => {
    await admin.createTopics([{ name: topic, partitions: 1 }]);
    return (await operations.topic.run({ topic }, root)).id;
  };
  const topicId = await create();
  await operations.deleteTopic.run({ topic, topicId }, root);
  const newId = await create();
  const setting = { type: 'topic', name: topic, setting: 'retention.ms', value: '1' } as const;
  const text = { encoding: 'text', text: 'late' } as const;
  const place = { topic, topicId, partition: 0 };
  for (const change of [
    () => operations.produce.run({ ...place, key: text, value: text, headers: [] }, root),
    () => operations.startMoves.run({ goal: { type: 'partition', ...place, replicas: [1] } }, root),
    () => operations.deleteTopic.run({ topic, topicId }, root),
    () => operations.emptyTopic.run({ topic, topicId }, root),
    () => operations.addPartitions.run({ name: topic, count: 2, topicId }, root),
    () => operations.alterSetting.run({ ...setting, topicId }, root),
  ])
    await assert.rejects(change, /deleted and recreated/);
  assert.equal((await operations.topic.run({ topic }, root)).id, newId);
});

test('sorting by size, or a single page, does not measure everything', async (context) => {
  root.clearCaches();
  const { mock } = context.mock.method(root.allTopics, 'refresh');
  const { rows } = await operations.topics.run({ sort: '-bytes' }, root);
  assert.deepEqual(
    ['t29', 't1'].map((name) => rows.some((row) => row.name === name)),
    [true, false],
  );
  const few = await operations.topics.run({ sort: '-messageCount', filter: 't2' }, root);
  assert.deepEqual([few.rows[0]?.name, mock.callCount()], ['t29', 0]);
});

test('a prepared sort measures only its page, and tells the age of its order', async (context) => {
  root.clearCaches();
  await operations.prepareTopicSort.run({}, root);
  await operations.prepareGroupSort.run({}, root);
  for (const cached of [root.allTopics, root.sizes, root.allGroups]) {
    context.mock.getter(cached, 'ageMs', () => 900);
    context.mock.method(cached, 'refresh', () => assert.fail('measured again'));
  }
  for (const sort of ['-messageCount', '-bytes'])
    assert.equal((await operations.topics.run({ sort }, root)).orderAgeMs, 900);
  assert.equal((await operations.groups.run({ sort: '-lag' }, root)).orderAgeMs, 900);
  assert.equal((await operations.groups.run({}, root)).orderAgeMs, undefined);
});

test('a missing permission for the quorum is no outage', async () => {
  for (const session of [root, ann])
    assert.deepEqual(await operations.outage.run({}, session), { cause: undefined });
});

test('an abort spares a later transaction of the same producer', async () => {
  const id = 'checkout';
  await admin.createAcls([{ ...forRoot, resourceType: 'transactional_id' }]);
  await using sender = root.client.producer({ transactionalId: id });
  await sender.transaction(async () => {
    await sender.send({ topic: 't0', value: 'x' });
    const startMs = (await root.admin.describeTransaction(id))!.startMs - 1;
    await assert.rejects(operations.abortTransaction.run({ id, startMs }, root), { status: 409 });
  });
});
