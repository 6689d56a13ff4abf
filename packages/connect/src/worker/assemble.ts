/** Connects a worker to its cluster, and starts its jobs. */
import { setMaxListeners } from 'node:events';
import type { Tenure } from '@odradek/client/compacted-topic';
import { closeSoon } from '../config/setup.ts';
import { GroupMembership } from '../group/group-membership.ts';
import { alone, type Membership } from '../group/membership.ts';
import { openStores, type Stores } from '../storage/stores.ts';
import { Connectors } from './connectors.ts';
import { Jobs } from './jobs.ts';
import { Leader } from './leader.ts';
import type { GivenParts, WorkerParts } from './parts.ts';

export interface Api extends WorkerParts {
  readonly leader: Leader;
  readonly jobs: Jobs;
  readonly connectors: Connectors;
}

interface RunParts extends GivenParts {
  readonly tenure: Tenure;
  /** Those of a standalone worker, which outlive a run. */
  readonly localStores?: Stores | undefined;
}

const KEY_CHECK_MS = 5000;

export function clientIdOf({ properties, workerId }: GivenParts): string {
  return properties['client.id'] ?? `connect-${workerId}`;
}

/** The stack stops the parts in reverse order: tasks commit before the worker leaves its group. */
export async function assemble(given: RunParts, stack: AsyncDisposableStack): Promise<Api> {
  const { config, loggers, time, tenure } = given;
  const client = given.clients.open(clientIdOf(given));
  stack.defer(() => closeSoon(given, client));
  // Otherwise it would store offsets at the other site, for records that a failover has lost.
  const { expired } = tenure;
  expired.addEventListener(
    'abort',
    () => void client.close({ signal: expired }).catch(() => undefined),
  );
  const { signal } = stack.adopt(new AbortController(), (stopping) => stopping.abort());
  setMaxListeners(0, signal);
  const { clusterId } = await client.admin().describeCluster({ signal });
  const stores = given.localStores ?? (await openStores({ ...given, client }, signal));
  stack.defer(() => void stores.configs.events.removeAllListeners());
  const connected = { ...given, ...stores, client, clusterId };

  const groupId = config['group.id'];
  const membership: Membership =
    groupId === null ? alone(stores.configs, given.url) : new GroupMembership(groupId, connected);
  stack.defer(() => membership.leave?.());
  const parts = { ...connected, membership };
  const leader = new Leader(parts);
  const jobs = new Jobs(parts, leader);
  stack.defer(() => jobs.stop());
  stores.configs.events.on('level', (logger, level) => loggers.set(logger, level));
  await membership.start(() => jobs.reconcile());
  await leader.renewSessionKey();
  signal.throwIfAborted();
  time.every(KEY_CHECK_MS, signal, () => leader.renewSessionKey());
  return { ...parts, leader, jobs, connectors: new Connectors(parts, leader, jobs) };
}
