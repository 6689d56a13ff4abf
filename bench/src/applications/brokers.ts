/** The brokers of one kind for the section "applications": one node, or three with three replicas. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Client, SpecialTime } from '@odradek/client';
import {
  type BrokerNode,
  eventually,
  formatCluster,
  freePort,
  type NodeKind,
  type Properties,
  runOrThrow,
  startNode,
} from '@odradek/interop';
import { keyFiles, securedProperties } from '../measuring/tls-listener.ts';
import { type NodeCounters, nodeCounters, sumOf } from './counts.ts';
import type { ApplicationLoad } from './loads.ts';
import type { Address, Backlog, ServedTopic, Servers } from './servers.ts';

interface BrokersOptions {
  readonly kind: NodeKind;
  readonly count: number;
  readonly properties: Properties;
  /** Whether our nodes can be asked for their totals, which may cost them time. */
  readonly isCounted: boolean;
  /** The program that writes and reads a backlog. */
  readonly rawload: string;
}

interface Started {
  readonly nodes: readonly BrokerNode[];
  readonly owner: AsyncDisposable;
  readonly secured?: Address;
}

const CREATION_MS = 120_000;
/** Of about 1 MB each, when they are written and when they are read. */
const BACKLOG_REQUESTS = '1000';

export class Brokers implements Servers, AsyncDisposable {
  readonly subject: NodeKind;
  readonly #started: Started;
  readonly #plain: Address;
  readonly #counters: readonly NodeCounters[];
  readonly #rawload: string;

  private constructor(
    options: BrokersOptions,
    started: Started,
    counters: readonly NodeCounters[],
  ) {
    this.subject = options.kind;
    this.#started = started;
    const bootstrap = started.nodes.map((node) => node.bootstrap).join();
    this.#plain = { bootstrap, authority: '' };
    this.#counters = counters;
    this.#rawload = options.rawload;
  }

  static async start(options: BrokersOptions): Promise<Brokers> {
    const length = options.isCounted && options.kind === 'odradek' ? options.count : 0;
    const counters = await Promise.all(Array.from({ length }, nodeCounters));
    const start = options.count > 1 ? startSeveral : startSingle;
    return new Brokers(options, await start(options, counters), counters);
  }

  async serve(topic: string, load: ApplicationLoad): Promise<ServedTopic> {
    const address = load.condition === 'tls' ? this.#started.secured : this.#plain;
    if (address === undefined) throw new Error(`${load.name} needs TLS, which clusters lack here`);
    await using topics = new AsyncDisposableStack();
    topics.use(await this.#createTopic(topic, load.partitions, load.topicConfigs));
    let backlog: Backlog | undefined;
    if (load.condition === 'cold reader') {
      topics.use(await this.#createTopic(`${topic}-backlog`, 1));
      backlog = await this.#writeBacklog(`${topic}-backlog`);
    }
    const kept = topics.move();
    return {
      address,
      pids: this.#started.nodes.map(({ pid }) => pid),
      backlog,
      totals: async () => sumOf(await Promise.all(this.#counters.map((node) => node.totals()))),
      [Symbol.asyncDispose]: () => kept.disposeAsync(),
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#started.owner[Symbol.asyncDispose]();
  }

  /** Resolves when each partition responds. Disposing deletes the topic. */
  async #createTopic(
    name: string,
    partitions: number,
    configs: Readonly<Record<string, string>> = {},
  ): Promise<AsyncDisposable> {
    const connect = (): Client =>
      new Client({ bootstrapServers: this.#plain.bootstrap, logLevel: 'error' });
    await using client = connect();
    const admin = client.admin();
    const replicationFactor = this.#started.nodes.length;
    await admin.createTopics([{ name, partitions, replicationFactor, configs }]);
    const all = Array.from({ length: partitions }, (_, partition) => ({
      topic: name,
      partition,
      timestamp: SpecialTime.latest,
    }));
    await eventually(() => admin.listOffsets(all), { timeoutMs: CREATION_MS });
    return {
      async [Symbol.asyncDispose]() {
        await using deleting = connect();
        await deleting.admin().deleteTopics([name]);
      },
    };
  }

  async #writeBacklog(topic: string): Promise<Backlog> {
    const common = ['-addr', this.#plain.bootstrap, '-topic', topic, '-requests', BACKLOG_REQUESTS];
    const rawload = (...args: string[]): Promise<unknown> =>
      runOrThrow(this.#rawload, [...common, ...args], { timeoutMs: 300_000 });
    await rawload('-records', '1000', '-size', '1000');
    return {
      evict: () => this.#evict(topic),
      read: () => rawload('-mode', 'fetch', '-inflight', '1'),
    };
  }

  /** Removes the first partition of a topic from the page cache. Needs the `dd` of GNU. */
  async #evict(topic: string): Promise<void> {
    for (const { dataDirectory } of this.#started.nodes) {
      const folder = join(dataDirectory, `${topic}-0`);
      for (const name of readdirSync(folder).filter((each) => each.endsWith('.log')))
        await runOrThrow('dd', [`if=${join(folder, name)}`, 'iflag=nocache', 'count=0']);
    }
  }
}

async function startSingle(
  { kind, properties }: BrokersOptions,
  [counters]: readonly NodeCounters[],
): Promise<Started> {
  const { store, authority } = await keyFiles();
  const ports = { port: await freePort(), controllerPort: await freePort() };
  const securedPort = await freePort();
  const listeners = securedProperties(ports, securedPort, store);
  const node = await startNode({
    kind,
    ports,
    properties: { ...listeners, ...properties, ...counters?.properties },
    environment: counters?.environment ?? {},
  });
  const secured = { bootstrap: `127.0.0.1:${securedPort}`, authority };
  return { nodes: [node], owner: node, secured };
}

async function startSeveral(
  { kind, count, properties }: BrokersOptions,
  counters: readonly NodeCounters[],
): Promise<Started> {
  await using owner = new AsyncDisposableStack();
  const propertiesOf = (id: number): Properties => counters[id - 1]?.properties ?? {};
  const cluster = owner.use(await formatCluster({ kind, count, properties, propertiesOf }));
  for (const [index, { environment }] of counters.entries())
    cluster.node(index + 1).environment = environment;
  await cluster.start();
  await cluster.whenComplete();
  return { nodes: cluster.nodes, owner: owner.move() };
}
