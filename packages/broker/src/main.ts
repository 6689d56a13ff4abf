/**
 * The node as a process, and the node inside another one. Only this file and `process/` use the
 * machine directly.
 */

import { hostname } from 'node:os';
import { compactInThread } from '@odradek/log/in-thread';
import { DiskError, MemoryDisk, type World } from '@odradek/world';
import { fetchText, type NodeWorldOptions, nodeWorld, readBytesIfThere } from '@odradek/world/node';
import { Broker } from './broker.ts';
import { BrokerValues } from './config/broker-values.ts';
import { ConfigError } from './config/config-error.ts';
import { NUM_PROCESSES } from './config/processes.ts';
import { standaloneWith } from './config/standalone.ts';
import type { BrokerOptions } from './node-parts.ts';
import { cpuMs, processUsage } from './process/process-usage.ts';
import { checkRuntime } from './process/runtime.ts';
import { foundsCluster, type NewCluster } from './storage/founding.ts';
import type { MakeTier } from './tier/tier.ts';

export interface StartBrokerOptions extends Pick<BrokerOptions, 'schemas'> {
  /** The port for clients; a free one by default. */
  readonly port?: number;
  /** Where data is kept; without it, in memory, and gone with the broker. */
  readonly dataDirectory?: string;
  /** Kafka's broker settings, such as `{ 'auto.create.topics.enable': 'false' }`. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Which lines of the broker's log are shown; only errors by default. */
  readonly report?: NodeWorldOptions['report'];
}

/** A broker that runs inside this process. */
export interface RunningBroker extends AsyncDisposable {
  /** What a Kafka client is given, such as `127.0.0.1:51234`. */
  readonly bootstrapServers: string;
  /** Where its metrics are, if `metrics.http.listener` is set. */
  readonly metricsUrl: string | undefined;
  /** Moves the broker's time of day forward, so that delayed records become due. Retention follows it too. */
  advanceTime(ms: number): void;
  stop(): Promise<void>;
}

/**
 * Starts a broker inside this process: in memory and on a free port, unless told otherwise.
 *
 * ```ts
 * await using broker = await startBroker();
 * const kafka = new Kafka({ brokers: [broker.bootstrapServers] });
 * ```
 */
export async function startBroker(options: StartBrokerOptions = {}): Promise<RunningBroker> {
  checkRuntime();
  const host = '127.0.0.1';
  const { port = 0, dataDirectory = '/odradek' } = options;
  const told = new Map([
    ['listeners', `PLAINTEXT://${host}:${port},CONTROLLER://${host}:0`],
    ...Object.entries(options.settings ?? {}),
  ]);
  const settings = standaloneWith(told, { port, controllerPort: 0, dataDirectory });
  if ((settings.get(NUM_PROCESSES) ?? '1') !== '1') {
    throw new ConfigError(
      `${NUM_PROCESSES}: an in-process broker cannot run several processes; use odradek start`,
    );
  }
  const machine = nodeWorld({ report: options.report ?? { level: 'error' } });
  const isInMemory = options.dataDirectory === undefined;
  const broker = await Broker.open(isInMemory ? inMemory(machine) : machine, settings, {
    hostName: host,
    schemas: options.schemas,
    ...(isInMemory ? ofMachine : withDisk),
  });
  await startUnlessAborted(broker);
  return {
    bootstrapServers: broker.bootstrapServers,
    metricsUrl: broker.metricsUrl,
    advanceTime: (ms) => broker.advanceTime(ms),
    stop: () => broker.stop(),
    [Symbol.asyncDispose]: () => broker.stop(),
  };
}

export interface StartNodeOptions extends Pick<BrokerOptions, 'schemas' | 'openLinks'>, NewCluster {
  /** From `gatherSettings`. */
  readonly settings: ReadonlyMap<string, string>;
  readonly inMemory?: boolean;
  readonly report?: NodeWorldOptions['report'];
  /** Aborted when the node is no longer wanted, also before it has started. */
  readonly signal?: AbortSignal;
}

/**
 * Starts the node of a process. The caller stops it when the process is asked to end. One that is no
 * longer wanted before it has started stops in order all the same; then the signal's reason is thrown.
 */
export async function startNode(options: StartNodeOptions): Promise<Broker> {
  checkRuntime();
  // The node's own levels decide what is printed (KIP-412): they can be changed while it runs.
  const machine = nodeWorld({ report: { level: 'debug', ...options.report } });
  const isInMemory = options.inMemory === true;
  const broker = await Broker.open(isInMemory ? inMemory(machine) : machine, options.settings, {
    hostName: hostname(),
    clusterId: options.clusterId,
    isDefaultClusterId: options.isDefaultClusterId,
    initialControllers: options.initialControllers,
    scramUsers: options.scramUsers,
    openLinks: options.openLinks,
    schemas: options.schemas,
    ...(isInMemory ? ofMachine : withDisk),
  });
  await startUnlessAborted(broker, options.signal);
  return broker;
}

/** Throws `StorageError` unless a new node with these settings may choose the id of its cluster. */
export async function checkFoundsCluster(
  settings: ReadonlyMap<string, string>,
  cluster: NewCluster = {},
): Promise<void> {
  await foundsCluster(new BrokerValues(settings), {
    ...cluster,
    hostName: hostname(),
    ...ofMachine,
  });
}

/**
 * Starts it or leaves nothing of it. A broker without a controller would wait for one for long, and
 * whoever ends it for the broker.
 */
async function startUnlessAborted(broker: Broker, signal = new AbortController().signal) {
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const abort = (): void => reject(signal.reason);
  signal.addEventListener('abort', abort, { once: true });
  try {
    signal.throwIfAborted();
    await Promise.race([broker.start(), aborted]);
  } catch (error) {
    // What has been opened would keep the process alive, and the directories locked.
    // On a full disk the stop fails too, but the first error says more.
    await broker.stop().catch((stopError: unknown) => {
      if (!(stopError instanceof DiskError)) throw stopError;
    });
    throw signal.aborted ? signal.reason : error;
  } finally {
    signal.removeEventListener('abort', abort);
  }
}

/** What a node is given of this machine beside its world. */
const ofMachine = {
  processUsage,
  cpuMs,
  profile,
  readFile: (path: string) => readBytesIfThere(path, (message) => new ConfigError(message)),
  fetchText,
  lookUp,
  openTier,
  openDelays: async () => (await import('./delays/delays.ts')).startDelays,
} satisfies Partial<BrokerOptions>;
/** Other threads see the machine's disk, and none that is in memory. */
const withDisk = { ...ofMachine, compactInThread } satisfies Partial<BrokerOptions>;

function inMemory(machine: World): World {
  return { ...machine, disk: new MemoryDisk({ nowMs: () => machine.clock.nowMs() }) };
}

/** Loaded when it is needed: few nodes have settings that name hosts. */
async function lookUp(host: string): Promise<readonly string[]> {
  const { lookup } = await import('node:dns/promises');
  return (await lookup(host, { all: true })).map(({ address }) => address);
}

async function profile(durationMs: number): Promise<object> {
  return (await import('./process/profile.ts')).profileProcess(durationMs);
}

async function openTier(url: string): Promise<MakeTier> {
  const { openObjectStore } = await import('@odradek/object-store');
  const { tierOn } = await import('./tier/tier.ts');
  try {
    return tierOn(await openObjectStore(url));
  } catch (error) {
    throw error instanceof ConfigError
      ? new ConfigError(`remote.log.storage.url: ${error.message}`)
      : error;
  }
}
