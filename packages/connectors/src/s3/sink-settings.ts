import { type ConfigOf, setting } from '@odradek/connect';
import { javaClass } from '../tasks/java-class.ts';
import { bucketSettings } from './bucket.ts';
import { partitionerSettings } from './partitioner.ts';

export const sinkSettings = {
  ...bucketSettings,
  'format.class': javaClass({ JsonFormat: 'json', AvroFormat: 'avro', ParquetFormat: 'parquet' })(
    'JSON has one value on each line.',
    'JsonFormat',
  ),
  's3.compression.type': setting.oneOf('none', 'gzip')('For JSON.', 'none'),
  'avro.codec': setting.oneOf('null', 'deflate', 'zstandard')('For Avro.', 'null'),
  'parquet.codec': setting.oneOf('none', 'snappy', 'gzip', 'zstd')('For Parquet.', 'snappy'),
  'flush.size': setting.positive(
    'The records of a partition are uploaded when there are this many.',
  ),
  'rotate.interval.ms': setting.long('Also when their times span this much; -1 for never.', -1),
  'rotate.schedule.interval.ms': setting.long(
    'Also at the next commit after they have waited this long; -1 for never.',
    -1,
  ),
  'buffer.memory': setting.positive(
    'When a task holds this many bytes, it uploads its largest partition.',
    67_108_864,
  ),
  'behavior.on.null.values': setting.oneOf('fail', 'ignore')(
    'What to do with a tombstone.',
    'fail',
  ),
  'schema.compatibility': setting.oneOf('NONE')(
    'Each change of the schema starts a new object.',
    'NONE',
  ),
  ...partitionerSettings,
  's3.ssea.name': setting.string('Encryption by the server: `AES256` or `aws:kms`.', ''),
  's3.sse.kms.key.id': setting.string('The key for `aws:kms`.', ''),
  's3.acl.canned': setting.string('Such as `bucket-owner-full-control`.', ''),
};

export type SinkConfig = ConfigOf<typeof sinkSettings>;
