/** Opens the three stores of a worker. */
import type { Client } from '@odradek/client';
import type { Report } from '@odradek/world';
import type { WorkerConfig } from '../config/worker-settings.ts';
import { ConfigStore } from './config-store.ts';
import { LocalLog, type Log } from './log.ts';
import { OffsetStore } from './offset-store.ts';
import { StatusStore } from './status-store.ts';
import { TopicLog } from './topic-log.ts';

export interface Stores {
  readonly configs: ConfigStore;
  readonly offsets: OffsetStore;
  readonly statuses: StatusStore;
}

/** They follow their topics until the signal is aborted. */
export async function openStores(
  client: Client,
  config: WorkerConfig,
  report: Report,
  signal: AbortSignal,
): Promise<Stores> {
  const logOf = (kind: 'config' | 'offset' | 'status', suffix: string): Log => {
    if (config['group.id'] === null)
      return new LocalLog(kind === 'offset' ? config['offset.storage.file.filename'] : null);
    const topic = {
      name: config[`${kind}.storage.topic`] ?? `${config['group.id']}-${suffix}`,
      partitions: kind === 'config' ? 'single' : config[`${kind}.storage.partitions`],
      replicationFactor: config[`${kind}.storage.replication.factor`],
    } as const;
    return new TopicLog(client, topic, report, signal);
  };
  const stores = {
    configs: new ConfigStore(logOf('config', 'configs')),
    offsets: new OffsetStore(logOf('offset', 'offsets')),
    statuses: new StatusStore(logOf('status', 'status')),
  };
  await Promise.all(Object.values(stores).map((store) => store.start()));
  return stores;
}
