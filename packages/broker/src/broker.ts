/**
 * A node: the order in which its parts (`node-parts.ts`) start and stop.
 *
 * Start: 1. directories, locked and formatted · 2. the metadata log · 3. addresses, so that ports
 * are known · 4. the partitions · 5. registration · 6. groups · 7. the broker is unfenced ·
 * 8. connections are let in.
 * Stop: the other way round. What was acknowledged is durable when it ends.
 */
import type { Report, World } from '@odradek/world';
import type { NodeConfig } from './config/node-config.ts';
import { every, type Job } from './jobs/every.ts';
import { removeExpiredTokens } from './jobs/expired-tokens.ts';
import { startHousekeeping } from './jobs/housekeeping.ts';
import { recordInSyncTimes } from './jobs/in-sync-times.ts';
import { forgetResetWhenVerified, skipUsedProducerIds } from './jobs/metadata-reset.ts';
import { addressText, type Listeners } from './listeners.ts';
import type { Balancer } from './metadata/balance/balancer.ts';
import { forgetProcesses } from './metadata/left-brokers.ts';
import type { Metadata } from './metadata/metadata.ts';
import { endPointsOf } from './metadata/registration.ts';
import type { MetricRegistry } from './metrics/registry.ts';
import { metricsKeys, metricsLogin } from './metrics-security.ts';
import { type BrokerOptions, NodeParts } from './node-parts.ts';
import { AGING_MS } from './quotas/bounded-cache.ts';
import type { ReplicaSet } from './replicas/replica-set.ts';
import { NodeReportServer, type NodeStatus } from './report/node-report.ts';
import { ServiceHost } from './service-host.ts';
import { watchFounding, watchOnlyVoter } from './storage/founding-watch.ts';

/** What a node knows of its cluster, and the logs that it keeps. */
export interface BrokerInsides {
  readonly metadata: Metadata;
  readonly replicas: ReplicaSet;
  readonly balancer: Balancer;
  readonly listeners: Listeners;
  readonly metrics: MetricRegistry;
  readonly report: Report;
}

export class Broker {
  readonly config: NodeConfig;
  readonly #parts: NodeParts;
  readonly #report: NodeReportServer;
  /** Clients are served. */
  #isReady = false;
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
    return new Broker(await NodeParts.open(world, settings, options), options);
  }

  private constructor(parts: NodeParts, { profile }: BrokerOptions) {
    const { world, config, metadata, membership, replicas, metrics, requests } = parts;
    this.config = config;
    this.#parts = parts;
    metadata.onFailure = (failure) => {
      // No other controller could answer the broker's heartbeats.
      if (metadata.isAlone) membership.stop(failure);
      this.#failed(failure);
    };
    membership.onFailure = (failure) => this.#failed(failure);
    replicas.diskFailures.onFailure = (failure) => this.#failed(failure);
    const status = (): NodeStatus => this.#status;
    const admits = metricsLogin(config.static);
    this.#report = new NodeReportServer(world, { metrics, requests, status, profile, admits });
  }

  get clusterId(): string {
    return this.#parts.storage.clusterId;
  }

  /** For who looks on without asking: what holds for all nodes can only be seen from inside. */
  get insides(): BrokerInsides {
    const { world, metadata, replicas, balancer, listeners, metrics } = this.#parts;
    return { metadata, replicas, balancer, listeners, metrics, report: world.report };
  }

  get nodeId(): number {
    return this.config.nodeId;
  }

  /** `host:port` of the listeners for clients, as they are advertised. */
  get bootstrapServers(): string {
    return this.#parts.listeners.advertised
      .map(({ host, port }) => addressText(host, port))
      .join(',');
  }

  /** `host:port` where it listens for them, which may be another one than others see. */
  get listeningAddresses(): string {
    return this.#parts.listeners.accepting.join(',');
  }

  /** Where metrics are shown, if they are: `http://host:port/metrics`. */
  get metricsUrl(): string | undefined {
    return this.#report.url;
  }

  /** For HTTP services in the process of a broker that has started. Throws `ConfigError`. */
  serviceHost(): ServiceHost {
    const { world, listeners, security, authorizer, audit } = this.#parts;
    const parts = { config: this.config, listeners, security, authorizer, audit };
    return new ServiceHost(world, {
      ...parts,
      offsets: this.#parts,
      site: this.#parts.site,
      ownClient: () => this.#parts.ownClient,
    });
  }

  /** Rejects when the node is stopped meanwhile. */
  async start(): Promise<void> {
    const parts = this.#parts;
    const keys = metricsKeys(this.config.static, parts.security);
    await this.#report.start(this.config.get('metrics.http.listener'), keys?.tls);
    if (keys !== undefined) parts.security.onRenewal(keys.name, (tls) => this.#report.setTls(tls));
    await this.#startMetadata();
    this.#assertWanted();
    parts.site.start();
    parts.authorizer?.listenTo(parts.metadata);
    parts.authorizerMetrics?.start();
    if (this.config.static.roles.includes('broker')) await this.#startBroker();
    this.config.checkStoredClasses();
    this.config.warnIfMinInSyncIsStored();
    parts.quotas.listenTo(parts.metadata);
    parts.connectionRates.listenTo(parts.metadata);
    parts.telemetry.listenTo(parts.metadata);
    parts.audit?.start();
    for (const listener of parts.listeners.all) listener.letIn();
    // Whoever starts a node may listen for failures only once it has started.
    if (this.#failure !== undefined) throw this.#failure;
    this.#isReady = true;
    this.#startJobs();
    const left = parts.storage.leftProcesses.filter(({ hasRemains }) => !hasRemains);
    await forgetProcesses(parts.world, parts.metadata, left);
  }

  /** Nodes of the quorum need each other before anything is known: they come in at once. */
  async #startMetadata(): Promise<void> {
    const parts = this.#parts;
    await parts.metadata.start();
    this.#assertWanted();
    this.#watchFounding();
    parts.watch.start();
    parts.elections.start();
    parts.balancer.start();
    await Promise.all(parts.listeners.all.map((listener) => listener.start()));
    parts.security.start(parts.listeners.all);
    for (const listener of parts.listeners.ofControllers) listener.letIn();
    await parts.metadata.caughtUp();
  }

  #watchFounding(): void {
    const { world, storage, metadata } = this.#parts;
    const { advertisedControllerEndpoints, metadataDirectory } = this.config.static;
    // No older cluster knows a port that the system chooses.
    if (advertisedControllerEndpoints.every(({ port }) => port === 0)) return;
    const onFailure = (error: Error): void => this.#failed(error);
    if (storage.hasFounded) {
      watchFounding(world, metadata.quorum, metadataDirectory, onFailure);
    } else if (metadata.isAlone) {
      const own = { directory: metadataDirectory, clusterId: storage.clusterId };
      watchOnlyVoter(world, metadata.quorum, own, onFailure);
    }
  }

  async #startBroker(): Promise<void> {
    const parts = this.#parts;
    const wasMetadataReset = parts.metadata.quorum.stored.wasReset;
    parts.replicas.start({ wasMetadataReset });
    await parts.membership.join(endPointsOf(parts.listeners.advertised));
    this.#assertWanted();
    if (wasMetadataReset) {
      await skipUsedProducerIds(parts);
      this.#assertWanted();
      this.#jobs = [forgetResetWhenVerified(parts)];
    }
    parts.health.start();
    parts.groups.start();
    parts.shares.start();
    parts.transactions.transactions.start();
    await parts.membership.serve();
    this.#assertWanted();
  }

  #assertWanted(): void {
    if (this.#stopped !== undefined) throw new Error('the node stops before it has started');
  }

  #startJobs(): void {
    const parts = this.#parts;
    const housekeeping = startHousekeeping(parts.world, this.config, parts.replicas, parts.cleanup);
    const tokens = removeExpiredTokens(parts.world, this.config, async (nowMs) => {
      if (!parts.metadata.isActiveController) return false;
      const { hasMore } = await parts.metadata.submit({ type: 'removeExpiredTokens', nowMs });
      return hasMore;
    });
    const ageQuotas = (): void => {
      parts.quotas.age();
      parts.connectionRates.age();
    };
    this.#jobs = [
      ...this.#jobs,
      ...housekeeping,
      recordInSyncTimes(parts.world.clock, parts),
      parts.compactions,
      parts.backgroundCheck,
      parts.repairs,
      tokens,
      every(parts.world.clock, () => AGING_MS, ageQuotas),
    ];
    parts.compactions.start();
    parts.backgroundCheck.start();
    parts.repairs.start();
    parts.tier?.start();
    if (!this.config.static.roles.includes('broker')) return;
    parts.site.asking();
    parts.links.start();
    parts.delays.start();
  }

  /** For tests with a single node: moves its time of day forward. */
  advanceTime(ms: number): void {
    if (!(Number.isSafeInteger(ms) && ms >= 0))
      throw new RangeError(`advanceTime needs a whole number of milliseconds from 0 on, not ${ms}`);
    this.#parts.clock.advance(ms);
    this.#parts.delays.running?.wake();
  }

  /** Ends in order. Calling it again waits for the same end. */
  stop(): Promise<void> {
    this.#stopped ??= this.#stop();
    return this.#stopped;
  }

  async #stop(): Promise<void> {
    const parts = this.#parts;
    this.#isReady = false;
    for (const job of this.#jobs) job.stop();
    parts.health.stop();
    parts.tier?.stop();
    parts.links.stop();
    parts.delays.stop();
    parts.site.stop();
    parts.points.marker.stop();
    parts.security.stop();
    parts.authorizerMetrics?.stop();
    const { ofBrokers } = parts.listeners;
    await Promise.all(ofBrokers.map((listener) => listener.stopAccepting()));
    const brokerEpoch = parts.metadata.brokerEpoch;
    await parts.audit?.closeTopic();
    await parts.membership.leave();
    parts.membership.stop();
    parts.watch.stop();
    parts.elections.stop();
    parts.balancer.stop();
    parts.forwarding.stop();
    parts.transactions.transactions.stop();
    parts.groups.stop();
    parts.shares.stop();
    for (const listener of ofBrokers) listener.closeConnections();
    await parts.audit?.stop();
    // The metadata first: the mark of a clean stop, which the directories leave, speaks for it too.
    let clean = false;
    try {
      await parts.metadata.stop();
      clean = true;
    } finally {
      await this.#stopAfterMetadata({ clean, brokerEpoch });
    }
  }

  /** Also if the disk is full: open listeners and locks would keep the process alive and in the way. */
  async #stopAfterMetadata(how: { clean: boolean; brokerEpoch: number }): Promise<void> {
    const parts = this.#parts;
    const { ofControllers } = parts.listeners;
    // Until here, others could say that they lead the quorum now.
    await Promise.all(ofControllers.map((listener) => listener.stopAccepting()));
    for (const listener of ofControllers) listener.closeConnections();
    parts.peers.stop();
    const { metadataDirectory, directories } = parts.storage;
    try {
      await parts.replicas.stop(how);
    } finally {
      await this.#report.stop();
      if (!directories.includes(metadataDirectory)) await metadataDirectory.logs.close(how);
    }
  }

  get #status(): NodeStatus {
    const failure = this.#failure?.message;
    const notReady = this.#isReady ? this.#parts.health.notReady : 'not serving clients';
    return { failure, notReady };
  }

  #failed(failure: Error): void {
    this.#failure ??= failure;
    const isStarting = !this.#isReady && this.#stopped === undefined;
    if (isStarting) this.#parts.membership.stop(failure);
    this.onFailure?.(failure);
  }
}
