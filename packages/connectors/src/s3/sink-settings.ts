import { ConfigError, type ConfigOf, setting } from '@odradek/connect';
import { javaClass } from '../tasks/java-class.ts';
import { bucketSettings } from './bucket.ts';
import { partitionerSettings } from './partitioner.ts';

/** S3 refuses smaller parts. */
const PART_BYTES_MIN = 5_242_880;

export const sinkSettings = {
  ...bucketSettings,
  'format.class': javaClass({ JsonFormat: 'json', AvroFormat: 'avro', ParquetFormat: 'parquet' })(
    'JSON has one value on each line.',
    'JsonFormat',
  ),
  's3.compression.type': setting.oneOf('none', 'gzip')('For JSON.', 'none'),
  'json.decimal.format': setting.oneOf('NUMERIC', 'BASE64')(
    "For JSON. Confluent's default is `BASE64`.",
    'NUMERIC',
  ),
  'avro.codec': setting.oneOf('null', 'deflate', 'zstandard')('For Avro.', 'null'),
  'parquet.codec': setting.oneOf('none', 'snappy', 'gzip', 'zstd')('For Parquet.', 'snappy'),
  'parquet.time.format': setting.oneOf('LOGICAL', 'INTEGER')(
    'For Parquet: whether the dates and timestamps that Connect has no type for are marked as such.',
    'LOGICAL',
  ),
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
  's3.part.size': setting.parsed((text) => {
    if (/^\d+$/.test(text) && Number(text) >= PART_BYTES_MIN) return Number(text);
    throw new ConfigError(`must be at least ${PART_BYTES_MIN}`);
  }, 'INT')('A larger object is uploaded in parts of this size.', 104_857_600),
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
