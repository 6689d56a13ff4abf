/** The transform Flatten. */
import { DataError } from '../data/errors.ts';
import { bySchema, type Field, type Schema, type Typed } from '../data/schema.ts';
import { fieldOf, isStruct } from '../data/values.ts';
import { setting } from '../plugin/settings.ts';
import { forKeyAndValue, structOf, withFields } from './key-or-value.ts';

const withDefaults = { 'replace.null.with.default': true };

export const flatten = forKeyAndValue({
  name: 'Flatten',
  summary: 'Flattens nested structs into a single struct, with field names such as address.city.',
  settings: {
    delimiter: setting.string('The delimiter between the parts of a flattened field name.', '.'),
  },
  create: ({ delimiter }) => {
    const flat = bySchema((schema) => withFields(schema, leafFields(schema, '', delimiter)));
    return (part) => {
      if (part.value === null) return undefined;
      return {
        schema: part.schema && flat(part.schema),
        value: Object.fromEntries(leaves(part, '', delimiter)),
      };
    };
  },
});

/** A field of an optional struct becomes optional, and gets its part of that struct's default. */
function leafFields(parent: Schema, prefix: string, delimiter: string): readonly Field[] {
  return (parent.fields ?? []).flatMap(({ name, schema: own }) => {
    if (own.type === 'map')
      throw new DataError(`${prefix}${name} is a map, which cannot be flattened`);
    const inherited = isStruct(parent.default) ? fieldOf(parent.default, name) : undefined;
    const schema = {
      ...own,
      optional: own.optional === true || parent.optional,
      default: own.default ?? inherited,
    };
    return own.type === 'struct'
      ? leafFields(schema, prefix + name + delimiter, delimiter)
      : { name: prefix + name, schema };
  });
}

function* leaves(part: Typed, prefix: string, delimiter: string): Iterable<[string, unknown]> {
  const struct = part.value === null ? {} : structOf(part, withDefaults);
  for (const { name, schema } of part.schema?.fields ??
    Object.keys(struct).map((key) => ({ name: key, schema: undefined }))) {
    const value = fieldOf(struct, name);
    if (schema?.type === 'struct' || isStruct(value))
      yield* leaves({ value, schema }, prefix + name + delimiter, delimiter);
    else yield [prefix + name, value];
  }
}
