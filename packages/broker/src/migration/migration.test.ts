import assert from 'node:assert/strict';
import test from 'node:test';
import { aclCreation } from '@odradek/client';
import { nodeWorld } from '@odradek/world/node';
import { BrokerValues } from '../config/broker-values.ts';
import { standaloneSettings } from '../config/standalone.ts';
import { storedAcls } from '../security/described-acls.ts';
import {
  diskDifferences,
  featureDifferences,
  lockedOut,
  storedDifferences,
  trySettings,
} from './index.ts';

const GIB = 1024 ** 3;

async function linesFor(own: Readonly<Record<string, string>>): Promise<string> {
  const settings = new Map([...standaloneSettings(), ...Object.entries(own)]);
  const parts = { readFile: () => undefined, fetchText: () => assert.fail('nothing is fetched') };
  const { differences } = await trySettings(nodeWorld(), settings, parts);
  return differences.map(({ effect, what }) => `${effect}: ${what}`).join('\n');
}

test('all plugins are listed, and what a start would find after them', async () => {
  const lines = await linesFor({
    'principal.builder.class': 'a.Builder',
    'create.topic.policy.class.name': 'a.Policy',
    'remote.log.storage.system.enable': 'true',
    'remote.log.storage.manager.class.name': 'a.Store',
    'metric.reporters': 'a.Reporter',
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  });
  for (const line of [
    'stops: .*a.Builder',
    'stops: .*a.Policy',
    'stops: .*a.Store',
    'differs: .*a.Reporter',
    'stops: .*Krb5LoginModule',
  ])
    assert.match(lines, new RegExp(line));
});

test("a listener with another project's validator of tokens does not accept unsigned ones", async () => {
  const lines = await linesFor({
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    'sasl.mechanism.inter.broker.protocol': 'OAUTHBEARER',
    'listener.name.plaintext.oauthbearer.sasl.server.callback.handler.class': 'a.Validator',
  });
  assert.match(lines, /^stops: .*Class a\.Validator could not be found/m);
});

test('a cluster with ZooKeeper, or with a level that no node here knows, cannot be joined', () => {
  const whatOf = (levels: Readonly<Record<string, number>>) =>
    featureDifferences(new Map(Object.entries(levels))).map(({ what }) => what);
  assert.deepEqual(whatOf({ 'metadata.version': 21, 'group.version': 1, 'other.version': 0 }), []);
  assert.deepEqual(whatOf({ 'metadata.version': 33, 'share.version': 2 }), []);
  assert.match(whatOf({ 'metadata.version': 20 }).join(), /3\.8-IV0.*tested from Kafka 3\.9/);
  assert.match(whatOf({}).join(), /ZooKeeper/);
  assert.match(whatOf({ 'metadata.version': 99 }).join(), /metadata.version=99/);
  assert.match(whatOf({ 'metadata.version': 21, 'other.version': 1 }).join(), /other.version=1/);
});

test('tiered topics and stored classes stop a migration, and unknown stored settings differ', () => {
  const topics = new Map([
    ['old', new Map([['remote.storage.enable', 'true']])],
    ['odd', new Map([['vendor.setting', '1']])],
    ['usual', new Map([['retention.ms', '1']])],
  ]);
  const groups = new Map([
    ['strange', new Map([['vendor.group.setting', '1']])],
    ['usual', new Map([['consumer.session.timeout.ms', '50000']])],
  ]);
  const broker = new Map([['listener.name.plaintext.principal.builder.class', 'a.Builder']]);
  const stored = { topics, groups, broker, default: new Map([['log.retention.ms', '5']]) };
  const values = new BrokerValues(standaloneSettings());
  const [plugin, tiered, odd, group, ...rest] = storedDifferences(values, stored);
  assert.match(`${plugin?.effect} ${plugin?.what}`, /^stops .*a\.Builder/);
  assert.match(`${group?.effect} ${group?.what}`, /^differs .* group strange .*vendor\.group/);
  assert.match(`${tiered?.effect} ${tiered?.what}`, /^stops .*tiered.* old\.$/);
  assert.match(`${odd?.effect} ${odd?.what}`, /^differs .* odd .*vendor\.setting/);
  assert.deepEqual(rest, []);
});

test("a user who would lose a service's topic is named, from whichever hosts it is allowed", () => {
  const values = new BrokerValues(standaloneSettings());
  const entry = { principal: 'User:wide', operation: 'all', permission: 'allow' } as const;
  const topics = { resourceType: 'topic', resourceName: '*', patternType: 'literal' } as const;
  for (const host of ['*', '10.1.2.3', '10.0.0.0/8', '2001:db8::/32']) {
    const acls = storedAcls([aclCreation({ ...entry, ...topics, host })]);
    const [found] = lockedOut(values, acls, { topics: ['_schemas'], groups: [] });
    assert.match(found?.what ?? '', /^User:wide would lose Write/, host);
  }
});

test('a disk is named if it could take no replica', () => {
  const disk = (broker: number, free: number) => {
    const replicas = [{ size: (100 - free) * GIB }];
    return { broker, path: '/data', totalBytes: 100 * GIB, usableBytes: free * GIB, replicas };
  };
  const found = diskDifferences([disk(1, 20), disk(2, 10)]);
  assert.deepEqual(
    found.map(({ what }) => what.slice(0, 8)),
    ['Broker 2'],
  );
});
