/** From Avro to Connect. */
import { asBuffer, Decimal, isNull, type Schema, type Struct, schemas } from '@odradek/connect';
import { avroTimeTypes } from '@odradek/records/time-types';
import { type AvroSchema, AvroUnion, parseAvroDocument, type UnionSchema } from '@odradek/schemas';
import { NAMESPACE } from './avro-writer.ts';
import {
  eachItem,
  entriesOf,
  NamedTypes,
  optionalReader,
  type Reader,
  same,
  structReader,
  when,
} from './mapping.ts';

const scalars = {
  null: schemas.optional(schemas.string),
  boolean: schemas.boolean,
  int: schemas.int32,
  long: schemas.int64,
  float: schemas.float32,
  double: schemas.float64,
  string: schemas.string,
  enum: schemas.string,
  bytes: schemas.bytes,
  fixed: schemas.bytes,
};

export function avroReader(text: string): Reader {
  const { root, declarations } = parseAvroDocument(text, {});
  const records = new NamedTypes<Reader>();
  return readerOf(root);

  function readerOf(avro: AvroSchema): Reader {
    const { schema, convert } = plainReader(avro);
    return { schema: { ...schema, ...connectProperties(declarations.get(avro) ?? {}) }, convert };
  }

  function plainReader(avro: AvroSchema): Reader {
    switch (avro.type) {
      case 'record':
        return records.of(avro.name, () =>
          structReader(
            avro.name,
            avro.fields.map((field) => ({
              name: field.name,
              ...withDefault(readerOf(field.schema), field.default),
            })),
          ),
        );
      case 'union':
        return unionReader(avro, readerOf);
      case 'map': {
        const values = readerOf(avro.values);
        return {
          schema: schemas.map(schemas.string, values.schema),
          convert: (map) => new Map(entriesOf(map, same, values.convert)),
        };
      }
      case 'array': {
        const items = readerOf(avro.items);
        const isMap =
          items.schema.name === `${NAMESPACE}.MapEntry` ||
          declarations.get(avro.items)?.['connect.internal.type'] === 'MapEntry';
        const [key, value] = items.schema.fields ?? [];
        const convert = eachItem(items.convert);
        if (!isMap || key === undefined || value === undefined)
          return { schema: schemas.array(items.schema), convert };
        return {
          schema: schemas.map(key.schema, value.schema),
          convert: (list) =>
            new Map(
              (convert(list) as Struct[]).map((entry) => [entry[key.name], entry[value.name]]),
            ),
        };
      }
      default:
        return (
          logicalReader(avro) ?? { schema: scalars[avro.type], convert: when(Uint8Array, asBuffer) }
        );
    }
  }
}

/** Several types become a struct with one optional field for each. */
function unionReader(avro: UnionSchema, readerOf: (avro: AvroSchema) => Reader): Reader {
  const types = avro.branches.filter(({ type }) => type !== 'null');
  const union = AvroUnion.of(avro);
  const nameOf = (type: AvroSchema): string => ('name' in type ? type.name : type.type);
  const several = (): Reader => {
    const { schema, convert } = structReader(
      `${NAMESPACE}.Union`,
      types.map((type) => ({ name: nameOf(type), ...optionalReader(readerOf(type)) })),
    );
    return {
      schema,
      convert(value) {
        const branch = union.branchOf(value);
        return convert({ [nameOf(branch.schema)]: union.unwrap(value, branch) });
      },
    };
  };
  const [first, second] = types;
  const reader = first !== undefined && second === undefined ? readerOf(first) : several();
  return types.length < avro.branches.length ? optionalReader(reader) : reader;
}

function logicalReader(avro: AvroSchema): Reader | undefined {
  const logical = 'logicalType' in avro ? avro.logicalType : undefined;
  if (logical?.name === 'decimal')
    return {
      schema: schemas.decimal(logical.scale),
      convert: (text) => Decimal.parse(String(text)),
    };
  if (logical?.name === 'time-millis')
    return { schema: schemas.time, convert: (ms) => new Date(Number(ms)) };
  if (logical?.name === 'date') return { schema: schemas.date, convert: same };
  if (logical?.name === 'uuid') return { schema: schemas.string, convert: same };
  if (logical?.name === 'timestamp-millis') return { schema: schemas.timestamp, convert: same };
  // Connect has no type for the others, so their values stay integers.
  return avroTimeTypes.has(logical?.name)
    ? { schema: { ...schemas.int64, logicalType: logical?.name }, convert: same }
    : undefined;
}

/** Only where the JSON of a default is also its value. */
function withDefault({ schema, convert }: Reader, json: unknown): Reader {
  const isPlain =
    !isNull(json) &&
    typeof json !== 'object' &&
    schema.type !== 'bytes' &&
    schema.name === undefined;
  return { schema: isPlain ? { ...schema, default: json } : schema, convert };
}

function connectProperties(declaration: Struct): Partial<Schema> {
  const type = declaration['connect.type'];
  const given = ['name', 'version', 'parameters'].map((key) => [
    key,
    declaration[`connect.${key}`],
  ]);
  return {
    ...Object.fromEntries(given.filter(([, value]) => value !== undefined)),
    ...((type === 'int8' || type === 'int16') && { type }),
  };
}
