/** Debezium's settings that are not ours: those with an older name, refused ones and harmless ones. */
import type { Properties } from '@odradek/connect';

export const newerNames: Properties = {
  ...Object.fromEntries(
    ['database', 'schema', 'table', 'column'].flatMap((kind) => [
      [`${kind}.whitelist`, `${kind}.include.list`],
      [`${kind}.blacklist`, `${kind}.exclude.list`],
    ]),
  ),
  'heartbeat.topics.prefix': 'topic.heartbeat.prefix',
};

export function withNewerNames(properties: Properties): Properties {
  const renamed = Object.entries(newerNames).flatMap(([older, newer]) => {
    const value = properties[newer]?.trim() || properties[older];
    return value === undefined ? [] : [[newer, value] as const];
  });
  return { ...properties, ...Object.fromEntries(renamed) };
}

export const only = (value: string, reason: string) => ({ reason, unless: [value] });

const WHOLE_TABLES =
  'the initial snapshot always reads all rows of all captured tables; to read fewer, set snapshot.mode=no_data and request an incremental snapshot';
const NO_CLASSES = 'Java classes cannot be loaded';
const NO_TYPES = 'the schemas of events do not include the SQL types of the columns';
const USE_ROUTER = 'rename the topics with the transform RegexRouter instead';

export const unsupportedInCapture = {
  'snapshot.select.statement.overrides': WHOLE_TABLES,
  'snapshot.include.collection.list': WHOLE_TABLES,
  'skip.messages.without.change': only(
    'false',
    'every update produces an event, even if no captured column has changed',
  ),
  'column.propagate.source.type': NO_TYPES,
  'datatype.propagate.source.type': NO_TYPES,
  'field.name.adjustment.mode': only('none', 'each field always has the exact name of its column'),
  'topic.naming.strategy': {
    reason: USE_ROUTER,
    unless: ['Default', 'Schema'].map((kind) => `io.debezium.schema.${kind}TopicNamingStrategy`),
  },
  'topic.delimiter': only('.', USE_ROUTER),
  'post.processors': NO_CLASSES,
  converters: NO_CLASSES,
};

/** They tune Java's threads, queues and retries, or ask for no more than what is done anyway. */
export const otherInCapture = [
  'table.whitelist',
  'table.blacklist',
  'column.whitelist',
  'column.blacklist',
  'heartbeat.topics.prefix',
  'column.mask.*',
  'column.truncate.*',
  'connection.validation.timeout.ms',
  'custom.metric.tags',
  'database.history*',
  'database.query.timeout.ms',
  'database.server.name',
  'errors.max.retries',
  'executor.shutdown.timeout.ms',
  'include.schema.comments',
  'incremental.snapshot.allow.schema.changes',
  'incremental.snapshot.watermarking.strategy',
  'max.queue.size*',
  'poll.interval.ms',
  'query.fetch.size',
  'read.only',
  'retriable.restart.connector.wait.ms',
  'schema.history.internal*',
  'signal.consumer.*',
  'signal.kafka.groupId',
  'signal.kafka.poll.timeout.ms',
  'signal.poll.interval.ms',
  'snapshot.fetch.size',
  'snapshot.max.threads',
  'table.ignore.builtin',
];
