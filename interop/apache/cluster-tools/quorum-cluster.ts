/**
 * Three of our nodes with static voters and the features of an old release, to which more nodes are
 * added. Used for upgrades and quorum changes.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type Admin, Client } from '@odradek/client';
import { BrokerNode, randomClusterId, scripts } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { type Properties, propertiesText } from '../../harness/programs/properties.ts';

const firstIds = [1, 2, 3];
const POLL_MS = 20;
const UNTIL_MS = 30_000;

/** Short timeouts, so that the tests are fast. */
const settings: Properties = {
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
  'controller.listener.names': 'CONTROLLER',
  'inter.broker.listener.name': 'PLAINTEXT',
  'default.replication.factor': 3,
  'min.insync.replicas': 2,
  'replica.lag.time.max.ms': 5000,
  'auto.leader.rebalance.enable': false,
  'auto.replica.rebalance.enable': false,
  'log.flush.offset.checkpoint.interval.ms': 1000,
  // Frequent snapshots, which some tests read.
  'metadata.log.max.record.bytes.between.snapshots': 500,
};

export class QuorumCluster implements AsyncDisposable {
  readonly #folder = temporaryFolder('cluster-tools');
  readonly #clusterId = randomClusterId();
  readonly #nodes = new Map<number, BrokerNode>();
  #client: Client | undefined;

  static async start(): Promise<QuorumCluster> {
    const cluster = new QuorumCluster();
    const places = [];
    for (const id of firstIds) {
      places.push({ id, port: await freePort(), controllerPort: await freePort() });
    }
    const voters = places.map(({ id, controllerPort }) => `${id}@127.0.0.1:${controllerPort}`);
    for (const { id, ...ports } of places) {
      cluster.#make(id, ports, {
        own: { 'controller.quorum.voters': voters.join(',') },
        formatFlags: ['--release-version', '3.6'],
      });
    }
    await Promise.all(firstIds.map((id) => cluster.node(id).format()));
    await Promise.all(firstIds.map((id) => cluster.node(id).start()));
    await cluster.until('all brokers to serve', async () => {
      const { brokers } = await cluster.admin.describeCluster();
      return brokers.length === firstIds.length;
    });
    return cluster;
  }

  /** Adds a broker and controller that is not a voter. */
  async join(id: number, properties: Properties = {}): Promise<BrokerNode> {
    const ports = { port: await freePort(), controllerPort: await freePort() };
    const node = this.#make(id, ports, {
      own: { 'controller.quorum.bootstrap.servers': this.controllers, ...properties },
      formatFlags: ['--no-initial-controllers', '--release-version', '4.4'],
    });
    await node.format();
    await node.start();
    return node;
  }

  /** Restarts a node with another port for its controller listener, and returns the port. */
  async moveController(id: number): Promise<number> {
    const node = this.node(id);
    await node.stop();
    const port = await freePort();
    const text = readFileSync(this.configuration(id), 'utf8');
    const moved = text.replaceAll(/(CONTROLLER:\/\/127\.0\.0\.1:)\d+/g, `$1${port}`);
    writeFileSync(this.configuration(id), moved);
    await node.start();
    return port;
  }

  get clusterId(): string {
    return this.#clusterId;
  }

  get ids(): readonly number[] {
    return [...this.#nodes.keys()];
  }

  get bootstrap(): string {
    return [...this.#nodes.values()].map(({ bootstrap }) => bootstrap).join(',');
  }

  get controllers(): string {
    const nodes = [...this.#nodes.values()];
    return nodes.map(({ controllerPort }) => `127.0.0.1:${controllerPort}`).join(',');
  }

  get admin(): Admin {
    const { bootstrap: bootstrapServers } = this;
    this.#client ??= new Client({ bootstrapServers, clientId: 'observer', logLevel: 'error' });
    return this.#client.admin();
  }

  node(id: number): BrokerNode {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`there is no node ${id}`);
    return node;
  }

  configuration(id: number): string {
    return join(this.node(id).folder, 'server.properties');
  }

  directoryId(id: number): string {
    const text = readFileSync(join(this.node(id).dataDirectory, 'meta.properties'), 'latin1');
    return /^directory\.id=(.*)$/m.exec(text)?.[1] ?? '';
  }

  /** The newest metadata snapshot of a node. */
  snapshot(id: number): string | undefined {
    const folder = join(this.node(id).dataDirectory, '__cluster_metadata-0');
    const [newest] = readdirSync(folder)
      .filter(
        (name) => /^\d{20}-\d{10}\.checkpoint$/.test(name) && !name.startsWith('0'.repeat(20)),
      )
      .toSorted()
      .toReversed();
    return newest === undefined ? undefined : join(folder, newest);
  }

  /** The output of our own command line. */
  async odradek(line: string): Promise<string> {
    const args = [...line.split(' '), '--bootstrap-server', this.bootstrap];
    return (await runOrThrow(join(scripts, 'odradek'), args)).stdout;
  }

  /** Sends records with the same value, which all in-sync replicas acknowledge. */
  async send(topic: string, count: number, value: string): Promise<void> {
    const bootstrapServers = this.bootstrap;
    await using client = new Client({ bootstrapServers, clientId: 'filler', logLevel: 'error' });
    const producer = client.producer();
    // Different keys, to write to all partitions.
    const sent = Array.from({ length: count }, (_, number) =>
      producer.send({ topic, key: `${number}`, value }),
    );
    await Promise.all(sent);
  }

  async partition(topic: string, index = 0) {
    const [described] = await this.admin.describeTopics([topic]);
    const found = described?.partitions.find(({ partition }) => partition === index);
    if (found === undefined) throw new Error(`${topic}-${index} is not known`);
    return found;
  }

  async until(what: string, holds: () => Promise<boolean> | boolean): Promise<void> {
    const giveUpMs = performance.now() + UNTIL_MS;
    let reason = '';
    while (performance.now() < giveUpMs) {
      try {
        if (await holds()) return;
        reason = '';
      } catch (error) {
        reason = String(error);
      }
      await delay(POLL_MS);
    }
    throw new Error(`waited ${UNTIL_MS} ms for ${what} ${reason}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#client?.close();
    await Promise.all([...this.#nodes.values()].map((node) => node[Symbol.asyncDispose]()));
  }

  #make(
    id: number,
    ports: { readonly port: number; readonly controllerPort: number },
    { own, formatFlags }: { readonly own: Properties; readonly formatFlags: readonly string[] },
  ): BrokerNode {
    const folder = join(this.#folder, `node-${id}`);
    mkdirSync(folder, { recursive: true });
    const dataDirectory = join(folder, 'data');
    const configuration = join(folder, 'server.properties');
    const listeners =
      `PLAINTEXT://127.0.0.1:${ports.port},` + `CONTROLLER://127.0.0.1:${ports.controllerPort}`;
    const properties = {
      'process.roles': 'broker,controller',
      'node.id': id,
      listeners,
      'advertised.listeners': listeners,
      'log.dirs': dataDirectory,
      ...settings,
      ...own,
    };
    writeFileSync(configuration, propertiesText(properties));
    const place = { ...ports, dataDirectory, folder, configuration, javaFlags: [] };
    const flags = ['-t', this.#clusterId, ...formatFlags];
    const node = new BrokerNode('odradek', { ...place, formatFlags: flags });
    this.#nodes.set(id, node);
    return node;
  }
}
