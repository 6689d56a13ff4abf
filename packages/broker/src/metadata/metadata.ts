/**
 * The cluster's metadata on this node: the current state, the commands to change it, and notifications
 * of changes.
 *
 * The active controller decides; other nodes send it their commands. With several voters in the quorum,
 * the state contains committed changes only. With a single voter, changes are visible as soon as they
 * are appended, before the log is synced: only a power failure can undo them, and it ends this process
 * as well. In both cases `submit` answers when the change is committed.
 * Spec: KIP-500, KIP-631.
 */
import type { Immutable } from '@odradek/machines';
import {
  type ClusterCommand,
  type ClusterCommandOf,
  type ClusterCommandType,
  ClusterMachine,
  type ClusterReply,
  type ClusterReplyOf,
  type ClusterState,
  metadataVersion,
} from '@odradek/machines/cluster';
import { errorCode } from '@odradek/wire/errors';
import type { Address, World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import { MachineLogFailure } from '../hosting/machine-log.ts';
import type { Peers } from '../peers/peers.ts';
import { clusterRules, featuresOf } from './cluster-rules.ts';
import { Controller } from './controller.ts';
import { ControllerMembership } from './controller-membership.ts';
import { ElectionCounts } from './election-counts.ts';
import { Image, type MetadataListener } from './image.ts';
import { METADATA_LOG_NAME } from './metadata-log.ts';
import { type MetadataStorage, NoQuorum } from './metadata-storage.ts';
import { allocateProducerIds, ProducerIds } from './producer-id-block.ts';
import { Quorum } from './quorum/quorum.ts';
import type { ReadEntries } from './quorum/stored-metadata.ts';
import type { Term } from './quorum/term.ts';
import { raftOptions } from './raft-options.ts';
import type { NodeIdentity } from './registration.ts';
import { RemoteController } from './remote-controller.ts';
import { SnapshotWriter } from './snapshot-writer.ts';

/** How long a stopping controller waits for another one to take over. */
const LEAVE_MS_MAX = 500;

export class Metadata {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly #world: World;
  readonly #config: NodeConfig;
  readonly #storage: MetadataStorage;
  readonly #node: NodeIdentity;
  readonly #image: Image;
  readonly #controller: Controller;
  readonly #quorum: Quorum;
  readonly #remote: RemoteController;
  readonly producerIds: ProducerIds;
  /** Only if this node is a controller. */
  readonly #membership: ControllerMembership | undefined;
  readonly #controllerListeners = new Set<() => void>();
  readonly #caughtUp = Promise.withResolvers<void>();
  /** Entries below this offset are in the image. */
  #appliedOffset = 0;
  #snapshots: SnapshotWriter | undefined;
  /** Leader elections while this node was the active controller. */
  readonly elections: ElectionCounts;
  /** −1 before the node is registered as a broker. */
  brokerEpoch = -1;
  /** Names the brokers that new partitions should avoid. */
  lacksRoom: (brokerId: number) => boolean = () => false;
  /** Names the sick brokers, which should not lead. */
  isAvoided: (brokerId: number) => boolean = () => false;
  #failure: MachineLogFailure | undefined;
  /** Called once, when the metadata can no longer be changed and the node must stop. */
  onFailure: ((failure: MachineLogFailure) => void) | undefined;

  constructor(world: World, config: NodeConfig, storage: MetadataStorage, peers: Peers) {
    this.#world = world;
    this.#config = config;
    this.#storage = storage;
    this.clusterId = storage.clusterId;
    this.nodeId = config.nodeId;
    this.#node = {
      nodeId: config.nodeId,
      rack: config.static.get('broker.rack'),
      logDirs: storage.directories.map(({ id }) => id),
      get cordonedLogDirs() {
        const paths = config.get('cordoned.log.dirs');
        const isCordoned = (path: string): boolean => paths.includes('*') || paths.includes(path);
        return storage.directories.filter(({ logs }) => isCordoned(logs.path)).map(({ id }) => id);
      },
      previousBrokerEpoch: storage.previousBrokerEpoch,
      features: featuresOf(config),
    };
    this.#image = new Image(config);
    this.elections = new ElectionCounts(world.report);
    this.#controller = new Controller({
      clock: world.clock,
      machine: new ClusterMachine(
        clusterRules(config, world.random, {
          lacksRoom: (id) => this.lacksRoom(id),
          isAvoided: (id) => this.isAvoided(id),
          ignoresCase: () =>
            [storage.metadataDirectory, ...storage.directories].some(
              ({ logs }) => logs.ignoresCase,
            ),
        }),
      ),
      image: this.#image,
      elections: this.elections,
      changed: () => this.#controllerChanged(),
    });
    this.#quorum = this.#openQuorum(peers);
    this.#remote = new RemoteController(world, {
      peers,
      where: this,
      state: () => this.state,
      onChange: (listener) => this.onChange(listener),
      timeoutMs: () => config.get('request.timeout.ms'),
    });
    this.producerIds = new ProducerIds(() => allocateProducerIds(this));
    const { roles, advertisedControllerEndpoints: endPoints } = config.static;
    if (roles.includes('controller')) {
      const membership = new ControllerMembership(world, { metadata: this, endPoints });
      this.#image.onChange(() => membership.checkSoon());
      this.#membership = membership;
    }
  }

  get state(): Immutable<ClusterState> {
    return this.#image.state;
  }

  /** `state`, including uncommitted changes if this node is the active controller. */
  get decidedState(): Immutable<ClusterState> {
    return this.#controller.state ?? this.state;
  }

  /** The offset of the next entry. */
  get endOffset(): number {
    return this.#quorum.stored.log.endOffset;
  }

  /** The offset that `state` corresponds to; undefined while it contains uncommitted changes. */
  get stateOffset(): number | undefined {
    const { committedOffset } = this.#quorum;
    if (this.#controller.sharesImage && committedOffset !== this.endOffset) return undefined;
    return this.#appliedOffset;
  }

  /** Entries below this offset are in `state`. */
  get appliedOffset(): number {
    return this.#appliedOffset;
  }

  /** Whether this node is the only voter of the quorum. */
  get isAlone(): boolean {
    return this.#quorum.isAlone;
  }

  /** The node's data for its registration. */
  get node(): NodeIdentity {
    return this.#node;
  }

  /** The id of the active controller; −1 if it is unknown. */
  get controllerId(): number {
    return this.#quorum.leader.id;
  }

  /** The address of the active controller's listener; undefined if it is unknown. */
  get controllerAddress(): Address | undefined {
    return this.#quorum.leader.address;
  }

  /** Whether this node is the active controller. */
  get isActiveController(): boolean {
    return this.#controller.isActive;
  }

  /**
   * Calls `listener` when the active controller changes. Returns a function that removes the listener.
   */
  onController(listener: () => void): () => void {
    this.#controllerListeners.add(listener);
    return () => this.#controllerListeners.delete(listener);
  }

  /** Lets another voter become the active controller, if there is one. */
  resign(): void {
    if (!this.isAlone) this.#quorum.resign(this.#quorum.epoch);
  }

  /** Handles the requests between the nodes of the quorum. */
  get quorum(): Quorum {
    return this.#quorum;
  }

  /** Loads the metadata without appending anything, for tools. */
  async load(): Promise<void> {
    await this.#loadSnapshot();
    this.#read(this.#quorum.stored.log.endOffset);
  }

  /**
   * Loads the metadata and joins the quorum. A single voter is the leader on return; what it appends
   * here is synced together with its registration as a broker.
   */
  async start(): Promise<void> {
    await this.#loadSnapshot();
    this.#startSnapshots();
    // Directories of Apache Kafka and older releases have no mark, but a registration was committed.
    const { committed, log } = this.#quorum.stored;
    const { previousBrokerEpoch } = this.#storage;
    const isInLog = committed.offset === 0 && previousBrokerEpoch < log.endOffset;
    if (isInLog) committed.raiseTo(previousBrokerEpoch + 1);
    await this.#quorum.start();
    if (this.#knowsOthers) return;
    const { voters, isAlone } = this.#quorum;
    const own = voters.withId(this.nodeId);
    const hasOtherDirectory = own !== undefined && voters.size === 1 && !isAlone;
    if (voters.size === 0 || hasOtherDirectory) throw new NoQuorum(this.nodeId, own?.directoryId);
  }

  /** Resolves when `state` contains everything that was committed when this node started. */
  async caughtUp(): Promise<void> {
    if (!this.#quorum.isAlone) await this.#caughtUp.promise;
    if (this.#failure !== undefined) throw this.#failure;
  }

  async stop(): Promise<void> {
    this.#snapshots?.stop();
    this.#membership?.stop();
    await this.#quorum.leave(LEAVE_MS_MAX);
    this.#controller.stop(new MachineLogFailure('the node stops'));
    this.#remote.stop();
    await this.#quorum.close({ clean: true });
  }

  /** Changes the cluster, through the active controller. Answers when the change is committed. */
  submit<Type extends ClusterCommandType>(
    command: ClusterCommandOf<Type>,
  ): Promise<ClusterReplyOf<Type>>;
  submit(command: ClusterCommand): Promise<ClusterReply> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    if (this.#controller.isActive) {
      this.#separateIfNotAlone();
      if (command.type !== 'allocateProducerIds') return this.#controller.submit(command);
      const isTimed = this.#config.get('producer.id.from.clock');
      const lowestId = isTimed ? Math.floor(this.#world.clock.nowMs()) : 0;
      return this.#controller.submit({ ...command, lowestId });
    }
    if (RemoteController.supports(command)) return this.#remote.submit(command);
    const message = `another node decides on ${command.type}`;
    const failure = new MachineLogFailure(message, { errorCode: errorCode.NOT_CONTROLLER });
    return Promise.reject(failure);
  }

  /** Calls `listener` after each change. Returns a function that removes the listener. */
  onChange(listener: MetadataListener): () => void {
    return this.#image.onChange(listener);
  }

  /** Resolves when a change committed by another node is visible here, or after a timeout. */
  whenSeen(isSeen: (state: Immutable<ClusterState>) => boolean): Promise<void> {
    return this.#remote.whenSeen(isSeen);
  }

  #openQuorum(peers: Peers): Quorum {
    const { id, logs } = this.#storage.metadataDirectory;
    const config = this.#config.static;
    const { clusterId } = this;
    const options = {
      directory: `${logs.path}/${METADATA_LOG_NAME}`,
      segmentBytes:
        config.get('internal.metadata.log.segment.bytes') ??
        config.get('metadata.log.segment.bytes'),
      segmentMs: config.get('metadata.log.segment.ms'),
      fileDeleteDelayMs: config.get('internal.metadata.delete.delay.millis'),
      cleanShutdown: logs.wasLeftClean,
      raft: raftOptions(config, { clusterId, directoryId: id }, this.#world.random),
      metadataVersion: () => metadataVersion(this.decidedState),
    };
    const listener = {
      leading: (term: Term) => this.#leads(term),
      committed: (offset: number) => this.#committed(offset),
      snapshotLoaded: (offset: number, read: ReadEntries) => {
        this.#image.replace(read);
        this.#appliedOffset = offset;
        this.#image.announce();
      },
      leaderChanged: () => this.#controllerChanged(),
      failed: (failure: MachineLogFailure) => this.#failed(failure),
    };
    return new Quorum(this.#world, options, { peers, listener });
  }

  #failed(failure: MachineLogFailure): void {
    this.#failure ??= failure;
    this.#caughtUp.resolve();
    this.onFailure?.(failure);
  }

  async #loadSnapshot(): Promise<void> {
    this.#appliedOffset = await this.#quorum.stored.load((entry) => this.#image.load(entry));
    this.#image.configure();
  }

  /** Applies the log's entries to the image, without notifying listeners. */
  #read(to: number): void {
    this.#quorum.stored.read(this.#appliedOffset, to, (entry) => this.#image.apply(entry));
    this.#appliedOffset = Math.max(this.#appliedOffset, to);
  }

  #committed(offset: number): void {
    this.#separateIfNotAlone();
    if (this.#controller.sharesImage) {
      this.#appliedOffset = offset;
    } else {
      this.#read(offset);
      this.#image.announce();
    }
    if (this.#quorum.isCaughtUp) this.#caughtUp.resolve();
  }

  /** When voters have joined the quorum, uncommitted changes must no longer be visible. */
  #separateIfNotAlone(): void {
    if (!this.#controller.sharesImage || this.#quorum.isAlone) return;
    this.#appliedOffset = this.#quorum.stored.log.endOffset;
    this.#controller.separateState();
  }

  /** This node has become the active controller. */
  #leads(term: Term): void {
    this.#read(term.startOffset);
    this.#controller.begin(term, { isAlone: this.#quorum.isAlone });
    const activated = this.submit({ type: 'activate', bootstrap: this.#storage.bootstrap });
    // A failure of the log is reported through `onFailure`.
    activated.catch(() => undefined);
    this.#controllerChanged();
  }

  #controllerChanged(): void {
    for (const listener of [...this.#controllerListeners]) listener();
    this.#membership?.check();
  }

  /** Whether `controller.quorum.bootstrap.servers` names any other node. */
  get #knowsOthers(): boolean {
    const { advertisedControllerEndpoints: own } = this.#config.static;
    const servers = this.#config.static.get('controller.quorum.bootstrap.servers');
    return servers.some((server) => !own.some(({ host, port }) => server === `${host}:${port}`));
  }

  #startSnapshots(): void {
    const config = this.#config.static;
    this.#snapshots = new SnapshotWriter(this.#world, this.#quorum, this, {
      bytesBetween: config.get('metadata.log.max.record.bytes.between.snapshots'),
      intervalMs: config.get('metadata.log.max.snapshot.interval.ms'),
      retentionBytes: config.get('metadata.max.retention.bytes'),
      retentionMs: config.get('metadata.max.retention.ms'),
    });
  }
}
