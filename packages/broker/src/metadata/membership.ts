/**
 * This node's broker as a member of the cluster: it joins, serves, and leaves.
 * Connects the heartbeats to the changes of metadata and settings that they must report.
 * Spec: KIP-631, KIP-841.
 */
import type { ServedVersions } from '@odradek/client/connection';
import type { Immutable } from '@odradek/machines';
import { type Broker, type EndPoint, metadataVersion, since } from '@odradek/machines/cluster';
import type { Symptom } from '@odradek/machines/health';
import type { World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { Peers } from '../peers/peers.ts';
import type { BrokerWatch } from './broker-watch.ts';
import { Heartbeats, type LogClaims } from './heartbeats.ts';
import type { Metadata } from './metadata.ts';
import type { SickBrokers } from './sick-brokers.ts';

interface MembershipParts {
  readonly config: NodeConfig;
  readonly metadata: Metadata;
  readonly peers: Peers;
  readonly watch: BrokerWatch;
  readonly claims?: LogClaims;
}

/** How long a stopping broker waits for other brokers to take over its partitions. */
const LEAVE_MS_MAX = 30_000;

export class Membership {
  readonly #parts: MembershipParts;
  readonly #heartbeats: Heartbeats;
  /** The epoch in which this broker registered again because its directories were missing. */
  #reregisteredEpoch = -1;
  /** Called once, if this broker cannot remain in the cluster. */
  onFailure: ((error: Error) => void) | undefined;

  constructor(world: World, parts: MembershipParts) {
    this.#parts = parts;
    const { config, metadata, peers, watch, claims } = parts;
    this.#heartbeats = new Heartbeats(world, {
      config,
      claims,
      clusterId: metadata.clusterId,
      node: metadata.node,
      peers,
      where: metadata,
      watch: config.static.roles.includes('controller') ? watch : undefined,
      isOnlyVoter: () => metadata.isAlone,
      metadataOffset: () => metadata.appliedOffset - 1,
      reportsCordoned: () => metadataVersion(metadata.state) >= since.cordonedLogDirs,
    });
    this.#heartbeats.onFailure = (error) => this.onFailure?.(error);
    this.#heartbeats.onRegistered = (brokerEpoch) => {
      metadata.brokerEpoch = brokerEpoch;
    };
    this.#heartbeats.onStale = () => {
      if (this.#isReplacedByPredecessor()) this.#heartbeats.registerAgain();
    };
    // A new controller waits for heartbeats before it elects other leaders. This also resumes those
    // of a node that was the only voter.
    metadata.onController(() => {
      if (metadata.controllerId >= 0) this.#heartbeats.sendNow();
    });
    if (claims !== undefined) claims.onLogEnds = () => this.#heartbeats.sendNow();
    config.onChange((changed) => {
      if (changed.has('cordoned.log.dirs')) this.#heartbeats.sendNow();
    });
    metadata.onChange(() => {
      const rival = this.#rival();
      if (rival !== undefined) world.clock.after(0, () => this.onFailure?.(replacedBy(rival)));
      if (this.#mustRegisterDirectories()) world.clock.after(0, () => this.#registerAgain());
    });
  }

  /** The API versions of the active controller, if that is another node. */
  get controllerVersions(): ServedVersions | undefined {
    return this.#heartbeats.controllerVersions;
  }

  /** When the controller last confirmed that this broker is unfenced. */
  get unfencedMs(): number | undefined {
    return this.#heartbeats.contact.lastMs;
  }

  /** False while topics may have other settings than this broker knows. */
  get hasCurrentMetadata(): boolean {
    const { isAlone, isActiveController } = this.#parts.metadata;
    return (isAlone && isActiveController) || this.#heartbeats.contact.isSteady;
  }

  get sickBrokers(): SickBrokers {
    return this.#heartbeats.sickBrokers;
  }

  /** The next heartbeats carry them; with `isUrgent`, one is sent at once. */
  reportSymptoms(symptoms: readonly Symptom[], { isUrgent }: { readonly isUrgent: boolean }): void {
    this.#heartbeats.symptoms = symptoms;
    // The only voter's broker sends no heartbeats by itself.
    if (isUrgent || this.#parts.metadata.isAlone) this.#heartbeats.sendNow();
  }

  /** Registers the broker with its endpoints. Resolves when the broker has read its registration. */
  async join(endPoints: readonly EndPoint[]): Promise<void> {
    await this.#heartbeats.register(endPoints);
    await this.#heartbeats.caughtUp;
  }

  /** Makes the broker available to clients. Resolves when the controller has unfenced it. */
  serve(): Promise<void> {
    return this.#heartbeats.serve();
  }

  /** Reports a failed directory, so that other brokers take over its partitions. */
  directoryFailed(directoryId: string): void {
    this.#heartbeats.directoryFailed(directoryId);
  }

  /** Controlled shutdown: gives up the leadership of all partitions. The logs are still open. */
  async leave(): Promise<void> {
    await this.#heartbeats.shutDown(LEAVE_MS_MAX);
  }

  /** `join` and `serve` reject, with `reason` if there is one. */
  stop(reason?: Error): void {
    this.#heartbeats.stop(reason);
  }

  /** The registration of a process that has died may arrive after that of the next one. */
  #isReplacedByPredecessor(): boolean {
    const { state, nodeId, brokerEpoch, node } = this.#parts.metadata;
    const registered = state.brokers.get(nodeId);
    if (registered === undefined || registered.epoch <= brokerEpoch) return false;
    return registered.fenced && registered.logDirs.some((id) => node.logDirs.includes(id));
  }

  /** Another process that serves with this broker's id. The metadata would make both the leader. */
  #rival(): Immutable<Broker> | undefined {
    const { state, nodeId, brokerEpoch } = this.#parts.metadata;
    const registered = state.brokers.get(nodeId);
    if (registered === undefined || brokerEpoch < 0 || registered.epoch <= brokerEpoch)
      return undefined;
    const isOwn = registered.incarnationId === this.#heartbeats.incarnationId;
    return registered.fenced || isOwn ? undefined : registered;
  }

  /** Old metadata versions have no directories: they are registered after the upgrade (KIP-858). */
  #mustRegisterDirectories(): boolean {
    const { state, nodeId, brokerEpoch } = this.#parts.metadata;
    const registered = state.brokers.get(nodeId);
    if (registered === undefined || registered.logDirs.length > 0) return false;
    if (registered.epoch !== brokerEpoch || brokerEpoch === this.#reregisteredEpoch) return false;
    return metadataVersion(state) >= since.directoryAssignment;
  }

  #registerAgain(): void {
    const { metadata } = this.#parts;
    if (!this.#mustRegisterDirectories()) return;
    this.#reregisteredEpoch = metadata.brokerEpoch;
    this.#heartbeats.registerAgain();
  }
}

function replacedBy({ id, endPoints }: Immutable<Broker>): Error {
  const addresses = endPoints.map(({ host, port }) => `${host}:${port}`).join();
  return new Error(
    `another process serves as broker ${id}, at ${addresses}. Each node needs a node.id of its own. ` +
      "If that process runs on a copy of this node's directory, it lacks the records written here " +
      'since: stop it, and start this node again.',
  );
}
