import { blockSinkConnector } from '@odradek/connect';
import { icebergSettings, otherSettings, topicsOf, unsupportedSettings } from './settings.ts';

export const icebergSink = blockSinkConnector({
  name: 'org.apache.iceberg.connect.IcebergSinkConnector',
  summary: 'Writes the records of each topic to an Apache Iceberg table, exactly once.',
  settings: icebergSettings,
  unsupported: unsupportedSettings,
  otherSettings,
  validate: async (config, context) => (await import('./checks.ts')).faultsOf(config, context),
  /** A table has one writer, so the topics are divided and not their partitions. */
  async *tasks({ properties }, tasksMax) {
    const topics = topicsOf(properties);
    const groups = Map.groupBy(topics, (_, index) => index % tasksMax);
    yield topics.length === 0
      ? [{}]
      : Array.from(groups.values(), (own) => ({ topics: own.join() }));
  },
  readBlocks: async (task) => (await import('./task.ts')).runTask(task),
});
