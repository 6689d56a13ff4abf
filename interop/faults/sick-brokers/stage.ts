/** Three nodes in their namespaces, and what a process in the clients' namespace does with them. */
import assert from 'node:assert/strict';
import { type Admin, Client } from '@odradek/client';
import { until } from '@odradek/world/testing';
import { formatCluster, type NodeCluster } from '../../harness/brokers/cluster.ts';
import type { NodeKind } from '../../harness/brokers/nodes.ts';
import type { Properties } from '../../harness/programs/properties.ts';
import { installed } from '../../harness/programs/servers.ts';
import { ASSIGNMENTS } from '../checked-load.ts';
import { Application, CLIENT_NAMES, type Commands } from './applications.ts';
import { machineLauncher } from './machine.ts';
import { addressOf, type Network, NODE_IDS } from './network.ts';
import { METRICS_PORT } from './signs.ts';

export interface StageOptions {
  readonly kind: NodeKind;
  readonly commands: Commands;
  /** The compiled `machine.c`. */
  readonly library: string;
  readonly descriptorsMax?: number | undefined;
  readonly properties?: Properties;
}

export interface Stage extends AsyncDisposable {
  readonly nodes: NodeCluster;
  readonly admin: Admin;
  /** Resolves when each client reads all its partitions. That node coordinates their groups. */
  startApplications(coordinatorId: number): Promise<readonly Application[]>;
}

const GROUP_NAMES_MAX = 50;

export async function startStage(network: Network, options: StageOptions): Promise<Stage> {
  const { kind, commands, library, descriptorsMax } = options;
  await using starting = new AsyncDisposableStack();
  const nodes = starting.use(
    await formatCluster({
      kind,
      hostOf: addressOf,
      // The default, which the other suites shorten.
      properties: { 'group.initial.rebalance.delay.ms': 3000, ...options.properties },
      propertiesOf: (id) =>
        kind === 'odradek'
          ? { 'metrics.http.listener': `http://${addressOf(id)}:${METRICS_PORT}` }
          : {},
    }),
  );
  const limit =
    descriptorsMax === undefined ? [] : [installed('prlimit'), `--nofile=${descriptorsMax}`];
  for (const id of NODE_IDS) {
    const node = nodes.node(id);
    node.launcher = [...network.launcher(id), ...limit, ...machineLauncher(node, library)];
  }
  await nodes.start();
  await nodes.whenComplete();
  const client = new Client({ bootstrapServers: nodes.bootstrap, logLevel: 'error' });
  const admin = starting.use(client).admin();
  for (const topic of CLIENT_NAMES) await nodes.createTopic(topic, { assignments: ASSIGNMENTS });
  const running = starting.move();
  return {
    nodes,
    admin,
    async startApplications(coordinatorId) {
      const applications: Application[] = [];
      for (const name of CLIENT_NAMES) {
        const group = await groupAt(admin, name, coordinatorId);
        const place = { bootstrap: nodes.bootstrap, group };
        applications.push(running.use(new Application(name, commands[name], place)));
      }
      for (const application of applications) {
        await until(`${application.name} reads`, () => {
          application.assertRunning();
          return application.partitions.every((all) => all.some(({ readMs }) => readMs));
        });
      }
      return applications;
    },
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}

/** A group's name decides its coordinator. A group exists once it has an offset. */
async function groupAt(admin: Admin, topic: string, coordinatorId: number): Promise<string> {
  for (let index = 0; index < GROUP_NAMES_MAX; index++) {
    const name = `${topic}-${index}`;
    await admin.alterGroupOffsets(
      name,
      ASSIGNMENTS.map((_, partition) => ({ topic, partition, offset: 0 })),
    );
    const [group] = await admin.describeGroups([name]);
    if (group?.coordinator.id === coordinatorId) return name;
  }
  assert.fail(`node ${coordinatorId} coordinates none of the groups`);
}
