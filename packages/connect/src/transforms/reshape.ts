/** Transforms that move, rename and remove fields. */
import { ConfigError, DataError } from '../data/errors.ts';
import { bySchema, type Schema, schemas, type Typed } from '../data/schema.ts';
import { fieldOf } from '../data/values.ts';
import { transform } from '../plugin/plugin.ts';
import { type ConfigOf, setting, splitList } from '../plugin/settings.ts';
import {
  defaultsSetting,
  demandNoColumn,
  fieldNamed,
  forKeyAndValue,
  PACKAGE,
  structOf,
  variantOf,
  withFields,
} from './key-or-value.ts';
import { similarFieldKept } from './problems.ts';

/** Spec: KIP-821. */
const pathSettings = {
  'field.syntax.version': setting.oneOf('V1', 'V2')(
    'With V2, a dot in a field name selects a field of a nested struct, unless the dot is between backticks.',
    'V1',
  ),
  ...defaultsSetting,
};
type PathConfig = ConfigOf<typeof pathSettings>;

function pathOf(field: string, config: PathConfig): readonly string[] {
  if (config['field.syntax.version'] === 'V1') return [field];
  return [...field.matchAll(/`(.*?)`(?=\.|$)|[^.]+/g)].map(([step, quoted]) => quoted ?? step);
}

/** A field of null is null. */
function stepWith(config: PathConfig): (part: Typed, name: string) => Typed {
  return (part, name) => ({
    value: part.value === null ? null : fieldOf(structOf(part, config), name),
    schema: part.schema && fieldNamed(part.schema, name).schema,
  });
}

export const extractField = forKeyAndValue({
  name: 'ExtractField',
  summary: 'Extracts one field from a struct, and uses that field as the whole key or value.',
  settings: { field: setting.string('The name of the field.'), ...pathSettings },
  create: (config) => {
    const path = pathOf(config.field, config);
    const into = stepWith(config);
    return (part) => path.reduce(into, part);
  },
});

export const hoistField = forKeyAndValue({
  name: 'HoistField',
  summary: 'Wraps the whole key or value in a struct with one field.',
  settings: { field: setting.string('The name of the field.') },
  create: ({ field }) => {
    const wrapped = bySchema((schema) => schemas.struct({ [field]: schema }));
    return ({ value, schema }) => ({
      value: { [field]: value },
      schema: schema && wrapped(schema),
    });
  },
});

export const replaceField = forKeyAndValue({
  name: 'ReplaceField',
  summary: 'Removes and renames fields.',
  settings: {
    exclude: setting.list('The fields to remove.', ''),
    include: setting.list('The fields to keep. If this is set, all other fields are removed.', ''),
    renames: setting.parsed(parseRenames, 'LIST')(
      'The fields to rename, as pairs such as old:new.',
      '',
    ),
    blacklist: setting.list('The former name of `exclude`. Kafka 4 ignores this name.', ''),
    whitelist: setting.list(
      'The former name of `include`. If both settings are set, a field is kept only if it is in both lists.',
      '',
    ),
    ...defaultsSetting,
  },
  otherSettings: [],
  create: (config, task) => {
    const { renames } = config;
    const exclude = [...config.exclude, ...config.blacklist];
    const includes = [config.include, config.whitelist].filter((names) => names.length > 0);
    const isKept = (name: string): boolean =>
      !exclude.includes(name) && includes.every((names) => names.includes(name));
    const renamed = (name: string): string => renames.get(name) ?? name;
    const changed = bySchema((schema) => {
      const kept = schema.fields?.filter(({ name }) => isKept(name)) ?? [];
      return withFields(
        schema,
        kept.map((field) => ({ ...field, name: renamed(field.name) })),
      );
    });
    return (part) => {
      if (part.value === null) return undefined;
      const struct = structOf(part, config);
      for (const name of exclude) {
        if (Object.hasOwn(struct, name)) continue;
        demandNoColumn(struct, name);
        // Not refused as by a mask, since another table may have a field of that name to keep.
        const variant = variantOf(struct, name, exclude);
        if (variant === undefined) continue;
        task?.setProblem(
          similarFieldKept(name),
          `ReplaceField excludes ${name}, but records have "${variant}", which is kept`,
        );
      }
      const kept = Object.entries(struct).filter(([name]) => isKept(name));
      return {
        value: Object.fromEntries(kept.map(([name, value]) => [renamed(name), value])),
        schema: part.schema && changed(part.schema),
      };
    };
  },
});

function parseRenames(text: string): ReadonlyMap<string, string> {
  const pairs = splitList(text).map((pair) => pair.split(':'));
  if (pairs.some((pair) => pair.length !== 2)) throw new ConfigError('each rename is old:new');
  return new Map(pairs.map(([from = '', to = '']) => [from, to]));
}

export const valueToKey = transform({
  name: `${PACKAGE}.ValueToKey`,
  summary:
    "Replaces the record's key with a struct that contains the given fields of the record's value.",
  settings: {
    fields: setting.list('The names of the fields that form the new key.'),
    ...pathSettings,
  },
  create: (config) => {
    const into = stepWith(config);
    const fields = config.fields.map((name) => {
      const [first = name, ...rest] = pathOf(name, config);
      return { name, first, rest };
    });
    const keySchemaOf = bySchema(
      (schema): Schema => ({
        type: 'struct',
        fields: fields.map(({ name, first, rest }) => {
          const outer = fieldNamed(schema, first);
          return { ...rest.reduce((field, step) => fieldNamed(field.schema, step), outer), name };
        }),
      }),
    );
    return (record) => {
      const { value, valueSchema: schema } = record;
      const struct = structOf({ value, schema }, config);
      const valueOf = ({ first, rest }: (typeof fields)[number]) => {
        const outer = fieldOf(struct, first);
        if (rest.length === 0) return outer;
        const part = { value: outer, schema: schema && fieldNamed(schema, first).schema };
        return rest.reduce(into, part).value;
      };
      const key = Object.fromEntries(fields.map((field) => [field.name, valueOf(field)]));
      return { ...record, key, keySchema: schema && keySchemaOf(schema) };
    };
  },
});

export const setSchemaMetadata = forKeyAndValue({
  name: 'SetSchemaMetadata',
  summary: 'Sets the name or the version of the schema.',
  settings: {
    'schema.name': setting.string('The new name of the schema.', null),
    'schema.version': setting.int('The new version of the schema.', null),
    ...defaultsSetting,
  },
  create: (config) => {
    const { 'schema.name': name, 'schema.version': version } = config;
    if (name === null && version === null)
      throw new ConfigError('set schema.name, schema.version or both');
    const changed = bySchema((schema) => ({
      ...schema,
      name: name ?? schema.name,
      version: version ?? schema.version,
    }));
    return (part) => {
      const { value, schema } = part;
      if (schema === undefined && value === null) return undefined;
      if (schema === undefined)
        throw new DataError('the record has no schema that could be changed');
      return {
        value: schema.type === 'struct' && value !== null ? structOf(part, config) : value,
        schema: changed(schema),
      };
    };
  },
});
