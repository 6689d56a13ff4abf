/**
 * Two nodes with an authorizer: topics that clients want from a broker are made by the controller in
 * the name of the client, for the broker itself may not make any.
 */

import assert from 'node:assert/strict';
import test from 'node:test';
import {
  aclOperation,
  aclPatternType,
  aclPermission,
  aclResourceType,
} from '@odradek/machines/cluster';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { freePorts } from '@odradek/world/testing/free-ports';
import type { Broker } from '../../broker.ts';
import { standaloneSettings } from '../../config/standalone.ts';
import { startNode } from '../../main.ts';
import { TestClient } from '../../testing/test-client.ts';

const { TOPIC, CLUSTER } = aclResourceType;
const { CLUSTER_ACTION, CREATE, DESCRIBE } = aclOperation;

const common = {
  'listener.security.protocol.map': 'SASL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'inter.broker.listener.name': 'SASL',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.sasl.plain.sasl.jaas.config':
    'PlainLoginModule required username="admin" password="secret" ' +
    'user_admin="secret" user_ann="secret";',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin',
};

function controllerSettings(port: number): Record<string, string> {
  return {
    ...common,
    listeners: `SASL://127.0.0.1:0,CONTROLLER://127.0.0.1:${port}`,
    'controller.quorum.voters': `1@127.0.0.1:${port}`,
  };
}

function start(settings: Record<string, string>): Promise<Broker> {
  const all = standaloneSettings({ port: 0, controllerPort: 0, dataDirectory: '/data' });
  all.delete('controller.quorum.bootstrap.servers');
  for (const [name, value] of Object.entries(settings)) all.set(name, value);
  const report = { level: 'error' } as const;
  return startNode({ settings: all, inMemory: true, clusterId: 'AF3x9GqGSpeXkzSxbd7VUw', report });
}

async function enter(bootstrapServers: string, name: string): Promise<TestClient> {
  const client = await TestClient.connect(bootstrapServers);
  await client.ask(wire.saslHandshake, 1, { mechanism: 'PLAIN' });
  const authBytes = Buffer.from(`\0${name}\0secret`);
  assert.equal((await client.ask(wire.saslAuthenticate, 2, { authBytes })).errorCode, 0);
  return client;
}

test('a topic is created with the permissions of the client, not of the broker', async (t) => {
  const [port = 0] = await freePorts(1);
  const first = await start(controllerSettings(port));
  let second: Broker | undefined;
  t.after(async () => {
    await second?.stop();
    await first.stop();
  });
  const admin = await enter(first.bootstrapServers, 'admin');
  const rule = {
    resourceType: TOPIC as number,
    resourceName: 'orders',
    resourcePatternType: aclPatternType.LITERAL as number,
    principal: 'User:ann',
    host: '*',
    permissionType: aclPermission.ALLOW as number,
  };
  const { results } = await admin.ask(wire.createAcls, 3, {
    creations: [
      { ...rule, operation: DESCRIBE },
      { ...rule, operation: CREATE },
      {
        ...rule,
        resourceType: CLUSTER,
        resourceName: 'kafka-cluster',
        principal: 'User:ANONYMOUS',
        operation: CLUSTER_ACTION,
      },
    ],
  });
  assert.ok(results.every(({ errorCode: code }) => code === 0));
  second = await start({
    ...controllerSettings(port),
    'node.id': '2',
    'process.roles': 'broker',
    listeners: 'SASL://127.0.0.1:0',
  });
  const ann = await enter(second.bootstrapServers, 'ann');
  const topics = [{ name: 'orders' }, { name: 'others' }];
  const answer = await ann.ask(wire.metadata, 9, { topics, allowAutoTopicCreation: true });
  const codes = answer.topics.map(({ name, errorCode: code }) => [name, code]);
  assert.deepEqual(
    new Map(codes as [string, number][]),
    new Map([
      ['orders', errorCode.NONE],
      ['others', errorCode.TOPIC_AUTHORIZATION_FAILED],
    ]),
  );
  await ann[Symbol.asyncDispose]();
  await admin[Symbol.asyncDispose]();
});
