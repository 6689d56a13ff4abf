/** The settings that Debezium's connectors for relational databases have in common. */
import {
  ConfigError,
  type ConfigOf,
  type Properties,
  parseConfig,
  type Settings,
  setting,
} from '@odradek/connect';
import { type Matcher, matcherOf, namePatterns } from './filters.ts';
import { withNewerNames } from './java-settings.ts';
import { type Mask, masksOf } from './masks.ts';

export const captureSettings = {
  'database.hostname': setting.parsed(hostOf)('The host name of the database server.'),
  'database.user': setting.string(
    'A database user with permission to replicate and to read the tables.',
  ),
  'database.password': setting.password("The user's password.", ''),
  'topic.prefix': setting.string(
    "The prefix of all topic names. The connector's offsets are stored under this prefix and the connector's name.",
  ),
  'table.include.list': namePatterns(
    'Regular expressions for the qualified names of the tables to capture.',
    null,
  ),
  'table.exclude.list': namePatterns('Tables to leave out.', null),
  'column.include.list': namePatterns('Columns to capture, such as `public.users.name`.', null),
  'column.exclude.list': namePatterns(
    'The columns to omit from record values. These columns are still included in record keys.',
    null,
  ),
  'message.key.columns': setting.parsed(keyColumnsOf)(
    "The columns to use as the record key instead of a table's primary key, as `TABLE:COLUMN,COLUMN;TABLE:COLUMN`.",
    '',
  ),
  'snapshot.mode': setting.oneOf(
    'initial',
    'initial_only',
    'always',
    'when_needed',
    'no_data',
    'never',
    'schema_only',
  )(
    'When the connector takes a snapshot. `when_needed` takes a new snapshot if the server no longer has the changes that the connector needs. `no_data`, `never` and `schema_only` take no snapshot.',
    'initial',
  ),
  'skipped.operations': setting.parsed(
    (text) =>
      setting
        .list('')
        .parse(text)
        .map(setting.oneOf('c', 'u', 'd', 't', 'none')('').parse),
    'LIST',
  )(
    'The operations to skip: any of `c` (insert), `u` (update), `d` (delete) and `t` (truncate), or `none`.',
    't',
  ),
  'tombstones.on.delete': setting.boolean('Whether a tombstone follows each delete event.', true),
  'decimal.handling.mode': setting.oneOf(
    'precise',
    'double',
    'string',
  )('How decimal columns are represented in events.', 'precise'),
  'time.precision.mode': setting.oneOf(
    'adaptive',
    'adaptive_time_microseconds',
    'connect',
  )(
    "How dates and times are represented in events. `connect` uses Connect's date and time types, whose precision is limited to milliseconds.",
    'adaptive',
  ),
  'binary.handling.mode': setting.oneOf(
    'bytes',
    'base64',
    'hex',
  )('How binary columns are represented in events.', 'bytes'),
  'schema.name.adjustment.mode': setting.oneOf('none', 'avro')(
    'With `avro`, each character that Avro does not allow in a schema name is replaced by `_`.',
    'none',
  ),
  'max.batch.size': setting.positive(
    'The maximum number of snapshot rows or log messages in one batch.',
    2048,
  ),
  'signal.data.collection': setting.string(
    'The qualified name of the signal table. The connector reads each row that is inserted there as a signal, such as a request for a snapshot.',
    null,
  ),
  'signal.enabled.channels': setting.parsed(
    (text) =>
      setting.list('').parse(text.toLowerCase()).map(setting.oneOf('source', 'kafka')('').parse),
    'LIST',
  )(
    'Where signals are read from: `source` is the table in `signal.data.collection`, and `kafka` is the topic in `signal.kafka.topic`.',
    'source',
  ),
  'signal.kafka.topic': setting.string(
    'The topic from which signals are read, by default `PREFIX-signal`.',
    null,
  ),
  'signal.kafka.bootstrap.servers': setting.string(
    'The brokers of the cluster that has the signal topic. The TLS and authentication settings for this cluster have the prefix `signal.consumer.`.',
    null,
  ),
  'incremental.snapshot.chunk.size': setting.positive(
    'The number of rows that an incremental snapshot reads at a time.',
    1024,
  ),
  'heartbeat.interval.ms': setting.int(
    'The interval between heartbeats. With 0, no heartbeats are sent.',
    0,
  ),
  'heartbeat.action.query': setting.string('A statement to run before each heartbeat.', null),
  'topic.heartbeat.prefix': setting.string(
    "The prefix of the heartbeat topic's name, which consists of this value, a dot and `topic.prefix`.",
    '__debezium-heartbeat',
  ),
  'provide.transaction.metadata': setting.boolean(
    'Whether each event identifies its transaction, and the start and end of each transaction are written to a transaction topic.',
    false,
  ),
  'topic.transaction': setting.string(
    "The suffix of the transaction topic's name, which consists of `topic.prefix`, a dot and this value.",
    'transaction',
  ),
};

export type CaptureConfig = ConfigOf<typeof captureSettings> & {
  readonly 'unavailable.value.placeholder'?: string;
  readonly 'unavailable.value.warning'?: boolean;
  readonly masks?: readonly Mask[];
};

/** Adds what the definitions cannot express: older names, and masks. */
export function resolved<Own extends Settings>(settings: Own, given: Properties) {
  const properties = withNewerNames(given);
  return { properties, config: { ...parseConfig(settings, properties), masks: masksOf(given) } };
}

function keyColumnsOf(text: string): readonly { table: Matcher; column: Matcher }[] {
  return text
    .split(';')
    .filter((entry) => entry.trim() !== '')
    .map((entry) => {
      const [table = '', columns] = entry.split(':');
      if (columns === undefined) throw new ConfigError('expected TABLE:COLUMN,COLUMN');
      return { table: matcherOf(table), column: matcherOf(columns) };
    });
}

/** Drivers would take an empty variable for localhost. */
function hostOf(text: string): string {
  if (text.trim() === '') throw new ConfigError('it is empty');
  return text.trim();
}
