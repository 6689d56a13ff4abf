import { ConfigError, type ConfigOf, setting } from '@odradek/connect';
import { javaClass } from '../tasks/java-class.ts';
import { bucketSettings } from './bucket.ts';
import { partitionerSettings } from './partitioner.ts';

/** S3 refuses smaller parts. */
const PART_BYTES_MIN = 5_242_880;

export const sinkSettings = {
  ...bucketSettings,
  'format.class': javaClass({ JsonFormat: 'json', AvroFormat: 'avro', ParquetFormat: 'parquet' })(
    'The format of the objects. `JsonFormat` writes one value on each line.',
    'JsonFormat',
  ),
  's3.compression.type': setting.oneOf('none', 'gzip')('The compression of JSON objects.', 'none'),
  'json.decimal.format': setting.oneOf('NUMERIC', 'BASE64')(
    "How decimals are written in JSON objects. Confluent's default is `BASE64`.",
    'NUMERIC',
  ),
  'avro.codec': setting.oneOf(
    'null',
    'deflate',
    'zstandard',
  )('The compression codec for Avro objects.', 'null'),
  'parquet.codec': setting.oneOf(
    'none',
    'snappy',
    'gzip',
    'zstd',
  )('The compression codec for Parquet objects.', 'snappy'),
  'parquet.time.format': setting.oneOf('LOGICAL', 'INTEGER')(
    'Whether dates and timestamps for which Connect has no type of its own are marked as dates and timestamps in Parquet objects.',
    'LOGICAL',
  ),
  'flush.size': setting.positive(
    'The buffered records of a partition are uploaded when their number reaches this value.',
  ),
  'rotate.interval.ms': setting.long(
    'The buffered records of a partition are also uploaded when their timestamps span this interval. -1 disables this limit.',
    -1,
  ),
  'rotate.schedule.interval.ms': setting.long(
    'The buffered records of a partition are also uploaded at the first commit after they have waited this long. -1 disables this limit.',
    -1,
  ),
  'buffer.memory': setting.positive(
    'When a task has buffered this many bytes, it uploads the records of the partition with the largest buffer.',
    67_108_864,
  ),
  's3.part.size': setting.parsed((text) => {
    if (/^\d+$/.test(text) && Number(text) >= PART_BYTES_MIN) return Number(text);
    throw new ConfigError(`must be at least ${PART_BYTES_MIN}`);
  }, 'INT')(
    'An object that is larger than this size is uploaded in parts of this size.',
    104_857_600,
  ),
  'behavior.on.null.values': setting.oneOf('fail', 'ignore')(
    'What to do with a tombstone.',
    'fail',
  ),
  'schema.compatibility': setting.oneOf('NONE')(
    'How schema changes are handled. With `NONE`, each change of the schema starts a new object.',
    'NONE',
  ),
  ...partitionerSettings,
  's3.ssea.name': setting.string(
    'The server-side encryption algorithm: `AES256` or `aws:kms`.',
    '',
  ),
  's3.sse.kms.key.id': setting.string(
    'The id of the KMS key that encrypts objects if `s3.ssea.name` is `aws:kms`.',
    '',
  ),
  's3.acl.canned': setting.string(
    'The canned ACL for new objects, such as `bucket-owner-full-control`.',
    '',
  ),
};

export type SinkConfig = ConfigOf<typeof sinkSettings>;
