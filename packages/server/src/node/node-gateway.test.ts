/** The gateway in a node's child process, together with the registry and SQL. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { Client } from '@odradek/client';
import { RegistryClient, RegistrySerde } from '@odradek/client/schema-registry';
import { SqlClient } from '@odradek/sql';
import { eventually } from '@odradek/world/testing';
import { type RunningServer, startServer } from './start-server.ts';

const patience = { timeoutMs: 90_000, pauseMs: 50 };
const settings = { 'group.initial.rebalance.delay.ms': '0', 'offsets.topic.num.partitions': '1' };

const samples = {
  avro: {
    schema: JSON.stringify({
      type: 'record',
      name: 'Order',
      fields: [
        { name: 'id', type: 'long' },
        { name: 'note', type: ['null', 'string'] },
      ],
    }),
    value: '{"id":9007199254740993,"note":{"string":"é"}}',
    stored: { id: 9_007_199_254_740_993n, note: 'é' },
  },
  jsonschema: {
    schema: '{"type":"object","properties":{"id":{"type":"integer"}},"additionalProperties":false}',
    value: '{"id":7}',
    stored: { id: 7 },
  },
  protobuf: {
    schema: 'syntax = "proto3"; message Order { int64 id = 1; string note = 2; }',
    value: '{"id":"7","note":"é"}',
    stored: { id: 7n, note: 'é' },
  },
};

async function ask(
  { gatewayUrl }: RunningServer,
  path: string,
  body?: string,
  type = 'application/json',
): Promise<string> {
  const posting =
    body === undefined ? {} : { method: 'POST', body, headers: { 'content-type': type } };
  return (await fetch(gatewayUrl + path, posting)).text();
}

test('records with schemas are written and read in both APIs', async () => {
  await using server = await startServer({ settings });
  await using client = new Client({ bootstrapServers: server.bootstrapServers });
  const value = new RegistrySerde(new RegistryClient({ url: server.registryUrl }));
  const { clusterId } = await client.admin().describeCluster();
  for (const [format, sample] of Object.entries(samples)) {
    const produce = (schema: string, json: string) =>
      ask(
        server,
        `/topics/${format}`,
        `{${schema},"records":[{"value":${json}}]}`,
        `application/vnd.kafka.${format}.v2+json`,
      );
    const { value_schema_id: id } = JSON.parse(
      await produce(`"value_schema":${JSON.stringify(sample.schema)}`, sample.value),
    );
    assert.match(await produce(`"value_schema_id":${id}`, sample.value), /"offset":1,/);
    assert.match(
      await produce(`"value_schema_id":${id}`, '{"id":1,"nope":1}'),
      /42203.*records.0.value does not fit/,
    );
    assert.match(await produce('"value_schema":"{"', sample.value), /"error_code":42205/);
    const line = await ask(
      server,
      `/v3/clusters/${clusterId}/topics/${format}/records`,
      `{"key":{"type":"STRING","data":"k"},"value":{"data":${sample.value}}}`,
    );
    assert.partialDeepStrictEqual(JSON.parse(line), {
      offset: 2,
      value: { type: format.toUpperCase(), schema_id: id, schema_version: 1 },
    });
    const stored = await Array.fromAsync(
      client.replay({ topics: format, value }),
      (record) => record.value,
    );
    assert.partialDeepStrictEqual(stored, Array(3).fill(sample.stored));

    const path = `/consumers/${format}/instances/c`;
    await ask(
      server,
      `/consumers/${format}`,
      JSON.stringify({ name: 'c', format, 'auto.offset.reset': 'earliest' }),
    );
    await ask(server, `${path}/subscription`, JSON.stringify({ topics: [format] }));
    const read = await ask(server, `${path}/records?timeout=30000`);
    assert.ok(read.endsWith(`"key":"k","value":${sample.value}}]`), read);
  }
  assert.match(
    await ask(server, '/topics/avro/records?from=earliest&limit=1'),
    /"value":{"id":9007199254740993,"note":"é"}/,
  );
});

test('viewers of a query share a subscription, and a later one begins with the present rows', async () => {
  await using server = await startServer({
    settings: { ...settings, 'sql.subscriptions.max': '1' },
  });
  const produce = (city: string) =>
    ask(server, '/topics/orders', JSON.stringify({ records: [{ value: { city } }] }));
  const pathOf = (statement: string) => `/sql/events?statement=${encodeURIComponent(statement)}`;
  const watch = async (): Promise<{ text: string }> => {
    const response = await fetch(
      server.gatewayUrl + pathOf('SELECT city, count(*) AS n FROM orders GROUP BY city'),
    );
    const seen = { text: '' };
    const write = (chunk: Uint8Array): void => void (seen.text += Buffer.from(chunk).toString());
    response.body?.pipeTo(new WritableStream({ write })).catch(() => undefined);
    return seen;
  };
  await produce('Brno');
  assert.match(await ask(server, pathOf('FROM missing')), /"error_code":40401/);
  assert.match(await ask(server, pathOf('FROM orders; DROP VIEW x')), /must be one query/);
  assert.match(
    await ask(server, pathOf('CREATE MATERIALIZED VIEW v AS FROM orders')),
    /"error_code":40002/,
  );
  assert.deepEqual(await new SqlClient({ url: server.sqlUrl }).views(), []);

  const first = await watch();
  await eventually(
    () => assert.match(first.text, /event: rows\ndata: \[{"city":"Brno","n":1}]\n\n/),
    patience,
  );
  await produce('Brno');
  const changes =
    'event: changes\ndata: [{"diff":-1,"row":{"city":"Brno","n":1}},{"diff":1,"row":{"city":"Brno","n":2}}]';
  await eventually(() => assert.ok(first.text.includes(changes), first.text), patience);
  const second = await watch();
  await eventually(
    () => assert.match(second.text, /event: rows\ndata: \[{"city":"Brno","n":2}]\n\n/),
    patience,
  );
});

test('the first ticket stores a secret in the cluster, which nobody can read', async () => {
  await using server = await startServer({ settings });
  await using client = new Client({ bootstrapServers: server.bootstrapServers });
  const { ticket } = JSON.parse(await ask(server, '/tickets', '{"write":["a"]}'));
  const write = () => ask(server, `/topics/a?ticket=${ticket}`, '{"records":[{"value":1}]}');
  assert.match(await write(), /"offset":0/);
  const cluster = { type: 'broker', name: '' } as const;
  const [described] = await client.admin().describeConfigs([cluster], { keys: ['gateway.secret'] });
  assert.partialDeepStrictEqual(described?.entries, [{ value: null, isSensitive: true }]);
  await client
    .admin()
    .alterConfigs([{ ...cluster, changes: [{ name: 'gateway.secret', operation: 'delete' }] }]);
  await eventually(async () => assert.match(await write(), /another gateway.secret/), patience);
});

test('a node refuses a gateway that would be open to the network by mistake', async () => {
  const start = (more: Record<string, string>) => startServer({ settings: more });
  await assert.rejects(
    start({ 'gateway.listener': 'http://0.0.0.0:0' }),
    /set gateway.anonymous.enable=true/,
  );
  await assert.rejects(
    start({ 'gateway.allowed.origins': 'example.com' }),
    /must be a scheme and a host/,
  );
  await assert.rejects(start({ 'gateway.secret': 'short' }), /at least 32/);
});
