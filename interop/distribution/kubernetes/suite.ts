/** The suite "kubernetes": the Helm chart on a real control plane, with a stand-in for the kubelet. */
import assert from 'node:assert/strict';
import { NotInstalled, runParts } from '../../harness/programs/servers.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { ControlPlane } from './control-plane.ts';
import { Kubelet } from './kubelet.ts';
import { lifecycle, upgrade } from './lifecycle.ts';
import { Release } from './release.ts';
import { rendered } from './rendered.ts';

export const kubernetes: Suite = {
  name: 'kubernetes',
  proves: 'the chart installs, updates, grows, shrinks and heals a cluster without losing a record',
  inputs: ['packages/cli', 'deploy'],
  ciParts: ['values'],
  run: runKubernetes,
};

const mistakes: readonly (readonly [object, RegExp])[] = [
  [{ image: '' }, /set image/],
  [{ replica: 5 }, /'replica' not allowed/],
  [{ controllers: { replicas: 2 } }, /must be one of 0, 1, 3, 5/],
  [{ config: { 'log.retention.ms': 2 ** 63 } }, /maximum/],
  [{ env: [{ name: 'KAFKA_NUM_PARTITIONS', value: '3' }] }, /put settings into config/],
  [{ apply: { resources: { connectors: [{ name: 'a' }] } } }, /need connect\.replicas/],
  [{ auth: { secretName: 'passwords' } }, /without TLS/],
  [
    {
      connect: { replicas: 1, serviceAccount: { name: 'a', annotations: { b: 'c' } } },
      auth: { allowAnonymous: true },
    },
    /a name and annotations/,
  ],
  [{ console: { enabled: true } }, /without a login/],
  [{ sql: { enabled: true } }, /without a login/],
  [{ gateway: { enabled: true } }, /without a login/],
  [{ external: { type: 'NodePort' } }, /without a login/],
];

async function runKubernetes(score: Score, { only, target }: SuiteOptions): Promise<void> {
  if (target === 'apache') return score.skip('kubernetes', 'the chart runs only Odradek');
  await using stack = new AsyncDisposableStack();
  let plane: ControlPlane;
  try {
    plane = stack.use(await ControlPlane.start());
  } catch (error) {
    if (!(error instanceof NotInstalled)) throw error;
    return score.skip('kubernetes', error.message);
  }
  const kubelet = stack.use(await Kubelet.start(plane));
  const parts = Object.entries({ values, upgrade, lifecycle, rendered }).map(([name, part]) => [
    name,
    async () => part(score, await Release.create(plane, kubelet, name)),
  ]);
  await runParts(score, only, Object.fromEntries(parts));
}

async function values(score: Score, release: Release): Promise<void> {
  await score.check('wrong and unsafe values are refused', async () => {
    for (const [wrong, message] of mistakes)
      await assert.rejects(release.helm('template kafka', wrong), message);
  });
  await score.check('the API server takes node ports', async () => {
    const manifests = await release.helm('template kafka', {
      external: { type: 'NodePort' },
      auth: { allowAnonymous: true },
    });
    assert.match(
      await release.kubectl('apply --dry-run=server -f', release.file('manifests.yaml', manifests)),
      /kafka-2-external created/,
    );
  });
  await score.check(
    'the nodes and the workers have accounts with their own annotations',
    async () => {
      const manifests = await release.helm('template kafka', {
        auth: { allowAnonymous: true },
        serviceAccount: { annotations: { role: 'tier' } },
        connect: { replicas: 1, serviceAccount: { annotations: { role: 'sink' } } },
      });
      const accounts = manifests
        .split('\n---')
        .filter((each) => /^kind: ServiceAccount/m.test(each));
      const roles = accounts.flatMap(
        (each) => /name: "(\S+)"[^]*"role":"(\w+)"/.exec(each)?.slice(1).join() ?? [],
      );
      assert.deepEqual(roles.toSorted(), ['kafka,tier', 'kafka-connect,sink']);
      assert.match(manifests, /serviceAccountName: "kafka-connect"/);
      await release.kubectl('apply --dry-run=server -f', release.file('accounts.yaml', manifests));
    },
  );
  await score.check('the objects of the Prometheus Operator are rendered', async () => {
    const manifests = await release.helm('template kafka', {
      monitoring: { serviceMonitor: true, rules: true },
    });
    assert.match(manifests, /kind: ServiceMonitor[^]*"replacement":"values\/kafka"/);
    assert.match(manifests, /kind: PrometheusRule[^]*alert: KafkaBrokerDown/);
  });
}
