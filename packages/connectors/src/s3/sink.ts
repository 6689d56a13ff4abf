import { sinkConnector } from '@odradek/connect';
import { checkBucket } from './bucket.ts';
import { formats } from './formats/all.ts';
import { sinkSettings } from './sink-settings.ts';
import { Uploader } from './uploader.ts';

export const s3Sink = sinkConnector({
  name: 'io.confluent.connect.s3.S3SinkConnector',
  summary: 'Writes the values of records to S3 as NDJSON, Avro or Parquet.',
  settings: sinkSettings,
  unsupported: {
    's3.credentials.provider.sts.aws.*': 'use aws.access.key.id and aws.secret.access.key',
    's3.sse.customer.key': {
      reason:
        'customer-provided keys are not supported; for server-side encryption, set s3.ssea.name',
      unless: [''],
    },
    's3.object.tagging': { reason: 'the sink cannot tag objects', unless: ['false'] },
    'store.kafka.keys': { reason: 'the sink stores only the values of records', unless: ['false'] },
    'store.kafka.headers': {
      reason: 'the sink stores only the values of records',
      unless: ['false'],
    },
    'directory.delim': {
      reason: 'the folders in an object name are always separated by /',
      unless: ['/'],
    },
    'file.delim': { reason: 'the parts of an object name are always joined with +', unless: ['+'] },
    'filename.offset.zero.pad.width': {
      reason: 'the offset in an object name always has at least 10 digits',
      unless: ['10'],
    },
  },
  otherSettings: [
    'storage.class',
    'locale',
    'schema.generator.class',
    'schemas.cache.config',
    'enhanced.avro.schema.support',
    'connect.meta.data',
    'retry.backoff.ms',
    'shutdown.timeout.ms',
    'send.digest',
    'keys.format.class',
    'headers.format.class',
    'format.bytearray.*',
    's3.compression.level',
    's3.elastic.buffer.*',
    's3.http.send.expect.continue',
    's3.path.style.access.enabled',
    's3.wan.mode',
  ],
  validate: (config, context) => {
    const hasKms = config['s3.ssea.name'].startsWith('aws:kms');
    const faults = {
      ...(config['partitioner.class'] === 'field' &&
        config['partition.field.name'].length === 0 && {
          'partition.field.name': 'FieldPartitioner needs at least one field',
        }),
      ...(config['s3.sse.kms.key.id'] !== '' &&
        !hasKms && { 's3.sse.kms.key.id': 'a key needs s3.ssea.name=aws:kms' }),
    };
    return checkBucket(config, context, { mustList: false, faults });
  },
  open: async (task) => new Uploader(task, await formats[task.config['format.class']]()),
});
