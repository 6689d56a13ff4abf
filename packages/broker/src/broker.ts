/**
 * A node: what it is made of, and the order in which the parts start and stop.
 *
 * Start: 1. directories, locked and formatted · 2. the metadata log · 3. addresses, so that ports
 * are known · 4. the partitions · 5. registration · 6. groups · 7. connections are let in.
 * Stop: the other way round. What was acknowledged is durable when it ends.
 */
import type { BeginCompaction } from '@odradek/log';
import type { Report, World } from '@odradek/world';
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
import { Compactions } from './jobs/compaction.ts';
import type { Job } from './jobs/every.ts';
import { removeExpiredTokens } from './jobs/expired-tokens.ts';
import { startHousekeeping } from './jobs/housekeeping.ts';
import { addressText, Listeners } from './listeners.ts';
import { Balancer } from './metadata/balance/balancer.ts';
import { BrokerWatch } from './metadata/broker-watch.ts';
import { forgetProcesses } from './metadata/left-brokers.ts';
import { Membership } from './metadata/membership.ts';
import { Metadata } from './metadata/metadata.ts';
import { PeriodicElections } from './metadata/periodic-elections.ts';
import { endPointsOf } from './metadata/registration.ts';
import type { MetricRegistry } from './metrics/registry.ts';
import { Turn } from './net/turn.ts';
import { OpenedPeers, type Peers } from './peers/peers.ts';
import type { LookUp } from './quotas/address-limits.ts';
import { ClientQuotas } from './quotas/client-quotas.ts';
import { ConnectionRates } from './quotas/connection-rates.ts';
import { ReplicaSet } from './replicas/replica-set.ts';
import { configuredRegistry, nodeMetrics } from './report/node-metrics.ts';
import { NodeReportServer, type NodeStatus } from './report/node-report.ts';
import type { ProcessUsage } from './report/process-metrics.ts';
import { RequestMetrics } from './report/request-metrics.ts';
import { type Authorizer, configuredAuthorizer } from './security/authorization.ts';
import { AuthorizerMetrics } from './security/authorizer-metrics.ts';
import { type ListenerSecurity, Security, type SecurityParts } from './security/security.ts';
import { ServiceHost } from './service-host.ts';
import { Shares } from './shares/shares.ts';
import { openStorage, type Storage } from './storage/open-storage.ts';
import { ClientTelemetry } from './telemetry/client-telemetry.ts';

export interface BrokerOptions {
  /** The name under which others reach this machine, for listeners on all interfaces. */
  readonly hostName: string;
  /** Of the cluster that new directories are for; a new one unless told. */
  readonly clusterId?: string | undefined;
  /** What the machine knows of the process, for metrics. */
  readonly processUsage?: () => ProcessUsage;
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
  /** Without it, topics with a schema contract refuse all records. */
  readonly schemas?: SchemaSource | undefined;
}

/** What a node has before it is made. */
interface Opened {
  readonly storage: Storage;
  readonly security: Security;
  readonly authorizer: Authorizer | undefined;
  readonly auditFile: AuditFile | undefined;
  readonly secured: ReadonlyMap<string, ListenerSecurity>;
}

/** What a node knows of its cluster, and the logs that it keeps. */
export interface BrokerInsides {
  readonly metadata: Metadata;
  readonly replicas: ReplicaSet;
  readonly metrics: MetricRegistry;
  readonly report: Report;
}

export class Broker {
  readonly config: NodeConfig;
  readonly #world: World;
  readonly #options: BrokerOptions;
  readonly #storage: Storage;
  readonly #security: Security;
  readonly #authorizer: Authorizer | undefined;
  readonly #authorizerMetrics: AuthorizerMetrics | undefined;
  readonly #audit: Audit | undefined;
  readonly #turn: Turn;
  readonly #peers: Peers;
  readonly #metadata: Metadata;
  readonly #watch: BrokerWatch;
  readonly #elections: PeriodicElections;
  readonly #balancer: Balancer;
  readonly #membership: Membership;
  readonly #forwarding: Forwarding;
  readonly #replicas: ReplicaSet;
  readonly #groups: GroupCoordinator;
  readonly #shares: Shares;
  readonly #transactions: TransactionParts;
  readonly #listeners: Listeners;
  readonly #quotas: ClientQuotas;
  readonly #connectionRates: ConnectionRates;
  readonly #telemetry: ClientTelemetry;
  readonly #metrics: MetricRegistry;
  readonly #requests: RequestMetrics = new RequestMetrics();
  readonly #report: NodeReportServer;
  /** Clients are served. */
  #isReady = false;
  readonly #compactions: Compactions;
  #jobs: readonly Job[] = [];
  #stopped: Promise<void> | undefined;
  #failure: Error | undefined;
  /** Called when the node can no longer do its work, and should be stopped. */
  onFailure: ((error: Error) => void) | undefined;

  /** Throws `ConfigError` and `StorageError`, before anything is started. */
  static async open(
    world: World,
    settings: ReadonlyMap<string, string>,
    options: BrokerOptions,
  ): Promise<Broker> {
    const config = new NodeConfig(settings, world.report);
    const heard: World = { ...world, report: levelled(world.report, config.logLevels) };
    const security = new Security(heard, {
      config,
      readFile: options.readFile ?? ((path) => world.disk.readFile(path)),
      fetchText: options.fetchText ?? (() => Promise.reject(new Error('nothing can be fetched'))),
    });
    const secured = security.ofAll(config.static.endpoints);
    const authorizer = configuredAuthorizer(config.static);
    const auditFile = openAuditFile(heard.disk, config.static, auditedApis);
    const storage = await openStorage(heard, config.static, options);
    const opened = { storage, security, authorizer, auditFile, secured };
    return new Broker(heard, config, opened, options);
  }

  private constructor(world: World, config: NodeConfig, opened: Opened, options: BrokerOptions) {
    const { storage, security, authorizer } = opened;
    this.#world = world;
    this.#options = options;
    this.config = config;
    this.#metrics = configuredRegistry(config);
    this.#storage = storage;
    this.#security = security;
    this.#authorizer = authorizer;
    this.#authorizerMetrics = authorizer && new AuthorizerMetrics(world.clock, authorizer);
    this.#turn = new Turn(world.clock);
    this.#peers = new OpenedPeers(world, {
      config,
      state: () => this.#metadata.state,
      security: (listener) => security.outgoing.securityFor(listener),
    });
    this.#metadata = new Metadata(world, config, storage, this.#peers);
    this.#metadata.onFailure = (failure) => this.#failed(failure);
    const ofController = { config, peers: this.#peers, metadata: this.#metadata };
    this.#watch = new BrokerWatch(world, ofController);
    this.#elections = new PeriodicElections(world, ofController);
    this.#balancer = new Balancer(world, ofController);
    this.#membership = new Membership(world, { ...ofController, watch: this.#watch });
    this.#membership.onFailure = (failure) => this.#failed(failure);
    this.#forwarding = new Forwarding(world, {
      handlers,
      peers: this.#peers,
      where: this.#metadata,
      controllerVersions: () => this.#membership.controllerVersions,
    });
    const parts = { config, metadata: this.#metadata, peers: this.#peers, turn: this.#turn };
    this.#replicas = new ReplicaSet(world, storage.directories, parts);
    this.#replicas.diskFailures.onFailure = (failure) => this.#failed(failure);
    this.#replicas.diskFailures.onDirectoryFailed = (directoryId) =>
      this.#membership.directoryFailed(directoryId);
    this.#compactions = new Compactions(world, config, this.#replicas, options.compactInThread);
    const ofLogs = {
      config,
      metadata: this.#metadata,
      replicas: this.#replicas,
      endOfTurn: this.#turn,
    };
    this.#shares = new Shares(world, { ...ofLogs, peers: this.#peers });
    this.#groups = new GroupCoordinator(world, { ...ofLogs, shareState: this.#shares.state });
    this.#transactions = makeTransactions(world, {
      ...ofLogs,
      groups: this.#groups,
      peers: this.#peers,
      nextProducerId: () => this.#metadata.producerIds.next(),
    });
    this.#quotas = new ClientQuotas(world.clock, config);
    this.#connectionRates = new ConnectionRates(world.clock, config);
    this.#telemetry = new ClientTelemetry(world, config);
    this.#security.useState(() => this.#metadata.state);
    this.#audit = configuredAudit(world, opened.auditFile, {
      apis: auditedApis,
      config,
      metadata: this.#metadata,
      replicas: this.#replicas,
      security,
    });
    this.#listeners = this.#makeListeners(opened.secured);
    this.#measure();
    this.#report = this.#makeReport();
  }

  get clusterId(): string {
    return this.#storage.clusterId;
  }

  /** For who looks on without asking: what holds for all nodes can only be seen from inside. */
  get insides(): BrokerInsides {
    const { report } = this.#world;
    return { metadata: this.#metadata, replicas: this.#replicas, metrics: this.#metrics, report };
  }

  get nodeId(): number {
    return this.config.nodeId;
  }

  /** `host:port` of the listeners for clients, as they are advertised. */
  get bootstrapServers(): string {
    return this.#listeners.advertised.map(({ host, port }) => addressText(host, port)).join(',');
  }

  /** `host:port` where it listens for them, which may be another one than others see. */
  get listeningAddresses(): string {
    return this.#listeners.accepting.join(',');
  }

  /** Where metrics are shown, if they are: `http://host:port/metrics`. */
  get metricsUrl(): string | undefined {
    const { address } = this.#report;
    return address === undefined ? undefined : `http://${address.host}:${address.port}/metrics`;
  }

  /** For HTTP services in the process of a broker that has started. Throws `ConfigError`. */
  serviceHost(): ServiceHost {
    return new ServiceHost(this.#world, {
      settings: this.config.static,
      listeners: this.#listeners,
      security: this.#security,
      authorizer: this.#authorizer,
      audit: this.#audit,
    });
  }

  /** Rejects when the node is stopped meanwhile. */
  async start(): Promise<void> {
    await this.#report.start(this.config.get('metrics.http.listener'));
    await this.#startMetadata();
    this.#assertWanted();
    this.#authorizer?.listenTo(this.#metadata);
    this.#authorizerMetrics?.start();
    if (this.config.static.roles.includes('broker')) await this.#startBroker();
    this.#quotas.listenTo(this.#metadata);
    this.#connectionRates.listenTo(this.#metadata);
    this.#telemetry.listenTo(this.#metadata);
    this.#audit?.start();
    for (const listener of this.#listeners.all) listener.letIn();
    await this.#membership.serve();
    this.#assertWanted();
    // Whoever starts a node may listen for failures only once it has started.
    if (this.#failure !== undefined) throw this.#failure;
    this.#isReady = true;
    this.#startJobs();
    const left = this.#storage.leftProcesses.filter(({ hasRemains }) => !hasRemains);
    await forgetProcesses(this.#world, this.#metadata, left);
  }

  /** Nodes of the quorum need each other before anything is known: they come in at once. */
  async #startMetadata(): Promise<void> {
    await this.#metadata.start();
    this.#assertWanted();
    this.#watch.start();
    this.#elections.start();
    this.#balancer.start();
    await Promise.all(this.#listeners.all.map((listener) => listener.start()));
    this.#security.start(this.#listeners.all);
    if (this.#metadata.isAlone) return;
    for (const listener of this.#listeners.ofControllers) listener.letIn();
    await this.#metadata.caughtUp();
  }

  async #startBroker(): Promise<void> {
    this.#replicas.start();
    await this.#membership.join(endPointsOf(this.#listeners.advertised));
    this.#assertWanted();
    this.#groups.start();
    this.#shares.start();
    this.#transactions.transactions.start();
  }

  #assertWanted(): void {
    if (this.#stopped !== undefined) throw new Error('the node stops before it has started');
  }

  #startJobs(): void {
    const housekeeping = startHousekeeping(this.#world, this.config, this.#replicas);
    const tokens = removeExpiredTokens(this.#world, this.config, async (nowMs) => {
      if (!this.#metadata.isActiveController) return false;
      const { hasMore } = await this.#metadata.submit({ type: 'removeExpiredTokens', nowMs });
      return hasMore;
    });
    this.#jobs = [...housekeeping, this.#compactions, tokens];
    this.#compactions.start();
  }

  /** Ends in order. Calling it again waits for the same end. */
  stop(): Promise<void> {
    this.#stopped ??= this.#stop();
    return this.#stopped;
  }

  async #stop(): Promise<void> {
    this.#isReady = false;
    for (const job of this.#jobs) job.stop();
    this.#security.stop();
    this.#authorizerMetrics?.stop();
    const { ofBrokers, ofControllers } = this.#listeners;
    await Promise.all(ofBrokers.map((listener) => listener.stopAccepting()));
    const brokerEpoch = this.#metadata.brokerEpoch;
    await this.#audit?.closeTopic();
    await this.#membership.leave();
    this.#membership.stop();
    this.#watch.stop();
    this.#elections.stop();
    this.#balancer.stop();
    this.#forwarding.stop();
    this.#transactions.transactions.stop();
    this.#groups.stop();
    this.#shares.stop();
    for (const listener of ofBrokers) listener.closeConnections();
    await this.#audit?.stop();
    // The metadata first: the mark of a clean stop, which the directories leave, speaks for it too.
    await this.#metadata.stop();
    // Until here, others could say that they lead the quorum now.
    await Promise.all(ofControllers.map((listener) => listener.stopAccepting()));
    for (const listener of ofControllers) listener.closeConnections();
    this.#peers.stop();
    await this.#replicas.stop({ brokerEpoch });
    const { metadataDirectory, directories } = this.#storage;
    if (!directories.includes(metadataDirectory)) {
      await metadataDirectory.logs.close({ clean: true, brokerEpoch });
    }
    await this.#report.stop();
  }

  #makeListeners(secured: ReadonlyMap<string, ListenerSecurity>): Listeners {
    return new Listeners(this.#world, {
      broker: {
        world: this.#world,
        config: this.config,
        metadata: this.#metadata,
        watch: this.#watch,
        forwarding: this.#forwarding,
        replicas: this.#replicas,
        contracts: new Contracts(this.#world.report, this.#options.schemas),
        groups: this.#groups,
        shares: this.#shares,
        ...this.#transactions,
        authorizer: this.#authorizer,
        security: this.#security,
        audit: this.#audit,
        quotas: this.#quotas,
        telemetry: this.#telemetry,
        metrics: this.#metrics,
      },
      turn: this.#turn,
      requests: this.#requests,
      connectionRates: this.#connectionRates,
      secured,
      hostName: this.#options.hostName,
      lookUp: this.#options.lookUp ?? (() => Promise.reject(new Error('no names are known'))),
    });
  }

  get #status(): NodeStatus {
    const failure = this.#failure?.message;
    return { failure, notReady: this.#isReady ? undefined : 'not serving clients' };
  }

  #makeReport(): NodeReportServer {
    return new NodeReportServer(this.#world, {
      metrics: this.#metrics,
      requests: this.#requests,
      status: () => this.#status,
      profile: this.#options.profile,
    });
  }

  #measure(): void {
    const families = nodeMetrics({
      world: this.#world,
      config: this.config,
      metadata: this.#metadata,
      peers: this.#peers,
      balancer: this.#balancer,
      replicas: this.#replicas,
      groups: this.#groups,
      shares: this.#shares,
      quotas: this.#quotas,
      compactions: this.#compactions,
      requests: this.#requests,
      listeners: this.#listeners.all,
      processUsage: this.#options.processUsage,
    });
    this.#metrics.addAll(families);
    this.#metrics.addAll(this.#forwarding.metrics.families());
    this.#metrics.addAll(this.#security.counts.families());
    this.#metrics.addAll(this.#authorizerMetrics?.families() ?? []);
    if (this.#audit !== undefined) this.#metrics.addAll(auditMetrics(this.#audit));
    this.#metrics.addSource(() => this.#telemetry.families());
  }

  #failed(failure: Error): void {
    this.#failure ??= failure;
    this.onFailure?.(failure);
  }
}
