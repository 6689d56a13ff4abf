/** The problems of the S3 connectors. */
import { problemKind } from '@odradek/connect';

export const lateObjects = problemKind({
  code: 's3.late-objects',
  severity: 'data-in-doubt',
  subject: 'partition',
  meaning:
    'New objects have appeared with offsets that the S3 source connector had already read past.',
  advice: "If the topic was recreated, reset the connector's offsets.",
});

export const overlap = problemKind({
  code: 's3.overlap',
  severity: 'data-in-doubt',
  meaning:
    "A new object's first offset lies within the offset range of objects that an earlier run of the sink wrote.",
  advice: 'Check the neighboring objects for duplicate records.',
});

export const replacedUnread = problemKind({
  code: 's3.replaced-unread',
  severity: 'data-in-doubt',
  meaning: 'The sink has replaced an object that it has no permission to read.',
  advice:
    'Allow s3:GetObject and s3:ListBucket, so that the sink can check an object before replacing it.',
});

export const timesCut = problemKind({
  code: 's3.times-cut',
  severity: 'data-lost',
  subject: 'topic',
  meaning:
    'Time values in Protobuf records have lost precision, because the format of the S3 objects cannot store all their digits. Parquet stores timestamps with microsecond precision, unless parquet.time.format is INTEGER. In all other cases, the sink stores Protobuf time values with millisecond precision.',
  advice:
    "If the lost precision does not matter, acknowledge this problem. To keep the full precision, use SQL to convert the values to text: declare the fields as VARCHAR with CREATE TABLE, and copy the topic with CREATE STREAM. Then point the sink at the stream's topic.",
});

export const unconditional = problemKind({
  code: 's3.no-conditional-writes',
  severity: 'remark',
  meaning: 'The object store refuses or ignores conditional writes.',
  advice: 'If you can, use an object store that supports conditional writes.',
});
