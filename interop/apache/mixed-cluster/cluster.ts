/**
 * A cluster of Odradek and Apache Kafka nodes, each in its own process, with any roles. A node can
 * be replaced by one of the other kind, which uses the same directory.
 *
 * The other files of this folder use it.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BrokerNode, type NodeKind, randomClusterId } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { type OlderKafka, olderClassPath } from '../../harness/programs/older-kafka.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { type Properties, propertiesText } from '../../harness/programs/properties.ts';

export type Roles = 'broker' | 'controller' | 'broker,controller';

export interface MemberSettings {
  readonly id: number;
  readonly kind: NodeKind;
  readonly roles?: Roles;
  /** The scripts of another release of Odradek. */
  readonly scripts?: string;
}

export interface ClusterSettings {
  readonly members: readonly MemberSettings[];
  /** Static voters, or voters in the metadata log (KIP-853). */
  readonly voters?: 'static' | 'in the log';
  /** Of the nodes of Apache Kafka; by default, the one that Odradek follows. */
  readonly release?: OlderKafka | undefined;
  /** The release whose features the cluster starts with; by default, the latest that each node knows. */
  readonly releaseVersion?: string | undefined;
  /** Adds an authorizer, and a listener with SCRAM for users who are not super users. */
  readonly hasAcls?: boolean;
  readonly properties?: Properties;
}

interface Member {
  readonly roles: Roles;
  readonly scripts: string | undefined;
  readonly port: number;
  readonly controllerPort: number;
  readonly saslPort: number;
  readonly folder: string;
  readonly directoryId: string;
}

/** Three of these run next to three of our nodes. */
const javaFlags = ['-Xms96m', '-Xmx384m'];

/** Short timeouts, so that the tests are fast; the same for both kinds. */
const quick: Properties = {
  'group.initial.rebalance.delay.ms': 0,
  'broker.session.timeout.ms': 6000,
  'broker.heartbeat.interval.ms': 500,
  'controller.quorum.election.timeout.ms': 800,
  'controller.quorum.fetch.timeout.ms': 1500,
  'controller.quorum.election.backoff.max.ms': 500,
  'replica.lag.time.max.ms': 5000,
  'auto.create.topics.enable': false,
  'auto.leader.rebalance.enable': false,
  'offsets.topic.num.partitions': 3,
  'transaction.state.log.num.partitions': 3,
  'share.coordinator.state.topic.num.partitions': 3,
  'log.flush.offset.checkpoint.interval.ms': 1000,
};

const withAcls: Properties = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
  'listener.name.sasl.scram-sha-256.sasl.jaas.config':
    'org.apache.kafka.common.security.scram.ScramLoginModule required;',
};

export class MixedCluster {
  readonly clusterId: string = randomClusterId();
  readonly #members: Map<number, Member> = new Map<number, Member>();
  readonly #nodes: Map<number, BrokerNode> = new Map<number, BrokerNode>();
  readonly #settings: ClusterSettings;

  static async start(settings: ClusterSettings): Promise<MixedCluster> {
    const cluster = new MixedCluster(settings);
    for (const member of settings.members) await cluster.#place(member);
    try {
      await Promise.all(settings.members.map(({ id, kind }) => cluster.start(id, kind)));
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
    return cluster;
  }

  private constructor(settings: ClusterSettings) {
    this.#settings = settings;
  }

  /** All brokers, whether they run or not. */
  get bootstrap(): string {
    return this.#brokerAddresses('port');
  }

  /** Only with `hasAcls`. */
  get saslBootstrap(): string {
    return this.#brokerAddresses('saslPort');
  }

  get release(): OlderKafka | undefined {
    return this.#settings.release;
  }

  get controllers(): string {
    return this.#voters()
      .map(([, { controllerPort }]) => `127.0.0.1:${controllerPort}`)
      .join(',');
  }

  get brokerIds(): readonly number[] {
    return [...this.#members].filter(([, { roles }]) => roles !== 'controller').map(([id]) => id);
  }

  node(id: number): BrokerNode {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`there is no node ${id}`);
    return node;
  }

  /** Starts a stopped member as either kind, and formats its directory if it is new. */
  async start(id: number, kind: NodeKind, scripts?: string): Promise<BrokerNode> {
    const member = this.#members.get(id);
    if (member === undefined) throw new Error(`there is no member ${id}`);
    const { folder, roles } = member;
    const dataDirectory = join(folder, 'data');
    const configuration = join(folder, 'server.properties');
    writeFileSync(configuration, propertiesText(this.#properties(id, member)));
    const node = new BrokerNode(kind, {
      port: roles === 'controller' ? member.controllerPort : member.port,
      controllerPort: member.controllerPort,
      dataDirectory,
      folder,
      configuration,
      javaFlags,
      classPath: this.release && (await olderClassPath(this.release)),
      scripts: scripts ?? member.scripts,
      formatFlags: this.#formatFlags(id, member),
    });
    this.#nodes.set(id, node);
    if (!existsSync(join(dataDirectory, 'meta.properties'))) await node.format();
    await node.start();
    return node;
  }

  /** Adds a node with its own directory. */
  async add(member: MemberSettings): Promise<BrokerNode> {
    await this.#place(member);
    return this.start(member.id, member.kind);
  }

  /** Stops a node permanently. */
  async remove(id: number): Promise<void> {
    await this.node(id).stop();
    this.#nodes.delete(id);
    this.#members.delete(id);
  }

  /** Stops a node, and starts one of the other kind with its directory. */
  async replace(id: number, kind: NodeKind): Promise<BrokerNode> {
    await this.node(id).stop();
    return this.start(id, kind);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#nodes.values()].map((node) => node[Symbol.asyncDispose]()));
  }

  async #place({ id, scripts, roles = 'broker,controller' }: MemberSettings): Promise<void> {
    const folder = join(temporaryFolder('mixed'), `node-${id}`);
    mkdirSync(folder, { recursive: true });
    const [port, controllerPort, saslPort] = [await freePort(), await freePort(), await freePort()];
    const directoryId = randomClusterId();
    this.#members.set(id, { roles, scripts, port, controllerPort, saslPort, folder, directoryId });
  }

  #brokerAddresses(port: 'port' | 'saslPort'): string {
    return [...this.#members.values()]
      .filter(({ roles }) => roles !== 'controller')
      .map((member) => `127.0.0.1:${member[port]}`)
      .join(',');
  }

  #isAdded(id: number): boolean {
    return !this.#settings.members.some((member) => member.id === id);
  }

  /** A controller that is added later joins a dynamic quorum, also one that was static at first. */
  #isDynamic(id: number, { roles }: Member): boolean {
    return this.#settings.voters === 'in the log' || (this.#isAdded(id) && roles !== 'broker');
  }

  #voters(): [number, Member][] {
    return [...this.#members].filter(([, { roles }]) => roles !== 'broker');
  }

  #formatFlags(id: number, member: Member): string[] {
    const { releaseVersion } = this.#settings;
    const flags = ['-t', this.clusterId];
    if (releaseVersion !== undefined) flags.push('--release-version', releaseVersion);
    if (!this.#isDynamic(id, member) || member.roles === 'broker') return flags;
    if (this.#isAdded(id)) return [...flags, '--no-initial-controllers'];
    const voters = this.#voters().map(
      ([voterId, voter]) => `${voterId}@127.0.0.1:${voter.controllerPort}:${voter.directoryId}`,
    );
    return [...flags, '--initial-controllers', voters.join(',')];
  }

  #properties(id: number, member: Member): Properties {
    const { roles, port, controllerPort, saslPort, folder } = member;
    const { hasAcls = false } = this.#settings;
    const listeners: string[] = [];
    if (roles !== 'controller') listeners.push(`PLAINTEXT://127.0.0.1:${port}`);
    if (roles !== 'controller' && hasAcls) listeners.push(`SASL://127.0.0.1:${saslPort}`);
    if (roles !== 'broker') listeners.push(`CONTROLLER://127.0.0.1:${controllerPort}`);
    const voters = this.#voters().map(
      ([voterId, voter]) => `${voterId}@127.0.0.1:${voter.controllerPort}`,
    );
    const count = Math.min(3, this.brokerIds.length);
    return {
      'process.roles': roles,
      'node.id': id,
      ...(this.#isDynamic(id, member)
        ? { 'controller.quorum.bootstrap.servers': this.controllers }
        : { 'controller.quorum.voters': voters.join(',') }),
      listeners: listeners.join(','),
      'advertised.listeners': listeners.join(','),
      'controller.listener.names': 'CONTROLLER',
      'listener.security.protocol.map':
        'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:SASL_PLAINTEXT',
      'inter.broker.listener.name': 'PLAINTEXT',
      'log.dirs': join(folder, 'data'),
      'default.replication.factor': count,
      'offsets.topic.replication.factor': count,
      'transaction.state.log.replication.factor': count,
      'transaction.state.log.min.isr': Math.min(2, count),
      'share.coordinator.state.topic.replication.factor': count,
      'share.coordinator.state.topic.min.isr': Math.min(2, count),
      ...quick,
      ...(hasAcls && withAcls),
      ...this.#settings.properties,
    };
  }
}
