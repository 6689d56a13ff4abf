import { type ConfigOf, type Properties, type SinkRecord, setting } from '@odradek/connect';
import { UNCHANGED } from '@odradek/records/change-events';
import { attemptSettings } from '../tasks/attempts.ts';
import { connectionSettings } from './connection.ts';
import { Placeholder } from './placeholders.ts';

export const sinkSettings = {
  ...connectionSettings,
  'table.name.format': setting.string(
    'The table. A dot in this setting separates a schema from it; one in a topic does not.',
    '${topic}',
  ),
  'insert.mode': setting.oneOf(
    'insert',
    'upsert',
    'update',
  )('With `insert`, a record may be written twice after a crash.', 'insert'),
  'pk.mode': setting.oneOf(
    'none',
    'kafka',
    'record_key',
    'record_value',
  )('Where the primary key is. `kafka` is topic, partition and offset.', 'none'),
  'pk.fields': setting.list(
    'The fields of the primary key, by default all; or the column for a key that is no struct.',
    '',
  ),
  'fields.whitelist': setting.list('The fields of the value to write, by default all.', ''),
  'delete.enabled': setting.boolean('Whether a tombstone deletes its row.', false),
  'auto.create': setting.boolean('Whether a missing table is created.', false),
  'auto.evolve': setting.boolean('Whether missing columns are added.', false),
  'order.table': setting.string(
    'A table that the sink creates for the time of each key, so that the newest record wins also across partitions.',
    '',
  ),
  'unavailable.value.placeholder': setting.parsed((text) => new Placeholder(text))(
    'What a change event has for a long value that is unchanged. Upserts and updates leave such a column alone.',
    UNCHANGED,
  ),
  'batch.size': setting.positive('The most records in one transaction.', 3000),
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
