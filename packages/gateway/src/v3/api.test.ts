import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request } from 'node:http';
import { createInterface } from 'node:readline';
import test from 'node:test';
import { type GatewayClient, Stage } from '../testing/stage.ts';

async function clusterPath(gateway: GatewayClient): Promise<string> {
  const { data } = await gateway.succeed('GET /kafka/v3/clusters');
  return new URL(data[0].metadata.self).pathname;
}

const json = (data: unknown) => ({ type: 'JSON', data });

test('topics and their settings', async () => {
  await using stage = await Stage.start();
  const gateway = await stage.gateway();
  const topics = `${await clusterPath(gateway)}/topics`;
  const body = {
    topic_name: 'a',
    partitions_count: 2,
    configs: [{ name: 'retention.ms', value: '7000000' }],
  };
  assert.equal(
    (await gateway.ask(`POST ${topics}`, { body: { ...body, validate_only: true } })).status,
    200,
  );
  assert.equal((await gateway.ask(`POST ${topics}`, { body })).status, 201);
  assert.match(await gateway.fail(`POST ${topics}`, { body }), /^40002.*exists/);
  await gateway.succeed(`PATCH ${topics}/a`, { body: { partitions_count: 3 } });
  assert.partialDeepStrictEqual((await gateway.succeed(`GET ${topics}`)).data, [
    { kind: 'KafkaTopic', topic_name: 'a', partitions_count: 3 },
  ]);
  const { leader } = await gateway.succeed(`GET ${topics}/a/partitions/2`);
  assert.partialDeepStrictEqual(await gateway.succeed(`GET ${new URL(leader.related).pathname}`), {
    broker_id: 1,
    is_leader: true,
  });

  const data = [
    { name: 'retention.ms', operation: 'DELETE' },
    { name: 'compression.type', value: 'gzip' },
  ];
  await gateway.succeed(`POST ${topics}/a/configs:alter`, { body: { data } });
  assert.partialDeepStrictEqual(await gateway.succeed(`GET ${topics}/a/configs/retention.ms`), {
    is_default: true,
  });
  assert.partialDeepStrictEqual(await gateway.succeed(`GET ${topics}/a/configs/compression.type`), {
    value: 'gzip',
  });
  assert.match(
    await gateway.fail(`PUT ${topics}/a/configs/retention.ms`, { body: { value: 'x' } }),
    /^40002/,
  );
  await gateway.succeed(`DELETE ${topics}/a`);
  assert.match(await gateway.fail(`GET ${topics}/a`), /^40401/);
  assert.match(await gateway.fail('GET /v3/clusters/other/topics'), /^404: This is the cluster/);
});

test('groups and their lag', async () => {
  await using stage = await Stage.start();
  const gateway = await stage.gateway();
  const groups = `${await clusterPath(gateway)}/consumer-groups`;
  await stage.write('a', 1, 2, 3);
  await using consumer = stage.client.consumer({
    groupId: 'g',
    topics: 'a',
    autoOffsetReset: 'earliest',
    autoCommit: false,
  });
  await consumer.poll({ timeoutMs: 20_000 });
  await consumer.commit([{ topic: 'a', partition: 0, offset: 1 }]);
  assert.partialDeepStrictEqual((await gateway.succeed(`GET ${groups}`)).data, [
    { consumer_group_id: 'g', state: 'STABLE', type: 'CLASSIC' },
  ]);
  const [member] = (await gateway.succeed(`GET ${groups}/g/consumers`)).data;
  const [assigned] = (await gateway.succeed(`GET ${new URL(member.assignments.related).pathname}`))
    .data;
  assert.partialDeepStrictEqual(
    await gateway.succeed(`GET ${new URL(assigned.lag.related).pathname}`),
    { current_offset: 1, log_end_offset: 3, lag: 2, consumer_id: member.consumer_id },
  );
  assert.partialDeepStrictEqual(await gateway.succeed(`GET ${groups}/g/lag-summary`), {
    total_lag: 2,
    max_lag_topic_name: 'a',
  });
  assert.match(await gateway.fail(`GET ${groups}/other/lags`), /^40405/);
});

test('a stream answers each record while it is still open, and goes on after a wrong one', async () => {
  await using stage = await Stage.start();
  const gateway = await stage.gateway();
  const url = `${gateway.url}${await clusterPath(gateway)}/topics/a/records`;
  const outgoing = request(url, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
  });
  outgoing.write(JSON.stringify({ key: { type: 'STRING', data: 'k' }, value: json({ n: 1 }) }));
  const [response] = await once(outgoing, 'response');
  const lines = createInterface(response)[Symbol.asyncIterator]();
  const next = async () => JSON.parse((await lines.next()).value ?? '');
  assert.partialDeepStrictEqual(await next(), {
    error_code: 200,
    offset: 0,
    key: { type: 'STRING', size: 1 },
    value: { type: 'JSON', size: 7 },
  });
  outgoing.write('{"value": {"type": "BINARY", "data": "no base64"}}\n{"valeu": 1}{"value": {"ty');
  assert.partialDeepStrictEqual(
    [await next(), await next()],
    [{ error_code: 422 }, { error_code: 422 }],
  );
  outgoing.end('pe": "JSON", "data": 2}, "timestamp": "2026-12-01T00:00:00Z"} oops');
  assert.partialDeepStrictEqual(await next(), { offset: 1, timestamp: '2026-12-01T00:00:00.000Z' });
  assert.match((await next()).message, /Nothing further is read/);
  assert.deepEqual(await stage.read('a'), ['k={"n":1}', '=2']);
});

test('a batch tells its successes and failures by id', async () => {
  await using stage = await Stage.start();
  const gateway = await stage.gateway();
  const line = `POST ${await clusterPath(gateway)}/topics/a/records:batch`;
  const entries = [
    { id: 'x', value: json(1), partition_id: 9 },
    { id: 'y', value: json(2) },
  ];
  assert.partialDeepStrictEqual(await gateway.succeed(line, { body: { entries } }), {
    successes: [{ id: 'y', offset: 0 }],
    failures: [{ id: 'x', error_code: 404 }],
  });
  assert.match(await gateway.fail(line, { body: { entries: [entries[1], entries[1]] } }), /^42208/);
});
