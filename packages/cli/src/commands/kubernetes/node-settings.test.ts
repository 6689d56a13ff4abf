import assert from 'node:assert/strict';
import test from 'node:test';
import { type ClusterSpec, podNamed } from './cluster-spec.ts';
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
