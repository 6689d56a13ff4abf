/** One instance of an application: its public interface and its states. `member.ts` does the work. */

import {
  Client,
  isRetriableError,
  type StreamsEndpoint,
  UsageError,
} from '@odradek/client/any-world';
import type { Timer, World } from '@odradek/world';
import type { OpenDatabase } from '../disk/database.ts';
import { fileName, removeStoppedInstances, StateDirectory } from '../disk/state-directory.ts';
import { shown, TopologyError } from '../errors.ts';
import type { StreamsMetric } from '../metrics/metric.ts';
import { finalResult, queryLocally } from '../queries/local-query.ts';
import type { Query, QueryResult } from '../queries/query.ts';
import { type StoreLocation, StoreLocator } from '../queries/store-locator.ts';
import { seedHashTables } from '../records/key-hash.ts';
import type { Store, StoreDefinition } from '../stores/definition.ts';
import type { RecordInterceptor } from '../task/environment.ts';
import type { Topology } from '../topology/topology.ts';
import { missingGlobalTopics } from './global-stores.ts';
import {
  chooseProtocol,
  type GroupProtocol,
  isOtherProtocol,
  isUnsupported,
} from './group/protocol-choice.ts';
import { Health, type Stall } from './health.ts';
import { findLag, type LocalStore, localStores, type PartitionLag } from './local-state.ts';
import { Member } from './member.ts';
import { Monitor } from './monitor.ts';
import {
  type Endpoint,
  type StreamsOptions,
  type StreamsSettings,
  type StreamsState,
  streamsSettings,
} from './options.ts';
import {
  hasSchemas,
  prepareSerdes,
  SerdeTrial,
  type StoreSchemas,
  tryOutSerdes,
} from './prepare-serdes.ts';
import { RecordLog } from './record-log.ts';
import { type Subtopology, subtopologiesOf, topicsOf } from './subtopologies.ts';
import { Deployment } from './versions/deployment.ts';
import { KeySchemas } from './versions/key-schemas.ts';
import type { StateChange } from './versions/state-change.ts';
import { StoreSubjects } from './versions/store-subjects.ts';

const RETRY_MS = 1000;
/** Kubernetes kills a pod 30 seconds after it has asked it to stop. */
const CLOSE_TIMEOUT_MS = 25_000;
/** Instances that start together can choose different protocols, and one of them has to choose again. */
const CHOICES_MAX = 5;
const SLOW_START_MS = 10_000;
const SLOW_CLUSTER =
  "waiting for the cluster; check that the brokers are reachable and that the application's topics have leaders";

export class KafkaStreams implements AsyncDisposable {
  readonly topology: Topology;
  readonly applicationId: string;
  /** The `applicationServer` of this instance. */
  readonly endpoint: Endpoint | undefined;
  readonly #world: World;
  readonly #settings: StreamsSettings;
  readonly #subtopologies: readonly Subtopology[];
  readonly #openDatabase: OpenDatabase | undefined;
  readonly #client: Client;
  readonly #locator: StoreLocator;
  readonly #stop = new AbortController();
  readonly #deadline = new AbortController();
  readonly #closeTimers: Timer[] = [];
  readonly #log: RecordLog;
  readonly #health: Health;
  readonly #stateListeners = new Set<NonNullable<StreamsOptions['onStateChange']>>();
  readonly #keySchemas: KeySchemas;
  readonly #subjects = new StoreSubjects();
  #storeSchemas: StoreSchemas = new Map();
  #intercept: RecordInterceptor | undefined;
  #member: Member | undefined;
  #monitor: Monitor | undefined;
  #running: Promise<void> | undefined;
  #state: StreamsState = 'created';
  /** The state, apart from a stall. */
  #phase: 'running' | 'rebalancing' = 'rebalancing';
  #isPaused = false;

  /** `openDatabase` is needed for a `stateDir`. */
  constructor(
    world: World,
    topology: Topology,
    options: StreamsOptions,
    openDatabase?: OpenDatabase,
  ) {
    const settings = streamsSettings(options, topology);
    seedHashTables(world.random.integer(2 ** 32));
    this.topology = topology;
    this.applicationId = settings.applicationId;
    this.endpoint = settings.endpoint;
    this.#world = world;
    this.#settings = settings;
    this.#subtopologies = subtopologiesOf(topology, settings.applicationId, settings);
    this.#keySchemas = new KeySchemas({
      manifest: () => this.#askCluster((deployment) => deployment.readManifest()),
      idsIn: (topic) => this.#askCluster((deployment) => deployment.readKeyIds(topic)),
      subtopologies: this.#subtopologies.map(({ told }) => told),
    });
    this.#openDatabase = openDatabase;
    this.#locator = new StoreLocator(this, world.clock);
    this.#client = new Client(world, settings.client);
    this.#log = new RecordLog(world);
    this.#health = new Health(world, {
      admin: this.#client.admin(),
      stallTimeoutMs: settings.stallTimeoutMs,
      member: () => this.#member,
      onChange: () => this.#showPhase(),
    });
    this.#stop.signal.addEventListener('abort', () => this.#health.stop(), { once: true });
    for (const facts of settings.ignoredOptions)
      world.report.warn('unknown option of a Streams application, ignored', facts);
    for (const facts of topology.ignoredOptions)
      world.report.warn('unknown option of an operator, ignored', facts);
    for (const node of topology.doubtfulMerges)
      world.report.warn(
        "both sides of a merge are written with one side's serde, which may drop fields of the other",
        { node, todo: 'give the next step that writes a `value` serde that fits both' },
      );
    if (settings.onStateChange !== undefined) this.onStateChange(settings.onStateChange);
  }

  get clientId(): string {
    return this.#client.clientId;
  }

  get state(): StreamsState {
    return this.#state;
  }

  /** Why the state is `stalled`; otherwise undefined. */
  get stall(): Stall | undefined {
    return this.#health.stall;
  }

  /** Adds a listener, and returns a function that removes it. */
  onStateChange(listener: (state: StreamsState, before: StreamsState) => void): () => void {
    this.#stateListeners.add(listener);
    return () => this.#stateListeners.delete(listener);
  }

  /** Resolves after `close`. Rejects if a record cannot be processed; it is then not committed. */
  run(): Promise<void> {
    // Deferred, so that a state listener that calls `close` finds the promise.
    this.#running ??= Promise.resolve().then(() => this.#run());
    return this.#running;
  }

  /**
   * Commits what was processed, saves the stores, and leaves the group. After `timeoutMs`, 25 seconds
   * by default, it stops without that, and the records since the last commit are processed again.
   */
  async close(options?: { readonly timeoutMs?: number }): Promise<void> {
    const timeoutMs = options?.timeoutMs ?? CLOSE_TIMEOUT_MS;
    if (typeof timeoutMs !== 'number' || !(timeoutMs >= 0))
      throw new UsageError(`timeoutMs is ${shown(timeoutMs)}; it must be a number of at least 0`);
    if (!this.#hasEnded && timeoutMs !== Infinity)
      this.#closeTimers.push(this.#world.clock.after(timeoutMs, () => this.#giveUp(timeoutMs)));
    this.#stop.abort();
    if (!this.#hasEnded) this.#setState('pending-shutdown');
    // The caller of `run` gets its error.
    await this.run().catch(() => undefined);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Stops processing and punctuation. The instance keeps its tasks, and answers queries. */
  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
  }

  /** Deletes the application's state in `stateDir`, except that of other running instances. */
  cleanUp(): void {
    if (this.#running !== undefined && !this.#hasEnded)
      throw new UsageError('call cleanUp before run, or after close');
    if (this.#statePath !== undefined) removeStoppedInstances(this.#world.disk, this.#statePath);
  }

  /** What this version would do to the state in the cluster. It changes nothing, and works without `run`. */
  async check(): Promise<readonly StateChange[]> {
    await using client = new Client(this.#world, this.#settings.client);
    const trial = new SerdeTrial();
    await tryOutSerdes(this.topology, this.applicationId, trial, {
      onMissingVersion(problem) {
        throw new UsageError(problem);
      },
    });
    const changes = await this.#deploymentFor(client, undefined, trial).check();
    return [...changes, ...(await missingGlobalTopics(this.topology, client.admin()))];
  }

  /** Wraps the processing of each input record, for example in a span. */
  intercept(interceptor: RecordInterceptor): void {
    if (this.#running !== undefined || this.#intercept !== undefined) {
      throw new UsageError('an application takes one interceptor, before it runs');
    }
    this.#intercept = interceptor;
  }

  /** Empty before `run`. */
  metrics(): readonly StreamsMetric[] {
    return this.#monitor?.metrics(this.#state) ?? [];
  }

  /** Asks the cluster how far the tasks of this instance are behind. */
  async lag(): Promise<readonly PartitionLag[]> {
    const member = this.#member;
    return member === undefined || this.#hasEnded ? [] : findLag(member.tasks, member.parts);
  }

  /** Reads the partitions of a store that this instance has. Throws a `QueryError`. */
  query<Key = unknown, Value = unknown>(query: Query<Key>): QueryResult<Key, Value> {
    return finalResult(queryLocally(this, query));
  }

  /** The instances that have each partition of a store, or only the partition of a key. */
  locate(store: string, key?: unknown): Promise<readonly StoreLocation[]> {
    return this.#locator.locate(store, key);
  }

  /** The partitions of a store that this instance has. They include uncommitted updates. */
  localStores(store: string): readonly LocalStore[] {
    const definition = this.#definitionOf(store);
    return this.#member === undefined ? [] : localStores(this.#member.tasks, definition);
  }

  /** The instances that have an `applicationServer`, as of the last heartbeat. */
  get endpoints(): readonly StreamsEndpoint[] {
    return this.#member?.group?.endpoints ?? [];
  }

  /** The input topics of the tasks that have a store; none for a global store. */
  sourceTopicsOf(store: string): readonly string[] {
    const definition = this.#definitionOf(store);
    const owner = this.#subtopologies.find(({ stores }) => stores.includes(definition));
    return owner === undefined ? [] : topicsOf(owner.told);
  }

  /** Asks the cluster. */
  async partitionCount(topic: string): Promise<number> {
    const [described] = await this.#client.admin().describeTopics([topic]);
    return described?.partitions.length ?? 0;
  }

  get #hasEnded(): boolean {
    return this.#state === 'not-running' || this.#state === 'error';
  }

  get #statePath(): string | undefined {
    const { stateDir } = this.#settings;
    return stateDir === undefined ? undefined : `${stateDir}/${fileName(this.applicationId)}`;
  }

  async #run(): Promise<void> {
    let directory: StateDirectory | undefined;
    let end: StreamsState = 'error';
    try {
      if (!this.#stop.signal.aborted) {
        this.#health.start();
        this.#showPhase();
        await this.#prepareSerdes();
      }
      if (!this.#stop.signal.aborted) {
        directory = this.#openDirectory();
        await this.#joinAndWork(directory);
      }
      end = 'not-running';
    } catch (error) {
      this.#throwIfInTime(error);
      end = 'not-running';
    } finally {
      this.#stop.abort();
      this.#log.flush();
      // The directory is released last, because the next instance in it has the same member id.
      await this.#client
        .close({ signal: this.#deadline.signal })
        .catch((error: unknown) => this.#throwIfInTime(error))
        .finally(() => {
          for (const timer of this.#closeTimers) timer.cancel();
          directory?.close();
          this.#setState(end);
        });
    }
  }

  /** Closing the client ends all that waits for the cluster, so the member stops in its usual order. */
  #giveUp(timeoutMs: number): void {
    if (this.#deadline.signal.aborted) return;
    this.#world.report.warn('close has run out of time, and stops without waiting any longer', {
      timeoutMs,
      effect:
        'uncommitted records are processed again, and the tasks move when the session has timed out',
    });
    this.#deadline.abort();
    // It rejects because of the signal.
    this.#client.close({ signal: this.#deadline.signal }).catch(() => undefined);
  }

  /** What fails after the deadline does so because of it, which is logged. */
  #throwIfInTime(error: unknown): void {
    if (!this.#deadline.signal.aborted) throw error;
  }

  /** A registry that hangs must neither go unnoticed nor hold up `close`. */
  async #prepareSerdes(): Promise<void> {
    const { report } = this.#world;
    const stopped = Promise.withResolvers<void>();
    this.#stop.signal.addEventListener('abort', () => stopped.resolve(), { once: true });
    const prepared = this.#refuseUnsafeVersion().then(() =>
      prepareSerdes(this.topology, this.applicationId, this.#keySchemas, {
        report,
        subjects: this.#subjects,
      }),
    );
    const schemas = await this.#warnUntil(
      Promise.race([prepared, stopped.promise]),
      'serdes are still loading their schemas; check the registry',
    );
    this.#storeSchemas = schemas ?? this.#storeSchemas;
  }

  /** Before any schema is registered: the version that goes on running would follow it. */
  async #refuseUnsafeVersion(): Promise<void> {
    if (this.#subtopologies.length === 0 || !hasSchemas(this.topology)) return;
    const trial = new SerdeTrial();
    try {
      await tryOutSerdes(this.topology, this.applicationId, trial);
    } catch (error) {
      // A registry may refuse this user the check, and still take the schemas.
      if (isRetriableError(error) || !(error instanceof Error && 'status' in error)) throw error;
      this.#world.report.warn('schemas are registered without a check', { reason: error.message });
    }
    await this.#askCluster((deployment) => deployment.demandAccepted(), trial);
  }

  /** Says at intervals why the start takes so long, until `step` has ended. */
  #warnUntil<Result>(step: Promise<Result>, reason: string): Promise<Result> {
    const { clock, report } = this.#world;
    const warn = (): void => {
      report.warn(`cannot start yet: ${reason}`);
      timer = clock.after(SLOW_START_MS, warn);
    };
    let timer = clock.after(SLOW_START_MS, warn);
    return step.finally(() => timer.cancel());
  }

  /** Waits for the cluster, as the start of a member does. */
  async #askCluster<Result>(
    ask: (deployment: Deployment) => Promise<Result>,
    trial?: SerdeTrial,
  ): Promise<Result> {
    const { signal } = this.#stop;
    const { clock, report } = this.#world;
    for (;;) {
      try {
        const deployment = this.#deploymentFor(this.#client, signal, trial);
        return await this.#warnUntil(ask(deployment), SLOW_CLUSTER);
      } catch (error) {
        if (signal.aborted || !isRetriableError(error)) throw error;
        report.warn('cannot start yet', { error: error.message });
      }
      await clock.sleep(RETRY_MS);
    }
  }

  async #joinAndWork(directory: StateDirectory | undefined): Promise<void> {
    const { signal } = this.#stop;
    const { clock, report } = this.#world;
    const deployment = this.#deploymentFor(this.#client, signal);
    let settings = this.#settings;
    for (let choiceCount = 1; !signal.aborted;) {
      let protocol: GroupProtocol | undefined;
      try {
        // An application with only global stores has no group.
        if (this.#subtopologies.length === 0) protocol = 'streams';
        else
          [protocol] = await this.#warnUntil(
            Promise.all([
              chooseProtocol(this.#client.admin(), settings, { signal }),
              deployment.demandSafe(),
            ]),
            SLOW_CLUSTER,
          );
        if (protocol === 'streams' && Object.keys(settings.classicGroup).length > 0)
          report.warn(
            'classicGroup has no effect on a streams group: use the settings streams.* of the group',
          );
        return await this.#runMember(directory, protocol, deployment);
      } catch (error) {
        if (protocol === undefined && signal.aborted) return;
        if (protocol === undefined && isRetriableError(error))
          report.warn('cannot start yet', { error: error.message });
        else if (
          protocol === 'streams' &&
          settings.groupProtocol === 'auto' &&
          isUnsupported(error)
        )
          settings = { ...settings, groupProtocol: 'classic' };
        else if (!isOtherProtocol(error) || ++choiceCount > CHOICES_MAX) throw error;
      }
      await clock.sleep(RETRY_MS);
    }
  }

  #deploymentFor(client: Client, signal: AbortSignal | undefined, trial?: SerdeTrial): Deployment {
    const { clock, report } = this.#world;
    const options = signal === undefined ? {} : { signal };
    return new Deployment({
      client,
      clock,
      report,
      settings: this.#settings,
      subtopologies: this.#subtopologies,
      keySchemas: trial?.keySchemas ?? this.#keySchemas,
      readers: trial?.readers ?? new Map(),
      finders: trial?.finders ?? new Map(),
      subjects: this.#subjects,
      options,
    });
  }

  #runMember(
    directory: StateDirectory | undefined,
    protocol: GroupProtocol,
    deployment: Deployment,
  ): Promise<void> {
    const { signal } = this.#stop;
    this.#member = new Member({
      world: this.#world,
      client: this.#client,
      settings: this.#settings,
      topology: this.topology,
      subtopologies: this.#subtopologies,
      directory,
      protocol,
      deployment,
      storeSchemas: this.#storeSchemas,
      signal,
      deadline: this.#deadline.signal,
      log: this.#log,
      intercept: this.#intercept,
      isPaused: () => this.#isPaused,
      onStep: (phase) => {
        this.#monitor?.update();
        this.#log.update();
        this.#phase = phase;
        this.#showPhase();
      },
    });
    this.#monitor = new Monitor(this.#member, this.clientId);
    return this.#member.run();
  }

  #openDirectory(): StateDirectory | undefined {
    const path = this.#statePath;
    const openDatabase = this.#openDatabase;
    if (path === undefined) return undefined;
    if (openDatabase === undefined)
      throw new UsageError('a stateDir needs an openDatabase function');
    return new StateDirectory(this.#world, { ...this.#settings, path, openDatabase });
  }

  #definitionOf(store: string): StoreDefinition<Store> {
    const { stores, globalStores } = this.topology;
    const definition = stores.get(store) ?? globalStores.get(store);
    if (definition !== undefined) return definition;
    const known = [...stores.keys(), ...globalStores.keys()].join(', ') || 'none';
    throw new TopologyError(`there is no store ${store}; the stores are: ${known}`);
  }

  #showPhase(): void {
    if (!this.#stop.signal.aborted) this.#setState(this.stall ? 'stalled' : this.#phase);
  }

  #setState(state: StreamsState): void {
    const before = this.#state;
    this.#state = state;
    if (state !== before) for (const listener of this.#stateListeners) listener(state, before);
  }
}
