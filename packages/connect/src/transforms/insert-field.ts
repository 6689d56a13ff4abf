/** The transform InsertField. */
import { ConfigError, DataError } from '../data/errors.ts';
import type { ConnectRecord } from '../data/record.ts';
import { bySchema, type Schema, schemas } from '../data/schema.ts';
import { setting } from '../plugin/settings.ts';
import { defaultsSetting, forKeyAndValue, structOf, withFields } from './key-or-value.ts';

const fieldFor = (what: string) =>
  setting.string(
    `The name of the field in which to insert ${what}. If the name ends with !, the field is required instead of optional.`,
    null,
  );

export const insertField = forKeyAndValue({
  name: 'InsertField',
  summary:
    "Adds fields that contain the record's topic, partition, offset or timestamp, or a fixed string.",
  settings: {
    'topic.field': fieldFor("the record's topic"),
    'partition.field': fieldFor("the record's partition"),
    'offset.field': fieldFor("the record's offset, which is available only in sink connectors"),
    'timestamp.field': fieldFor("the record's timestamp"),
    'static.field': fieldFor('static.value'),
    'static.value': setting.string(
      'The fixed string to insert in the field that static.field names.',
      null,
    ),
    ...defaultsSetting,
  },
  create: (config) => {
    if (config['static.field'] !== null && config['static.value'] === null)
      throw new ConfigError('static.field needs static.value');
    const added = [
      inserted(config['topic.field'], schemas.string, ({ topic }) => topic),
      inserted(config['partition.field'], schemas.int32, ({ partition }) => partition),
      inserted(config['offset.field'], schemas.int64, offsetOf),
      inserted(config['timestamp.field'], schemas.timestamp, ({ timestamp }, schema) =>
        schema && timestamp !== undefined ? new Date(timestamp) : timestamp,
      ),
      inserted(config['static.field'], schemas.string, () => config['static.value']),
    ].flat();
    if (added.length === 0) throw new ConfigError('name at least one field to insert');
    const longer = bySchema((schema) => withFields(schema, [...(schema.fields ?? []), ...added]));
    return (part, record) => {
      if (part.value === null) return undefined;
      const entries = added
        .map(({ name, of }) => [name, of(record, part.schema)])
        .filter(([, value]) => value !== undefined);
      return {
        value: { ...structOf(part, config), ...Object.fromEntries(entries) },
        schema: part.schema && longer(part.schema),
      };
    };
  },
});

function inserted(
  text: string | null,
  schema: Schema,
  of: (record: ConnectRecord, schema?: Schema) => unknown,
) {
  if (text === null) return [];
  return {
    name: text.replace(/[!?]$/, ''),
    schema: { ...schema, optional: !text.endsWith('!') },
    of,
  };
}

function offsetOf({ origin }: ConnectRecord): number {
  if (origin === undefined) throw new DataError('offset.field works only in sinks');
  return origin.offset;
}
