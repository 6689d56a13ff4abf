/** What happens to consumers, transactions, connectors and Streams. Each incident ends with its cure. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { serdes } from '@odradek/client';
import { RegistryClient } from '@odradek/client/schema-registry';
import { KafkaStreams, StreamsBuilder } from '@odradek/streams';
import { eventually } from '@odradek/world/testing';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { freePort } from '../../harness/programs/ports.ts';
import type { Incidents, Scene } from './scene.ts';

const MINUTE_MS = 60_000;

/** Sends records that have already waited for a quarter of an hour. */
async function sendOld({ client }: Scene, topic: string, count: number): Promise<void> {
  const timestamp = Date.now() - 15 * MINUTE_MS;
  await using producer = client.producer();
  await producer.sendAll(Array.from({ length: count }, () => ({ topic, value: 'old', timestamp })));
}

/** Creates a topic and a group of this name, whose member has committed its first record. */
async function member(scene: Scene, name: string) {
  await scene.cluster.createTopic(name);
  await sendOld(scene, name, 1);
  const consumer = scene.client.consumer({
    topics: name,
    groupId: name,
    autoOffsetReset: 'earliest',
    isolation: 'read_committed',
    autoCommit: false,
  });
  while ((await consumer.poll({ timeoutMs: 1000 })).length === 0);
  await consumer.commit();
  // Prometheus tells the age of records by its earlier scrapes.
  await sleep(2500);
  return consumer;
}

/** Fills in what only the application's error tells. */
function skipping(topic: string, offset: number): (command: string) => string {
  return (command) =>
    command.replace('TOPIC:PARTITION', `${topic}:0`).replace('NEXT', `${offset + 1} --execute`);
}

export const applicationIncidents: Incidents = {
  async 'a consumer is stuck'(scene) {
    await using consumer = await member(scene, 'stuck');
    await sendOld(scene, 'stuck', 2);
    const affected = /^stuck in stuck-0 at offset 1, no commit/;
    const finding = await scene.expect({ cause: 'GroupStuck', affected });
    await consumer.close();
    await scene.follow(finding, /reset-offsets stuck /, skipping('stuck', 1));
  },

  async 'a consumer is stuck before its first commit'(scene) {
    await scene.cluster.createTopic('first');
    await sendOld(scene, 'first', 2);
    await using consumer = scene.client.consumer({
      topics: 'first',
      groupId: 'first',
      autoOffsetReset: 'earliest',
      autoCommit: false,
    });
    while ((await consumer.poll({ timeoutMs: 1000 })).length === 0);
    await using producer = scene.client.producer();
    await producer.send({ topic: 'first', value: 'new' });
    const steps = setInterval(() => void producer.send({ topic: 'first', value: 'new' }), 500);
    const finding = await scene
      .expect({ cause: 'GroupHasNoOffset', affected: /^first in first-0, no commit/ })
      .finally(() => clearInterval(steps));
    await consumer.close();
    await scene.follow(finding, /reset-offsets first /, skipping('first', 0));
    await scene.admin.deleteGroups(['first']);
  },

  async 'a consumer is dead'(scene) {
    await (await member(scene, 'dead')).close();
    await sendOld(scene, 'dead', 5);
    const affected = /^dead in dead-0 at offset 1, with a lag of 5/;
    const finding = await scene.expect({ cause: 'GroupAbandoned', affected });
    await scene.follow(finding, /groups delete dead/);
  },

  async 'a consumer is dead, and its records have the times of old events'(scene) {
    await (await member(scene, 'late')).close();
    await using producer = scene.client.producer();
    const send = () =>
      producer.send({ topic: 'late', value: 'x', timestamp: Date.now() - 7_200_000 });
    await Promise.all([send(), send()]);
    using _steps = setInterval(() => void send(), 200);
    const finding = await scene.expect({ cause: 'GroupAbandoned', affected: /^late in late-0/ });
    await scene.follow(finding, /groups delete late/);
  },

  async 'a consumer is slow'(scene) {
    await using consumer = await member(scene, 'slow');
    await sendOld(scene, 'slow', 5000);
    let offset = 1;
    const commit = () => consumer.commit([{ topic: 'slow', partition: 0, offset: ++offset }]);
    {
      using _steps = setInterval(() => void commit(), 500);
      await scene.expect({ cause: 'GroupBehind', affected: /^slow in slow-0 .* lag of 4\d{3}$/ });
    }
    offset = 5000;
    await commit();
  },

  async 'records are deleted before a group has read them'(scene) {
    await (await member(scene, 'missed')).close();
    await sendOld(scene, 'missed', 1);
    await scene.admin.deleteRecords([{ topic: 'missed', partition: 0, beforeOffset: 2 }]);
    const finding = await scene.expect({
      cause: 'GroupMissedRecords',
      affected: /^missed in missed-0/,
    });
    await scene.follow(finding, /groups delete missed/);
  },

  async 'retention overtakes a running consumer'(scene) {
    await using consumer = await member(scene, 'overtaken');
    const partition = { topic: 'overtaken', partition: 0 };
    consumer.pause([partition]);
    await sendOld(scene, 'overtaken', 9);
    await scene.admin.deleteRecords([{ ...partition, beforeOffset: 8 }]);
    consumer.seek(partition, 1);
    consumer.resume([partition]);
    while ((await consumer.poll({ timeoutMs: 1000 })).length === 0);
    await consumer.commit();
    const affected = /^client .* has missed 7 offsets of overtaken-0$/;
    const finding = await scene.expect({ cause: 'ConsumerOvertaken', affected });
    await scene.follow(finding, /configs describe topic overtaken/);
    await consumer.close();
    await scene.admin.deleteTopics(['overtaken']);
    await scene.admin.deleteGroups(['overtaken']);
  },

  async 'the members of a share group are gone'(scene) {
    await scene.cluster.createTopic('jobs');
    await scene.odradek('configs alter group jobs --set share.auto.offset.reset=earliest');
    await sendOld(scene, 'jobs', 3);
    {
      await using worker = scene.client.shareConsumer({ topics: 'jobs', groupId: 'jobs' });
      for await (const { offset } of worker) if (offset === 2) break;
      await worker.commit();
    }
    // Longer than the alert waits.
    await sleep(8000);
    await scene.expectWell();
    await sendOld(scene, 'jobs', 5);
    const affected = /^jobs in jobs-0 at offset \d, with a lag of 5/;
    const finding = await scene.expect({ cause: 'ShareGroupStuck', affected });
    await scene.follow(finding, /groups delete jobs/);
  },

  async 'a group is beyond the end'(scene) {
    await (await member(scene, 'ahead')).close();
    await scene.admin.alterGroupOffsets('ahead', [{ topic: 'ahead', partition: 0, offset: 9 }]);
    const finding = await scene.expect({ cause: 'GroupAhead', affected: /the log ends at 1$/ });
    await scene.follow(finding, /reset-offsets ahead --topic ahead:0 --to-offset 1 /);
  },

  async 'an open transaction holds up a consumer'(scene) {
    await using consumer = await member(scene, 'held');
    const producer = scene.client.producer({
      transactionalId: 'idler',
      transactionTimeoutMs: 15 * MINUTE_MS,
    });
    const work = producer.transaction(async () => {
      await producer.send({ topic: 'held', value: 'open' });
      await sendOld(scene, 'held', 3);
      const finding = await scene.expect({
        cause: 'TransactionOpen',
        affected: /^idler, begun at .* in held-0$/,
        alerts: ['GroupStuck'],
        nowMs: Date.now() + 6 * MINUTE_MS,
      });
      await scene.follow(finding, /forceTerminateTransaction --transactionalId idler/);
    });
    await assert.rejects(work, /fenced|epoch/i);
    await consumer.close();
    await scene.admin.deleteGroups(['held']);
  },

  async 'a transaction hangs, since its marker was lost'(scene) {
    await scene.cluster.createTopic('hung', { assignments: [[1]] });
    const at = { topic: 'hung', partition: 0 };
    await using producer = scene.client.producer({ transactionalId: 'writer' });
    await producer.transaction(() => producer.send({ ...at, value: 'open' }));
    await eventually(async () => {
      const [active] = await scene.admin.describeProducers(at);
      assert.equal(active?.currentTransactionStartOffset, -1);
    });
    await sendOld(scene, 'hung', 1);
    await scene.cluster.node(1).stop();
    const folder = `${scene.disks[0]}/data/hung-0`;
    const segment = `${folder}/${'0'.repeat(20)}.log`;
    const bytes = readFileSync(segment);
    const endOfBatch = (start: number): number => start + 12 + bytes.readInt32BE(start + 8);
    bytes.writeUInt8(1, endOfBatch(endOfBatch(0)) - 1);
    writeFileSync(segment, bytes);
    await scene.cluster.start();
    await scene.cluster.whenComplete();
    await scene.odradek('cluster verify hung');
    const id = readFileSync(`${folder}/partition.metadata`, 'utf8').slice(-22);
    await scene.odradek(`configs alter broker --append log.repair.accept.loss=hung:0:1-1:${id}`);
    // Its alert waits for transaction.max.timeout.ms of the broker's real time.
    const finding = await scene.expect({
      cause: 'TransactionHangs',
      affected: /^hung-0/,
      alerts: [],
    });
    await scene.follow(finding, /abort --topic hung --partition 0 --start-offset 0/);
    await scene.expectWell();
    await scene.admin.deleteTopics(['hung']);
  },

  async 'a connector has failed'(scene) {
    const file = `${temporaryFolder('failing')}/a.ndjson`;
    writeFileSync(file, 'no json\n');
    const config = { 'connector.class': 'FileStreamSource', format: 'ndjson', topic: 'copies' };
    await scene.traffic.worker.put("o'clock", { ...config, file });
    const finding = await scene.expect({
      cause: 'ConnectorFailed',
      affected: /^o'clock, task 0 .*a.ndjson/,
    });
    writeFileSync(file, '');
    await scene.follow(finding, /connect restart/);
  },

  async 'a connector has lost records'(scene) {
    const { worker } = scene.traffic;
    await scene.cluster.createTopic('expired');
    await sendOld(scene, 'expired', 3);
    const partition = { topic: 'expired', partition: 0 };
    await scene.admin.alterGroupOffsets('connect-late', [{ ...partition, offset: 1 }]);
    await scene.admin.deleteRecords([{ ...partition, beforeOffset: 2 }]);
    const file = `${temporaryFolder('late')}/copy.txt`;
    await worker.put('late', { 'connector.class': 'FileStreamSink', topics: 'expired', file });
    const expected = {
      cause: 'ConnectorLostData',
      affected: /^late, .*sink.records-deleted/,
    } as const;
    await scene.follow(await scene.expect(expected), /connect status/);
    await worker.ask('POST /connectors/late/tasks/0/restart');
    await scene.follow(await scene.expect(expected), /connect acknowledge/);
    await scene.expectWell();
    await worker.ask('DELETE /connectors/late');
  },

  async 'a connector retries'(scene) {
    let status = 503;
    await using server = createServer((_, response) => response.writeHead(status).end());
    const port = await freePort();
    await once(server.listen(port, '127.0.0.1'), 'listening');
    await scene.cluster.createTopic('calls');
    await sendOld(scene, 'calls', 1);
    await scene.traffic.worker.put('crm', {
      'connector.class': 'HttpSink',
      topics: 'calls',
      url: `http://127.0.0.1:${port}/`,
      'errors.retry.delay.max.ms': '500',
    });
    await scene.expect({ cause: 'ConnectorHasProblems', affected: /^crm, task 0 .*503/ });
    status = 200;
    await scene.expectWell();
    await scene.traffic.worker.ask('DELETE /connectors/crm');
  },

  async 'all workers are down'(scene) {
    await scene.traffic.worker.stop();
    await scene.expect({ cause: 'ConnectWorkersDown', affected: /^in, last on 127/ });
    await scene.traffic.worker.start();
  },

  async 'a Streams application lacks its input'(scene) {
    const builder = new StreamsBuilder();
    builder.stream('absent', { key: serdes.string, value: serdes.string }).foreach(() => undefined);
    await using streams = new KafkaStreams(builder.build(), {
      applicationId: 'waiting',
      bootstrapServers: scene.cluster.bootstrap,
      logLevel: 'error',
    });
    void streams.run();
    await scene.expect({ cause: 'StreamsNotReady', affected: /^waiting$/ });
    await scene.cluster.createTopic('absent');
    await scene.expectWell();
  },

  async 'the schema registry is down'(scene) {
    const url = `http://127.0.0.1:${await freePort()}`;
    const client = new RegistryClient({ url, retries: 0 });
    const registry = { url, ask: () => client.subjects() };
    await scene.expect({ cause: 'RegistryUnreachable', affected: /^http:/, alerts: [], registry });
  },
};
