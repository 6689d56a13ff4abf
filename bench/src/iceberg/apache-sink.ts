/** Apache's Iceberg sink, set up to write the same table as ours. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type ConnectWorker, temporaryFolder } from '@odradek/interop';
import { jarsOf } from '../../../interop/harness/programs/toolchains.ts';
import { type SinkOptions, type Stage, startSink, tableOf } from './stage.ts';
import { metadataOf } from './tables.ts';

/** Its table gets the columns and partitions of `model`. Undefined without its jars. */
export async function startApacheSink(
  stage: Stage,
  { topic, intervalMs }: Pick<SinkOptions, 'topic' | 'intervalMs'>,
  model: string,
): Promise<ConnectWorker | undefined> {
  const jars = await jarsOf(join(import.meta.dirname, 'pom.xml'), 'iceberg-sink');
  if (!jars.ok) {
    stage.run.skip("Apache's Iceberg sink", jars.missing);
    return undefined;
  }
  const plugins = temporaryFolder('plugins');
  symlinkSync(dirname(jars.value), join(plugins, 'iceberg'));
  createLike(model, tableOf(stage, topic));
  await stage.client.admin().createTopics([{ name: 'control-iceberg', partitions: 1 }]);
  const ofWorker = {
    'plugin.path': plugins,
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'value.converter.schemas.enable': 'false',
    'consumer.isolation.level': 'read_committed',
    'consumer.max.poll.records': 4096,
    // Without records, a task answers its coordinator only this often.
    'offset.flush.interval.ms': 1000,
  };
  const ofConnector = {
    'connector.class': 'org.apache.iceberg.connect.IcebergSinkConnector',
    'iceberg.kafka.bootstrap.servers': stage.bootstrap,
    // A task misses the commit that begins before it listens.
    'iceberg.control.commit.timeout-ms': 2 * intervalMs,
    transforms: 'position',
    'transforms.position.type': 'org.apache.kafka.connect.transforms.InsertField$Value',
    'transforms.position.partition.field': '_kafka_partition',
    'transforms.position.offset.field': '_offset',
    'transforms.position.timestamp.field': '_timestamp',
  };
  return startSink(stage, { kind: 'apache', topic, intervalMs, ofWorker, ofConnector });
}

function createLike(model: string, location: string): void {
  const empty = {
    ...(metadataOf(model) ?? assert.fail(`${model} is no table`)),
    ...{ location, 'table-uuid': randomUUID(), 'last-sequence-number': 0 },
    ...{ 'current-snapshot-id': -1, snapshots: [], refs: {} },
    ...{ 'snapshot-log': [], 'metadata-log': [] },
    // As our sink compresses.
    properties: {
      'write.parquet.compression-codec': 'zstd',
      'write.parquet.compression-level': '1',
    },
  };
  mkdirSync(join(location, 'metadata'), { recursive: true });
  writeFileSync(join(location, 'metadata/v1.metadata.json'), JSON.stringify(empty));
  writeFileSync(join(location, 'metadata/version-hint.text'), '1');
}
