/** The brokers of one kind for the section "applications": one node, or three with three replicas. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Client, SpecialTime } from '@odradek/client';
import {
  type BrokerNode,
  eventually,
  freePort,
  type NodeKind,
  type Properties,
  runOrThrow,
  startCluster,
  startNode,
} from '@odradek/interop';
import { keyFiles, securedProperties } from '../measuring/tls-listener.ts';

/** The arguments of a load program. */
interface Address {
  readonly bootstrap: string;
  /** A file with the certificate to trust; empty without TLS. */
  readonly authority: string;
}

const CREATION_MS = 120_000;

export class Brokers implements AsyncDisposable {
  readonly kind: NodeKind;
  readonly nodes: readonly BrokerNode[];
  readonly plain: Address;
  readonly secured: Address | undefined;
  readonly #owner: AsyncDisposable;

  private constructor(
    kind: NodeKind,
    nodes: readonly BrokerNode[],
    owner: AsyncDisposable,
    secured?: Address,
  ) {
    this.kind = kind;
    this.nodes = nodes;
    this.plain = { bootstrap: nodes.map(({ bootstrap }) => bootstrap).join(), authority: '' };
    this.secured = secured;
    this.#owner = owner;
  }

  static async start(kind: NodeKind, count: number, properties: Properties = {}): Promise<Brokers> {
    if (count > 1) {
      const cluster = await startCluster({ kind, count, properties });
      return new Brokers(kind, cluster.nodes, cluster);
    }
    const { store, authority } = await keyFiles();
    const ports = { port: await freePort(), controllerPort: await freePort() };
    const securedPort = await freePort();
    const node = await startNode({
      kind,
      ports,
      properties: { ...securedProperties(ports, securedPort, store), ...properties },
    });
    return new Brokers(kind, [node], node, { bootstrap: `127.0.0.1:${securedPort}`, authority });
  }

  /** Resolves when each partition responds. Disposing deletes the topic. */
  async createTopic(
    name: string,
    partitions: number,
    configs: Readonly<Record<string, string>> = {},
  ): Promise<AsyncDisposable> {
    const connect = (): Client =>
      new Client({ bootstrapServers: this.plain.bootstrap, logLevel: 'error' });
    await using client = connect();
    const admin = client.admin();
    await admin.createTopics([{ name, partitions, replicationFactor: this.nodes.length, configs }]);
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

  /** Removes the first partition of a topic from the page cache. Needs the `dd` of GNU. */
  async evict(topic: string): Promise<void> {
    for (const { dataDirectory } of this.nodes) {
      const folder = join(dataDirectory, `${topic}-0`);
      for (const name of readdirSync(folder).filter((each) => each.endsWith('.log')))
        await runOrThrow('dd', [`if=${join(folder, name)}`, 'iflag=nocache', 'count=0']);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#owner[Symbol.asyncDispose]();
  }
}
