/** The outbox pattern: an application inserts its events into a table, in its own transactions. */
import {
  bySchema,
  ConfigError,
  type ConfigOf,
  DataError,
  isNull,
  isStruct,
  parseJson,
  setting,
  type Typed,
  transform,
} from '@odradek/connect';
import { isChangeEvent, partOf, withFields, withValues } from './event-fields.ts';

const settings = {
  'table.field.event.id': setting.string(
    'The column whose value becomes the record header `id`.',
    'id',
  ),
  'table.field.event.key': setting.string(
    'The column whose value becomes the record key.',
    'aggregateid',
  ),
  'table.field.event.payload': setting.string(
    'The column whose value becomes the record value.',
    'payload',
  ),
  'table.field.event.timestamp': setting.string(
    'The column whose value becomes the record timestamp.',
    null,
  ),
  'table.fields.additional.placement': setting.parsed(placementsOf, 'LIST')(
    'Additional columns to include, as `COLUMN:PLACE` or `COLUMN:PLACE:NAME`. `PLACE` is `header`, `envelope` or `partition`.',
    '',
  ),
  'table.expand.json.payload': setting.boolean(
    'Whether a payload of JSON text is parsed. The result has no schema.',
    false,
  ),
  'table.op.invalid.behavior': setting.oneOf(
    'warn',
    'error',
    'fatal',
  )(
    'What to do when a row of the outbox table is updated. With `fatal`, the update is an error. With the other values, the update is dropped.',
    'warn',
  ),
  'route.by.field': setting.string('The column whose value determines the topic.', 'aggregatetype'),
  'route.topic.regex': setting.pattern(
    'A regular expression that is matched against the value of the column in `route.by.field`.',
    '(?<routedByValue>.*)',
  ),
  'route.topic.replacement': setting.string(
    'The name of the topic to write to. It may refer to the capture groups of `route.topic.regex`.',
    'outbox.event.${routedByValue}',
  ),
  'route.tombstone.on.empty.payload': setting.boolean(
    'Whether an empty payload becomes a tombstone.',
    false,
  ),
};

export const eventRouter = transform({
  name: 'io.debezium.transforms.outbox.EventRouter',
  summary:
    'Turns each row that is inserted into an outbox table into an event, and routes the event to the topic that the row selects.',
  settings,
  unsupported: {
    'table.field.event.schema.version':
      'put the column in a header with table.fields.additional.placement',
    'table.json.payload.null.behavior': {
      reason: 'null fields are always kept when a JSON payload is expanded',
      unless: ['optional_bytes'],
    },
  },
  otherSettings: ['table.field.event.type', 'tracing.*'],

  create(config) {
    const placed = (row: Typed, where: string) =>
      config['table.fields.additional.placement']
        .filter(({ place }) => place === where)
        .map(({ column, key }) => ({ key, ...columnOf(row, column) }));
    const envelopeSchema = bySchema((schema) => {
      const row = { value: null, schema };
      const payload = { key: 'payload', ...partOf(row, config['table.field.event.payload']) };
      return withFields({ type: 'struct' }, [payload, ...placed(row, 'envelope')]);
    });
    const contentOf = (row: Typed): Typed => {
      const stored = columnOf(row, config['table.field.event.payload']);
      if ((stored.value ?? '') === '' && config['route.tombstone.on.empty.payload'])
        return { value: null };
      const payload = config['table.expand.json.payload'] ? expanded(stored) : stored;
      const more = placed(row, 'envelope');
      if (more.length === 0) return payload;
      return {
        value: withValues({ payload: payload.value }, more),
        schema: payload.schema && row.schema && envelopeSchema(row.schema),
      };
    };

    return (record) => {
      const { value: event, valueSchema: schema } = record;
      if (!isChangeEvent(event)) return isNull(event) ? null : record;
      if (event['op'] === 'u' && config['table.op.invalid.behavior'] === 'fatal')
        throw new DataError(
          `a row of the outbox ${record.topic} was updated; only inserts and deletes are expected`,
        );
      if (event['op'] !== 'c' && event['op'] !== 'r') return null;
      const row = partOf({ value: event, schema }, 'after');
      const key = columnOf(row, config['table.field.event.key']);
      const content = contentOf(row);
      const time = config['table.field.event.timestamp'];
      const partition = placed(row, 'partition')[0]?.value;
      return {
        ...record,
        topic: topicOf(row, config),
        partition: isNull(partition) ? undefined : Number(partition),
        key: key.value,
        keySchema: key.schema,
        value: content.value,
        valueSchema: content.schema,
        timestamp:
          (time === null ? undefined : timestampOf(columnOf(row, time))) ?? Number(event['ts_ms']),
        headers: [
          ...(record.headers ?? []),
          { key: 'id', ...columnOf(row, config['table.field.event.id']) },
          ...placed(row, 'header'),
        ],
      };
    };
  },
});

function columnOf(row: Typed, name: string): Typed {
  if (isStruct(row.value) && !Object.hasOwn(row.value, name))
    throw new DataError(
      `the outbox has no column ${name}, only ${Object.keys(row.value).join(', ')}`,
    );
  return partOf(row, name);
}

function topicOf(row: Typed, config: ConfigOf<typeof settings>): string {
  const { value } = columnOf(row, config['route.by.field']);
  if (isNull(value))
    throw new DataError(`${config['route.by.field']} is null, so the event has no topic`);
  const match = config['route.topic.regex'].matcher(String(value));
  if (!match.matches()) return String(value);
  return config['route.topic.replacement'].replaceAll(
    /\$\{(\w+)\}|\$(\d)/g,
    (_, name?: string, index?: string) => match.group(name ?? Number(index)) ?? '',
  );
}

/** Text that is not JSON stays text. */
function expanded(payload: Typed): Typed {
  try {
    return typeof payload.value === 'string' ? { value: parseJson(payload.value) } : payload;
  } catch {
    return payload;
  }
}

function timestampOf({ value, schema }: Typed): number | undefined {
  if (isNull(value)) return undefined;
  const ms = typeof value === 'string' ? Date.parse(value) : Number(value);
  if (Number.isNaN(ms))
    throw new DataError('the column of table.field.event.timestamp has no time');
  return schema?.name === 'io.debezium.time.MicroTimestamp' ? Math.floor(ms / 1000) : ms;
}

function placementsOf(text: string) {
  return setting
    .list('')
    .parse(text)
    .map((entry) => {
      const [column = '', place = '', key = column] = entry.split(':');
      if (!['header', 'envelope', 'partition'].includes(place))
        throw new ConfigError('expected COLUMN:header, COLUMN:envelope or COLUMN:partition');
      return { column, place, key };
    });
}
