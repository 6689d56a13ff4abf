import { setting, sourceConnector } from '@odradek/connect';
import { pause } from '@odradek/world/node';
import { createInternalTopic, openCluster } from './clusters.ts';
import { HEARTBEATS } from './policy.ts';
import { encodeHeartbeat, internalRecord } from './records.ts';
import { flowSettings, intervalMs, replicationFactor, sharedSettings } from './settings.ts';

export const mirrorHeartbeat = sourceConnector({
  name: 'org.apache.kafka.connect.mirror.MirrorHeartbeatConnector',
  summary:
    'Periodically writes the current time to the topic `heartbeats`. Mirrored copies of that topic show that mirroring works.',
  settings: {
    ...flowSettings,
    'emit.heartbeats.enabled': setting.boolean('Whether heartbeats are written.', true),
    'emit.heartbeats.interval.seconds': setting.int('How often a heartbeat is written.', 1),
    'heartbeats.topic.replication.factor': replicationFactor,
  },
  hasRawRecords: true,
  otherSettings: sharedSettings,

  async *tasks({ config }) {
    yield intervalMs(config, 'emit.heartbeats') === Infinity ? [] : [{}];
  },

  async *read(task) {
    const { config, signal } = task;
    await using target = await openCluster(task, 'target');
    if (!task.isTrial)
      await createInternalTopic(
        target,
        HEARTBEATS,
        config['heartbeats.topic.replication.factor'],
        signal,
      );
    do {
      yield [
        internalRecord(
          HEARTBEATS,
          encodeHeartbeat(
            config['source.cluster.alias'],
            config['target.cluster.alias'],
            Date.now(),
          ),
        ),
      ];
    } while (await pause(intervalMs(config, 'emit.heartbeats'), signal));
  },
});
