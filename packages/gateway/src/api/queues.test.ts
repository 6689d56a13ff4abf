import assert from 'node:assert/strict';
import test from 'node:test';
import { eventually } from '@odradek/world/testing';
import { type GatewayClient, patience, Stage } from '../testing/stage.ts';

interface Task {
  readonly value: number;
  readonly receipt: string;
  readonly delivery_count: number;
}

const path = '/topics/jobs/queues/workers';

async function start(lockMs = 30_000): Promise<Stage> {
  const settings = {
    'group.share.record.lock.duration.ms': `${lockMs}`,
    'group.share.min.record.lock.duration.ms': '1000',
    'group.share.heartbeat.interval.ms': '200',
    'group.share.min.heartbeat.interval.ms': '200',
  };
  const stage = await Stage.start({ settings });
  await stage.admin.createTopics([{ name: 'jobs', partitions: 3 }]);
  const changes = [
    { name: 'share.auto.offset.reset', operation: 'set', value: 'earliest' },
  ] as const;
  await stage.admin.alterConfigs([{ type: 'group', name: 'workers', changes }]);
  return stage;
}

async function receive(gateway: GatewayClient, query = ''): Promise<Task[]> {
  return (await gateway.succeed(`POST ${path}/receive?${query}`)).records;
}

function acknowledge(gateway: GatewayClient, tasks: readonly Task[], outcome?: string) {
  const acknowledgements = tasks.map(({ receipt }) => ({ receipt, outcome }));
  return gateway.ask(`POST ${path}/acknowledge`, { body: { acknowledgements } });
}

test('workers at any gateway do each task once, and none is delivered in vain', async () => {
  await using stage = await start();
  const gateways = [await stage.gateway(), await stage.gateway(), await stage.gateway()];
  const values = Array.from({ length: 60 }, (_, index) => index);
  await stage.client
    .producer()
    .sendAll(values.map((value) => ({ topic: 'jobs', partition: value % 3, value: `${value}` })));
  const done: Task[] = [];
  const work = async (limit: number): Promise<void> => {
    for (let turn = limit; done.length < values.length; turn++) {
      const tasks = await receive(
        gateways[turn % 3] ?? assert.fail(),
        `limit=${limit}&timeout=500`,
      );
      assert.ok(tasks.length <= limit);
      for (const task of tasks) assert.equal(task.delivery_count, 1);
      const answer = await acknowledge(gateways[(turn + 1) % 3] ?? assert.fail(), tasks);
      assert.equal(answer.status, 200, answer.text);
      done.push(...tasks);
    }
  };
  await Promise.all([work(1), work(2), work(7)]);
  assert.deepEqual(
    done.map(({ value }) => value).sort((a, b) => a - b),
    values,
  );
});

test('a task comes again if it is released or its lock expires, and a receipt counts once', async () => {
  await using stage = await start(1000);
  const gateway = await stage.gateway();
  await stage.write('jobs', 1);
  const first = await receive(gateway);
  assert.equal((await acknowledge(gateway, first, 'renew')).status, 200);
  assert.equal((await acknowledge(gateway, first, 'release')).status, 200);
  assert.equal((await acknowledge(gateway, first)).status, 409);
  const second = await receive(gateway);
  const third = await receive(gateway);
  assert.deepEqual(
    [first, second, third].flat().map((task) => task.delivery_count),
    [1, 2, 3],
  );
  const { status, json } = await acknowledge(gateway, [...second, ...third], 'reject');
  assert.deepEqual(
    [status, json.failures.map(({ receipt }: Task) => receipt)],
    [409, [second[0]?.receipt]],
  );
  assert.deepEqual(await receive(gateway, 'timeout=1500'), []);
});

test('the tasks of a gateway that has stopped go to another', async () => {
  await using stage = await start();
  const lost = await stage.gateway();
  await stage.write('jobs', 1);
  const tasks = await receive(lost);
  await lost.close();
  const other = await stage.gateway();
  assert.match((await acknowledge(other, tasks)).json.message, /delivered again/);
  await eventually(
    async () =>
      assert.partialDeepStrictEqual(await receive(other), [{ value: 1, delivery_count: 2 }]),
    patience,
  );
  assert.match(await other.fail('POST /topics/missing/queues/workers/receive'), /^40401/);
});

test('a task that a gateway has fetched for no worker uses up no attempt when it stops', async () => {
  await using stage = await start();
  const [stopped, other] = [await stage.gateway(), await stage.gateway()];
  const producer = stage.client.producer();
  await producer.send({ topic: 'jobs', partition: 0, value: '0' });
  await acknowledge(stopped, await receive(stopped));
  // The last fetch of a request is still under way when the request ends.
  assert.deepEqual(await receive(stopped, 'timeout=0'), []);
  await producer.send({ topic: 'jobs', partition: 0, value: '1' });
  await stopped.close();
  assert.partialDeepStrictEqual(await receive(other), [{ value: 1, delivery_count: 1 }]);
});

test('a member whose workers are gone leaves the partitions to the others, and keeps its tasks', async () => {
  await using stage = await start();
  const gateway = await stage.gateway();
  await stage.write('jobs', 1);
  const held = await receive(gateway);
  const write = (value: string) =>
    stage.client
      .producer()
      .sendAll([0, 1, 2].map((partition) => ({ topic: 'jobs', partition, value })));
  await using other = stage.client.shareConsumer({ groupId: 'workers', topics: 'jobs' });
  await write('2');
  const got: string[] = [];
  await eventually(async () => {
    for (const batch of await other.poll({ timeoutMs: 100 }))
      for (const { value } of batch) got.push(String(value));
    assert.deepEqual(got, ['2', '2', '2']);
  }, patience);
  await other.commit();
  await other.close();
  assert.equal((await acknowledge(gateway, held, 'renew')).status, 200);
  assert.equal((await acknowledge(gateway, held)).status, 200);
  await write('3');
  assert.partialDeepStrictEqual(await receive(gateway, 'timeout=500'), [{ value: 3 }]);
  assert.match(await gateway.fail(`POST ${path}/receive?limt=5`), /^40002.*limt.*limit/);
});

test('no task waits for another member that is slow, also in a partition that is added', async () => {
  await using stage = await start();
  const gateway = await stage.gateway();
  await using slow = stage.client.shareConsumer({
    groupId: 'workers',
    topics: 'jobs',
    fetchWaitMsMax: 1,
  });
  await eventually(async () => {
    await slow.poll({ timeoutMs: 10 });
    assert.equal(slow.assignment.length, 3);
  }, patience);
  for (const count of [3, 5]) {
    if (count > 3) await stage.admin.createPartitions([{ name: 'jobs', count }]);
    await stage.admin.describeTopics(['jobs']);
    await receive(gateway, 'timeout=0');
    const values = Array.from({ length: count }, (_, index) => index);
    await stage.client
      .producer()
      .sendAll(values.map((partition) => ({ topic: 'jobs', partition, value: `${partition}` })));
    const got: number[] = [];
    await eventually(async () => {
      const tasks = await receive(gateway, 'limit=9&timeout=0');
      await acknowledge(gateway, tasks);
      got.push(...tasks.map(({ value }) => value));
      assert.deepEqual(
        got.toSorted((a, b) => a - b),
        values,
      );
    }, patience);
  }
});
