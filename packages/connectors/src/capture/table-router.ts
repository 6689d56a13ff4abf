/** Sends the events of several tables, such as shards or partitions, to one topic. */
import {
  bySchema,
  ConfigError,
  isStruct,
  type Schema,
  type Setting,
  schemas,
  setting,
  transform,
} from '@odradek/connect';

type Pattern =
  ReturnType<typeof setting.pattern<undefined>> extends Setting<infer Value> ? Value : never;

const TOPICS_MAX = 10_000;
/** Of a routed truncate event, which has no key: `FIELD=VALUE` of the keys that it concerns, if they have one. */
export const TRUNCATED_HEADER = '__odradek.truncated';

export const tableRouter = transform({
  name: 'io.debezium.transforms.ByLogicalTableRouter',
  summary:
    'Sends the change events of several tables to one topic, and keeps the keys of different tables distinct.',
  settings: {
    'topic.regex': setting.pattern('A regular expression that the whole topic name must match.'),
    'topic.replacement': setting.string(
      'The new topic name. `$1` refers to the first capture group of `topic.regex`.',
    ),
    'key.enforce.uniqueness': setting.boolean(
      'Whether a field that identifies the source table is added to each key.',
      true,
    ),
    'key.field.name': setting.string(
      'The name of the key field that identifies the source table.',
      '__dbz__physicalTableIdentifier',
    ),
    'key.field.regex': setting.pattern(
      'A regular expression that is matched against the original topic name to compute the value of the added key field.',
      null,
    ),
    'key.field.replacement': setting.string(
      'The value of the added key field, which may refer to the capture groups of `key.field.regex`. By default, the value is the original topic name.',
      null,
    ),
    'schema.name.adjustment.mode': setting.oneOf('none', 'avro')(
      'With `avro`, each character that Avro does not allow in a schema name is replaced by `_`.',
      'none',
    ),
  },
  otherSettings: ['logical.table.cache.size'],

  create(config) {
    const { 'key.field.name': field, 'key.field.regex': fieldRegex } = config;
    const { 'key.field.replacement': fieldReplacement, 'key.enforce.uniqueness': marks } = config;
    if (fieldRegex !== null && fieldReplacement === null)
      throw new ConfigError('key.field.regex needs key.field.replacement');
    const routeOf = (old: string) => {
      const topic = replaced(old, config['topic.regex'], config['topic.replacement']);
      if (topic === undefined) return null;
      const forAvro = config['schema.name.adjustment.mode'] === 'avro';
      const name = forAvro ? topic.replaceAll(/-|(?<=^|\.)(?=\d)/g, '_') : topic;
      const added = marks ? [{ name: field, schema: schemas.string }] : [];
      return {
        topic,
        table: (fieldRegex && replaced(old, fieldRegex, fieldReplacement ?? '')) ?? old,
        keySchemaOf: bySchema((schema) => ({
          ...schema,
          name: `${name}.Key`,
          fields: [...(schema.fields ?? []), ...added],
        })),
        valueSchemaOf: bySchema((schema) => renamedEnvelope(schema, name)),
      };
    };
    const routes = new Map<string, ReturnType<typeof routeOf>>();

    return (record) => {
      let route = routes.get(record.topic);
      if (route === undefined) {
        if (routes.size >= TOPICS_MAX) routes.clear();
        route = routeOf(record.topic);
        routes.set(record.topic, route);
      }
      if (route === null) return record;
      const { key, keySchema, value, valueSchema, headers = [] } = record;
      // Heartbeats and the like keep their keys.
      const isOfTable = isStruct(key) && !keySchema?.name?.startsWith('io.debezium.connector.');
      return {
        ...record,
        ...(isStruct(value) &&
          value['op'] === 't' && {
            headers: [
              ...headers,
              {
                key: TRUNCATED_HEADER,
                value: marks ? `${field}=${route.table}` : '=',
                schema: schemas.string,
              },
            ],
          }),
        topic: route.topic,
        key: isOfTable && marks ? { ...key, [field]: route.table } : key,
        keySchema: isOfTable ? keySchema && route.keySchemaOf(keySchema) : keySchema,
        valueSchema: valueSchema && route.valueSchemaOf(valueSchema),
      };
    };
  },
});

function replaced(text: string, pattern: Pattern, replacement: string): string | undefined {
  const match = pattern.matcher(text);
  if (!match.matches()) return undefined;
  return replacement.replaceAll(
    /\$(\d)|\$\{(\w+)\}|\\(.)/g,
    (_, index?: string, name?: string, escaped?: string) =>
      escaped ?? match.group(name ?? Number(index)) ?? '',
  );
}

/** A registry takes the schemas of one topic as versions of each other only under one name. */
function renamedEnvelope(schema: Schema, name: string): Schema {
  if (!schema.name?.endsWith('.Envelope')) return schema;
  const fields = schema.fields?.map((field) =>
    field.name === 'before' || field.name === 'after'
      ? { ...field, schema: { ...field.schema, name: `${name}.Value` } }
      : field,
  );
  return { ...schema, name: `${name}.Envelope`, fields };
}
