/** Copies records with their partitions, keys, headers and timestamps. Java can go on from its offsets. */

import type { Client, RecordBlock } from '@odradek/client';
import { consumerProperties, optionsOf } from '@odradek/client/properties';
import {
  type ConfigOf,
  type SourceRecord,
  type SourceTask,
  setting,
  sourceConnector,
} from '@odradek/connect';
import { pause } from '@odradek/world/node';
import {
  checkClusters,
  checkDifferent,
  clientProperties,
  createInternalTopic,
  openCluster,
} from './clusters.ts';
import { Gate } from './gate.ts';
import { OffsetSyncWriter } from './offset-sync-writer.ts';
import { ReplicationPolicy } from './policy.ts';
import { rawBytes } from './records.ts';
import { Refusals } from './refusals.ts';
import { RemoteTopics, topicSettings } from './remote-topics.ts';
import { schedule, TICK_MS } from './schedule.ts';
import { intervalMs, javaClasses, sharedSettings } from './settings.ts';
import { nameOf, type SourcePartition, SourcePositions } from './source-positions.ts';
import { watchSource } from './source-watch.ts';

const ASSIGNED = 'task.assigned.partitions';
/** As JSON, by the topic's name in the source. When one changes, the tasks start again. */
const COPY_IDS = 'task.copy.ids';
const SYNC_INTERVAL_MS = 1000;

const settings = {
  ...topicSettings,
  'emit.offset-syncs.enabled': setting.boolean(
    'Whether the connector writes offset syncs, which record the target offsets of mirrored records and are used to translate the offsets of groups.',
    true,
  ),
  'offset.lag.max': setting.long(
    'The maximum number of records of a partition that are mirrored between two offset syncs.',
    100,
  ),
};

type Task = SourceTask<ConfigOf<typeof settings>>;

export const mirrorSource = sourceConnector({
  name: 'org.apache.kafka.connect.mirror.MirrorSourceConnector',
  summary: 'Copies topics from another cluster, with their settings and ACLs.',
  settings,
  unsupported: javaClasses,
  otherSettings: sharedSettings,
  supportsExactlyOnce: true,
  hasRawRecords: true,
  validate: ({ enabled }, context) => checkClusters(context, enabled ? ['source', 'target'] : []),

  async *tasks(context, tasksMax) {
    const { config, signal } = context;
    if (!config.enabled) return yield [];
    await using source = await openCluster(context, 'source');
    await using target = await openCluster(context, 'target');
    await checkDifferent(source, target, signal);
    const remote = new RemoteTopics(context, source.admin(), target.admin());
    const isDue = {
      topics: schedule(intervalMs(config, 'refresh.topics')),
      configs: schedule(intervalMs(config, 'sync.topic.configs')),
      acls: schedule(intervalMs(config, 'sync.topic.acls')),
    };
    let divided: string | undefined;
    do {
      if (isDue.topics() || divided === undefined) {
        const partitions = await remote.refresh();
        const ids = await remote.copyIds();
        const tasks = Array.from(
          Map.groupBy(partitions, (_, index) => index % tasksMax).values(),
          (own) => ({
            [ASSIGNED]: own.map(nameOf).join(),
            [COPY_IDS]: JSON.stringify(
              Object.fromEntries(own.map(({ topic }) => [topic, ids.get(topic)])),
            ),
          }),
        );
        if (JSON.stringify(tasks) !== divided) yield tasks;
        // After the yield, so that the tasks of the last run do not go on.
        if (divided === undefined) remote.checkHasWork();
        divided = JSON.stringify(tasks);
      }
      if (isDue.configs()) await remote.syncConfigs();
      if (isDue.acls()) await remote.syncAcls();
    } while (await pause(TICK_MS, signal));
  },

  async *read(task) {
    const { config, signal } = task;
    await using source = await openCluster(task, 'source');
    if (!config['emit.offset-syncs.enabled'] || task.isTrial) return yield* copy(task, source);

    await using home = await openCluster(task, config['offset-syncs.topic.location']);
    const { offsetSyncsTopic } = new ReplicationPolicy(config);
    await createInternalTopic(
      home,
      offsetSyncsTopic,
      config['offset-syncs.topic.replication.factor'],
      signal,
    );
    const producer = home.producer();
    const syncs = new OffsetSyncWriter(config['offset.lag.max']);
    let unwritten = 0;
    const allWritten = new AbortController();
    task.onWritten(({ sourcePartition, sourceOffset }, downstream) => {
      if (downstream !== undefined)
        syncs.add(sourcePartition as SourcePartition, Number(sourceOffset?.['offset']), downstream);
      if (--unwritten === 0 && signal.aborted) allWritten.abort();
    });
    const isDue = schedule(SYNC_INTERVAL_MS);
    try {
      for await (const records of copy(task, source)) {
        unwritten += records.length;
        yield records;
        if (isDue()) await syncs.flush(producer, offsetSyncsTopic);
      }
    } finally {
      // The next task starts after these records, and never learns where they landed.
      if (unwritten > 0) await pause(SYNC_INTERVAL_MS, allWritten.signal);
      await syncs.flush(producer, offsetSyncsTopic);
    }
  },
});

/** Yields an empty batch now and then while nothing comes. */
async function* copy(task: Task, source: Client): AsyncGenerator<readonly SourceRecord[]> {
  const { config, signal } = task;
  await using target = await openCluster(task, 'target');
  const policy = new ReplicationPolicy(config);
  const own = clientProperties(task, 'source');
  const consumer = source.consumer({
    ...optionsOf(consumerProperties, {
      'auto.offset.reset': own['auto.offset.reset'] ?? 'earliest',
      'isolation.level': own['isolation.level'] ?? 'read_committed',
    }),
    createTopics: false,
    onOutOfRange: (position) => positions.reportGap(position, position.offset),
  });
  const cluster = config['source.cluster.alias'];
  const partitions = Array.from(
    task.properties[ASSIGNED]?.matchAll(/([^,]+)-(\d+)/g) ?? [],
    ([, topic = '', partition]) => ({ cluster, partition: Number(partition), topic }),
  );
  const positions = new SourcePositions(
    task,
    source.admin(),
    JSON.parse(task.properties[COPY_IDS] ?? '{}'),
  );
  using _watch = watchSource(task, consumer, partitions);
  await positions.restore(consumer, partitions);
  const remote = new RemoteTopics(task, source.admin(), target.admin());
  const followsSettings = intervalMs(config, 'sync.topic.configs') < Infinity;
  using refusals = new Refusals(task, target.admin(), followsSettings ? remote : undefined);
  const gate = new Gate(task, target, positions);

  while (!signal.aborted) {
    const blocks = await consumer.poll({ timeoutMs: TICK_MS, signal });
    if (blocks.length === 0) yield [];
    await positions.follow(blocks);
    for (const block of blocks) {
      const topic = policy.remoteName(block.topic);
      if (!(await gate.admits(block, topic))) {
        consumer.pause([{ topic: block.topic, partition: block.partition }]);
        continue;
      }
      const records = recordsOf(block, topic, positions);
      const accepted = await refusals.accepted(block.topic, topic, records);
      yield accepted;
      // Otherwise each start would report a skipped last record again.
      const { sourcePartition, sourceOffset } = records.at(-1) ?? {};
      if (accepted !== records && sourcePartition && sourceOffset)
        task.advance(sourcePartition, sourceOffset);
    }
    refusals.report();
  }
}

function recordsOf(block: RecordBlock, topic: string, positions: SourcePositions): SourceRecord[] {
  const { sourcePartition, topicId, copyId } = positions.of(block);
  return Array.from(block, ({ key, value, headers, timestamp, offset }) => ({
    topic,
    partition: block.partition,
    key,
    keySchema: rawBytes,
    value,
    valueSchema: rawBytes,
    timestamp: timestamp < 0 ? undefined : timestamp,
    headers:
      headers.length === 0
        ? undefined
        : headers.map((header) => ({ key: header.key, value: header.value, schema: rawBytes })),
    sourcePartition,
    sourceOffset: { offset, topicId, copyId },
  }));
}
