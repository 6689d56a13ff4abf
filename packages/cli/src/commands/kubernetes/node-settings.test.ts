import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { type ClusterSpec, podNamed, ports } from './cluster-spec.ts';
import { nodeSettings } from './node-settings.ts';

const spec: ClusterSpec = {
  format: 1,
  name: 'kafka',
  namespace: 'shop',
  clusterDomain: 'cluster.local',
  hasSeparateControllers: false,
  hasTls: false,
  hasAuth: false,
  rackLabel: '',
  external: null,
  hasSchemaRegistry: false,
  hasConsole: false,
  hasConnect: false,
  logFormat: 'text',
  config: { 'default.replication.factor': '3' },
};

function identityOf(pod: string, changes: Partial<ClusterSpec> = {}): string {
  const changed = { ...spec, ...changes };
  const settings = nodeSettings(changed, podNamed(changed, pod), {});
  return `${settings['node.id']} ${settings['process.roles']}`;
}

test('the name of a pod gives its id and roles', () => {
  assert.equal(identityOf('kafka-2'), '2 broker,controller');
  assert.equal(identityOf('kafka-3'), '3 broker');
  const separate = { hasSeparateControllers: true };
  assert.equal(identityOf('kafka-0', separate), '0 broker');
  assert.equal(identityOf('kafka-controller-1', separate), '9001 controller');
  assert.throws(() => identityOf('kafka-connect-0'), /not a node's pod of kafka/);
});

test('settings that the pods manage are refused', () => {
  const config = { listeners: 'PLAINTEXT://:9092', 'num.processes': '2', 'num.partitions': '6' };
  assert.throws(() => identityOf('kafka-0', { config }), /itself: listeners, num\.processes$/);
});

test('the headless Service declares each port that a pod listens on, and no other', () => {
  const template = (name: string): string =>
    readFileSync(
      new URL(`../../../../../deploy/helm/odradek/templates/${name}.yaml`, import.meta.url),
      'utf8',
    );
  const numbers = (text: string, pattern: RegExp): number[] =>
    Array.from(text.matchAll(pattern), ([, port]) => Number(port));
  const full = {
    ...spec,
    hasConsole: true,
    hasSchemaRegistry: true,
    hasSql: true,
    hasGateway: true,
  };
  const settings = nodeSettings(full, podNamed(full, 'kafka-0'), { externalAddress: 'outside:1' });
  const listening = [
    ...numbers(`${Object.values(settings)} ${template('connect')}`, /:\/\/:(\d+)/g),
    ports.status,
  ];
  const headless = template('services')
    .split('\n---')
    .find((each) => each.includes('clusterIP: None'));
  assert.deepEqual(new Set(numbers(headless ?? '', /\bport: (\d+)/g)), new Set(listening));
});
