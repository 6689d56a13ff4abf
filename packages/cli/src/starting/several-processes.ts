/**
 * Runs several nodes on this machine, each in its own process, which start, log and stop together.
 *
 * This process does not serve clients. It restarts nodes that die, and they stop when it dies.
 */
import {
  checkFoundsCluster,
  type NodeOfHost,
  NUM_PROCESSES,
  nodesOfHost,
  parseProcessCount,
  partitionsIn,
  processFolders,
  type StartNodeOptions,
} from '@odradek/broker';
import { NodeWithServices } from '@odradek/server';
import { NodeDisk, NodeReport } from '@odradek/world/node';
import { UsageMistake } from '../process/failure.ts';
import { knownClusterId, newClusterId } from './cluster-id.ts';
import { coreCount } from './core-count.ts';
import { SupervisedNode } from './supervised-node.ts';
import type { StartedNodes } from './until-stopped.ts';

/** More processes must be configured. */
const AUTO_MAX = 16;

interface Options extends Omit<StartNodeOptions, 'settings'> {
  readonly report: NonNullable<StartNodeOptions['report']>;
  readonly signal: AbortSignal;
  /** Called when one of the processes gets a signal. */
  readonly interrupt: (signal: string | undefined) => void;
}

/** Starts as many as `num.processes` says; a single node runs in this process. */
export async function startProcesses(
  settings: ReadonlyMap<string, string>,
  { interrupt, ...options }: Options,
): Promise<StartedNodes> {
  const count = wantedProcesses(settings);
  if (count === 1) {
    return NodeWithServices.start({
      ...options,
      settings: new Map([...settings, [NUM_PROCESSES, '1']]),
    });
  }
  if (options.inMemory === true) {
    throw new UsageMistake('--in-memory goes with one process: each has a memory of its own');
  }
  return startTogether(nodesOfHost(settings, count), { interrupt, ...options });
}

/**
 * With `auto`, one for each core that this process may use, but enough for all processes that have partitions.
 * Throws `ConfigError`.
 */
function wantedProcesses(settings: ReadonlyMap<string, string>): number {
  const count = parseProcessCount(settings.get(NUM_PROCESSES)?.trim() ?? '1');
  if (typeof count === 'number') return count;
  // This also rejects invalid values.
  const directories = nodesOfHost(settings, 1).flatMap(({ logDirectories }) => logDirectories);
  const held = processFolders(new NodeDisk(), directories).filter(
    ({ partitions }) => partitions > 0,
  );
  const cores = Math.min(coreCount(), AUTO_MAX);
  return Math.max(cores, ...held.map(({ process }) => process));
}

async function startTogether(
  nodes: readonly NodeOfHost[],
  { report: choice, signal, interrupt, ...told }: Options,
): Promise<StartedNodes> {
  const report = new NodeReport(choice);
  const cores = coreCount();
  if (nodes.length > cores) {
    report.warn('more processes than cores', { processes: nodes.length, cores });
  }
  const directories = nodes.flatMap(({ logDirectories }) => logDirectories);
  const known = knownClusterId(directories, told);
  if (known === undefined && nodes[0] !== undefined)
    await checkFoundsCluster(nodes[0].settings, told);
  const clusterId = known ?? newClusterId();
  const { initialControllers, scramUsers } = told;
  const [script = ''] = process.argv.slice(1);
  const supervised = nodes.map(({ nodeId, logDirectories, settings }) => {
    const order = {
      type: 'start',
      settings: [...settings],
      cluster: { clusterId, initialControllers, scramUsers },
      report: { ...choice, name: `odradek-${nodeId}` },
    } as const;
    return new SupervisedNode({
      nodeId,
      logDirectories,
      order,
      script,
      report,
      onSignal: interrupt,
    });
  });
  const isGrowing = hasNewBrokers(nodes);
  // The first node stops last, because it may be the controller, which the others need to stop.
  const stop = async (): Promise<void> => {
    const [first, ...others] = supervised;
    await Promise.all(others.map((node) => node.stop()));
    await first?.stop();
  };
  try {
    const addresses = await unlessAborted(
      signal,
      Promise.all(supervised.map((node) => node.start())),
    );
    if (isGrowing) {
      const command = 'odradek cluster balance --execute';
      report.info('new brokers get partitions in a few minutes, or at once with this command', {
        command,
      });
    }
    return {
      bootstrapServers: addresses.map(({ advertised }) => advertised).join(','),
      listeningAddresses: addresses.map(({ listening }) => listening).join(','),
      stop,
      onFailure: undefined,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** Whether the first node has partitions and another one is new. */
function hasNewBrokers([first, ...others]: readonly NodeOfHost[]): boolean {
  const disk = new NodeDisk();
  if (partitionsIn(disk, first?.logDirectories ?? []) === 0) return false;
  return others.some(({ logDirectories }) => knownClusterId(logDirectories) === undefined);
}

async function unlessAborted<Result>(signal: AbortSignal, work: Promise<Result>): Promise<Result> {
  const { promise, reject } = Promise.withResolvers<never>();
  const abort = (): void => reject(signal.reason);
  if (signal.aborted) abort();
  signal.addEventListener('abort', abort, { once: true });
  try {
    return await Promise.race([work, promise]);
  } finally {
    signal.removeEventListener('abort', abort);
  }
}
