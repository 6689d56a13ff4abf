/** The suite "schema-clients": other clients use our registry, and exchange records with our serdes. */
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import { RegistryClient, RegistrySerde } from '@odradek/client/schema-registry';
import { startRegistry } from '@odradek/schema-registry/server';
import { cacheFolder, fillOnce } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { goProgram, INSTALL_TIMEOUT_MS, pythonWith } from '../../harness/programs/toolchains.ts';
import type { Score, Suite } from '../../harness/suite.ts';
import { type Case, cases, protobuf } from './cases.ts';

const KAFKAJS_PACKAGE = '@kafkajs/confluent-schema-registry';
const KAFKAJS_VERSION = '4.1.0';
const folder = import.meta.dirname;

interface Setting {
  readonly score: Score;
  readonly bootstrapServers: string;
  readonly url: string;
  readonly registry: RegistryClient;
}

type PlacedCase = Case & { readonly topic: string };

export const schemaClients: Suite = {
  name: 'schema-clients',
  proves: 'the serializers of other clients use our registry, and exchange records with ours',
  inputs: ['packages/broker', 'packages/schema-registry'],
  async run(score) {
    await using broker = await startBroker();
    const { bootstrapServers } = broker;
    await using server = await startRegistry({ bootstrapServers });
    const { url } = server;
    const setting = { score, bootstrapServers, url, registry: new RegistryClient({ url }) };
    await withPython(setting);
    await withKafkaJs(setting);
    await withFranzGo(setting);
  },
};

async function withPython({ score, bootstrapServers, url, registry }: Setting): Promise<void> {
  const python = await pythonWith([join(folder, 'requirements.txt')]);
  if (!python.ok) return score.skip('confluent-kafka', python.missing);
  const peer = async (
    action: string,
    all: readonly PlacedCase[],
  ): Promise<Record<string, { error?: string }>> => {
    const args = [
      '-B',
      join(folder, 'peer.py'),
      bootstrapServers,
      url,
      action,
      JSON.stringify(all),
    ];
    return JSON.parse((await runOrThrow(python.value, args)).stdout);
  };
  await using client = new Client({ bootstrapServers });
  const theirs = await place('python', registry, client);
  const sent = await peer('produce', theirs);
  for (const { name, topic, reader, value, expected = value, refusedBy } of theirs) {
    await score.check(`confluent-kafka writes ${name}`, async () => {
      if (refusedBy !== undefined)
        return assert.match(`${sent[topic]?.error}`, new RegExp(refusedBy));
      assert.deepEqual(sent[topic], {});
      await using consumer = client.consumer({
        topics: topic,
        autoOffsetReset: 'earliest',
        value: new RegistrySerde(registry, { ...reader, json: true }),
      });
      const first = await consumer.records({ signal: AbortSignal.timeout(30_000) }).next();
      assert.deepEqual(first.value?.value, expected);
    });
  }
  const ours = await place('odradek', registry, client);
  for (const { name, topic, writer, value, refusedBy } of ours) {
    const sending = client
      .producer({ value: new RegistrySerde(registry, { ...writer, json: true }) })
      .send({ topic, value });
    if (refusedBy === undefined) await sending;
    else
      await score.check(`our serde refuses ${name}`, () =>
        assert.rejects(sending, new RegExp(refusedBy)),
      );
  }
  const written = ours.filter(({ refusedBy }) => refusedBy === undefined);
  const received = await peer('consume', written);
  for (const { name, topic, value, expected = value } of written) {
    await score.check(`confluent-kafka reads ${name}`, async () =>
      assert.deepEqual(received[topic], expected),
    );
  }
}

/** Gives each case a topic, and registers its versions. */
async function place(
  prefix: string,
  registry: RegistryClient,
  client: Client,
): Promise<PlacedCase[]> {
  const placed = cases.map((each, index) => ({ ...each, topic: `${prefix}-${index}` }));
  await client.admin().createTopics(placed.map(({ topic }) => ({ name: topic })));
  for (const { topic, versions = [] } of placed) {
    await registry.setConfig(`${topic}-value`, { compatibilityGroup: 'major' });
    for (const version of versions) await registry.register(`${topic}-value`, version);
  }
  return placed;
}

async function withKafkaJs({ score, url, registry }: Setting): Promise<void> {
  const home = cacheFolder(`kafkajs-registry-${KAFKAJS_VERSION}`);
  await fillOnce(home, async () => {
    await runOrThrow(
      'npm',
      ['install', '--ignore-scripts', '--prefix', home, `${KAFKAJS_PACKAGE}@${KAFKAJS_VERSION}`],
      { timeoutMs: INSTALL_TIMEOUT_MS },
    );
  });
  const { SchemaRegistry } = createRequire(join(home, 'index.js'))(KAFKAJS_PACKAGE);
  const value = { name: 'Žofie' };
  const serde = new RegistrySerde(registry, { json: true });
  for (const [type, schema] of Object.entries({
    AVRO: '{"type":"record","name":"A","namespace":"n","fields":[{"name":"name","type":"string"}]}',
    JSON: '{"type":"object","properties":{"name":{"type":"string"}}}',
    PROTOBUF: 'syntax = "proto3"; package n; message A { string name = 1; }',
  })) {
    await score.check(`${KAFKAJS_PACKAGE}: ${type}`, async () => {
      const [writer, reader] = [url, url].map((host) => new SchemaRegistry({ host }));
      const where = { topic: `kafkajs-${type}`, part: 'value' } as const;
      const { id } = await writer.register({ type, schema }, { subject: `${where.topic}-value` });
      const bytes = await writer.encode(id, value);
      assert.deepEqual({ ...(await reader.decode(bytes)) }, value);
      // That library writes no message indexes, unlike Confluent's serializers.
      if (type === 'PROTOBUF')
        await assert.rejects(async () => serde.deserialize(bytes, where), /message indexes/);
      else assert.deepEqual(await serde.deserialize(bytes, where), value);
      assert.deepEqual({ ...(await reader.decode(await serde.serialize(value, where))) }, value);
    });
  }
}

async function withFranzGo({ score, url, registry }: Setting): Promise<void> {
  const program = await goProgram(join(folder, 'go'));
  if (!program.ok) return score.skip('franz-go', program.missing);
  await score.check('franz-go manages a subject, and frames a record as we do', async () => {
    const serde = new RegistrySerde(registry, { ...protobuf.writer, json: true });
    const record = (await serde.serialize(protobuf.value, { topic: 'go', part: 'value' })).toString(
      'hex',
    );
    assert.equal((await runOrThrow(program.value, [url, 'go-value', record])).stdout, record);
  });
}
