/** Opens the three stores of a worker. */
import type { TopicLayout } from '@odradek/client/compacted-topic';
import type { Setup } from '../config/setup.ts';
import type { WorkerConfig } from '../config/worker-settings.ts';
import { ConfigStore } from './config-store.ts';
import { LocalLog, type Log } from './log.ts';
import { OffsetStore } from './offset-store.ts';
import { StatusStore } from './status-store.ts';
import { type LogParts, TopicLog } from './topic-log.ts';

export interface Stores {
  readonly configs: ConfigStore;
  readonly offsets: OffsetStore;
  readonly statuses: StatusStore;
}

const suffixes = { config: 'configs', offset: 'offsets', status: 'status' } as const;
export type Kind = keyof typeof suffixes;

/** They follow their topics until the signal is aborted. */
export async function openStores(parts: LogParts, signal: AbortSignal): Promise<Stores> {
  const logOf = (kind: Kind): Log => new TopicLog(parts, topicOf(parts.config, kind), signal);
  return (await openLocalStores(parts)) ?? startStores(parts, logOf);
}

/** Undefined unless the worker is standalone. */
export async function openLocalStores(setup: Setup): Promise<Stores | undefined> {
  const { 'group.id': groupId, 'offset.storage.file.filename': file } = setup.config;
  if (groupId !== null) return undefined;
  return startStores(setup, (kind) => new LocalLog(kind === 'offset' ? file : null));
}

async function startStores({ time }: Setup, logOf: (kind: Kind) => Log): Promise<Stores> {
  const stores = {
    configs: new ConfigStore(logOf('config')),
    offsets: new OffsetStore(logOf('offset')),
    statuses: new StatusStore(logOf('status'), time.clock),
  };
  await Promise.all(Object.values(stores).map((store) => store.start()));
  return stores;
}

export function topicOf(config: WorkerConfig, kind: Kind): TopicLayout {
  return {
    name: config[`${kind}.storage.topic`] ?? `${config['group.id']}-${suffixes[kind]}`,
    role: `connect-${suffixes[kind]}`,
    partitions: kind === 'config' ? 'single' : config[`${kind}.storage.partitions`],
    replicationFactor: config[`${kind}.storage.replication.factor`],
  };
}
