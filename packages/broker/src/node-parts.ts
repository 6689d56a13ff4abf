/** The parts of a node, connected to each other. `broker.ts` starts and stops them. */

import type { BeginCompaction } from '@odradek/log';
import { ConfigError, type World } from '@odradek/world';
import { Forwarding } from './api/forwarding/forwarding.ts';
import { auditedApis, handlers } from './api/handlers.ts';
import type { Audit } from './audit/audit.ts';
import type { AuditFile } from './audit/audit-file.ts';
import { auditMetrics } from './audit/audit-metrics.ts';
import { configuredAudit, openAuditFile } from './audit/configured-audit.ts';
import { levelled } from './config/log-levels.ts';
import { NodeConfig } from './config/node-config.ts';
import { Contracts } from './contracts/contracts.ts';
import type { SchemaSource } from './contracts/schema-source.ts';
import { GroupCoordinator } from './coordination/group-coordinator.ts';
import { makeTransactions, type TransactionParts } from './coordination/transactions.ts';
import { AgreedClock } from './health/agreed-clock.ts';
import { BrokerHealth } from './health/broker-health.ts';
import { BackgroundCheck } from './integrity/background-check.ts';
import { Repairs } from './integrity/repairs.ts';
import { Cleanup } from './jobs/cleanup.ts';
import { Compactions } from './jobs/compaction.ts';
import type { MakeLinks } from './links/links.ts';
import { addressText, Listeners } from './listeners.ts';
import { Balancer } from './metadata/balance/balancer.ts';
import { ClusterRoom } from './metadata/balance/cluster-room.ts';
import { BrokerWatch } from './metadata/broker-watch.ts';
import { Membership } from './metadata/membership.ts';
import { Metadata } from './metadata/metadata.ts';
import { PeriodicElections } from './metadata/periodic-elections.ts';
import type { MetricRegistry } from './metrics/registry.ts';
import { Turn } from './net/turn.ts';
import { OpenedPeers, type Peers } from './peers/peers.ts';
import type { LookUp } from './quotas/address-limits.ts';
import { ClientQuotas } from './quotas/client-quotas.ts';
import { ConnectionRates } from './quotas/connection-rates.ts';
import { ReplicaSet } from './replicas/replica-set.ts';
import { DelayHost, type OpenDelays } from './report/delay-host.ts';
import { healthMetrics } from './report/health-metrics.ts';
import { comparisonMetrics, integrityMetrics } from './report/integrity-metrics.ts';
import { LinkHost } from './report/link-host.ts';
import { linkMetrics } from './report/link-metrics.ts';
import { configuredRegistry, nodeMetrics } from './report/node-metrics.ts';
import type { ProcessUsage } from './report/process-metrics.ts';
import { refusalMetrics } from './report/refusal-metrics.ts';
import { RequestMetrics } from './report/request-metrics.ts';
import { siteMetrics } from './report/site-metrics.ts';
import { tierMetrics } from './report/tier-metrics.ts';
import { type Authorizer, configuredAuthorizer } from './security/authorization.ts';
import { AuthorizerMetrics } from './security/authorizer-metrics.ts';
import type { OutgoingSecurity } from './security/outgoing.ts';
import { type ListenerSecurity, Security, type SecurityParts } from './security/security.ts';
import { Shares } from './shares/shares.ts';
import { PointTaker } from './site/point-taker.ts';
import { SiteStanding } from './site/standing.ts';
import type { NewCluster } from './storage/founding.ts';
import { openStorage, type Storage } from './storage/open-storage.ts';
import { ClientTelemetry } from './telemetry/client-telemetry.ts';
import type { MakeTier, Tier } from './tier/tier.ts';

export interface BrokerOptions extends NewCluster {
  /** The name under which others reach this machine, for listeners on all interfaces. */
  readonly hostName: string;
  /** What the machine knows of the process, for metrics. */
  readonly processUsage?: () => ProcessUsage;
  /** The processor time that the process has used. It tells a busy node from a starved one. */
  readonly cpuMs?: () => number;
  /** Watches the process for a while, for `odradek debug bundle`. */
  readonly profile?: (durationMs: number) => Promise<object>;
  /** Files that settings name; those of the node's disk unless told otherwise. */
  readonly readFile?: SecurityParts['readFile'];
  /** What stands behind an address, such as an issuer's keys. */
  readonly fetchText?: SecurityParts['fetchText'];
  /** The addresses of a host that settings name. */
  readonly lookUp?: LookUp;
  /** Where the world's disk is one that other threads see. */
  readonly compactInThread?: BeginCompaction | undefined;
  /** Loads tiered storage with the store of `remote.log.storage.url`. */
  readonly openTier?: (url: string) => Promise<MakeTier>;
  /** Loads what runs cluster links. Without it, this node copies nothing. */
  readonly openLinks?: (() => Promise<MakeLinks>) | undefined;
  /** Loads what delivers delayed records. Without it, this node refuses them. */
  readonly openDelays?: OpenDelays;
  /** Without it, topics with a schema contract refuse all records. */
  readonly schemas?: SchemaSource | undefined;
}

/** What a node has before it is made. */
interface Opened {
  readonly clock: AgreedClock;
  readonly makeTier: ((parts: NodeParts) => Tier) | undefined;
  readonly storage: Storage;
  readonly security: Security;
  readonly authorizer: Authorizer | undefined;
  readonly auditFile: AuditFile | undefined;
  readonly secured: ReadonlyMap<string, ListenerSecurity>;
}

export class NodeParts {
  readonly config: NodeConfig;
  readonly world: World;
  readonly #options: BrokerOptions;
  readonly storage: Storage;
  readonly security: Security;
  readonly authorizer: Authorizer | undefined;
  readonly authorizerMetrics: AuthorizerMetrics | undefined;
  readonly audit: Audit | undefined;
  readonly #turn: Turn;
  readonly peers: Peers;
  readonly metadata: Metadata;
  readonly watch: BrokerWatch;
  readonly elections: PeriodicElections;
  readonly #room: ClusterRoom;
  readonly balancer: Balancer;
  readonly membership: Membership;
  readonly health: BrokerHealth;
  readonly forwarding: Forwarding;
  readonly replicas: ReplicaSet;
  readonly groups: GroupCoordinator;
  readonly shares: Shares;
  readonly transactions: TransactionParts;
  readonly listeners: Listeners;
  readonly quotas: ClientQuotas;
  readonly connectionRates: ConnectionRates;
  readonly telemetry: ClientTelemetry;
  readonly metrics: MetricRegistry;
  readonly requests: RequestMetrics = new RequestMetrics();
  readonly cleanup: Cleanup;
  readonly compactions: Compactions;
  readonly backgroundCheck: BackgroundCheck;
  readonly repairs: Repairs;
  readonly tier: Tier | undefined;
  readonly links: LinkHost;
  readonly delays: DelayHost;
  readonly clock: AgreedClock;
  readonly site: SiteStanding;
  readonly points: PointTaker;

  /** Throws `ConfigError` and `StorageError`, before anything is started. */
  static async open(
    world: World,
    settings: ReadonlyMap<string, string>,
    options: BrokerOptions,
  ): Promise<NodeParts> {
    const config = new NodeConfig(settings, world.report);
    const clock = new AgreedClock(world.clock);
    const heard: World = { ...world, clock, report: levelled(world.report, config.logLevels) };
    const security = new Security(heard, {
      config,
      readFile: options.readFile ?? ((path) => world.disk.readFile(path)),
      fetchText: options.fetchText ?? (() => Promise.reject(new Error('nothing can be fetched'))),
    });
    const secured = security.ofAll(config.static.endpoints);
    await security.checkMechanisms();
    const authorizer = configuredAuthorizer(config.static, heard.report);
    const makeTier = await loadTier(config, options);
    const auditFile = openAuditFile(heard.disk, config.static, auditedApis);
    const storage = await openStorage(heard, config.static, options);
    const opened = { clock, storage, security, authorizer, auditFile, secured, makeTier };
    return new NodeParts(heard, config, opened, options);
  }

  private constructor(world: World, config: NodeConfig, opened: Opened, options: BrokerOptions) {
    const { storage, security, authorizer } = opened;
    this.world = world;
    this.clock = opened.clock;
    this.#options = options;
    this.config = config;
    this.metrics = configuredRegistry(world, config);
    this.storage = storage;
    this.security = security;
    this.authorizer = authorizer;
    this.authorizerMetrics = authorizer && new AuthorizerMetrics(world.clock, authorizer);
    this.#turn = new Turn(world.clock, () => config.get('log.append.linger.ms'));
    this.peers = new OpenedPeers(world, {
      config,
      state: () => this.metadata.state,
      security: (listener) => security.outgoing.securityFor(listener),
    });
    this.metadata = new Metadata(world, config, storage, this.peers);
    const ofController = { config, peers: this.peers, metadata: this.metadata };
    this.watch = new BrokerWatch(world, ofController);
    this.elections = new PeriodicElections(world, ofController);
    this.#room = new ClusterRoom(world, ofController);
    this.balancer = new Balancer(world, { ...ofController, room: this.#room });
    this.forwarding = new Forwarding(world, {
      handlers,
      peers: this.peers,
      where: this.metadata,
      controllerVersions: () => this.membership.controllerVersions,
    });
    const parts = { config, metadata: this.metadata, peers: this.peers, turn: this.#turn };
    this.replicas = new ReplicaSet(world, storage.directories, parts);
    const { claims } = this.replicas;
    this.membership = new Membership(world, { ...ofController, watch: this.watch, claims });
    const { membership, replicas } = this;
    const observed = { clock: opened.clock, listeners: () => this.listeners, cpuMs: options.cpuMs };
    this.health = new BrokerHealth(world, { ...parts, ...observed, membership, replicas });
    this.cleanup = new Cleanup(world, { ...parts, membership, replicas, health: this.health });
    this.compactions = new Compactions(world, config, this, options.compactInThread);
    this.backgroundCheck = new BackgroundCheck(world, parts, this.replicas);
    this.repairs = new Repairs(world, parts);
    const ofLogs = { config, metadata: this.metadata, replicas, endOfTurn: this.#turn };
    const { overtaken } = replicas;
    this.shares = new Shares(world, { ...ofLogs, peers: this.peers, overtaken });
    this.groups = new GroupCoordinator(world, { ...ofLogs, shareState: this.shares.state });
    this.transactions = makeTransactions(world, {
      ...ofLogs,
      groups: this.groups,
      peers: this.peers,
      nextProducerId: () => this.metadata.producerIds.next(),
    });
    this.quotas = new ClientQuotas(world.clock, config);
    this.connectionRates = new ConnectionRates(world.clock, config);
    this.telemetry = new ClientTelemetry(world, config);
    this.security.useState(() => this.metadata.state);
    this.audit = configuredAudit(world, opened.auditFile, {
      ...parts,
      apis: auditedApis,
      replicas,
      security,
    });
    this.tier = opened.makeTier?.(this);
    const standing = (this.site = new SiteStanding(world, this.metadata));
    this.points = new PointTaker(world, { ...parts, ...this.transactions, replicas, standing });
    this.links = this.#makeLinks();
    this.delays = this.#makeDelays();
    this.listeners = this.#makeListeners(opened.secured);
    this.#connect();
    this.#measure();
  }

  /** Connects to this cluster with the node's own identity. Throws `ConfigError` if it has none. */
  get ownClient(): OutgoingSecurity & { readonly bootstrapServers: string } {
    const { name } = this.config.static.interBroker;
    const { host = 'localhost', port = 0 } =
      this.listeners.advertised.find((each) => each.name === name) ?? {};
    return {
      bootstrapServers: addressText(host, port),
      ...this.security.outgoing.securityFor('broker'),
    };
  }

  /** Lets the parts that were made first call those that were made later. */
  #connect(): void {
    this.metadata.isAvoided = (id) => this.watch.isAvoided(id);
    this.metadata.lacksRoom = (id) => this.#room.lacksRoom(id);
    this.replicas.diskFailures.onDirectoryFailed = (directoryId) =>
      this.membership.directoryFailed(directoryId);
    this.site.onChange(() => {
      if (!this.site.sendsClientsAway) return;
      // Their requests must not be acknowledged after the last recovery point.
      this.listeners.closeWaitingConnections();
      this.metadata.producerIds.discard();
    });
    this.replicas.onDamage = (replica) => {
      this.repairs.add(replica);
      this.backgroundCheck.suspect(replica);
    };
  }

  #makeLinks(): LinkHost {
    const { world, config, metadata, replicas, site } = this;
    const { openLinks } = this.#options;
    const parts = { world, config, metadata, replicas, site, ownClient: () => this.ownClient };
    const load = openLinks && (async () => (await openLinks()).bind(undefined, parts));
    return new LinkHost(world, metadata, load);
  }

  #makeDelays(): DelayHost {
    const { world, config, metadata, replicas, site } = this;
    const { openDelays = () => Promise.reject(new Error('it was started without it')) } =
      this.#options;
    const parts = { world, config, metadata, replicas, site, ownClient: () => this.ownClient };
    return new DelayHost(parts, openDelays);
  }

  #makeListeners(secured: ReadonlyMap<string, ListenerSecurity>): Listeners {
    return new Listeners(this.world, {
      broker: {
        world: this.world,
        config: this.config,
        metadata: this.metadata,
        watch: this.watch,
        health: this.health,
        room: this.#room,
        forwarding: this.forwarding,
        peers: this.peers,
        replicas: this.replicas,
        tier: this.tier,
        links: this.links,
        delays: this.delays,
        site: this.site,
        points: this.points,
        contracts: new Contracts(this.world, this.#options.schemas),
        groups: this.groups,
        shares: this.shares,
        ...this.transactions,
        authorizer: this.authorizer,
        security: this.security,
        audit: this.audit,
        quotas: this.quotas,
        telemetry: this.telemetry,
        metrics: this.metrics,
      },
      turn: this.#turn,
      requests: this.requests,
      connectionRates: this.connectionRates,
      secured,
      hostName: this.#options.hostName,
      lookUp: this.#options.lookUp ?? (() => Promise.reject(new Error('no names are known'))),
    });
  }

  #measure(): void {
    const families = nodeMetrics({
      world: this.world,
      config: this.config,
      metadata: this.metadata,
      peers: this.peers,
      balancer: this.balancer,
      replicas: this.replicas,
      groups: this.groups,
      shares: this.shares,
      quotas: this.quotas,
      compactions: this.compactions,
      requests: this.requests,
      listeners: this.listeners.all,
      reserve: this.listeners.reserve,
      processUsage: this.#options.processUsage,
    });
    this.metrics.addAll(families);
    this.metrics.addAll(integrityMetrics(this.backgroundCheck, this.repairs));
    this.metrics.addAll(healthMetrics(this.health));
    this.metrics.addAll(comparisonMetrics(this.backgroundCheck.comparisons));
    this.metrics.addAll(refusalMetrics(this.replicas.refusedWrites));
    this.metrics.addAll(tierMetrics(this));
    this.metrics.addAll(linkMetrics(this));
    this.metrics.addAll(this.delays.families());
    this.metrics.addAll(siteMetrics(this.site, this.config.static.roles.includes('broker')));
    this.metrics.addAll(this.forwarding.metrics.families());
    this.metrics.addAll(this.security.counts.families());
    this.metrics.addAll(this.authorizerMetrics?.families() ?? []);
    if (this.audit !== undefined) this.metrics.addAll(auditMetrics(this.audit));
    this.metrics.addSource(() => this.telemetry.families());
  }
}

async function loadTier(
  config: NodeConfig,
  { openTier }: BrokerOptions,
): Promise<Opened['makeTier']> {
  const url = config.get('remote.log.storage.url');
  if (url === null || !config.static.roles.includes('broker')) return undefined;
  if (openTier === undefined)
    throw new ConfigError('remote.log.storage.url needs the option openTier.');
  const makeTier = await openTier(url);
  return ({ world, metadata, membership, health, replicas, peers, storage: { clusterId } }) =>
    makeTier({ world, config, metadata, membership, health, replicas, peers, clusterId });
}
