import assert from 'node:assert/strict';
import test from 'node:test';
import { isStreamsTopicOf, type RoleEvidence, TopicRoles } from './roles.ts';

function rolesOf(names: string, evidence: Partial<RoleEvidence> = {}): string {
  const topics = names.split(' ').map((name) => ({ name, isCompacted: true }));
  const roles = new TopicRoles({ topics, settings: {}, ...evidence });
  return topics.map(({ name }) => roles.roleOf(name)).join(' ');
}

const WORKER = 'connect-configs connect-offsets connect-status';

test('a declaration counts whatever the name is', () => {
  const settings = { 'internal.topic.roles': 'a:schemas,b-status:connect-offsets,c:later-role' };
  assert.equal(rolesOf('a b-status c d', { settings }), 'schemas connect-offsets internal data');
});

test("a user's topic is not taken for a service's by its name", () => {
  const names = [
    'device-connection-status',
    'device-connect-status',
    'product-schemas',
    'app-config',
    'app-status',
    'timezone-offsets',
    'product-changelog',
  ];
  assert.equal(rolesOf(names.join(' ')), names.map(() => 'data').join(' '));
  assert.equal(rolesOf('device-connection-status', { workerGroups: ['etl'] }), 'data');
  const topics = ['a-configs', 'a-offsets', 'a-status'].map((name) => ({
    name,
    isCompacted: false,
  }));
  assert.equal(rolesOf('a-configs a-offsets a-status', { topics }), 'data data data');
});

test('the topics of workers that have declared nothing are recognized together', () => {
  for (const names of [
    'etl-configs etl-offsets etl-status',
    '_connect-configs _connect-offsets _connect-status',
    'my_connect_configs my_connect_offsets my_connect_statuses',
    'cp-kafka-connect-config cp-kafka-connect-offset cp-kafka-connect-status',
    'mm2-configs.a.internal mm2-offsets.a.internal mm2-status.a.internal',
    'offset-etl-configs offset-etl-offsets offset-etl-status',
  ])
    assert.equal(rolesOf(names), WORKER, names);
  assert.equal(rolesOf('etl-status', { workerGroups: ['etl'] }), 'connect-status');
  assert.equal(rolesOf('docker-connect-status', { workerGroups: ['etl'] }), 'connect-status');
});

test('services of earlier releases are recognized by their declared factors', () => {
  const settings = { 'internal.topic.replication.factors': 'team-schemas:3,cdc-offsets:3,state:3' };
  assert.equal(
    rolesOf('team-schemas cdc-offsets state', { settings }),
    'schemas connect-offsets internal',
  );
});

test("a foreign registry's topic is recognized by an underscore or by its keys", () => {
  assert.equal(rolesOf('_schemas _schemas_prod'), 'schemas schemas');
  const topics = [
    { name: 'prod-schemas', sampleKey: '{"keytype":"NOOP","magic":0}' },
    { name: 'product-schemas', sampleKey: '{"id":1}' },
  ];
  assert.equal(rolesOf('prod-schemas product-schemas', { topics }), 'schemas data');
});

test("Streams and MirrorMaker are recognized by Kafka's conventions", () => {
  assert.equal(
    rolesOf(
      'a-b-changelog a-b-repartition a.heartbeats mm2-offset-syncs.a.internal __consumer_offsets',
    ),
    'streams-changelog streams-repartition mirror mirror internal',
  );
  assert.ok(isStreamsTopicOf('shop', 'shop-orders-changelog'));
  assert.ok(!isStreamsTopicOf('shop-orders', 'shop-orders-changelog'));
});
