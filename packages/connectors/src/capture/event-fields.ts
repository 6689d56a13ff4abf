/** How transforms take change events apart, with or without schemas. */
import {
  fieldOf,
  type Header,
  isStruct,
  type Schema,
  type Struct,
  type Typed,
} from '@odradek/connect';

export function isChangeEvent(value: unknown): value is Struct {
  return isStruct(value) && typeof value['op'] === 'string' && isStruct(value['source']);
}

export function partOf({ value, schema }: Typed, name: string): Typed {
  return {
    value: isStruct(value) ? fieldOf(value, name) : null,
    schema: schema?.fields?.find((field) => field.name === name)?.schema,
  };
}

export function withValues(struct: Struct, added: readonly Header[]): Struct {
  if (added.length === 0) return struct;
  return { ...struct, ...Object.fromEntries(added.map(({ key, value }) => [key, value])) };
}

export function withFields(struct: Schema, added: readonly Header[]): Schema {
  const fields = added.map(({ key, schema }) => ({
    name: key,
    schema: { type: 'string' as const, ...schema, optional: true },
  }));
  return { ...struct, optional: false, fields: [...(struct.fields ?? []), ...fields] };
}
