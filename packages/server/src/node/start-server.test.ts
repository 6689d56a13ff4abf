import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { Client } from '@odradek/client';
import { RegistryClient, RegistrySerde } from '@odradek/client/schema-registry';
import { askWorker } from '@odradek/connect/remote';
import { SqlClient, sqlStates } from '@odradek/sql';
import { startServer } from '../index.ts';

test('one call starts a broker, a registry and a worker that work together', {
  timeout: 120_000,
}, async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-server-'));
  const file = join(folder.path, 'lines');
  writeFileSync(file, 'two spools\n');
  await using server = await startServer();
  await askWorker(server.connectUrl, 'PUT /connectors/lines/config', {
    body: {
      'connector.class': 'FileStreamSource',
      file,
      topic: 'lines',
      'value.converter': 'io.confluent.connect.avro.AvroConverter',
      'value.converter.schema.registry.url': server.registryUrl,
    },
  });
  await using client = new Client({ bootstrapServers: server.bootstrapServers });
  const serde = new RegistrySerde(new RegistryClient({ url: server.registryUrl }));
  for await (const { value } of client.consumer({ topics: 'lines', autoOffsetReset: 'earliest' })) {
    assert.equal(await serde.deserialize(value!, { topic: 'lines', part: 'value' }), 'two spools');
    break;
  }
  await server.stop();
  await assert.rejects(askWorker(server.connectUrl, 'GET /'), { code: 'ECONNREFUSED' });
});

test('the console answers from a process of its own', { timeout: 120_000 }, async () => {
  await using server = await startServer();
  assert.match(await (await fetch(server.consoleUrl)).text(), /<!doctype html>/i);
});

test('a service can be off, but one whose port is taken fails the start', async () => {
  await using first = await startServer({ settings: { 'connect.listener': '' } });
  assert.equal(first.connectUrl, '');
  await assert.rejects(
    startServer({ settings: { 'schema.registry.listener': first.registryUrl } }),
    /schema.registry.listener cannot be used/,
  );
});

test('single sign-on without a SASL listener fails the start', async () => {
  const settings = {
    'console.oidc.issuer.url': 'https://127.0.0.1:1',
    'console.oidc.client.id': 'console',
  };
  await assert.rejects(startServer({ settings }), /the console would have no login/);
});

test('SQL runs outside of the node, and a query fails when the node stops', async () => {
  await using server = await startServer();
  const { batches } = await new SqlClient({ url: server.sqlUrl }).run('FROM range(1e15::BIGINT)');
  assert.doesNotMatch(JSON.stringify(process.report.getReport()), /duckdb/i);
  const reading = (async () => {
    for await (const _ of batches);
  })();
  await Promise.all([
    server.stop(),
    // The connection may end before the client has read up to the last line.
    assert.rejects(reading, {
      code: new RegExp(`${sqlStates.shutdown}|${sqlStates.connectionFailure}`),
    }),
  ]);
});
