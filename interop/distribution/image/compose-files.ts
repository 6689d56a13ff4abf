/** Starts the nodes of deploy/compose with what `docker-compose config` makes of the files. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { run, runOrThrow } from '../../harness/programs/command.ts';
import { fromCondaForge } from '../../harness/programs/servers.ts';
import type { Score } from '../../harness/suite.ts';
import { checkout, type Image } from './build.ts';
import { assertRecords, roundTrip } from './round-trip.ts';
import { type Container, Network, newVolume } from './sandbox.ts';

const folder = join(checkout, 'deploy/compose');

interface Service {
  readonly build?: { readonly context: string };
  readonly environment?: Readonly<Record<string, string>>;
  readonly mem_limit?: string;
  readonly ports?: readonly { readonly host_ip?: string }[];
  readonly volumes: readonly { readonly type: string; readonly source: string }[];
}

type Services = readonly (readonly [name: string, service: Service])[];

export async function checkComposeFiles(score: Score, image: Image): Promise<void> {
  const compose = await fromCondaForge('docker-compose');
  await score.check('one-node.yaml opens its HTTP services only when asked', async () => {
    for (const host of ['', '0.0.0.0']) {
      const services = await servicesOf(compose, 'one-node.yaml', { ODRADEK_HTTP_HOST: host });
      await using network = await Network.open(image, 'kafka');
      const [node] = await startNodes(network, services);
      assert.ok(node);
      const { stdout } = await node.exec('wget', '-qO-', 'http://kafka:8081/subjects');
      assert.equal(stdout, host === '' ? '' : '[]');
      await roundTrip(node, { bootstrap: host === '' ? 'localhost:9092' : 'kafka:19092' });
    }
  });
  await score.check(
    'three-nodes.yaml needs a password, is scraped, and survives a node',
    async () => {
      const args = ['-f', join(folder, 'three-nodes.yaml'), 'config'];
      const without = await run(compose, args, { env: { GRAFANA_PASSWORD: '' } });
      assert.match(without.stderr, /GRAFANA_PASSWORD is missing/);
      const services = await servicesOf(compose, 'three-nodes.yaml', { GRAFANA_PASSWORD: 'x' });
      await using network = await Network.open(image, 'kafka-1', 'kafka-2', 'kafka-3');
      const [first, second] = await startNodes(network, services);
      assert.ok(first && second);
      await roundTrip(first, { bootstrap: 'kafka-1:19092' });
      const targets =
        readFileSync(join(folder, 'prometheus.yml'), 'utf8').match(/kafka-\d:\d+/g) ?? [];
      assert.equal(targets.length, 3);
      for (const target of targets)
        assert.match(await first.shell(`wget -qO- http://${target}/metrics`), /^kafka_server_/m);
      assert.equal(await first.stop(), 0);
      await assertRecords(second, { bootstrap: 'kafka-2:19092' });
      await second.shell(
        'echo 21 | kafka-console-producer --bootstrap-server kafka-3:19092 --topic numbers --sync',
      );
    },
  );
}

/** Also checks that ports are published only on loopback, and that the mounted files exist. */
async function servicesOf(
  compose: string,
  file: string,
  env: Record<string, string>,
): Promise<Services> {
  const args = ['-f', join(folder, file), 'config', '--format', 'json'];
  const { stdout } = await runOrThrow(compose, args, { env });
  const services = Object.entries<Service>(JSON.parse(stdout).services);
  for (const [name, { ports = [], volumes }] of services) {
    for (const port of ports) assert.equal(port.host_ip, '127.0.0.1', name);
    for (const { type, source } of volumes)
      assert.ok(type !== 'bind' || existsSync(source), source);
  }
  return services;
}

async function startNodes(network: Network, services: Services): Promise<Container[]> {
  const nodes = await Promise.all(
    services
      .filter(([, { build }]) => build?.context === checkout)
      .map(([name, { environment: env = {}, mem_limit: limit }]) =>
        network.start({ name, env, mounts: { '/tmp': newVolume() }, memoryBytes: Number(limit) }),
      ),
  );
  for (const node of nodes) {
    await node.healthy();
    assert.doesNotMatch(node.log, /ignoring|no effect/);
  }
  return nodes;
}
