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
    'The table: by default `${topic}`, with `_` for its dots. `${source.table}`, `${source.schema}` and `${source.db}` are from the event.',
    null,
  ),
  'table.name.format': setting.string('Its older name.', '${topic}'),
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
  'field.exclude.list': setting.list('The fields to leave out, in the same form.', ''),
  'quote.identifiers': setting.boolean(
    'Whether names keep their case in PostgreSQL. Otherwise they are in lower case there.',
    false,
  ),
  'use.time.zone': timeZoneSetting,
  'order.table': sinkSettings['order.table'],
  'unavailable.value.placeholder': sinkSettings['unavailable.value.placeholder'],
  'batch.size': setting.positive('The most records in one transaction.', 500),
  'flush.max.retries': setting.int(
    'How often a failed write is repeated before the task fails.',
    5,
  ),
  'flush.retry.delay.ms': setting.int('The pause before each repetition.', 1000),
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
