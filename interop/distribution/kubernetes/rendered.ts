/**
 * A chart that is only rendered and applied, as under Argo CD: separate controllers, racks, TLS, SCRAM, load
 * balancers, and all services.
 */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { eventually } from '@odradek/world/testing';
import { PARTITIONS, TOPIC } from '../../faults/operations/load.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { installed } from '../../harness/programs/servers.ts';
import type { Score } from '../../harness/suite.ts';
import { patience, type Release } from './release.ts';

const PASSWORD = 'a "quoted" \\ $(HOME) ${x} pässword';

const values = {
  controllers: { replicas: 3 },
  config: { 'offsets.topic.num.partitions': 3, 'transaction.state.log.num.partitions': 3 },
  spread: { hosts: 'required', zones: 'required' },
  rackLabel: 'topology.kubernetes.io/zone',
  tls: { secretName: 'keys' },
  auth: { secretName: 'passwords' },
  external: { type: 'LoadBalancer' },
  schemaRegistry: { enabled: true },
  console: { enabled: true },
  gateway: { enabled: true },
  connect: { replicas: 2, config: { 'offset.flush.interval.ms': 1_000_000 } },
  monitoring: { dashboards: true },
  apply: {
    env: [{ name: 'SHOP', valueFrom: { secretKeyRef: { name: 'passwords', key: 'shop' } } }],
    prune: ['users=*', 'acls=*'],
    resources: {
      topics: [{ name: TOPIC, partitions: PARTITIONS, replicationFactor: 3 }],
      users: [{ name: 'shop', password: '${env:SHOP}' }],
      acls: [
        {
          principal: 'User:shop',
          topic: TOPIC,
          group: '*',
          transactionalId: '*',
          operations: ['All'],
        },
      ],
      schemas: [{ subject: 'orders-value', schema: '{"type": "string"}' }],
      connectors: [
        {
          name: 'copy',
          config: {
            'connector.class': 'FileStreamSink',
            topics: TOPIC,
            file: '/tmp/copy',
            'value.converter': 'StringConverter',
          },
        },
      ],
    },
  },
};

export async function rendered(score: Score, release: Release): Promise<void> {
  const keys = new Keys(release);
  await keys.issue();
  const passwords = [`admin-password=${PASSWORD}`, `node-password=${PASSWORD}!\n`, 'shop=secret'];
  await release.kubectl(
    'create secret generic passwords',
    ...passwords.map((each) => `--from-literal=${each}`),
  );
  const deploy = async (more: object): Promise<void> => {
    const manifests = await release.helm('template kafka', { ...values, ...more });
    await release.kubectl('apply -f', release.file('manifests.yaml', manifests));
  };
  await score.check('the values for tiered storage reach the nodes', async () => {
    const tieredStorage = { url: 's3://history', secret: 'store-keys' };
    const manifests = await release.helm('template kafka', { ...values, tieredStorage });
    assert.equal(manifests.match(/remote\.log\.storage\.url\W+s3:\/\/history/g)?.length, 2);
    assert.equal(manifests.match(/secretRef: \{name: "store-keys"/g)?.length, 1);
    await release.kubectl('apply --dry-run=server -f', release.file('tiered.yaml', manifests));
  });
  await deploy({});
  await release.settled();
  await release.applied();
  using load = await release.startLoad(`kafka-external.${release.namespace}.balancer.test:9094`, {
    'security.protocol': 'SASL_SSL',
    'ssl.ca.location': keys.authority,
    'sasl.mechanism': 'SCRAM-SHA-512',
    'sasl.username': 'shop',
    'sasl.password': 'secret',
  });
  await load.advances();
  score.pass('a user of the applied resources writes and reads through the load balancers');
  await score.check(
    'there are three controllers, three racks, a schema and a connector',
    async () => {
      assert.match(await release.odradek('cluster status'), /leader 900\d, 3 voters/);
      const { brokers } = JSON.parse(await release.odradek('cluster describe --json'));
      assert.deepEqual(brokers.map(({ rack }: { rack: string }) => rack).toSorted(), [
        'a',
        'b',
        'c',
      ]);
      assert.doesNotMatch(release.logOf('kafka-controller-0'), /has no address/);
      assert.match(await release.odradek('schemas list'), /orders-value/);
      await eventually(async () =>
        assert.match(await release.odradek('connect status copy'), /RUNNING[^]*RUNNING/),
      );
    },
  );
  await score.check('the HTTP services ask for a login', () => checkLogins(release, keys));
  await score.check('a renewed certificate is used without a restart', () =>
    checkRenewal(release, keys),
  );
  await score.check('both StatefulSets are updated one pod at a time', async () => {
    await release.oneAtATime(() => deploy({ podAnnotations: { version: '2' } }));
    await load.advances();
  });
  await score.check('nothing acknowledged is lost', () => release.checkRecords(load));
  await score.check('stopped=true stops all pods', async () => {
    await deploy({ podAnnotations: { version: '2' }, stopped: true });
    await release.settled();
  });
  await score.check('the pods of a deleted namespace stop', async () => {
    await deploy({ connect: { replicas: 0 }, apply: {} });
    await release.settled();
    await release.kubectl(`delete namespace ${release.namespace} --wait=false`);
    await eventually(() => assert.equal(release.pods.length, 0), patience);
  });
}

async function checkLogins(release: Release, keys: Keys): Promise<void> {
  for (const [service, rest] of Object.entries({
    registry: '8081/subjects',
    gateway: '8082/topics',
    connect: '8083/connectors',
    console: '8080/api/brokers',
  })) {
    const url = `https://kafka-${service}.${release.namespace}.svc.cluster.local:${rest}`;
    const flags = [
      '-s',
      '--noproxy',
      '*',
      '--cacert',
      keys.authority,
      '-o',
      '/dev/null',
      '-w',
      '%{http_code}',
    ];
    const post = service === 'console' ? ['--json', '{}'] : [];
    const [program, ...args] = release.inNetwork(installed('curl'), ...flags, ...post, url);
    assert.equal((await runOrThrow(program, args)).stdout, '401', url);
  }
}

async function checkRenewal(release: Release, keys: Keys): Promise<void> {
  const { serialNumber } = await keys.issue();
  const ports = {
    'kafka-0': [9092, 8081],
    'kafka-controller-0': [9093],
    'kafka-connect-0': [8083],
  };
  for (const [name, own] of Object.entries(ports)) {
    const pod = release.pod(name);
    const { restartCount } = pod;
    for (const port of own) {
      await eventually(async () => {
        const { stdout } = await runOrThrow(installed('openssl'), [
          's_client',
          '-connect',
          `${pod.address}:${port}`,
        ]);
        assert.equal(new X509Certificate(stdout).serialNumber, serialNumber, `${name}:${port}`);
      }, patience);
    }
    assert.equal(release.pod(name).restartCount, restartCount);
  }
}

/** Does what cert-manager does with the chart's Certificate. */
class Keys {
  readonly authority: string;
  readonly #release: Release;
  readonly #authorityKey: string;

  constructor(release: Release) {
    this.#release = release;
    this.authority = release.file('ca.crt', '');
    this.#authorityKey = release.file('ca.key', '');
  }

  async issue(): Promise<X509Certificate> {
    const release = this.#release;
    const create = (subject: string, key: string, certificate: string, ...more: string[]) =>
      runOrThrow(installed('openssl'), [
        ...`req -x509 -newkey rsa:2048 -nodes -subj /CN=${subject}`.split(' '),
        ...['-keyout', key, '-out', certificate, ...more],
      ]);
    if (readFileSync(this.authority).length === 0)
      await create('authority', this.#authorityKey, this.authority);
    const certManager = {
      issuerRef: { name: 'test' },
      dnsNames: [`*.${release.namespace}.balancer.test`],
    };
    const wanted = await release.helm('template kafka -s templates/certificate.yaml', {
      tls: { certManager },
    });
    const names = Array.from(wanted.matchAll(/^ {4}- "?([^"\n]+)/gm), ([, name]) => `DNS:${name}`);
    const [key, certificate] = [release.file('tls.key', ''), release.file('tls.crt', '')];
    await create(
      'kafka',
      key,
      certificate,
      ...['-CA', this.authority, '-CAkey', this.#authorityKey],
      '-addext',
      `subjectAltName=${names.join()}`,
      '-addext',
      'basicConstraints=CA:FALSE',
    );
    const files = [`ca.crt=${this.authority}`, `tls.key=${key}`, `tls.crt=${certificate}`];
    const secret = await release.kubectl(
      'create secret generic keys --dry-run=client -o json',
      ...files.map((each) => `--from-file=${each}`),
    );
    await release.kubectl('apply -f', release.file('secret.json', secret));
    return new X509Certificate(readFileSync(certificate));
  }
}
