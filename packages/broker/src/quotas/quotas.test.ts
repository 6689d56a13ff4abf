/** Quotas on a whole broker: set by one client, felt by another. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { ZERO_UUID } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { BatchBuilder } from '@odradek/wire/records';
import { startBroker } from '../main.ts';
import { TestClient } from '../testing/test-client.ts';

const hello = { clientSoftwareName: 'test', clientSoftwareVersion: '1' };
const clientId = (entityName: string | null) => [{ entityType: 'client-id', entityName }];

async function setQuota(
  client: TestClient,
  entity: readonly { readonly entityType: string; readonly entityName: string | null }[],
  key: string,
  value: number | null,
): Promise<void> {
  const op = { key, value: value ?? 0, remove: value === null };
  const entries = [{ entity, ops: [op] }];
  const answer = await client.ask(wire.alterClientQuotas, 1, { entries, validateOnly: false });
  assert.equal(answer.entries[0]?.errorCode, 0, answer.entries[0]?.errorMessage ?? '');
}

async function create(client: TestClient, name: string, numPartitions: number, version = 7) {
  const topic = { name, numPartitions, replicationFactor: 1, assignments: [], configs: [] };
  const request = { topics: [topic], timeoutMs: 5000, validateOnly: false };
  const { throttleTimeMs, topics } = await client.ask(wire.createTopics, version, request);
  return { throttleTimeMs, errorCode: topics[0]?.errorCode };
}

function send(client: TestClient, bytes: number) {
  const batch = new BatchBuilder();
  batch.append({ timestamp: 0, key: null, value: Buffer.alloc(bytes), headers: [] });
  const partitionData = [{ index: 0, records: Buffer.from(batch.build()) }];
  const topicData = [{ name: 'orders', partitionData }];
  return client.ask(wire.produce, 9, { acks: 1, timeoutMs: 1000, topicData });
}

function read(client: TestClient, fetchOffset: number) {
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }];
  const topics = [{ topic: 'orders', partitions }];
  return client.ask(wire.fetch, 11, { maxWaitMs: 0, minBytes: 0, maxBytes: 1 << 20, topics });
}

suite('client quotas', () => {
  test('for produced bytes throttle the right clients after the response', async () => {
    await using broker = await startBroker();
    await using admin = await TestClient.connect(broker.bootstrapServers, 'admin');
    await using app = await TestClient.connect(broker.bootstrapServers, 'app');
    await create(admin, 'orders', 1);
    await setQuota(admin, clientId('app'), 'producer_byte_rate', 60_000);
    assert.equal((await send(app, 10_000)).throttleTimeMs, 0);
    // Ten windows of a second are free at first, which this is too much for.
    const answer = await send(app, 1_000_000);
    assert.equal(answer.responses[0]?.partitionResponses[0]?.errorCode, 0);
    assert.ok(answer.throttleTimeMs > 1000 && answer.throttleTimeMs <= 7000, 'it is told to wait');
    let isAnswered = false;
    void app.ask(wire.apiVersions, 3, hello).then(() => (isAnswered = true));
    for (let i = 0; i < 20; i++) await admin.ask(wire.apiVersions, 3, hello);
    assert.ok(!isAnswered, 'and is made to wait');
    assert.equal((await send(admin, 1_000_000)).throttleTimeMs, 0);
    await setQuota(admin, clientId('app'), 'producer_byte_rate', null);
    await using another = await TestClient.connect(broker.bootstrapServers, 'app');
    assert.equal((await send(another, 1_000_000)).throttleTimeMs, 0);
  });

  test('for fetched bytes return an empty response, and lose nothing', async () => {
    await using broker = await startBroker();
    await using admin = await TestClient.connect(broker.bootstrapServers, 'admin');
    await using app = await TestClient.connect(broker.bootstrapServers, 'app');
    await create(admin, 'orders', 1);
    for (let i = 0; i < 3; i++) await send(admin, 4000);
    await setQuota(admin, clientId(null), 'consumer_byte_rate', 500);
    const first = await read(app, 0);
    const records = first.responses[0]?.partitions[0]?.records?.length ?? 0;
    assert.ok(records > 4000 && records <= 5000, 'no more than the quota allows at once');
    const second = await read(app, 1);
    assert.ok(second.throttleTimeMs > 0);
    assert.deepEqual(second.responses, []);
    assert.equal(second.errorCode, 0);
    await setQuota(admin, clientId(null), 'consumer_byte_rate', null);
    await using another = await TestClient.connect(broker.bootstrapServers, 'app');
    const third = await read(another, 1);
    assert.ok((third.responses[0]?.partitions[0]?.records?.length ?? 0) > 8000);
  });

  test('for request time throttle all requests', async () => {
    await using broker = await startBroker();
    await using admin = await TestClient.connect(broker.bootstrapServers, 'admin');
    await using app = await TestClient.connect(broker.bootstrapServers, 'app');
    await setQuota(admin, clientId('app'), 'request_percentage', 0.000_01);
    const { throttleTimeMs } = await app.ask(wire.apiVersions, 3, hello);
    assert.ok(throttleTimeMs > 0 && throttleTimeMs <= 1000, 'never longer than a window');
    assert.equal((await admin.ask(wire.apiVersions, 3, hello)).throttleTimeMs, 0);
  });

  test('for partitions accept one burst, and refuse the next request', async () => {
    await using broker = await startBroker();
    await using admin = await TestClient.connect(broker.bootstrapServers, 'admin');
    await using app = await TestClient.connect(broker.bootstrapServers, 'app');
    await using old = await TestClient.connect(broker.bootstrapServers, 'app');
    await setQuota(admin, clientId('app'), 'controller_mutation_rate', 1);
    // Eleven tokens are there: thirty-one partitions leave a debt of twenty.
    assert.deepEqual(await create(app, 'a', 31), { throttleTimeMs: 0, errorCode: 0 });
    const refused = await create(app, 'b', 1);
    assert.equal(refused.errorCode, errorCode.THROTTLING_QUOTA_EXCEEDED);
    assert.ok(refused.throttleTimeMs > 5000 && refused.throttleTimeMs <= 20_000);
    const toDelete = { topics: [{ name: 'a', topicId: ZERO_UUID }], timeoutMs: 5000 };
    const tolerated = await old.ask(wire.deleteTopics, 4, { topicNames: ['a'], timeoutMs: 5000 });
    assert.equal(tolerated.responses[0]?.errorCode, 0, 'older clients are only told to wait');
    assert.ok(tolerated.throttleTimeMs > 30_000);
    assert.equal((await create(admin, 'a', 1)).errorCode, 0);
    assert.equal((await admin.ask(wire.deleteTopics, 6, toDelete)).responses[0]?.errorCode, 0);
  });

  test('are described as they were set', async () => {
    await using broker = await startBroker();
    await using admin = await TestClient.connect(broker.bootstrapServers);
    await setQuota(admin, clientId('app'), 'producer_byte_rate', 1000);
    const ask = (components: readonly object[], strict = false) =>
      admin.ask(wire.describeClientQuotas, 1, { components: components as never, strict });
    const all = await ask([]);
    assert.deepEqual(all.entries, [
      { entity: clientId('app'), values: [{ key: 'producer_byte_rate', value: 1000 }] },
    ]);
    const byType = { entityType: 'client-id', matchType: 2, match: null };
    assert.equal((await ask([byType], true)).entries?.length, 1);
    assert.equal((await ask([{ ...byType, matchType: 1 }])).entries?.length, 0);
    const annsApp = [{ entityType: 'user', entityName: 'ann' }, ...clientId('app')];
    await setQuota(admin, annsApp, 'producer_byte_rate', 5);
    const [ofAnn] = (await ask([{ ...byType, entityType: 'user' }])).entries ?? [];
    assert.deepEqual(
      ofAnn?.entity.map(({ entityType }) => entityType),
      ['client-id', 'user'],
    );
    for (const [component, code] of [
      [{ ...byType, entityType: '' }, errorCode.INVALID_REQUEST],
      [{ ...byType, entityType: 'group' }, errorCode.UNSUPPORTED_VERSION],
      [{ ...byType, matchType: 0 }, errorCode.INVALID_REQUEST],
      [{ ...byType, match: 'app' }, errorCode.INVALID_REQUEST],
      [{ ...byType, matchType: 7 }, errorCode.INVALID_REQUEST],
    ] as const) {
      const answer = await ask([component]);
      assert.equal(answer.errorCode, code);
      assert.equal(answer.entries, null);
    }
    const both = [byType, { ...byType, entityType: 'ip' }];
    assert.equal((await ask(both)).errorCode, errorCode.INVALID_REQUEST);
  });
});

suite('limits of new connections', () => {
  test('for an address close connections over the limit', async () => {
    await using broker = await startBroker();
    await using admin = await TestClient.connect(broker.bootstrapServers);
    const address = [{ entityType: 'ip', entityName: '127.0.0.1' }];
    await setQuota(admin, address, 'connection_creation_rate', 1);
    const clients: TestClient[] = [];
    for (let i = 0; i < 20; i++) clients.push(await TestClient.connect(broker.bootstrapServers));
    await Promise.any(clients.slice(1).map(({ closed }) => closed));
    await clients[0]?.ask(wire.apiVersions, 3, hello);
    for (const client of clients) await client[Symbol.asyncDispose]();
  });

  test('for a node delay connections', async () => {
    const settings = { 'max.connection.creation.rate': '1' };
    await using broker = await startBroker({ settings });
    let waitedMs = 0;
    for (let i = 0; i < 30 && waitedMs < 200; i++) {
      await using client = await TestClient.connect(broker.bootstrapServers);
      const beganMs = performance.now();
      await client.ask(wire.apiVersions, 3, hello);
      waitedMs = performance.now() - beganMs;
    }
    assert.ok(waitedMs >= 200, 'the eleventh or one soon after it waits');
  });
});
