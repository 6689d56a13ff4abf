/** Transforms that add and remove headers. */
import { ConfigError } from '../data/errors.ts';
import { bySchema } from '../data/schema.ts';
import { parseLiteral } from '../data/text.ts';
import { fieldOf } from '../data/values.ts';
import { transform } from '../plugin/plugin.ts';
import { setting } from '../plugin/settings.ts';
import {
  defaultsSetting,
  fieldNamed,
  forKeyAndValue,
  PACKAGE,
  structOf,
  withFields,
} from './key-or-value.ts';

export const insertHeader = transform({
  name: `${PACKAGE}.InsertHeader`,
  summary: 'Adds a header with a fixed value.',
  settings: {
    header: setting.string('The name of the header.'),
    'value.literal': setting.string('The value of the header.'),
  },
  create: (config) => {
    const header = { key: config.header, ...parseLiteral(config['value.literal']) };
    return (record) => ({ ...record, headers: [...(record.headers ?? []), header] });
  },
});

export const dropHeaders = transform({
  name: `${PACKAGE}.DropHeaders`,
  summary: 'Removes headers.',
  settings: { headers: setting.list('The names of the headers to remove.') },
  create:
    ({ headers }) =>
    (record) => ({
      ...record,
      headers: record.headers?.filter(({ key }) => !headers.includes(key)),
    }),
});

export const headerFrom = forKeyAndValue({
  name: 'HeaderFrom',
  summary: 'Copies or moves fields into headers.',
  settings: {
    fields: setting.list('The names of the fields to copy or move.'),
    headers: setting.list('The header name for each field in `fields`.'),
    operation: setting.oneOf(
      'move',
      'copy',
    )('Whether the fields are removed from the data (`move`) or kept (`copy`).'),
    ...defaultsSetting,
  },
  create: (config) => {
    const { fields, operation } = config;
    if (fields.length !== config.headers.length)
      throw new ConfigError('fields and headers must be equally many');
    const shorter = bySchema((schema) =>
      withFields(schema, schema.fields?.filter(({ name }) => !fields.includes(name)) ?? []),
    );
    return (part, record) => {
      const { schema } = part;
      const struct = structOf(part, config);
      const added = fields.map((name, index) => ({
        key: config.headers[index] ?? name,
        value: fieldOf(struct, name),
        schema: schema && fieldNamed(schema, name).schema,
      }));
      const headers = [...(record.headers ?? []), ...added];
      if (operation === 'copy') return { ...part, headers };
      const value = Object.fromEntries(
        Object.entries(struct).filter(([name]) => !fields.includes(name)),
      );
      return { value, schema: schema && shorter(schema), headers };
    };
  },
});
