import { type ConfigOf, type Properties, setting } from '@odradek/connect';
import { connectionSettings } from './connection.ts';
import { numericMappingSetting } from './numeric-mapping.ts';

export const sourceSettings = {
  ...connectionSettings,
  mode: setting.oneOf(
    'bulk',
    'incrementing',
    'timestamp',
    'timestamp+incrementing',
  )('How new rows are recognized. `bulk` reads all rows at each poll.'),
  'incrementing.column.name': setting.string(
    'The column by which new rows are recognized. It must hold unique, increasing integers.',
    '',
  ),
  'timestamp.column.name': setting.list(
    "The columns that hold the time of a row's last change. The first column that is not null is used.",
    '',
  ),
  'timestamp.delay.interval.ms': setting.int(
    "How old a row's timestamp must be before the row is read. Set this to more than the duration of your longest transaction.",
    0,
  ),
  'table.whitelist': setting.list('The tables and views to read, by default all tables.', ''),
  'table.blacklist': setting.list('Tables to leave out.', ''),
  'table.types': setting.list(
    'The types of tables to read if `table.whitelist` is not set: `TABLE`, `VIEW` or both.',
    'TABLE',
  ),
  query: setting.string('A query to read instead of tables.', ''),
  'topic.prefix': setting.string(
    'The prefix that is added to the name of each table to form its topic name. With `query`, this is the whole topic name.',
    '',
  ),
  'poll.interval.ms': setting.positive('The pause between polls.', 5000),
  'batch.max.rows': setting.positive('The maximum number of rows in one batch.', 1000),
  'numeric.mapping': numericMappingSetting,
};

export type SourceConfig = ConfigOf<typeof sourceSettings>;

export function validateSource(config: SourceConfig): Properties | undefined {
  if (!config['table.types'].every((type) => /^((PARTITIONED )?TABLE|VIEW)$/i.test(type)))
    return { 'table.types': 'table.types must be TABLE, VIEW or both' };
  for (const kind of ['incrementing', 'timestamp'] as const) {
    const name = `${kind}.column.name` as const;
    if (config.mode.includes(kind) && config[name].length === 0)
      return { [name]: `mode=${config.mode} needs ${name}` };
  }
  if (config.query === '') return undefined;
  if (config['topic.prefix'] === '')
    return { 'topic.prefix': 'a query needs topic.prefix, which is its topic' };
  return config['table.whitelist'].length > 0
    ? { query: 'give either query or table.whitelist' }
    : undefined;
}
