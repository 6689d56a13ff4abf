/**
 * Which field of the records each column has, by the column's id. Other engines may rename a column,
 * comment on it or drop it, and its name and comment then no longer say so.
 */
import * as z from 'zod/mini';
import { currentSchema, type TableMetadata } from '../format/metadata.ts';
import { holdsJson, sourceOf } from '../format/origin.ts';
import { childrenOf, type Field, type Schema, type Type } from '../format/schema.ts';
import { TableError } from '../format/table-error.ts';

/** Among the table's properties. It also has the columns that were dropped. */
export const ORIGINS = 'odradek.fields';

const TOP = 0;
/** The id of a column, that of its struct, the name of its field, and whether that is JSON. */
const stored = z.array(z.tuple([z.number(), z.number(), z.string(), z.boolean()]));

type Entry = z.infer<typeof stored>[number];

/** The present schema, in which each field has its `origin`. */
export function schemaWithOrigins(metadata: TableMetadata): Schema {
  const entries = new Map(entriesOf(metadata).map((entry) => [entry[0], entry]));
  const schema = currentSchema(metadata);
  const fields = mapFields(schema.fields, (field) => {
    const [, , source, isJson = false] = entries.get(field.id) ?? [];
    return source === undefined ? field : { ...field, origin: { source, isJson } };
  });
  return { ...schema, fields };
}

export function withoutOrigins(fields: readonly Field[]): Field[] {
  return mapFields(fields, (given) => {
    const { origin: _, ...field } = given;
    return field;
  });
}

/** The value of the property, once the table has these fields. */
export function originsText(metadata: TableMetadata, fields: readonly Field[]): string {
  const entries = new Map(entriesOf(metadata).map((entry) => [entry[0], entry]));
  for (const { id: parent, fields: own } of structsOf(fields))
    for (const field of own)
      entries.set(field.id, [field.id, parent, sourceOf(field), holdsJson(field)]);
  return JSON.stringify([...entries.values()]);
}

/** The fields whose columns were dropped and not added again, by the paths of their structs. */
export function droppedFields(metadata: TableMetadata): Map<string, string[]> {
  const byParent = Map.groupBy(entriesOf(metadata), ([, parent]) => parent);
  const dropped = structsOf(schemaWithOrigins(metadata).fields).map(({ id, path, fields }) => {
    const present = new Set(fields.map(sourceOf));
    const names = (byParent.get(id) ?? []).map(([, , source]) => source);
    return [path, [...new Set(names)].filter((name) => !present.has(name))] as [string, string[]];
  });
  return new Map(dropped.filter(([, names]) => names.length > 0));
}

function entriesOf({ properties }: TableMetadata): Entry[] {
  try {
    return stored.parse(JSON.parse(properties?.[ORIGINS] ?? '[]'));
  } catch {
    throw new TableError(
      `the table's property ${ORIGINS} is damaged, so it is unknown which field each column has. Set it to its value in an earlier metadata file. If no other engine has renamed or dropped a column, you can remove it instead`,
    );
  }
}

function structsOf(
  fields: readonly Field[],
  id = TOP,
  path = '',
): { id: number; path: string; fields: readonly Field[] }[] {
  const within = ({ id: own, type }: Field, at: string): ReturnType<typeof structsOf> => {
    if (typeof type === 'string') return [];
    if (type.type === 'struct') return structsOf(type.fields, own, at);
    return childrenOf(type)
      .slice(-1)
      .flatMap((items) => within(items, `${at}[]`));
  };
  const inner = fields.flatMap((field) =>
    within(field, path === '' ? field.name : `${path}.${field.name}`),
  );
  return [{ id, path, fields }, ...inner];
}

function mapFields(fields: readonly Field[], change: (field: Field) => Field): Field[] {
  const within = (type: Type): Type => {
    if (typeof type === 'string') return type;
    if (type.type === 'struct') return { ...type, fields: mapFields(type.fields, change) };
    return type.type === 'list'
      ? { ...type, element: within(type.element) }
      : { ...type, value: within(type.value) };
  };
  return fields.map((field) => change({ ...field, type: within(field.type) }));
}
