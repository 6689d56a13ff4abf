/** A link between clusters with logins and ACLs, there and back, and what the copy leaves to its source. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { AclEntry } from '@odradek/client';
import { RegistryClient } from '@odradek/client/schema-registry';
import { eventually } from '@odradek/world/testing';
import { freePorts } from '@odradek/world/testing/free-ports';
import { patience, Site } from '../testing/site.ts';

const authorized = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS;User:admin',
};
const schemaOf = (name: string) => ({
  schema: JSON.stringify({ type: 'record', name, fields: [] }),
});
const aclOf = (resourceType: 'topic' | 'group', principal: string): AclEntry => ({
  ...{ resourceType, resourceName: 'a', patternType: 'literal' },
  ...{ principal, host: '*', operation: 'read', permission: 'allow' },
});

test('schemas are copied into a registry that asks for a login', async () => {
  const [port] = await freePorts(1);
  await using east = await Site.start();
  await using west = await Site.start({
    listeners: `PLAINTEXT://127.0.0.1:0,LOGIN://127.0.0.1:${port},CONTROLLER://127.0.0.1:0`,
    'listener.security.protocol.map':
      'PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.login.plain.sasl.jaas.config':
      'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="sesame";',
    ...authorized,
  });
  await east.write('a', 'x');
  await new RegistryClient({ url: east.server.registryUrl }).register('a-value', schemaOf('A'));
  await west.linkTo(east, `schema.registry.url=${east.server.registryUrl}`);
  const url = west.server.registryUrl;
  const auth = { username: 'admin', password: 'sesame' };
  assert.deepEqual(await new RegistryClient({ url, auth }).versions('a-value'), [1]);
  await assert.rejects(new RegistryClient({ url, auth: { token: 'l~0' } }).versions('a-value'));
});

test('a failback follows revoked ACLs, and links its topics although a schema clashes', async () => {
  await using east = await Site.start(authorized);
  await using west = await Site.start(authorized);
  const revoked = [aclOf('topic', 'User:bob'), aclOf('group', 'User:bob')];
  const [kept, local] = [aclOf('topic', 'User:ann'), aclOf('topic', 'User:local')];
  await east.write('a', 'x');
  await east.admin.createAcls([kept, ...revoked]);
  await west.linkTo(east, 'subjects.include=');
  await west.untilEqualTo(east, 'a');
  await west.succeed('links fail-over l');
  await west.admin.deleteAcls(revoked);
  await east.admin.createAcls([local]);
  await west.write('new', 'y');
  for (const [name, { server }] of Object.entries({ East: east, West: west }))
    await new RegistryClient({ url: server.registryUrl }).register('a-value', schemaOf(name));

  const { status, error } = await east.run(
    `links fail-back back --from ${west.address} --set schema.registry.url=${west.server.registryUrl}`,
  );
  assert.equal(status, 0, error);
  assert.match(error, /cannot sync everything yet: schemas/);
  await assert.rejects(east.write('a', 'z'), /POLICY_VIOLATION/);
  await eventually(
    async () => assert.deepEqual(new Set(await east.admin.describeAcls()), new Set([kept, local])),
    patience,
  );
});

test('a copy leaves its partitions, records, transactions and groups to the source', async () => {
  await using east = await Site.start();
  await using west = await Site.start();
  const at = { topic: 'a', partition: 0 };
  await east.write('a', 'x', 'y');
  await east.write('wide', 'x');
  await west.admin.createTopics([{ name: 'wide', partitions: 2 }]);
  await east.admin.alterGroupOffsets('idle', [{ ...at, offset: 1 }]);
  const open = east.client.producer({ transactionalId: 't' });
  await open.initTransactions();
  open.beginTransaction();
  await open.send({ ...at, value: 'undecided' });
  await west.linkTo(east);
  await west.untilLinkHas('a', { openTransactions: 1 });
  await assert.rejects(west.admin.createPartitions([{ name: 'a', count: 2 }]), /Add them there/);
  await assert.rejects(west.admin.deleteRecords([{ ...at, beforeOffset: 1 }]), /POLICY_VIOLATION/);
  assert.match(await west.fail('links describe l'), /they have more partitions here: wide/);
  assert.match(await west.fail('links fail-back l --topics wide'), /more partitions here than/);

  await west.admin.deleteTopics(['wide']);
  await west.untilEqualTo(east, 'wide');
  await west.admin.links.sync('l');
  assert.equal((await west.admin.listGroupOffsets('idle')).length, 1);
  assert.doesNotMatch(await west.succeed('doctor --watch 0'), /CRITICAL|WARNING|idle/);
});
