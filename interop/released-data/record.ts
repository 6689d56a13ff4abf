/**
 * `node interop/released-data/record.ts COMMIT` builds a release from the Git history, lets it write
 * the data that the tests in this folder expect, and stores that in `vectors/released`.
 */
import assert from 'node:assert/strict';
import { copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@odradek/world/testing';
import { olderRelease } from '../harness/programs/older-release.ts';
import { recordDelays, recordJobs } from './delays.ts';
import { recordGateway, recordIdempotencyKey } from './gateway.ts';
import { recordIceberg } from './iceberg.ts';
import { recordLinks } from './links.ts';
import { recordPair } from './pair.ts';
import { startPlatform } from './platform.ts';
import { has } from './releases.ts';
import { Site } from './site.ts';
import { recordViews } from './view-recording.ts';

const EARLIEST_LOCAL = -4;

const [release = assert.fail('name the commit of a release')] = process.argv.slice(2);
const bin = await olderRelease(release);
if (!bin.ok) assert.fail(bin.missing);
await using site = new Site(release);
await using _bucket = await startPlatform(site, release, bin.value);
await fillBroker();
if (has(release, 'platform')) await fillPlatform(bin.value);
if (has(release, 'tier')) await fillTierAndBackUp(bin.value);
if (has(release, 'links')) await recordLinks(site, release, bin.value);
if (has(release, 'iceberg')) await recordIceberg(site);
if (has(release, 'gateway')) await recordGateway(site);
if (has(release, 'idempotencyKeys')) await recordIdempotencyKey(site);
if (has(release, 'delays')) {
  await recordDelays(site);
  await recordJobs(site, bin.value);
}
await site.stop();
site.save();
if (has(release, 'views')) await recordViews(release, bin.value);
if (has(release, 'standbySites')) await recordPair(release, bin.value);

async function fillBroker(): Promise<void> {
  const { client } = site;
  const admin = client.admin();
  const configs = { 'cleanup.policy': 'compact', 'max.message.bytes': '77777' };
  await admin.createTopics([
    { name: 'orders' },
    { name: 'payments' },
    { name: 'balances', configs },
  ]);
  for (const compression of ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const) {
    await client
      .producer({ compression })
      .send({ topic: 'orders', key: compression, value: 'Odradek' });
  }
  await admin.deleteRecords([{ topic: 'orders', partition: 0, beforeOffset: 1 }]);
  await client.producer().send({ topic: 'balances', key: 'a', value: '17' });
  const producer = client.producer({ transactionalId: 'till' });
  await producer.initTransactions();
  for (const key of ['committed', 'aborted', 'committed']) {
    producer.beginTransaction();
    await producer.send({ topic: 'payments', key, value: '1' });
    await (key === 'aborted' ? producer.abortTransaction() : producer.commitTransaction());
  }
  await admin.alterGroupOffsets('billing', [{ topic: 'orders', partition: 0, offset: 3 }]);
  await admin.alterShareGroupOffsets('workers', [
    { topic: 'orders', partition: 0, startOffset: 2 },
  ]);
}

async function fillPlatform(scripts: string): Promise<void> {
  const { client, folder } = site;
  await client.admin().createTopics([{ name: 'second-process', assignments: [[1001]] }]);
  await client.producer().send({ topic: 'second-process', key: 'on', value: '1001' });

  const schemas = {
    AVRO: '"string"',
    JSON: '{"type":"string"}',
    PROTOBUF: 'syntax = "proto3"; message Note { string text = 1; }',
  };
  for (const [schemaType, schema] of Object.entries(schemas)) {
    await site.request(`${site.registry}/subjects/${schemaType}/versions`, { schemaType, schema });
  }

  writeFileSync(join(folder, 'in.txt'), 'one\ntwo\n');
  const common = { 'value.converter': 'StringConverter' };
  const connectors = {
    source: { ...common, 'connector.class': 'FileStreamSource', file: 'in.txt', topic: 'lines' },
    sink: { ...common, 'connector.class': 'FileStreamSink', file: 'out.txt', topics: 'lines' },
  };
  for (const [name, config] of Object.entries(connectors)) {
    await site.request(`${site.connect}/connectors`, { name, config });
  }
  const out = join(folder, 'out.txt');
  await until(
    'the sink has written',
    () => existsSync(out) && readFileSync(out, 'utf8') === 'one\ntwo\n',
  );

  // Otherwise its consumer stays in the group, and the next one waits for the session timeout.
  await fetch(`${site.connect}/connectors/sink/stop`, { method: 'PUT' });
  await client.admin().createTopics(['logins', 'attempts', 'alerts'].map((name) => ({ name })));
  for (const number of [1, 2, 3]) {
    await client.producer().send({ topic: 'logins', key: 'user', value: `failed ${number}` });
  }
  const application = join(scripts, '../application.ts');
  copyFileSync(join(import.meta.dirname, 'application.ts'), application);
  site.startApplication(application, scripts);
  await until('all is counted', async () => (await site.records('attempts')).includes('user=3'));
}

async function fillTierAndBackUp(scripts: string): Promise<void> {
  const { client } = site;
  const configs = { 'remote.storage.enable': 'true', 'local.retention.ms': '1', 'segment.ms': '1' };
  await client.admin().createTopics([{ name: 'history', configs }]);
  for (const key of ['1914', '1917', '1919'])
    await client.producer().send({ topic: 'history', key, value: 'Odradek' });
  const local = [{ topic: 'history', partition: 0, timestamp: EARLIEST_LOCAL }];
  await until(
    'two records are only in the tier',
    async () => ((await client.admin().listOffsets(local))[0]?.offset ?? 0) >= 2,
  );
  await site.odradek(`backup ${join(site.folder, 'backups')}`, scripts);
}
