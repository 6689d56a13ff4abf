import { type ConfigOf, type Properties, type SinkRecord, setting } from '@odradek/connect';
import { UNCHANGED } from '@odradek/records/change-events';
import { attemptSettings } from '../tasks/attempts.ts';
import { connectionSettings } from './connection.ts';
import { Placeholder } from './placeholders.ts';

export const sinkSettings = {
  ...connectionSettings,
  'table.name.format': setting.string(
    'The name of the table to write to. A dot in this setting separates the schema name from the table name, but a dot in a topic name does not.',
    '${topic}',
  ),
  'insert.mode': setting.oneOf(
    'insert',
    'upsert',
    'update',
  )('How rows are written. With `insert`, a record may be written twice after a crash.', 'insert'),
  'pk.mode': setting.oneOf(
    'none',
    'kafka',
    'record_key',
    'record_value',
  )(
    "Where the primary key comes from. `kafka` uses the record's topic, partition and offset.",
    'none',
  ),
  'pk.fields': setting.list(
    "The fields that form the primary key, by default all fields. If the record key is not a struct, this is the name of the key's column.",
    '',
  ),
  'fields.whitelist': setting.list('The fields of the value to write, by default all.', ''),
  'delete.enabled': setting.boolean('Whether a tombstone deletes its row.', false),
  'auto.create': setting.boolean('Whether a missing table is created.', false),
  'auto.evolve': setting.boolean('Whether missing columns are added.', false),
  'order.table': setting.string(
    "The name of a table that the sink creates to store the timestamp of each key's last record, so that the newest record wins even if a key's records are in different partitions.",
    '',
  ),
  'unavailable.value.placeholder': setting.parsed((text) => new Placeholder(text))(
    'The placeholder that a change event contains instead of a long value that has not changed. Upserts and updates do not change a column whose value is this placeholder.',
    UNCHANGED,
  ),
  'batch.size': setting.positive('The maximum number of records in one transaction.', 3000),
  ...attemptSettings,
};

export type SinkConfig = ConfigOf<typeof sinkSettings> & {
  /** Set by Debezium's sink, which also creates columns with the types that they had at their source. */
  readonly asDebezium?: {
    /** Whether new tables and columns get names in lower case. */
    readonly foldsNames: boolean;
    isWanted(record: SinkRecord, field: string): boolean;
  };
};

export function validateSink(config: SinkConfig, properties: Properties): Properties | undefined {
  const mode = config['pk.mode'];
  if (config['delete.enabled'] && mode !== 'record_key')
    return { 'pk.mode': 'delete.enabled needs pk.mode=record_key' };
  if (config['insert.mode'] !== 'insert' && mode === 'none')
    return { 'pk.mode': `insert.mode=${config['insert.mode']} needs a key: set pk.mode` };
  if (mode === 'kafka' && ![0, 3].includes(config['pk.fields'].length))
    return { 'pk.fields': 'pk.mode=kafka needs three pk.fields: for topic, partition and offset' };
  if (config['order.table'] === '') return undefined;
  if (mode !== 'record_key' || config['insert.mode'] !== 'upsert')
    return { 'order.table': 'order.table needs insert.mode=upsert and pk.mode=record_key' };
  if (Number(properties['tasks.max'] ?? 1) > 1)
    return { 'order.table': 'order.table needs tasks.max=1' };
  return undefined;
}
