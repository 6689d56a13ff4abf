/**
 * What comes and goes in a cluster. Each life has a new name, so whatever a node keeps for a name
 * adds up. A life deletes only what Kafka never expires, and leaves the rest to the nodes.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { eventually } from '@odradek/world/testing';
import { clientOf, SHARED_TOPIC, type Site } from './site.ts';
import { call, createTopic, deleteTopic, type Life, patience, readUntil } from './steps.ts';

/** Enough to fill the registry's cache of 2,000 schemas in the first hour. */
const VERSION_COUNT = 5;

export const lives: Readonly<Record<string, Life>> = {
  classic: (site, name, turn) => readInGroup(site, name, turn, 'classic'),
  consumer: (site, name, turn) => readInGroup(site, name, turn, 'consumer'),
  share: readInShareGroup,
  transaction: writeInTransactions,
  topic: useTopic,
  connection: breakConnections,
  schema: useSubject,
  connector: runConnectors,
  console: browse,
};

/** Every other member joins a group that is never empty for long enough to expire. */
async function readInGroup(
  site: Site,
  name: string,
  turn: number,
  groupProtocol: 'classic' | 'consumer',
): Promise<void> {
  await using client = clientOf(site, name);
  const groupId = turn % 2 === 0 ? name : `lasting-${groupProtocol}`;
  await client.producer().send({ topic: SHARED_TOPIC, value: name });
  await using consumer = client.consumer({
    topics: turn % 4 < 2 ? SHARED_TOPIC : new RegExp(`${SHARED_TOPIC}|${name}`),
    groupId,
    groupProtocol,
    autoOffsetReset: 'earliest',
  });
  await readUntil(consumer, name);
}

async function readInShareGroup(site: Site, name: string, turn: number): Promise<void> {
  await using client = clientOf(site, name);
  const admin = client.admin();
  const groupId = turn % 2 === 0 ? name : 'lasting-share';
  const configure = (operation: 'set' | 'delete'): Promise<void> => {
    const changes = [{ name: 'share.auto.offset.reset', operation, value: 'earliest' }];
    return admin.alterConfigs([{ type: 'group', name: groupId, changes }]);
  };
  await createTopic(admin, { name });
  await configure('set');
  await client
    .producer()
    .sendAll(['first', name, 'unread'].map((value) => ({ topic: name, value })));
  {
    await using consumer = client.shareConsumer({ groupId, topics: name });
    await readUntil(consumer, name);
  }
  await deleteTopic(admin, name);
  if (groupId !== name) return;
  await admin.deleteGroups([groupId]);
  await configure('delete');
}

async function writeInTransactions(site: Site, name: string, turn: number): Promise<void> {
  await using client = clientOf(site, name);
  const producer = client.producer({ transactionalId: turn % 2 === 0 ? name : 'lasting' });
  await producer.initTransactions();
  for (const end of ['abortTransaction', 'commitTransaction'] as const) {
    producer.beginTransaction();
    await producer.send({ topic: SHARED_TOPIC, value: name });
    await producer.sendOffsets([{ topic: SHARED_TOPIC, partition: 0, offset: turn }], {
      groupId: name,
    });
    await producer[end]();
  }
}

async function useTopic(site: Site, name: string): Promise<void> {
  await using client = clientOf(site, name);
  const admin = client.admin();
  await createTopic(admin, { name, partitions: 2, configs: { 'cleanup.policy': 'compact' } });
  await client.producer().send({ topic: name, key: name, value: name });
  {
    const options = { groupId: 'lasting-topics', autoOffsetReset: 'earliest' } as const;
    await using consumer = client.consumer({ ...options, topics: name });
    await readUntil(consumer, name);
  }
  await deleteTopic(admin, name);
}

/** Each port gets a connection that ends in the middle of a request. */
async function breakConnections(site: Site, _name: string, turn: number): Promise<void> {
  const halves = new Map([[site.port, '\0\0\0\x40\0\x12']]);
  for (const url of Object.values(site.urls)) halves.set(Number(new URL(url).port), 'GET / HT');
  for (const [port, half] of halves) {
    const socket = connect(port, '127.0.0.1').resume();
    await once(socket, 'connect');
    await new Promise((resolve) => socket.write(half, 'latin1', resolve));
    if (turn % 2 === 0) socket.resetAndDestroy();
    else socket.destroy();
  }
}

async function useSubject({ urls }: Site, name: string): Promise<void> {
  const subject = `${urls.registry}/subjects/${name}`;
  const fields = [];
  while (fields.length < VERSION_COUNT) {
    fields.push({ name: `f${fields.length}`, type: 'int', default: 0, doc: name });
    const schema = JSON.stringify({ type: 'record', name: 'R', fields });
    const { id } = JSON.parse(await call('POST', `${subject}/versions`, { schema }));
    await call('GET', `${urls.registry}/schemas/ids/${id}`);
  }
  await call('DELETE', subject);
  await call('DELETE', `${subject}?permanent=true`);
}

async function runConnectors(site: Site, name: string): Promise<void> {
  await using client = clientOf(site, name);
  const [input, output] = [join(site.folder, `${name}.in`), join(site.folder, `${name}.out`)];
  const [source, sink] = ['source', 'sink'].map(
    (kind) => `${site.urls.connect}/connectors/${name}-${kind}`,
  );
  const common = { 'value.converter': 'StringConverter' };
  writeFileSync(input, `${name}\n`);
  await createTopic(client.admin(), { name });
  await call('PUT', `${source}/config`, {
    ...common,
    'connector.class': 'FileStreamSource',
    file: input,
    topic: name,
  });
  await call('PUT', `${sink}/config`, {
    ...common,
    'connector.class': 'FileStreamSink',
    file: output,
    topics: name,
  });
  await eventually(() => assert.equal(readFileSync(output, 'utf8'), `${name}\n`), patience);
  for (const connector of [source, sink]) {
    // The offsets of a connector outlive it unless they are deleted, as in Kafka.
    await call('PUT', `${connector}/stop`);
    await eventually(() => call('DELETE', `${connector}/offsets`), patience);
    await call('DELETE', `${connector}`);
  }
  await deleteTopic(client.admin(), name);
  for (const file of [input, output]) rmSync(file);
}

async function browse({ urls }: Site, name: string): Promise<void> {
  const api = `${urls.console}/api`;
  // As a user would, it lists while the other lives delete.
  for (const page of ['overview', 'topics', 'groups', 'transactions', 'subjects', 'connectors'])
    await call('POST', `${api}/${page}`, {});
  await call('POST', `${api}/topic`, { topic: SHARED_TOPIC });
  await call('POST', `${api}/messages`, { topic: SHARED_TOPIC, text: name });
  for (const url of [urls.metrics, urls.connect]) await call('GET', `${url}/metrics`);
}
