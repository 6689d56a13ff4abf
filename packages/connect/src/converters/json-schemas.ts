/** Schemas in the form that `JsonConverter` puts beside each value. This is not JSON Schema. */
import { DataError } from '../data/errors.ts';
import { fromJson, type JsonOptions, toJsonText } from '../data/json.ts';
import type { Schema, SchemaType } from '../data/schema.ts';
import { isNull, isStruct } from '../data/values.ts';

const sameNames = [
  'int8',
  'int16',
  'int32',
  'int64',
  'boolean',
  'string',
  'bytes',
  'array',
  'map',
  'struct',
] as const;
const typesByName = new Map<unknown, SchemaType>([
  ['float', 'float32'],
  ['double', 'float64'],
  ...sameNames.map((name) => [name, name] as const),
]);
const namesByType = new Map([...typesByName].map(([name, type]) => [type, name]));
const DEPTH_MAX = 200;

/** In Java's order of fields: the text of a key decides its partition. */
export function schemaText(schema: Schema, options: JsonOptions, field?: string): string {
  const {
    type,
    optional = false,
    name,
    version,
    doc,
    parameters,
    fields,
    items,
    keys,
    values,
  } = schema;
  const json = JSON.stringify;
  const members = {
    type: json(namesByType.get(type)),
    items: items && schemaText(items, options),
    keys: keys && schemaText(keys, options),
    values: values && schemaText(values, options),
    fields:
      fields && `[${fields.map((each) => schemaText(each.schema, options, each.name)).join()}]`,
    optional: json(optional),
    name: json(name),
    version: json(version),
    doc: json(doc),
    parameters: json(parameters),
    default: isNull(schema.default) ? undefined : toJsonText(schema.default, schema, options),
    field: json(field),
  };
  return `{${Object.entries(members)
    .flatMap(([key, text]) => (text === undefined ? [] : `"${key}":${text}`))
    .join()}}`;
}

/** Throws `DataError`. */
export function schemaFromJson(json: unknown, options: JsonOptions, depth = 0): Schema {
  const {
    type: typeName,
    optional,
    name,
    version,
    doc,
    parameters,
    fields,
    ...rest
  } = isStruct(json) ? json : {};
  const type = typesByName.get(typeName);
  if (type === undefined)
    throw new DataError(`a schema needs a "type": ${[...typesByName.keys()].join(', ')}`);
  if (depth > DEPTH_MAX) throw new DataError(`a schema has more than ${DEPTH_MAX} levels`);
  const inner = (part: unknown): Schema => schemaFromJson(part, options, depth + 1);
  const schema: Schema = {
    type,
    optional: optional === true,
    name: typeof name === 'string' ? name : undefined,
    version: typeof version === 'number' ? version : undefined,
    doc: typeof doc === 'string' ? doc : undefined,
    parameters: isStruct(parameters)
      ? Object.fromEntries(Object.entries(parameters).map(([key, value]) => [key, String(value)]))
      : undefined,
    ...(type === 'array' && { items: inner(rest['items']) }),
    ...(type === 'map' && { keys: inner(rest['keys']), values: inner(rest['values']) }),
    ...(type === 'struct' && {
      fields: named(fields).map((each) => ({ name: each.field, schema: inner(each) })),
    }),
  };
  return isNull(rest['default'])
    ? schema
    : { ...schema, default: fromJson(rest['default'], schema, options) };
}

function named(fields: unknown): readonly { readonly field: string }[] {
  if (Array.isArray(fields) && fields.every((each) => typeof each?.field === 'string'))
    return fields;
  throw new DataError('the schema of a struct needs "fields", each with its name as "field"');
}
