/**
 * Handles the registrations and heartbeats of brokers on the active controller. It fences brokers that
 * are gone, and lets brokers stop after a controlled shutdown.
 *
 * When a broker's heartbeat connection closes, the controller probes the broker once. If the connection
 * is refused, the process has died, and the broker is fenced at once; otherwise its session continues
 * until it expires. The effects of fencing on partitions are in the cluster machine.
 * Spec: KIP-631, KIP-841, KIP-858 (lost directories), KIP-1066 (cordoned ones).
 */
import type { Immutable } from '@odradek/machines';
import type {
  Broker,
  ClusterCommandOf,
  ClusterCommandType,
  ClusterReplyOf,
  ClusterState,
  EndPoint,
  RegisterBroker,
  RegisterBrokerReply,
} from '@odradek/machines/cluster';
import { errorCode } from '@odradek/wire/errors';
import type { Timer, World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { Peers } from '../peers/peers.ts';
import { type BrokerControlState, BrokerSessions, type Heartbeat } from './broker-sessions.ts';
import { CommitSlots } from './commit-slots.ts';
import { HealthWatch, type SentSymptom } from './health-watch.ts';
import { LeaderRecovery, type ReportedLogEnd } from './leader-recovery.ts';
import { LiveSuccessors } from './live-successors.ts';
import { nullIfEmpty, type SickBroker } from './sick-brokers.ts';

/** The connection on which a broker sends heartbeats. */
export interface HeartbeatConnection {
  readonly closed: boolean;
  whenGone?: (() => void) | undefined;
}

export interface BrokerHeartbeat extends Heartbeat {
  readonly offlineLogDirs: readonly string[];
  /** `null` means no change. */
  readonly cordonedLogDirs: readonly string[] | null;
  /** Missing or `null` from Apache Kafka and older releases. */
  readonly logEnds?: readonly ReportedLogEnd[] | null;
  readonly symptoms?: readonly SentSymptom[] | null;
  readonly sickBrokers?: readonly SickBroker[] | null;
}

export interface HeartbeatReply {
  readonly errorCode: number;
  readonly isCaughtUp: boolean;
  readonly isFenced: boolean;
  readonly shouldShutDown: boolean;
  readonly sickBrokers?: readonly SickBroker[] | null;
}

type Registration = Omit<RegisterBroker, 'nextOffset' | 'previousSessionValid'>;

/** The cluster's metadata as the services of the controller use it. */
export interface ControlledCluster {
  readonly nodeId: number;
  /** −1 until the broker of this process is registered. */
  readonly brokerEpoch: number;
  readonly state: Immutable<ClusterState>;
  /** Includes changes of this controller that are not committed yet. */
  readonly decidedState: Immutable<ClusterState>;
  /** The offset of the next entry. */
  readonly endOffset: number;
  readonly isActiveController: boolean;
  readonly isAvoided?: (brokerId: number) => boolean;
  onController(listener: () => void): () => void;
  /** Lets another voter become the active controller, if there is one. */
  resign?(): void;
  /** Rejects if this node is no longer the active controller. */
  submit<Type extends ClusterCommandType>(
    command: ClusterCommandOf<Type>,
  ): Promise<ClusterReplyOf<Type>>;
}

interface BrokerWatchParts {
  readonly config: NodeConfig;
  readonly metadata: ControlledCluster;
  readonly peers: Pick<Peers, 'probe'>;
}

const NAMES_MAX = 10;
const PROBE_MS_MAX = 1000;
/** An extra delay before fencing, since a heartbeat may have arrived but not been read. */
const GRACE_MS = 50;
/** Of each kind of large change. */
const COMMIT_SLOTS = 4;
/** Partitions. */
const SMALL_CHANGE_MAX = 100;
const CHECK_MS_MAX = 1000;
/** If a timer is later than this, the whole process was suspended. */
const TIMER_DELAY_MS_MAX = 100;

const notController: HeartbeatReply = {
  errorCode: errorCode.NOT_CONTROLLER,
  isCaughtUp: false,
  isFenced: true,
  shouldShutDown: false,
};

export class BrokerWatch {
  readonly recovery: LeaderRecovery;
  readonly #world: World;
  readonly #parts: BrokerWatchParts;
  readonly #sessions: BrokerSessions;
  readonly #connections = new Map<number, HeartbeatConnection>();
  #stopListening: () => void = () => undefined;
  readonly #successors: LiveSuccessors;
  #timer: Timer | undefined;
  #isActive = false;
  #health: HealthWatch | undefined;
  readonly #fencings = new CommitSlots(COMMIT_SLOTS);
  /** Registrations, and the steps that heartbeats ask for. Like a fencing, each visits all partitions. */
  readonly #brokerChanges = new CommitSlots(COMMIT_SLOTS);
  readonly #isrChanges = new CommitSlots(COMMIT_SLOTS);
  /** When this node became the active controller. */
  #activeSinceMs = 0;

  constructor(world: World, parts: BrokerWatchParts) {
    this.#world = world;
    this.#parts = parts;
    const { config, metadata } = parts;
    this.#sessions = new BrokerSessions(metadata.nodeId, {
      ms: config.get('broker.session.timeout.ms'),
      isSet: config.static.isSet('broker.session.timeout.ms'),
    });
    this.recovery = new LeaderRecovery(world, parts);
    this.#successors = new LiveSuccessors(world.clock, metadata, this.#sessions);
  }

  /** Call it once the metadata is loaded. */
  start(): void {
    this.#stopListening = this.#parts.metadata.onController(() => this.#controllerChanged());
    this.#controllerChanged();
  }

  stop(): void {
    this.#stopListening();
    this.#deactivate();
  }

  /** Whether the broker is sick, and the cluster works around it. */
  isAvoided(brokerId: number): boolean {
    return this.#health?.isAvoided(brokerId) === true;
  }

  async register(registration: Registration): Promise<RegisterBrokerReply> {
    const { metadata } = this.#parts;
    if (!this.#isActive) return registrationRefused;
    const { brokerId, previousBrokerEpoch } = registration;
    if (metadata.state.brokers.get(brokerId)?.epoch === previousBrokerEpoch) {
      await this.#successors.wait(brokerId, () => this.#isActive);
      // The process may have died meanwhile, and must not replace its successor. A live one retries.
      const isOutdated = metadata.decidedState.brokers.get(brokerId)?.epoch !== previousBrokerEpoch;
      if (!this.#isActive || isOutdated) return registrationRefused;
    }
    return this.#brokerChanges.run(() => this.#register(registration));
  }

  async #register(registration: Registration): Promise<RegisterBrokerReply> {
    const { metadata } = this.#parts;
    if (!this.#isActive) return registrationRefused;
    const { brokerId, previousBrokerEpoch } = registration;
    const nowMs = this.#world.clock.monotonicMs();
    const existing = metadata.state.brokers.get(brokerId);
    // After a controlled shutdown the next process may register before the session ends. Directories and
    // ports are exclusive, so a process with the same ones replaces one that has died and may have lost
    // records: it should register without delay. A copy of a directory has the same id.
    const previousSessionValid =
      existing !== undefined &&
      !existing.inControlledShutdown &&
      !hasSamePlace(existing, registration) &&
      this.#sessions.isProtected(brokerId, existing.epoch, nowMs);
    const reply = await this.#submitted({
      type: 'registerBroker',
      ...registration,
      nextOffset: metadata.endOffset,
      previousSessionValid,
    });
    if (reply === undefined) return registrationRefused;
    if (reply.errorCode === errorCode.NONE && this.#isActive) {
      this.#sessions.registered(brokerId, reply.brokerEpoch, this.#world.clock.monotonicMs());
      this.#watch();
      const isNewProcess = existing !== undefined && existing.epoch !== reply.brokerEpoch;
      if (isNewProcess && previousBrokerEpoch >= 0 && previousBrokerEpoch < existing.epoch)
        this.#warnOfOlderCopy(brokerId);
    }
    return reply;
  }

  #warnOfOlderCopy(broker: number): void {
    const topics = [...this.#parts.metadata.state.topics.values()]
      .filter(({ partitions }) =>
        partitions.some(({ replicas }) => replicas.join() === `${broker}`),
      )
      .map(({ name }) => name);
    this.#world.report.warn(
      'a broker is back with an older copy of its disk than it last ran on; records that only the ' +
        'other copy has are missing',
      {
        broker,
        topicsWithoutOtherReplicas: topics.slice(0, NAMES_MAX).join(),
        count: topics.length,
      },
    );
  }

  /** Rejects if this node is no longer the active controller. */
  async reassign(
    command: ClusterCommandOf<'alterReassignments'>,
  ): Promise<ClusterReplyOf<'alterReassignments'>> {
    await this.#successors.waitForKept(command.partitions, () => this.#isActive);
    return this.#parts.metadata.submit(command);
  }

  /** Rejects if this node is no longer the active controller. */
  alterPartitions(
    command: ClusterCommandOf<'alterPartitions'>,
  ): Promise<ClusterReplyOf<'alterPartitions'>> {
    const submit = () => this.#parts.metadata.submit(command);
    return command.partitions.length > SMALL_CHANGE_MAX ? this.#isrChanges.run(submit) : submit();
  }

  /** `connection` is undefined for the controller's own broker. */
  async heartbeat(
    heartbeat: BrokerHeartbeat,
    connection: HeartbeatConnection | undefined,
  ): Promise<HeartbeatReply> {
    if (!this.#isActive) return notController;
    const { brokerId, brokerEpoch } = heartbeat;
    const broker = this.#parts.metadata.state.brokers.get(brokerId);
    if (broker?.epoch !== brokerEpoch) {
      return { ...notController, errorCode: errorCode.STALE_BROKER_EPOCH };
    }
    this.#sessions.heartbeat(brokerId, brokerEpoch, this.#world.clock.monotonicMs());
    if (connection !== undefined) this.#watchConnection(connection, broker);
    // This node may resign before it answers, and no list would mean that all are cured.
    const health = this.#health;
    health?.heard(heartbeat);
    const next = this.#nextState(heartbeat, broker);
    const changes = [this.#step(next, broker), this.#directories(heartbeat, broker)];
    this.recovery.reported(heartbeat);
    if (next === 'stopped') this.recovery.check();
    this.#sessions.update(brokerId, heartbeat.currentMetadataOffset, next);
    if (next === 'shutting down') {
      this.#sessions.leadersMoved(brokerId, this.#parts.metadata.endOffset - 1);
    }
    this.#watch();
    const outcomes = await Promise.all(changes);
    if (outcomes.includes(undefined)) return notController;
    return {
      errorCode: outcomes.find((code) => code !== errorCode.NONE) ?? errorCode.NONE,
      isCaughtUp: heartbeat.currentMetadataOffset >= brokerEpoch,
      isFenced: next === 'fenced' || next === 'stopped',
      shouldShutDown: next === 'stopped',
      sickBrokers: nullIfEmpty(health?.verdicts ?? []),
    };
  }

  #nextState(heartbeat: BrokerHeartbeat, broker: Immutable<Broker>): BrokerControlState {
    if (this.#successors.areMissing(heartbeat, broker)) return 'unfenced';
    const next = this.#sessions.nextState(heartbeat, broker, () => this.#leads(broker.id));
    if (next === 'unfenced' && broker.fenced && this.#health?.staysFenced(broker.id))
      return 'fenced';
    if (!this.#brokerChanges.isFull || stepTo(next, broker) === undefined) return next;
    // A later heartbeat takes the step, so that this one is answered in time.
    if (broker.fenced) return 'fenced';
    return broker.inControlledShutdown ? 'shutting down' : 'unfenced';
  }

  /**
   * Returns the error code of the change, or undefined if this node is no longer the active controller.
   */
  async #step(next: BrokerControlState, broker: Immutable<Broker>): Promise<number | undefined> {
    const type = stepTo(next, broker);
    if (type === undefined) return errorCode.NONE;
    const step = { brokerId: broker.id, brokerEpoch: broker.epoch };
    return (await this.#brokerChanges.run(() => this.#submitted({ type, ...step })))?.errorCode;
  }

  async #directories(
    { brokerId, brokerEpoch, offlineLogDirs, cordonedLogDirs }: BrokerHeartbeat,
    broker: Immutable<Broker>,
  ): Promise<number | undefined> {
    const lost = offlineLogDirs.filter((directory) => broker.logDirs.includes(directory));
    const known = broker.cordonedLogDirs;
    const isSame =
      cordonedLogDirs === null || (known !== null && isSameSet(cordonedLogDirs, known));
    if (lost.length === 0 && isSame) return errorCode.NONE;
    const reply = await this.#submitted({
      type: 'changeLogDirectories',
      brokerId,
      brokerEpoch,
      offline: lost,
      cordoned: cordonedLogDirs,
    });
    return reply?.errorCode;
  }

  /** Returns undefined if this node is no longer the active controller. */
  async #submitted<Type extends ClusterCommandType>(
    command: ClusterCommandOf<Type>,
  ): Promise<ClusterReplyOf<Type> | undefined> {
    try {
      return await this.#parts.metadata.submit(command);
    } catch {
      return undefined;
    }
  }

  #leads(brokerId: number): boolean {
    for (const { partitions } of this.#parts.metadata.state.topics.values()) {
      for (const { leader } of partitions) if (leader === brokerId) return true;
    }
    return false;
  }

  #controllerChanged(): void {
    const { isActiveController } = this.#parts.metadata;
    if (isActiveController === this.#isActive) return;
    if (isActiveController) this.#activate();
    else this.#deactivate();
  }

  /**
   * Begins a new session for each broker, and probes those whose processes may have died with the
   * previous controller.
   */
  #activate(): void {
    this.#isActive = true;
    this.#activeSinceMs = this.#world.clock.monotonicMs();
    const { metadata } = this.#parts;
    this.#health = new HealthWatch(this.#world, metadata, (id) => this.#sessions.missedByPeers(id));
    const brokers = [...metadata.state.brokers.values()];
    this.#sessions.start(brokers, this.#activeSinceMs);
    this.recovery.check();
    for (const broker of brokers) {
      if (!broker.fenced && broker.id !== metadata.nodeId) void this.#probe(broker);
    }
    this.#watch();
  }

  #deactivate(): void {
    this.#isActive = false;
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#health?.stop();
    this.#health = undefined;
    this.#sessions.stop();
    this.#connections.clear();
    this.recovery.reset();
  }

  #watchConnection(connection: HeartbeatConnection, broker: Immutable<Broker>): void {
    const { id, epoch } = broker;
    if (this.#connections.get(id) === connection) return;
    this.#connections.set(id, connection);
    connection.whenGone = () => {
      if (this.#connections.get(id) !== connection) return;
      this.#connections.delete(id);
      this.#sessions.disconnected(id, epoch);
      void this.#probe(broker);
    };
  }

  /** Checks whether a broker without a heartbeat connection is alive. */
  async #probe(broker: Pick<Broker, 'id' | 'epoch'>): Promise<void> {
    const { id, epoch } = broker;
    const outcome = await this.#parts.peers.probe(id, PROBE_MS_MAX);
    if (!this.#isActive || this.#sessions.isConnected(id, epoch)) return;
    if (outcome === 'answers') return;
    if (outcome === 'silent') {
      this.#sessions.probeTimedOut(id, epoch);
      this.#watch();
      return;
    }
    this.#fenceDead(broker);
  }

  /**
   * Fences a broker whose process has died. After a change of controllers this waits until each of its
   * partitions has another live in-sync replica, or until its session expires: the broker may have been
   * shut down cleanly, with all records, while there was no controller, and the others may have returned
   * without theirs.
   */
  #fenceDead(broker: Pick<Broker, 'id' | 'epoch'>): void {
    const { id, epoch } = broker;
    const known = this.#parts.metadata.state.brokers.get(id);
    if (!this.#isActive || known?.epoch !== epoch || known.fenced) return;
    if (this.#sessions.isConnected(id, epoch)) return;
    if (!this.#fencings.isFull && this.#successors.exist(id, this.#activeSinceMs))
      void this.#fence(id, epoch, 'its process is gone');
    else this.#world.clock.after(GRACE_MS, () => this.#fenceDead(broker));
  }

  async #fence(brokerId: number, brokerEpoch: number, reason: string): Promise<void> {
    const broker = this.#parts.metadata.state.brokers.get(brokerId);
    // Also that of an unregistered broker, for which every controlled shutdown would wait.
    this.#sessions.fenced(brokerId, brokerEpoch);
    if (broker?.epoch !== brokerEpoch || broker.fenced) return;
    this.recovery.check();
    const command = { type: 'fenceBroker', brokerId, brokerEpoch } as const;
    const reply = await this.#fencings.run(() => this.#submitted(command));
    // A controller that is cut off misses all heartbeats, but cannot commit anything.
    if (reply !== undefined) this.#world.report.warn('broker fenced', { broker: brokerId, reason });
  }

  /** One timer, for the session that expires first. */
  #watch(): void {
    if (this.#timer !== undefined || !this.#isActive) return;
    const nowMs = this.#world.clock.monotonicMs();
    const endMs = this.#sessions.nextEndMs();
    if (endMs === Number.POSITIVE_INFINITY) return;
    const dueMs = Math.min(Math.max(endMs, nowMs) + GRACE_MS, nowMs + CHECK_MS_MAX);
    this.#timer = this.#world.clock.after(dueMs - nowMs, () => this.#check(dueMs));
  }

  #check(dueMs: number): void {
    this.#timer = undefined;
    const nowMs = this.#world.clock.monotonicMs();
    if (nowMs - dueMs > TIMER_DELAY_MS_MAX) this.#sessions.extendAll(nowMs - dueMs);
    for (const { brokerId, brokerEpoch } of this.#sessions.expired(nowMs)) {
      if (this.#fencings.isFull) break;
      void this.#fence(brokerId, brokerEpoch, this.#sessions.expiryReason(brokerId));
      this.#health?.expired(brokerId);
    }
    this.#watch();
  }
}

const registrationRefused: RegisterBrokerReply = {
  errorCode: errorCode.NOT_CONTROLLER,
  errorMessage: null,
  brokerEpoch: -1,
};

type Step = 'fenceBroker' | 'unfenceBroker' | 'shutDownBroker';

function stepTo(
  next: BrokerControlState,
  { fenced, inControlledShutdown }: Immutable<Broker>,
): Step | undefined {
  switch (next) {
    case 'unfenced':
      return fenced ? 'unfenceBroker' : undefined;
    case 'shutting down':
      return inControlledShutdown ? undefined : 'shutDownBroker';
    case 'fenced':
    case 'stopped':
      return fenced ? undefined : 'fenceBroker';
  }
}

function hasSamePlace(existing: Immutable<Broker>, { logDirs, endPoints }: Registration): boolean {
  const addresses = (all: readonly EndPoint[]): string[] =>
    all.map(({ host, port }) => `${host}:${port}`);
  return (
    logDirs.length > 0 &&
    isSameSet(logDirs, existing.logDirs) &&
    isSameSet(addresses(endPoints), addresses(existing.endPoints))
  );
}

function isSameSet(one: readonly string[], other: readonly string[]): boolean {
  return one.length === other.length && one.every((each) => other.includes(each));
}
