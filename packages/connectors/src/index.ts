/** `@odradek/connectors`: the plugins that talk to other systems. */
import type { Plugin } from '@odradek/connect';
import { databasePlugins } from './databases.ts';
import { fileSink } from './file/sink.ts';
import { fileSource } from './file/source.ts';
import { contentFilters } from './filter/filters.ts';
import { httpSink } from './http/sink.ts';
import { httpSource } from './http/source.ts';
import { webhookSource } from './http/webhook.ts';
import { icebergSink } from './iceberg/sink.ts';
import { journaldSource } from './logs/journald.ts';
import { syslogSource } from './logs/syslog.ts';
import { mirrorCheckpoint } from './mirror/checkpoint.ts';
import { mirrorHeartbeat } from './mirror/heartbeat.ts';
import { mirrorSource } from './mirror/source.ts';
import { mqttSink } from './mqtt/sink.ts';
import { mqttSource } from './mqtt/source.ts';
import { registryConverters } from './registry/converters.ts';
import { s3Sink } from './s3/sink.ts';
import { s3Source } from './s3/source.ts';

export const connectors: readonly Plugin[] = [
  fileSource,
  fileSink,
  ...databasePlugins,
  httpSink,
  httpSource,
  webhookSource,
  icebergSink,
  journaldSource,
  syslogSource,
  mirrorCheckpoint,
  mirrorHeartbeat,
  mirrorSource,
  mqttSink,
  mqttSource,
  s3Sink,
  s3Source,
  ...contentFilters,
  ...registryConverters,
];
