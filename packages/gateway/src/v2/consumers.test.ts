import assert from 'node:assert/strict';
import test from 'node:test';
import { eventually } from '@odradek/world/testing';
import { type GatewayClient, patience, Stage } from '../testing/stage.ts';

const settings = { format: 'json', 'auto.offset.reset': 'earliest' };
const at = { topic: 'a', partition: 0 };

/** Returns its path. */
async function consumer(
  gateway: GatewayClient,
  more: object = {},
  subscription: object = { topics: ['a'] },
): Promise<string> {
  const created = await gateway.succeed('POST /consumers/g', { body: { ...settings, ...more } });
  assert.ok(created.base_uri.startsWith(gateway.url));
  const path = new URL(created.base_uri).pathname;
  await gateway.succeed(`POST ${path}/subscription`, { body: subscription });
  return path;
}

async function values(gateway: GatewayClient, path: string, query = ''): Promise<unknown[]> {
  return (await gateway.succeed(`GET ${path}/records${query}`)).map(
    ({ value }: { value: unknown }) => value,
  );
}

const committed = async ({ admin }: Stage) => (await admin.listGroupOffsets('g'))[0]?.offset;

test('the first read has records, and they are committed when their caller comes back', async () => {
  await using stage = await Stage.start({
    settings: { 'group.initial.rebalance.delay.ms': '1500' },
  });
  const gateway = await stage.gateway();
  await stage.write('a', 1, 2, 3);
  const path = await consumer(gateway);
  assert.deepEqual(await values(gateway, path, '?max_bytes=1'), [1]);
  assert.ok(((await committed(stage)) ?? 0) === 0);
  assert.deepEqual(await values(gateway, path), [2, 3]);
  await eventually(async () => assert.equal(await committed(stage), 1), patience);
  await gateway.succeed(`DELETE ${path}`);
  assert.equal(await committed(stage), 3);
  assert.match(await gateway.fail(`GET ${path}/records`), /^40403/);
});

test('offsets, positions and assignments', async () => {
  await using stage = await Stage.start();
  const gateway = await stage.gateway();
  await stage.write('a', 1, 2, 3);
  const path = await consumer(
    gateway,
    { name: 'c', 'auto.commit.enable': 'false' },
    { topic_pattern: 'a|b' },
  );
  assert.match(await gateway.fail('POST /consumers/g', { body: { name: 'c' } }), /^40902/);
  await gateway.succeed(`POST ${path}/positions`, { body: { offsets: [{ ...at, offset: 1 }] } });
  assert.deepEqual(await values(gateway, path), [2, 3]);
  assert.deepEqual(await gateway.succeed(`GET ${path}/subscription`), { topics: ['a'] });
  await gateway.succeed(`POST ${path}/offsets`, {
    body: { offsets: [{ ...at, offset: 1, metadata: 'm' }] },
  });
  assert.deepEqual(await gateway.succeed(`GET ${path}/offsets`), {
    offsets: [{ ...at, offset: 2, metadata: 'm' }],
  });
  await gateway.succeed(`POST ${path}/offsets`);
  assert.equal(await committed(stage), 3);

  const partitions = { body: { partitions: [at] } };
  assert.match(await gateway.fail(`POST ${path}/assignments`, partitions), /^40903/);
  await gateway.succeed(`DELETE ${path}/subscription`);
  assert.match(await gateway.fail(`GET ${path}/records`), /^40903/);
  assert.match(await gateway.fail(`POST ${path}/positions/beginning`, partitions), /^40903.*a-0/);
  await gateway.succeed(`POST ${path}/assignments`, partitions);
  await gateway.succeed(`POST ${path}/positions/beginning`, partitions);
  assert.deepEqual(await values(gateway, path, '?timeout=20000'), [1, 2, 3]);
  const headers = { accept: 'application/vnd.kafka.avro.v2+json' };
  assert.match(await gateway.fail(`GET ${path}/records`, { headers }), /^40601/);
});

test('a record that is not in the format is named, and nothing is skipped', async () => {
  await using stage = await Stage.start();
  const gateway = await stage.gateway();
  await stage.client
    .producer()
    .sendAll(['1', 'plain text', '3'].map((value) => ({ ...at, value })));
  const path = await consumer(gateway);
  assert.deepEqual(await values(gateway, path), [1]);
  for (let count = 0; count < 2; count++)
    assert.match(
      await gateway.fail(`GET ${path}/records`),
      /^42203: a-0, offset 1: The value cannot be read/,
    );
  await gateway.succeed(`POST ${path}/positions`, { body: { offsets: [{ ...at, offset: 2 }] } });
  assert.deepEqual(await values(gateway, path, '?timeout=20000'), [3]);
});

test('a read whose caller has left takes no records', async () => {
  await using stage = await Stage.start();
  const gateway = await stage.gateway();
  await stage.write('a', 1);
  const path = await consumer(gateway);
  assert.deepEqual(await values(gateway, path), [1]);
  await assert.rejects(
    gateway.ask(`GET ${path}/records?timeout=60000`, { signal: AbortSignal.timeout(300) }),
  );
  await stage.write('a', 2);
  assert.deepEqual(await values(gateway, path, '?timeout=20000'), [2]);
});

test('an absent caller does not hold up its group, and what it has not confirmed is read again', async () => {
  await using stage = await Stage.start();
  const gateway = await stage.gateway();
  await stage.admin.createTopics([{ name: 'a', partitions: 2 }]);
  await stage.client
    .producer()
    .sendAll([0, 1].map((partition) => ({ topic: 'a', partition, value: '1' })));
  const first = await consumer(gateway);
  assert.deepEqual(await values(gateway, first), [1, 1]);
  const second = await consumer(gateway);
  await eventually(async () => assert.deepEqual(await values(gateway, second), [1]), patience);
  assert.match(await gateway.fail(`POST ${first}/offsets`), /^40903.*rebalanced/);
});

test('any gateway takes the requests of a consumer, until its owner is gone', async () => {
  await using stage = await Stage.start();
  const [one, two, three] = [await stage.gateway(), await stage.gateway(), await stage.gateway()];
  await stage.write('a', 1, 2, 3);
  const path = await consumer(one, { name: 'c' });
  for (const gateway of [two, three])
    assert.match(await gateway.fail('POST /consumers/g', { body: { name: 'c' } }), /^40902/);
  for (const [index, gateway] of [three, two, one].entries())
    assert.deepEqual(await values(gateway, path, '?max_bytes=1'), [index + 1]);

  const isOwner = async (gateway: GatewayClient) =>
    /kind="consumer"} 1/.test((await gateway.ask('GET /metrics')).text);
  const others: GatewayClient[] = [];
  for (const gateway of [one, two, three]) {
    if (await isOwner(gateway)) await gateway.close();
    else others.push(gateway);
  }
  const [first = one, second = one] = others;
  assert.equal(others.length, 2);
  assert.match(await first.fail(`GET ${path}/records`), /^40403.*Create it again/);
  await consumer(first, { name: 'c' });
  assert.deepEqual(await values(second, path), [3]);
});
