/** The settings of Debezium's JDBC sink, and what they mean for the common one. */
import { type ConfigOf, type Properties, setting } from '@odradek/connect';
import { connectionSettings } from './connection.ts';
import { type SinkConfig, sinkSettings } from './sink-settings.ts';
import { timeZoneSetting } from './time-zone.ts';

export const debeziumSettings = {
  'connection.url': connectionSettings['connection.url'],
  'connection.username': connectionSettings['connection.user'],
  'connection.password': connectionSettings['connection.password'],
  'collection.name.format': setting.string(
    'The name of the table to write to. The default is `${topic}`, with each dot replaced by `_`. `${source.table}`, `${source.schema}` and `${source.db}` are taken from the change event.',
    null,
  ),
  'table.name.format': setting.string('The older name of `collection.name.format`.', '${topic}'),
  'insert.mode': sinkSettings['insert.mode'],
  'primary.key.mode': sinkSettings['pk.mode'],
  'primary.key.fields': sinkSettings['pk.fields'],
  'delete.enabled': setting.boolean(
    'Whether delete events and tombstones delete their rows.',
    false,
  ),
  'truncate.enabled': setting.boolean('Whether a truncate event deletes all rows.', false),
  'schema.evolution': setting.oneOf('none', 'basic')(
    'With `basic`, missing tables and columns are created.',
    'none',
  ),
  'field.include.list': setting.list('The fields to write, as `FIELD` or `TOPIC:FIELD`.', ''),
  'field.exclude.list': setting.list('The fields to omit, as `FIELD` or `TOPIC:FIELD`.', ''),
  'quote.identifiers': setting.boolean(
    'Whether table and column names keep their case in PostgreSQL. With `false`, they are converted to lower case for PostgreSQL.',
    false,
  ),
  'use.time.zone': timeZoneSetting,
  'order.table': sinkSettings['order.table'],
  'unavailable.value.placeholder': sinkSettings['unavailable.value.placeholder'],
  'batch.size': setting.positive('The maximum number of records in one transaction.', 500),
  'flush.max.retries': setting.int(
    'How many times a failed write is retried before the task fails.',
    5,
  ),
  'flush.retry.delay.ms': setting.int('The delay before each retry.', 1000),
};

export type DebeziumConfig = ConfigOf<typeof debeziumSettings>;

/** The names under which the common sink reports faults. */
const ownNames: Properties = { 'pk.mode': 'primary.key.mode', 'pk.fields': 'primary.key.fields' };

export function withOwnNames(text: string): string {
  return text.replaceAll(/pk\.(mode|fields)/g, (name) => ownNames[name] ?? name);
}

export function commonConfig(config: DebeziumConfig): SinkConfig {
  const isEvolving = config['schema.evolution'] === 'basic';
  return {
    ...config,
    'connection.user': config['connection.username'],
    'db.timezone': config['use.time.zone'],
    'quote.sql.identifiers': 'always',
    'pk.mode': config['primary.key.mode'],
    'pk.fields': config['primary.key.fields'],
    'fields.whitelist': [],
    'auto.create': isEvolving,
    'auto.evolve': isEvolving,
    'max.retries': config['flush.max.retries'],
    'retry.backoff.ms': config['flush.retry.delay.ms'],
    asDebezium: {
      foldsNames: !config['quote.identifiers'] && config['connection.url'].type === 'postgresql',
      isWanted: ({ topic, origin }, field) => {
        // A router must not switch an entry off.
        const prefixes = [`${topic}:`, `${origin.topic}:`];
        const isIn = (list: readonly string[]): boolean =>
          list.includes(field) || prefixes.some((prefix) => list.includes(prefix + field));
        // A list that names only other topics does not restrict this one.
        const included = config['field.include.list'].filter(
          (each) => !each.includes(':') || prefixes.some((prefix) => each.startsWith(prefix)),
        );
        return (included.length === 0 || isIn(included)) && !isIn(config['field.exclude.list']);
      },
    },
  };
}
