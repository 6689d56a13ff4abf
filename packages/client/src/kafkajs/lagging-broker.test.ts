/** Each of three brokers in turn gets the metadata late, while the client's requests go to any of them. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { Client } from '../index.ts';
import { CLUSTER_BOOTSTRAP, playWithCluster } from '../testing/simulated-broker.ts';
import { aclsAdmin } from './admin-acls.ts';
import { configsAdmin } from './admin-configs.ts';
import { topicsAdmin } from './admin-topics.ts';
import {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  ConfigResourceTypes,
  ResourcePatternTypes,
} from './constants.ts';
import { Link } from './link.ts';

const ids = [1, 2, 3];
const slow = { latencyMsMin: 200, latencyMsMax: 200, bytesPerMs: 100_000 };
const authorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
};
const settings = { ...authorizer, 'super.users': 'User:ANONYMOUS' };
const listener = { onRequest: () => undefined, onTimeout: () => undefined };

/** The second change resets the config that the first has set. */
async function setOneAfterTheOther(link: Link, topic: string): Promise<void> {
  const resource = { type: ConfigResourceTypes.TOPIC, name: topic };
  for (const name of ['retention.ms', 'segment.ms'])
    await configsAdmin(link).alterConfigs({
      resources: [{ ...resource, configEntries: [{ name, value: '123456' }] }],
    });
}

async function changedConfigs(link: Link, topic: string): Promise<string[] | undefined> {
  const resources = [{ type: ConfigResourceTypes.TOPIC, name: topic }];
  const described = await configsAdmin(link).describeConfigs({ resources, includeSynonyms: false });
  return described.resources[0]?.configEntries
    .filter(({ configValue }) => configValue === '123456')
    .map(({ configName }) => configName);
}

async function changeAndRead(link: Link, topic: string): Promise<void> {
  const admin = { ...topicsAdmin(link), ...aclsAdmin(link) };
  await admin.createTopics({ topics: [{ topic }], waitForLeaders: false });
  assert.deepEqual(await admin.listTopics(), [topic]);

  await admin.createPartitions({ topicPartitions: [{ topic, count: 2 }] });
  const { topics } = await admin.fetchTopicMetadata({ topics: [topic] });
  assert.equal(topics[0]?.partitions.length, 2);

  await setOneAfterTheOther(link, topic);
  assert.deepEqual(await changedConfigs(link, topic), ['segment.ms']);

  const acl = {
    resourceType: AclResourceTypes.TOPIC,
    resourceName: topic,
    resourcePatternType: ResourcePatternTypes.LITERAL,
    principal: 'User:reader',
    host: '*',
    operation: AclOperationTypes.READ,
    permissionType: AclPermissionTypes.ALLOW,
  };
  await admin.createAcls({ acl: [acl] });
  assert.equal((await admin.describeAcls(acl)).resources.length, 1);
  await admin.deleteAcls({ filters: [acl] });
  assert.equal((await admin.describeAcls(acl)).resources.length, 0);

  await admin.deleteTopics({ topics: [topic] });
  assert.deepEqual(await admin.listTopics(), []);
}

test('each call of the admin client sees what the calls before it have changed', () =>
  playWithCluster(
    async ({ world, fabric }) => {
      const config = { brokers: CLUSTER_BOOTSTRAP.split(',') };
      const link = new Link(world, config, { retry: {}, listener });
      for (const lagging of ids) {
        fabric.healAll();
        for (const other of ids) fabric.slow(`node${other}`, `node${lagging}`, slow);
        for (let round = 0; round < 4; round++) await changeAndRead(link, `t${lagging}-${round}`);
      }
      await link.close();
    },
    { settings },
  ));

test('alterConfigs resets the other configs also for a user who may not describe the cluster', () =>
  playWithCluster(
    async ({ world, fabric }) => {
      await using client = new Client(world, { bootstrapServers: CLUSTER_BOOTSTRAP });
      const topics = Array.from({ length: 12 }, (_, index) => `t${index}`);
      await client.admin().createTopics(topics.map((name) => ({ name })));
      const user = { principal: 'User:ANONYMOUS', host: '*', patternType: 'literal' } as const;
      const cluster = { ...user, resourceType: 'cluster', resourceName: 'kafka-cluster' } as const;
      const denial = { ...cluster, operation: 'describe', permission: 'deny' } as const;
      await client
        .admin()
        .createAcls([{ ...cluster, operation: 'all', permission: 'allow' }, denial]);
      // The wait returns false once the denial is in effect.
      while (await client.admin().waitForMetadata());

      const config = { brokers: CLUSTER_BOOTSTRAP.split(',') };
      const link = new Link(world, config, { retry: {}, listener });
      for (const [index, topic] of topics.entries()) {
        fabric.healAll();
        for (const other of ids) fabric.slow(`node${other}`, `node${(index % 3) + 1}`, slow);
        await setOneAfterTheOther(link, topic);
      }
      fabric.healAll();
      await client.admin().deleteAcls([denial]);
      while (!(await client.admin().waitForMetadata()));
      for (const topic of topics)
        assert.deepEqual(await changedConfigs(link, topic), ['segment.ms']);
      await link.close();
    },
    { settings: { ...authorizer, 'allow.everyone.if.no.acl.found': 'true' } },
  ));

test('the wait for the metadata ends in time, and says so, if a broker does not answer', () =>
  playWithCluster(async ({ world, machine }) => {
    await using client = new Client(world, { bootstrapServers: CLUSTER_BOOTSTRAP });
    const admin = client.admin();
    await admin.createTopics([{ name: 't' }]);
    assert.equal(await admin.waitForMetadata(), true);
    const { leaderId } = await admin.describeQuorum();
    machine(`node${(leaderId % 3) + 1}`).pause();
    const startMs = world.clock.monotonicMs();
    assert.equal(await admin.waitForMetadata({ timeoutMs: 500 }), false);
    assert.ok(world.clock.monotonicMs() - startMs < 700);
  }));
