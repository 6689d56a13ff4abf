// Runs in a process of its own, since it mostly waits.
/** A pair of sites with logins and ACLs: what it refuses, what it reports, and what a failover takes along. */
import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { type AclEntry, Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { freePorts } from '@odradek/world/testing/free-ports';
import { patience, Site } from '../testing/site.ts';
import { type Outcome, run } from '../testing/stage.ts';

const SCRAM = 'SCRAM-SHA-256';
const readOrders = (principal: string): AclEntry => ({
  ...{ resourceType: 'topic', resourceName: 'orders', patternType: 'literal' },
  ...{ principal, host: '*', operation: 'read', permission: 'allow' },
});

/** Each has another password for `admin`. */
async function securedSite(folder: string, password: string) {
  const [port, metricsPort] = await freePorts(2);
  const site = await Site.start({
    listeners: `PLAINTEXT://127.0.0.1:0,LOGIN://127.0.0.1:${port},CONTROLLER://127.0.0.1:0`,
    'listener.security.protocol.map':
      'PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': SCRAM,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS;User:admin',
    'metrics.http.listener': `http://127.0.0.1:${metricsPort}`,
  });
  await site.admin.alterScramUsers([{ name: 'admin', mechanism: SCRAM, password }]);
  const config = join(folder, password);
  const login = `org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="${password}";`;
  writeFileSync(
    config,
    `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=${SCRAM}\nsasl.jaas.config=${login}\n`,
  );
  const metrics = async (): Promise<string> =>
    (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
  return Object.assign(site, { login: `127.0.0.1:${port}`, config, metrics });
}

async function readAs(username: string, bootstrapServers: string): Promise<string[]> {
  await using client = new Client({
    bootstrapServers,
    sasl: { mechanism: SCRAM, username, password: username },
    logLevel: 'error',
  });
  return await Array.fromAsync(client.replay({ topics: ['orders'] }), ({ value }) => String(value));
}

test('a cluster is not paired with itself, if it has topics, or if it would give other rights', async () => {
  await using east = await Site.start({
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  });
  await using west = await Site.start();
  await using other = await Site.start();
  await other.write('orders', 'mine');
  assert.match(await west.fail('site drill'), /not one of a pair/);
  assert.match(await west.fail(`site pair --other ${west.address} --execute`), /an id of its own/);
  assert.match(
    await west.fail(`site pair --other ${east.address} --execute`),
    /authorizer.class.name is unset at the standby/,
  );
  assert.match(
    await other.fail(`site pair --other ${west.address} --execute`),
    /this cluster has orders/,
  );
  assert.match(await west.succeed(`site pair --other ${other.address}`), /becomes the standby/);
  assert.equal((await west.admin.site.status()).role, 'unpaired');
});

test('services wait without the other site, and a failover takes users and ACLs along', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-site-'));
  await using east = await securedSite(folder.path, 'east');
  await using west = await securedSite(folder.path, 'west');
  await east.write('orders', 'first');
  await east.admin.alterScramUsers(
    ['ann', 'bob'].map((name) => ({ name, mechanism: SCRAM, password: name })),
  );
  await east.admin.createAcls([readOrders('User:ann'), readOrders('User:bob')]);
  await east.write('shop-totals-changelog', 'a=1');
  const both = `--command-config ${west.config} --other ${east.login} --other-config ${east.config}`;
  const atWest = (line: string): Promise<Outcome> =>
    run(`${line} --bootstrap-server ${west.login} ${both}`);
  assert.partialDeepStrictEqual(await atWest('site pair --execute'), { status: 0 });
  await east.admin.deleteAcls([readOrders('User:bob')]);
  await eventually(
    async () => assert.doesNotMatch(await west.succeed('acls list'), /bob/),
    patience,
  );
  assert.deepEqual(await readAs('ann', `${west.login},${east.login}`), ['first']);
  assert.match(await west.fail('topics create more'), /this site is the standby/);
  assert.match(await west.fail(`backup ${join(folder.path, 'backup')}`), /Back up the active site/);
  assert.match(await west.succeed('doctor'), /This site is the standby/);
  assert.match(await west.metrics(), /^odradek_site_point_age_seconds\{role="standby"\} \d/m);

  // East can no longer ask west.
  const site = await east.admin.site.describe();
  await east.admin.site.alter('pair-as-active', {
    ...site,
    settings: { 'bootstrap.servers': '127.0.0.1:1' },
  });
  await eventually(
    async () =>
      assert.match(await east.metrics(), /^odradek_site_services_held\{role="active"\} 1/m),
    patience,
  );
  assert.match(await east.fail('doctor'), /site\.services-held/);
  await east.succeed('site go-on');
  assert.ok((await east.admin.site.status()).leaseMs > 0);

  const { status, out } = await atWest('site fail-over --execute');
  assert.equal(status, 0);
  assert.match(out, /Java's Kafka Streams are refused .* Delete their state directories/);
  assert.match(await east.fail('site describe'), /role: replaced/);
  assert.match(await east.fail('site go-on'), /the other site is the active one/);
  assert.deepEqual(await readAs('ann', `${east.login},${west.login}`), ['first']);
  await assert.rejects(readAs('bob', west.login), /AUTHORIZATION/);
});
