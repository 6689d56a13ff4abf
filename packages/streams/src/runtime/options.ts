/** The options of an application. The defaults are Java's, unless a comment says otherwise. */
import {
  type ClientOptions,
  type ConsumerOptions,
  clientOptionNames,
  type ProducerOptions,
  type TopicPartition,
  UsageError,
  unknownOptions,
} from '@odradek/client/any-world';
import { shown } from '../errors.ts';
import type { ErrorOptions } from '../task/failures.ts';
import type { Topology } from '../topology/topology.ts';

/**
 * `rebalancing`: the instance waits for tasks, or restores some. Its other tasks keep working.
 * `stalled`: it cannot reach its brokers, commit or read its input, and keeps trying.
 */
export type StreamsState =
  'created' | 'rebalancing' | 'running' | 'stalled' | 'pending-shutdown' | 'not-running' | 'error';

/** The topic and partition are those of the changelog. */
export interface RestoreProgress extends TopicPartition {
  readonly store: string;
  readonly role: 'active' | 'standby' | 'global';
  /** Standby stores have no `end`. */
  readonly phase: 'start' | 'batch' | 'end';
  /** The next offset to read. */
  readonly offset: number;
  readonly endOffset: number;
  /** The number of records since `start`. */
  readonly restoredCount: number;
}

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

interface DefaultedOptions {
  readonly processingGuarantee: 'at_least_once' | 'exactly_once_v2';
  /** 30 seconds by default, or 100 ms with `exactly_once_v2`. */
  readonly commitIntervalMs: number;
  /** The broker aborts a transaction that is open for longer; 10 seconds by default. */
  readonly transactionTimeoutMs: number;
  /** How long the cluster may keep an instance from working until it is `stalled`; 5 seconds by default. */
  readonly stallTimeoutMs: number;
  /**
   * For many instances in one process. One without records then takes far less CPU, but runs punctuators by the wall
   * clock only once in `restIntervalMs`, and notices an outage up to 20 seconds and that interval later.
   */
  readonly restsWhenIdle: boolean;
  /** How seldom a resting instance looks for other work than records and rebalances; a second by default. */
  readonly restIntervalMs: number;
  /** The size of the record cache. By default there is none, so tables emit every update. */
  readonly cacheBytesMax: number;
  /** How long a task waits for records of an empty input before it processes others; -1 for never. */
  readonly taskIdleMsMax: number;
  /** The stores that stay in memory although there is a `stateDir`. */
  readonly inMemoryStores: readonly string[];
  /** The memory that buffers all stores on disk; 64 MiB by default. */
  readonly stateBufferBytesMax: number;
  /** How often stores on disk are saved; 30 seconds by default. Their changelogs have the rest. */
  readonly checkpointIntervalMs: number;
  /** How long the files of a task are kept after it has moved away; 10 minutes by default. */
  readonly stateCleanupDelayMs: number;
  /** Of changelog and repartition topics; -1 is the cluster's default. */
  readonly replicationFactor: number;
  /** Settings of changelog and repartition topics, like Java's `topic.*`. */
  readonly topicConfigs: Readonly<Record<string, string>>;
  /** `auto` is that of the running instances, or else `streams` where the cluster has it. */
  readonly groupProtocol: 'auto' | 'streams' | 'classic';
  /** For the classic protocol. A streams group has such settings on the broker. */
  readonly classicGroup: Pick<ConsumerOptions, 'sessionTimeoutMs' | 'heartbeatIntervalMs'> & {
    readonly standbyReplicas?: number;
  };
  /**
   * The refusals that do not stop this version, each as `NAME:RULE`, such as `counts:store.kind-changed`.
   * The name of a store or topic alone accepts every refusal for it, also in later versions.
   */
  readonly acceptedLosses: readonly string[];
  /** Whether an instance starts, with a warning, when the changelog of a store was deleted. */
  readonly onDeletedChangelog: 'continue' | 'fail';
  readonly producer: Pick<
    ProducerOptions,
    | 'compression'
    | 'compressionLevel'
    | 'lingerMs'
    | 'batchBytesMax'
    | 'requestBytesMax'
    | 'bufferBytesMax'
    | 'deliveryTimeoutMs'
    | 'blockMsMax'
  > & {
    /** Whether the broker may create a missing output topic, as it does by default. */
    readonly createTopics?: boolean;
  };
  readonly consumer: Pick<
    ConsumerOptions,
    | 'isolation'
    | 'pollIntervalMsMax'
    | 'partitionBytesMax'
    | 'bufferBytesMax'
    | 'rack'
    | 'onOutOfRange'
  >;
}

interface OptionalOptions extends ErrorOptions {
  /** The directory for stores. Without it they are in memory, and restored in full at each start. */
  readonly stateDir?: string | undefined;
  /** Lets event time advance with the wall clock once a task has had no input for this long. */
  readonly idleTimeoutMs?: number | undefined;
  /** The `host:port` at which this instance answers queries. The other instances learn it. */
  readonly applicationServer?: string | undefined;
  readonly onStateChange?: ((state: StreamsState, before: StreamsState) => void) | undefined;
  readonly onRestore?: ((progress: RestoreProgress) => void) | undefined;
}

export interface StreamsOptions extends ClientOptions, Partial<DefaultedOptions>, OptionalOptions {
  /** The name of the group, and the prefix of the application's own topics. */
  readonly applicationId: string;
}

export interface StreamsSettings extends DefaultedOptions, OptionalOptions {
  readonly applicationId: string;
  readonly isExactlyOnce: boolean;
  readonly endpoint: Endpoint | undefined;
  readonly client: ClientOptions;
  readonly ignoredOptions: ReturnType<typeof unknownOptions>;
}

const defaults: DefaultedOptions & Required<OptionalOptions> = {
  processingGuarantee: 'at_least_once',
  commitIntervalMs: 30_000,
  transactionTimeoutMs: 10_000,
  stallTimeoutMs: 5000,
  restsWhenIdle: false,
  restIntervalMs: 1000,
  // Java has 10 MiB, with which results appear only every 30 seconds.
  cacheBytesMax: 0,
  taskIdleMsMax: 0,
  inMemoryStores: [],
  stateBufferBytesMax: 64 * 1024 * 1024,
  checkpointIntervalMs: 30_000,
  stateCleanupDelayMs: 600_000,
  replicationFactor: -1,
  topicConfigs: {},
  groupProtocol: 'auto',
  classicGroup: {},
  acceptedLosses: [],
  onDeletedChangelog: 'continue',
  producer: {},
  consumer: {},
  stateDir: undefined,
  applicationServer: undefined,
  deadLetterTopic: undefined,
  idleTimeoutMs: undefined,
  timestampAheadMsMax: undefined,
  onStateChange: undefined,
  onRestore: undefined,
  onDeserializationError: undefined,
  onProcessingError: undefined,
  onProductionError: undefined,
};

const EXACTLY_ONCE_COMMIT_INTERVAL_MS = 100;

const minimums = [
  ['commitIntervalMs', 0],
  ['transactionTimeoutMs', 1],
  ['stallTimeoutMs', 100],
  ['restIntervalMs', 1000],
  ['cacheBytesMax', 0],
  ['taskIdleMsMax', -1],
  ['stateBufferBytesMax', 0],
  ['checkpointIntervalMs', 0],
  ['stateCleanupDelayMs', 0],
  ['replicationFactor', -1],
  ['idleTimeoutMs', 0],
  ['timestampAheadMsMax', 0],
] as const;

export function streamsSettings(
  { applicationId, ...options }: StreamsOptions,
  topology: Topology,
): StreamsSettings {
  const { bootstrapServers, applicationServer, processingGuarantee } = options;
  const isExactlyOnce = processingGuarantee === 'exactly_once_v2';
  const given = Object.entries(options).filter(([, value]) => value !== undefined);
  const own = given.filter(([name]) => name in defaults);
  const others = given.filter(([name]) => clientOptionNames.includes(name));
  const settings = {
    ...defaults,
    ...(isExactlyOnce ? { commitIntervalMs: EXACTLY_ONCE_COMMIT_INTERVAL_MS } : {}),
    ...Object.fromEntries(own),
    applicationId,
    isExactlyOnce,
    ignoredOptions: unknownOptions(options, [...Object.keys(defaults), ...clientOptionNames]),
    endpoint: applicationServer === undefined ? undefined : endpointOf(applicationServer),
    client: { clientId: applicationId, bootstrapServers, ...Object.fromEntries(others) },
  };
  const [problem] = problemsOf(settings, topology);
  if (problem !== undefined) throw new UsageError(problem);
  return settings;
}

function* problemsOf(settings: StreamsSettings, topology: Topology): Generator<string, void> {
  const { applicationId, processingGuarantee, isExactlyOnce, deadLetterTopic } = settings;
  if (typeof applicationId !== 'string' || applicationId === '') yield 'applicationId is missing';
  if (settings.stateDir === '') yield 'stateDir is empty; leave it out to keep stores in memory';
  if (deadLetterTopic === '') yield 'deadLetterTopic is empty; name a topic, or leave it out';
  if (!isExactlyOnce && processingGuarantee !== 'at_least_once') {
    yield `processingGuarantee is "${processingGuarantee}"; use at_least_once or exactly_once_v2`;
  }
  yield* groupProblemsOf(settings);
  for (const [name, minimum] of minimums) {
    const value = settings[name];
    if (value === undefined || (typeof value === 'number' && value >= minimum)) continue;
    yield `${name} is ${shown(value)}; it must be a number of at least ${minimum}`;
  }
  if (isExactlyOnce && settings.commitIntervalMs >= settings.transactionTimeoutMs) {
    yield `commitIntervalMs must be below transactionTimeoutMs (${settings.transactionTimeoutMs})`;
  }
  if (isExactlyOnce && settings.consumer.isolation === 'read_uncommitted') {
    yield 'exactly_once_v2 needs the isolation read_committed';
  }
  for (const name of [
    'onDeserializationError',
    'onProcessingError',
    'onProductionError',
  ] as const) {
    const handler = settings[name] ?? 'fail';
    if (typeof handler === 'function' || ['continue', 'fail'].includes(handler)) continue;
    yield `${name} is "${handler}"; use "continue", "fail" or a function that returns one of them`;
  }
  const stores = [...topology.stores.keys(), ...topology.globalStores.keys()];
  for (const name of settings.inMemoryStores) {
    if (!stores.includes(name))
      yield `inMemoryStores names ${name}; the stores are: ${stores.join(', ')}`;
  }
  for (const node of topology.nodes.values()) {
    if (node.type !== 'source' || !node.topics.some((topic) => topic === deadLetterTopic)) continue;
    yield `deadLetterTopic ${deadLetterTopic} is an input, so a bad record would circulate forever`;
  }
}

function* groupProblemsOf({
  groupProtocol,
  classicGroup,
  acceptedLosses,
  onDeletedChangelog,
}: StreamsSettings): Generator<string, void> {
  if (!['auto', 'streams', 'classic'].includes(groupProtocol))
    yield `groupProtocol is "${groupProtocol}"; use auto, streams or classic`;
  if (!Array.isArray(acceptedLosses)) yield 'acceptedLosses must be an array of names';
  if (!['continue', 'fail'].includes(onDeletedChangelog))
    yield `onDeletedChangelog is "${onDeletedChangelog}"; use continue or fail`;
  const known = ['standbyReplicas', 'sessionTimeoutMs', 'heartbeatIntervalMs'];
  for (const [name, value = 0] of Object.entries(classicGroup)) {
    if (!known.includes(name)) yield `classicGroup has no ${name}; it has ${known.join(', ')}`;
    if (!Number.isInteger(value) || value < 0)
      yield `classicGroup.${name} is ${shown(value)}; it must be a whole number`;
  }
}

function endpointOf(text: string): Endpoint {
  const [, bracketed, plain, digits] = /^(?:\[(.+)\]|([^\s:/]+)):(\d+)$/.exec(text) ?? [];
  const host = bracketed ?? plain;
  const port = Number(digits);
  if (host !== undefined && port >= 1 && port <= 0xffff) return { host, port };
  throw new UsageError(`applicationServer is "${text}"; it must have the form host:port`);
}
