/** What the transforms share that exist once for keys and once for values. */
import { DataError } from '../data/errors.ts';
import type { ConnectRecord, Header } from '../data/record.ts';
import { bySchema, type Field, type Schema, type Typed } from '../data/schema.ts';
import { fieldOf, isStruct, type Struct, wrongType } from '../data/values.ts';
import type { Description } from '../plugin/description.ts';
import { type Transform, type TransformTask, transform } from '../plugin/plugin.ts';
import { type ConfigOf, type Settings, setting } from '../plugin/settings.ts';

export const PACKAGE = 'org.apache.kafka.connect.transforms';

export const defaultsSetting = {
  'replace.null.with.default': setting.boolean(
    'Whether a null value is treated as the default value of its schema.',
    true,
  ),
};

/** Returns `undefined` to leave the record as it is. */
type Change = (
  part: Typed,
  record: ConnectRecord,
) => (Typed & { readonly headers?: readonly Header[] }) | undefined;

export function forKeyAndValue<Own extends Settings>(
  plugin: Description<Own> & { create(config: ConfigOf<Own>, task?: TransformTask): Change },
): readonly Transform[] {
  const parts = [
    ['Key', 'key', 'keySchema'],
    ['Value', 'value', 'valueSchema'],
  ] as const;
  return parts.map(([suffix, part, schemaName]) =>
    transform({
      ...plugin,
      name: `${PACKAGE}.${plugin.name}$${suffix}`,
      create: (config, task) => {
        const change = plugin.create(config, task);
        return (record) => {
          const changed = change(
            { value: record[part] ?? null, schema: record[schemaName] },
            record,
          );
          if (changed === undefined) return record;
          const { value, schema, headers = record.headers } = changed;
          return { ...record, [part]: value, [schemaName]: schema, headers };
        };
      },
    }),
  );
}

/** The value as a struct, with defaults if the config says so. Throws `DataError`. */
export function structOf(
  { value, schema }: Typed,
  config: ConfigOf<typeof defaultsSetting>,
): Struct {
  if (!isStruct(value)) throw wrongType('a struct or a JSON object', value);
  if (schema === undefined || !config['replace.null.with.default']) return value;
  const missing = withDefaults(schema).filter(({ name }) => fieldOf(value, name) === null);
  if (missing.length === 0) return value;
  return {
    ...value,
    ...Object.fromEntries(missing.map((field) => [field.name, field.schema.default])),
  };
}

const withDefaults = bySchema(({ fields = [] }) =>
  fields.filter(({ schema }) => schema.default !== undefined),
);

export function fieldNamed(schema: Schema, name: string): Field {
  const field = schema.fields?.find((each) => each.name === name);
  if (field === undefined) throw new DataError(`the schema has no field ${name}`);
  return field;
}

/** A required struct of the same name with other fields. */
export function withFields(
  { name, version, doc, parameters }: Schema,
  fields: readonly Field[],
): Schema {
  const twice = fields.find(
    (field, index) => fields.findIndex((each) => each.name === field.name) < index,
  );
  if (twice !== undefined)
    throw new DataError(`the schema would have the field ${twice.name} twice`);
  return { type: 'struct', name, version, doc, parameters, fields };
}

/** For a field that is to be hidden and that the struct lacks. In a change event, it would be published. */
export function demandNoColumn(struct: Struct, name: string): void {
  const row = struct['after'] ?? struct['before'];
  if ('op' in struct && isStruct(row) && Object.hasOwn(row, name))
    throw new DataError(
      `${name} is inside a change event, where this transform does not reach: use the source's column.exclude.list or masks, or put ExtractNewRecordState first`,
    );
}

/** For a field that is to be hidden and that the struct lacks: another spelling, which is not hidden. */
export function variantOf(
  struct: Struct,
  name: string,
  hidden: readonly string[],
): string | undefined {
  const variant = Object.keys(struct).find(
    (each) => each.trim().toLowerCase() === name.toLowerCase(),
  );
  return variant === undefined || hidden.includes(variant) ? undefined : variant;
}
