/** Between Connect and JSON Schema. The values are those of `JsonConverter`. */
import {
  DataError,
  fromJson,
  isStruct,
  parseJson,
  type Schema,
  type Struct,
  schemas,
  toJsonText,
} from '@odradek/connect';
import { parseJson as parseKeepingDigits } from '@odradek/schemas';
import { valueAt } from '../text/json-pointer.ts';
import { type Mapping, NamedTypes, partOf } from './mapping.ts';

const NEGATIVE_ZERO = '-0.0';
const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => unknown };
const options = { decimals: 'BASE64', usesDefaults: false } as const;
/** The first of each is taken where a schema has no `connect.type`. */
const scalars = new Map<unknown, readonly Schema['type'][]>([
  ['integer', ['int64', 'int32', 'int16', 'int8']],
  ['string', ['string', 'bytes']],
  ['number', ['float64', 'float32', 'bytes']],
  ['boolean', ['boolean']],
]);

export const jsonSchema: Mapping = {
  json: true,
  writer: (schema) => ({
    text: JSON.stringify(declare(schema)),
    convert(value) {
      const text = toJsonText(value, schema, options);
      const json = parseKeepingDigits(text);
      return text.includes(NEGATIVE_ZERO) ? withSignedZeros(json) : json;
    },
  }),
  reader({ text }) {
    const schema = connectSchema(JSON.parse(text));
    return {
      schema,
      convert: (json) =>
        fromJson(parseJson(JSON.stringify(withSignedZeros(json))), schema, options),
    };
  },
};

/** `JSON.stringify` would drop the sign. The value is changed in place. */
function withSignedZeros(json: unknown): unknown {
  if (Object.is(json, -0)) return rawJSON(NEGATIVE_ZERO);
  if (typeof json !== 'object' || json === null) return json;
  const parts = json as Record<string, unknown>;
  for (const name in parts) {
    const part = withSignedZeros(parts[name]);
    if (part !== parts[name]) parts[name] = part;
  }
  return json;
}

function declare(schema: Schema): object {
  const own = {
    ...shapeOf(schema),
    title: schema.name,
    description: schema.doc,
    'connect.version': schema.version,
    'connect.parameters': schema.parameters,
  };
  return schema.optional === true ? { oneOf: [{ type: 'null' }, own] } : own;
}

function shapeOf(schema: Schema): object {
  const { type, fields = [] } = schema;
  switch (type) {
    case 'struct': {
      const properties = Object.fromEntries(
        fields.map((field, index) => [
          field.name,
          { ...declare(field.schema), 'connect.index': index },
        ]),
      );
      // Only a closed object can get a new property and stay compatible.
      return { type: 'object', properties, additionalProperties: false };
    }
    case 'array':
      return { type, items: declare(partOf(schema, 'items')) };
    case 'map': {
      const pair = [declare(partOf(schema, 'keys')), declare(partOf(schema, 'values'))];
      const shape =
        schema.keys?.type === 'string'
          ? { type: 'object', additionalProperties: pair[1] }
          : { type: 'array', items: { type: 'array', items: pair } };
      return { ...shape, 'connect.type': type };
    }
    default:
      return scalars.has(type)
        ? { type }
        : {
            type: [...scalars].find(([, types]) => types.includes(type))?.[0],
            'connect.type': type,
          };
  }
}

/** Undefined where Connect cannot express it: the records then have no schema. */
function connectSchema(root: unknown): Schema | undefined {
  const references = new NamedTypes<Schema>();
  try {
    return schemaOf(root);
  } catch (error) {
    if (error instanceof DataError) return undefined;
    throw error;
  }

  function schemaOf(node: unknown): Schema {
    if (!isStruct(node) || 'allOf' in node || 'patternProperties' in node)
      throw new DataError('no single type');
    const { $ref, type, oneOf, anyOf = oneOf, title } = node;
    if (typeof $ref === 'string' && $ref.startsWith('#'))
      return references.of($ref, () => schemaOf(valueAt(root, $ref.slice(1))));
    const choices: unknown = Array.isArray(type)
      ? type.map((each) => ({ ...node, type: each }))
      : anyOf;
    if (Array.isArray(choices)) {
      const others = choices.filter((choice) => valueAt(choice, '/type') !== 'null');
      return schemas.optional(schemaOf(others.length === 1 && others[0]));
    }
    return {
      ...typeOf(node),
      name: title,
      version: node['connect.version'],
      parameters: node['connect.parameters'],
    } as Schema;
  }

  function typeOf({
    type,
    items,
    properties,
    additionalProperties,
    required,
    'connect.type': exact,
  }: Struct): Schema {
    if (type === 'array' && exact === 'map')
      return schemas.map(
        schemaOf(valueAt(items, '/items/0')),
        schemaOf(valueAt(items, '/items/1')),
      );
    if (type === 'array') return schemas.array(schemaOf(items));
    const [widest, ...others] = scalars.get(type) ?? [];
    if (widest !== undefined) return { type: others.find((each) => each === exact) ?? widest };
    if (!isStruct(properties)) return schemas.map(schemas.string, schemaOf(additionalProperties));
    const indexOf = (node: unknown): number => Number(valueAt(node, '/connect.index') ?? -1);
    const fields = Object.entries(properties)
      .toSorted((a, b) => indexOf(a[1]) - indexOf(b[1]))
      .map(([name, node]) => {
        const isPresent =
          indexOf(node) >= 0 || (Array.isArray(required) && required.includes(name));
        return { name, schema: isPresent ? schemaOf(node) : schemas.optional(schemaOf(node)) };
      });
    return { type: 'struct', fields };
  }
}
