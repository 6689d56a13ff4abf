/** The settings that Debezium's connectors for relational databases have in common. */
import { ConfigError, type ConfigOf, type Properties, setting } from '@odradek/connect';

type Matcher = (name: string) => boolean;

/** Regular expressions with commas between them. They match whole names, in any case. */
export const namePatterns = setting.parsed(
  (text) => (text === '' ? null : matcherOf(text)),
  'LIST',
);

export const captureSettings = {
  'database.hostname': setting.string('The server.'),
  'database.user': setting.string('A user who may replicate, and read the tables.'),
  'database.password': setting.password("The user's password.", ''),
  'topic.prefix': setting.string('The start of all topic names. Offsets are stored under it.'),
  'table.include.list': namePatterns(
    'Regular expressions for the qualified names of the tables to capture.',
    null,
  ),
  'table.exclude.list': namePatterns('Tables to leave out.', null),
  'column.include.list': namePatterns('Columns to capture, such as `public.users.name`.', null),
  'column.exclude.list': namePatterns('Columns to leave out of values. They stay in keys.', null),
  'message.key.columns': setting.parsed(keyColumnsOf)(
    'Keys other than the primary key: `TABLE:COLUMN,COLUMN;TABLE:COLUMN`.',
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
    '`when_needed` takes a new snapshot if the server no longer has the changes. The last three take none.',
    'initial',
  ),
  'skipped.operations': setting.parsed(
    (text) =>
      setting
        .list('')
        .parse(text)
        .map(setting.oneOf('c', 'u', 'd', 't', 'none')('').parse),
    'LIST',
  )('Of `c`, `u`, `d` and `t` (truncate); or `none`.', 't'),
  'tombstones.on.delete': setting.boolean('Whether a tombstone follows each delete event.', true),
  'decimal.handling.mode': setting.oneOf(
    'precise',
    'double',
    'string',
  )('The type of decimals.', 'precise'),
  'time.precision.mode': setting.oneOf(
    'adaptive',
    'adaptive_time_microseconds',
    'connect',
  )("`connect` uses Connect's date and time types, which end at milliseconds.", 'adaptive'),
  'binary.handling.mode': setting.oneOf(
    'bytes',
    'base64',
    'hex',
  )('The type of binary columns.', 'bytes'),
  'schema.name.adjustment.mode': setting.oneOf('none', 'avro')(
    '`avro` replaces what Avro forbids in the names of schemas by `_`.',
    'none',
  ),
  'max.batch.size': setting.positive(
    'The most rows of a snapshot, or messages of the log, in one batch.',
    2048,
  ),
};

export type CaptureConfig = ConfigOf<typeof captureSettings> & {
  readonly 'unavailable.value.placeholder'?: string;
};

const NO_SIGNALS = 'there are no signals and incremental snapshots';
const NO_HEARTBEATS = 'offsets also advance while the captured tables are idle';
const WHOLE_TABLES = 'a snapshot has all rows of all captured tables';

export const unsupportedInCapture = {
  'signal.data.collection': NO_SIGNALS,
  'signal.enabled.channels': NO_SIGNALS,
  'heartbeat.interval.ms': NO_HEARTBEATS,
  'heartbeat.action.query': NO_HEARTBEATS,
  'snapshot.select.statement.overrides': WHOLE_TABLES,
  'snapshot.include.collection.list': WHOLE_TABLES,
  'provide.transaction.metadata': 'there is no transaction topic',
  'skip.messages.without.change': 'every update is an event',
  'column.propagate.source.type': 'schemas do not name SQL types',
  'datatype.propagate.source.type': 'schemas do not name SQL types',
  'field.name.adjustment.mode': 'fields have the names of their columns',
  'topic.naming.strategy': 'use the transform RegexRouter',
  'topic.delimiter': 'use the transform RegexRouter',
  'post.processors': 'Java classes cannot be loaded',
  converters: 'Java classes cannot be loaded',
};

/** These have numbers in their names. To ignore them would publish what was meant to be hidden. */
export function refuseMasks(properties: Properties): void {
  const name = Object.keys(properties).find((each) => /^column\.(mask|truncate)\./.test(each));
  if (name !== undefined)
    throw new ConfigError(
      `${name} is not supported: use column.exclude.list, or the transform MaskField`,
    );
}

export function isIncluded<Kind extends string>(
  config: Readonly<Record<`${NoInfer<Kind>}.${'include' | 'exclude'}.list`, Matcher | null>>,
  kind: Kind,
  name: string,
): boolean {
  return (
    config[`${kind}.include.list`]?.(name) !== false &&
    config[`${kind}.exclude.list`]?.(name) !== true
  );
}

function matcherOf(text: string): Matcher {
  // The comma in `\d{1,3}` separates nothing.
  const choices = text.split(/,(?!\d*\})/).map((each) => each.trim());
  const pattern = setting.pattern('').parse(`(?i)${choices.join('|')}`);
  return (name) => pattern.matches(name);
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
