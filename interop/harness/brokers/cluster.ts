/**
 * Starts a cluster of Odradek or Apache Kafka nodes, each a broker and controller, with static
 * voters and the same settings.
 *
 * Optionally, all connections go through a proxy. `nodes.ts` starts single nodes.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type Admin, Client, SpecialTime } from '@odradek/client';
import { temporaryFolder } from '../programs/cache.ts';
import { freePort } from '../programs/ports.ts';
import { type Properties, propertiesText } from '../programs/properties.ts';
import { BrokerNode, LOOPBACK, type NodeKind, randomClusterId } from './nodes.ts';

export interface ClusterOptions {
  readonly kind: NodeKind;
  readonly count?: number;
  /** Settings that are added to `clusterProperties` or replace them. */
  readonly properties?: Properties;
  /** The same for each node. */
  readonly propertiesOf?: (nodeId: number) => Properties;
  /** Further flags for Java. */
  readonly javaFlags?: readonly string[];
  /** The jars of another release of Apache Kafka. */
  readonly classPath?: string | undefined;
  /** The scripts of another release of Odradek. */
  readonly scripts?: string;
  /** The address of a node, if that is not the loopback address. */
  readonly hostOf?: (nodeId: number) => string;
  /** Opens a proxy port for a port of a node. */
  readonly through?: (nodeId: number, port: number) => Promise<number>;
}

/** Three of Apache's nodes share a small machine, so each gets a small heap. */
const smallHeap = ['-Xms256M', '-Xmx512M'];
const POLL_MS = 20;
const ELECTION_TIMEOUT_MS = 60_000;

interface Place {
  readonly host: string;
  readonly port: number;
  readonly innerPort: number;
  readonly controllerPort: number;
}

/** Formats the nodes, but does not start them. */
export async function formatCluster(options: ClusterOptions): Promise<NodeCluster> {
  const { kind, count = 3, through = async (_, port) => port } = options;
  const ids = Array.from({ length: count }, (_, index) => index + 1);
  const places: Place[] = [];
  const seen: Place[] = [];
  for (const id of ids) {
    const [port, innerPort, controllerPort] = [
      await freePort(),
      await freePort(),
      await freePort(),
    ];
    const host = options.hostOf?.(id) ?? LOOPBACK;
    places.push({ host, port, innerPort, controllerPort });
    seen.push({
      host,
      port: await through(id, port),
      innerPort: await through(id, innerPort),
      controllerPort: await through(id, controllerPort),
    });
  }
  const folder = temporaryFolder(`${kind}-cluster`);
  const formatFlags = ['-t', randomClusterId()];
  const javaFlags = [...smallHeap, ...(options.javaFlags ?? [])];
  const nodes = ids.map((id, index) => {
    const nodeFolder = join(folder, `node-${id}`);
    mkdirSync(nodeFolder, { recursive: true });
    const configuration = join(nodeFolder, 'server.properties');
    const dataDirectory = join(nodeFolder, 'data');
    const own = { ...clusterProperties(id, places, seen), 'log.dirs': dataDirectory };
    writeFileSync(
      configuration,
      propertiesText({ ...own, ...options.properties, ...options.propertiesOf?.(id) }),
    );
    const { host = LOOPBACK, port = 0, innerPort = 0, controllerPort = 0 } = places[index] ?? {};
    const place = { port, controllerPort, dataDirectory, folder: nodeFolder, configuration };
    const { classPath, scripts } = options;
    return new BrokerNode(kind, {
      ...place,
      host,
      innerPort,
      javaFlags,
      formatFlags,
      classPath,
      scripts,
    });
  });
  await Promise.all(nodes.map((node) => node.format()));
  return new NodeCluster(kind, nodes, seen.map(({ host, port }) => `${host}:${port}`).join());
}

/** Resolves when all nodes are ready for replicas. */
export async function startCluster(options: ClusterOptions): Promise<NodeCluster> {
  const cluster = await formatCluster(options);
  await cluster.start();
  await cluster.whenComplete();
  return cluster;
}

/** The leader and replicas of a partition. */
export interface Placed {
  readonly leader: number;
  readonly replicas: readonly number[];
  readonly inSync: readonly number[];
}

export class NodeCluster {
  readonly kind: NodeKind;
  readonly nodes: readonly BrokerNode[];
  readonly bootstrap: string;
  #client: Client | undefined;

  constructor(kind: NodeKind, nodes: readonly BrokerNode[], bootstrap: string) {
    this.kind = kind;
    this.nodes = nodes;
    this.bootstrap = bootstrap;
  }

  /** By broker id, starting from 1. */
  node(id: number): BrokerNode {
    const node = this.nodes[id - 1];
    if (node === undefined) throw new Error(`there is no node ${id}`);
    return node;
  }

  /** Starts all stopped nodes in parallel. */
  async start(): Promise<void> {
    const stopped = this.nodes.filter((node) => !node.isRunning);
    await Promise.all(stopped.map((node) => node.start()));
  }

  /** Stops all nodes in parallel. */
  async stop(): Promise<void> {
    await this.#close();
    await Promise.all(this.nodes.filter((node) => node.isRunning).map((node) => node.stop()));
  }

  /** `assignments` lists the replicas of each partition. */
  async createTopic(
    name: string,
    options: {
      readonly partitions?: number;
      readonly assignments?: readonly (readonly number[])[];
      readonly configs?: Readonly<Record<string, string>>;
    } = {},
  ): Promise<void> {
    const { configs = {}, assignments, partitions = 1 } = options;
    const placed =
      assignments === undefined ? { partitions, replicationFactor: 3 } : { assignments };
    await this.#admin().createTopics([{ name, configs, ...placed }]);
  }

  /** Brokers learn of a new topic at different times, so this retries. */
  async partition(topic: string, index = 0): Promise<Placed> {
    let placed: Placed | undefined;
    await this.#until(`${topic} to be known`, async () => {
      placed = await this.#placed(topic, index);
      return true;
    });
    if (placed === undefined) throw new Error(`${topic}-${index} is not known`);
    return placed;
  }

  async #placed(topic: string, index: number): Promise<Placed> {
    const [described] = await this.#admin().describeTopics([topic]);
    const found = described?.partitions.find(({ partition }) => partition === index);
    if (found === undefined) throw new Error(`${topic}-${index} is not known`);
    const { leader, replicas, inSyncReplicas } = found;
    return { leader, replicas, inSync: inSyncReplicas };
  }

  async activeController(): Promise<number> {
    return (await this.#admin().describeQuorum()).leaderId;
  }

  /** Resolves when all nodes are ready for replicas. */
  async whenComplete(): Promise<void> {
    await this.#until('all brokers to be there', async () => {
      const { brokers } = await this.#admin().describeCluster();
      return brokers.filter(({ isFenced }) => !isFenced).length === this.nodes.length;
    });
  }

  /** Resolves when the controller has noticed that the node is down. */
  async whenFenced(nodeId: number): Promise<void> {
    await this.#until(`broker ${nodeId} to be fenced`, async () => {
      const { brokers } = await this.#admin().describeCluster();
      return !brokers.some(({ id, isFenced }) => id === nodeId && !isFenced);
    });
  }

  /** Resolves when all replicas of the topic's first partition are in sync. */
  async whenInSync(topic: string, count = this.nodes.length): Promise<void> {
    await this.#until(`${topic} to be in sync`, async () => {
      return (await this.#placed(topic, 0)).inSync.length === count;
    });
  }

  /** Resolves when another node is the leader. */
  async whenLedByOther(topic: string, nodeId: number): Promise<void> {
    await this.#until(`${topic} to have another leader`, async () => {
      const { leader } = await this.#placed(topic, 0);
      return leader >= 0 && leader !== nodeId;
    });
  }

  /** Calls `take` for the value of each committed record, up to the end of the topic. */
  async readCommitted(topic: string, take: (value: string) => void): Promise<void> {
    const client = new Client({ bootstrapServers: this.bootstrap });
    const consumer = client.consumer({ isolation: 'read_committed' });
    const [described] = await this.#admin().describeTopics([topic]);
    const partitions = (described?.partitions ?? []).map(({ partition }) => ({ topic, partition }));
    const ends = await this.#admin().listOffsets(
      partitions.map((where) => ({ ...where, timestamp: SpecialTime.latest })),
    );
    await consumer.assign(partitions);
    consumer.seekToBeginning();
    while (
      ends.some(({ partition, offset }) => (consumer.position({ topic, partition }) ?? 0) < offset)
    ) {
      for (const block of await consumer.poll({ timeoutMs: 1000 })) {
        block.forEach(({ value }) => take(value?.toString() ?? ''));
      }
    }
    await client.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#close();
    await Promise.all(this.nodes.map((node) => node[Symbol.asyncDispose]()));
  }

  async #until(what: string, holds: () => Promise<boolean>): Promise<void> {
    const giveUpMs = performance.now() + ELECTION_TIMEOUT_MS;
    let reason = '';
    while (performance.now() < giveUpMs) {
      try {
        if (await holds()) return;
      } catch (error) {
        reason = String(error);
      }
      await delay(POLL_MS);
    }
    throw new Error(`waited ${ELECTION_TIMEOUT_MS} ms for ${what}: ${reason}`);
  }

  #admin(): Admin {
    const { bootstrap: bootstrapServers } = this;
    this.#client ??= new Client({ bootstrapServers, clientId: 'observer', logLevel: 'error' });
    return this.#client.admin();
  }

  async #close(): Promise<void> {
    const client = this.#client;
    this.#client = undefined;
    await client?.close();
  }
}

/** The settings of a node. `places` has the real ports, and `seen` the advertised ones. */
function clusterProperties(
  id: number,
  places: readonly Place[],
  seen: readonly Place[],
): Properties {
  const own = places[id - 1];
  const shown = seen[id - 1];
  const voters = seen.map((place, index) => `${index + 1}@${place.host}:${place.controllerPort}`);
  return {
    'process.roles': 'broker,controller',
    'node.id': id,
    'controller.quorum.voters': voters.join(),
    listeners:
      `CLIENTS://${own?.host}:${own?.port},PEERS://${own?.host}:${own?.innerPort},` +
      `CONTROLLER://${own?.host}:${own?.controllerPort}`,
    'advertised.listeners': `CLIENTS://${shown?.host}:${shown?.port},PEERS://${shown?.host}:${shown?.innerPort}`,
    'listener.security.protocol.map': 'CLIENTS:PLAINTEXT,PEERS:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'controller.listener.names': 'CONTROLLER',
    'inter.broker.listener.name': 'PEERS',
    'default.replication.factor': 3,
    'min.insync.replicas': 2,
    'offsets.topic.replication.factor': 3,
    'transaction.state.log.replication.factor': 3,
    'transaction.state.log.min.isr': 2,
    'share.coordinator.state.topic.replication.factor': 3,
    'share.coordinator.state.topic.min.isr': 2,
    'group.initial.rebalance.delay.ms': 0,
  };
}
