/** Three nodes with traffic and Prometheus, and the checks that every incident must pass. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Admin, Client } from '@odradek/client';
import { type DiagnoseOptions, diagnose, type Finding, GroupWatch } from '@odradek/monitoring';
import { eventually } from '@odradek/world/testing';
import { type NodeCluster, startCluster } from '../../harness/brokers/cluster.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import {
  type CommandResult,
  killGroup,
  run,
  runOrThrow,
  startInBackground,
} from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { Prometheus } from './prometheus.ts';
import { Traffic } from './traffic.ts';

export type Incidents = Readonly<Record<string, (scene: Scene) => Promise<void>>>;

interface Expected extends Pick<DiagnoseOptions, 'nowMs' | 'registry'> {
  /** What the doctor names first. */
  readonly cause: Finding['problem'];
  readonly affected: RegExp;
  /** By default, only that of the cause. */
  readonly alerts?: readonly string[];
  /** Alerts that are true or not, depending on the moment of the incident. */
  readonly possibleAlerts?: readonly string[];
}

const root = join(import.meta.dirname, '../../..');
const patience = { pauseMs: 500 };

export class Scene implements AsyncDisposable {
  readonly cluster: NodeCluster;
  readonly client: Client;
  readonly admin: Admin;
  readonly traffic: Traffic;
  readonly prometheus: Prometheus;
  /** One for each node. */
  readonly disks: readonly string[];
  readonly certificates: string;
  /** The directory of tiered storage. */
  readonly store: string;
  readonly consoleUrl: string;
  /** The longest time that a diagnosis has taken. */
  slowestMs = 0;
  readonly #stack: AsyncDisposableStack;

  static async start(): Promise<Scene> {
    await using stack = new AsyncDisposableStack();
    const disks = [1, 2, 3].map(() => temporaryFolder('disk'));
    const certificates = temporaryFolder('certificates');
    const store = join(temporaryFolder('tier'), 'store');
    await createAuthority(certificates);
    await createCertificate(certificates, 365);
    const targets: string[] = [];
    for (const disk of disks) {
      await runOrThrow('mount', ['-t', 'tmpfs', '-o', 'size=128m', 'tmpfs', disk]);
      stack.defer(async () => void (await run('umount', [disk])));
      targets.push(`127.0.0.1:${await freePort()}`);
    }
    const propertiesOf = (id: number) => ({
      'log.dirs': `${disks[id - 1]}/data`,
      'metrics.http.listener': `http://${targets[id - 1]}`,
      'listener.security.protocol.map': 'CLIENTS:PLAINTEXT,PEERS:SSL,CONTROLLER:PLAINTEXT',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': join(certificates, 'node.store.pem'),
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.location': join(certificates, 'ca.pem'),
      'remote.log.storage.url': `file://${store}`,
      'remote.log.manager.task.interval.ms': 2000,
      'offsets.topic.num.partitions': 3,
      'transaction.state.log.num.partitions': 3,
    });
    const cluster = stack.use(await startCluster({ kind: 'odradek', propertiesOf }));
    const client = stack.use(
      new Client({ bootstrapServers: cluster.bootstrap, logLevel: 'error' }),
    );
    const traffic = stack.use(await Traffic.start(cluster));
    const prometheus = stack.use(await Prometheus.start([...targets, ...traffic.targets]));
    const consoleUrl = `http://127.0.0.1:${await freePort()}`;
    const args = ['console', '--bootstrap-server', cluster.bootstrap, '--listener', consoleUrl];
    const logFile = join(certificates, 'console.log');
    const child = startInBackground(join(root, 'bin/odradek'), args, { logFile });
    stack.defer(() => killGroup(child, 'SIGKILL'));
    const parts = { cluster, client, traffic, prometheus, disks, certificates, store, consoleUrl };
    return new Scene(parts, stack.move());
  }

  private constructor(
    parts: Pick<
      Scene,
      | 'cluster'
      | 'client'
      | 'traffic'
      | 'prometheus'
      | 'disks'
      | 'certificates'
      | 'store'
      | 'consoleUrl'
    >,
    stack: AsyncDisposableStack,
  ) {
    this.cluster = parts.cluster;
    this.client = parts.client;
    this.admin = parts.client.admin();
    this.traffic = parts.traffic;
    this.prometheus = parts.prometheus;
    this.disks = parts.disks;
    this.certificates = parts.certificates;
    this.store = parts.store;
    this.consoleUrl = parts.consoleUrl;
    this.#stack = stack;
  }

  /** Waits until the doctor, `cluster status`, the console and Prometheus agree on the incident. */
  async expect(expected: Expected): Promise<Finding> {
    const { cause, affected, alerts = [cause], possibleAlerts = [], ...options } = expected;
    const watch = new GroupWatch();
    const finding = await eventually(async () => {
      const { findings } = await this.#diagnose({ ...options, watch });
      const [first] = findings;
      assert.equal(first?.problem, cause, JSON.stringify(findings.map((each) => each.affected)));
      assert.match(first.affected.join('\n'), affected);
      return first;
    }, patience);
    // These have neither the later time nor the registry.
    if (Object.keys(options).length === 0) {
      assert.doesNotMatch((await this.odradek('cluster status')).stdout, /all is well/);
      // A frozen broker is fenced meanwhile.
      const causes = cause === 'BrokerUnreachable' ? [cause, 'BrokerDown'] : [cause];
      await eventually(async () => assert.ok(causes.includes(await this.#shownFirst())), patience);
    }
    await eventually(async () => {
      const firing = (await this.#firing()).filter((name) => !possibleAlerts.includes(name));
      assert.deepEqual(firing, alerts.toSorted());
    }, patience);
    return finding;
  }

  async expectWell(): Promise<void> {
    const watch = new GroupWatch();
    await eventually(async () => {
      const { findings, notChecked, undecided } = await this.#diagnose({ watch });
      const found = findings.map(({ problem, affected }) => `${problem}: ${affected}`);
      assert.deepEqual([found, notChecked, undecided, await this.#firing()], [[], [], [], []]);
    }, patience);
  }

  /** Pastes the command of the advice that matches into a shell. */
  async follow(
    finding: Finding,
    wanted: RegExp,
    complete = (command: string) => command,
  ): Promise<void> {
    const text = finding.steps.join('\n');
    const commands = Array.from(text.matchAll(/`([^`]+)`/g), ([, code = '']) => code);
    const command = commands.find((each) => wanted.test(each)) ?? assert.fail(text);
    const cluster = command.includes('--url') ? '' : `--bootstrap-server ${this.cluster.bootstrap}`;
    await runOrThrow('sh', ['-c', `${root}/bin/${complete(command)} ${cluster}`]);
  }

  odradek(line: string): Promise<CommandResult> {
    const args = [...line.split(' '), '--bootstrap-server', this.cluster.bootstrap];
    return run(join(root, 'bin/odradek'), args);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }

  /** With a new client each time, as the command has. */
  async #diagnose(options: DiagnoseOptions): ReturnType<typeof diagnose> {
    await using client = new Client({
      bootstrapServers: this.cluster.bootstrap,
      logLevel: 'error',
    });
    const startMs = performance.now();
    const diagnosis = await diagnose(client.admin(), options);
    this.slowestMs = Math.max(this.slowestMs, performance.now() - startMs);
    return diagnosis;
  }

  async #shownFirst(): Promise<string> {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(`${this.consoleUrl}/api/health`, {
      method: 'POST',
      headers,
      body: '{}',
    });
    const { findings } = (await response.json()) as { findings: Finding[] };
    return findings[0]?.problem ?? '';
  }

  async #firing(): Promise<string[]> {
    const rules = await this.prometheus.rules();
    assert.deepEqual(
      rules.filter(({ health }) => health !== 'ok'),
      [],
    );
    return rules
      .filter(({ state }) => state === 'firing')
      .map(({ name }) => name.replace('Kafka', ''))
      .sort();
  }
}

export async function createAuthority(directory: string): Promise<void> {
  await runOrThrow(join(root, 'bin/odradek'), ['certs', 'authority', '--directory', directory]);
}

export async function createCertificate(directory: string, days: number): Promise<void> {
  for (const name of ['node.store.pem', 'node.pem', 'node.key'])
    rmSync(join(directory, name), { force: true });
  const args = `certs create node --host 127.0.0.1 --days ${days} --directory ${directory}`;
  await runOrThrow(join(root, 'bin/odradek'), args.split(' '));
}
