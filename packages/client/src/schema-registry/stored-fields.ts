/** Protobuf reads a field whose number or type has changed without an error. In a store, the next update makes that final. */
import type { Codec, RuleStep } from '@odradek/schemas';
import { renumberedField } from './reused-names.ts';
import type { Warnings } from './warnings.ts';

/** By the numbers of descriptor.proto, the types that hold all values of each scalar type. */
const widerTypes: Readonly<Record<number, readonly number[]>> = {
  // int32: int64
  5: [3],
  // bool: int64, uint64, int32, uint32
  8: [3, 4, 5, 13],
  // string: bytes
  9: [12],
  // uint32: int64, uint64
  13: [3, 4],
  // sint32: sint64
  17: [18],
};

const risks = [
  {
    find: renumberedField,
    message: 'stored values have a field under another number, so its value is lost',
    todo: 'go back to its number. For another type, add a field with another name, and copy the value in the application',
  },
  {
    find: narrowedField,
    message: 'stored values have a field with another type, so its values may be cut off',
    todo: 'go back to its type, unless the new one holds all its values',
  },
  {
    find: missingField,
    message: 'stored values may have a field that the schema of the serde lacks',
    todo: 'add it to the schema if it is still needed. An update keeps it only by copying the whole message, as with { ...value }, and never with `json: true`',
  },
];

/** A step of reading, which warns at the first value. Undefined if no field is at risk. */
export function watchingStoredFields(
  written: Codec,
  read: Codec,
  topic: string,
  warnings: Warnings | undefined,
): RuleStep | undefined {
  const found = risks.flatMap(({ find, ...texts }) => {
    const field = find(written, read);
    return field === undefined ? [] : { field, ...texts };
  });
  if (found.length === 0) return undefined;
  let hasWarned = false;
  return (value) => {
    if (!hasWarned)
      for (const { message, field, todo } of found) warnings?.warn(message, { topic, field, todo });
    hasWarned = true;
    return value;
  };
}

function narrowedField(written: Codec, read: Codec): string | undefined {
  for (const type of written.descriptors ?? []) {
    if (type.kind !== 'message') continue;
    const fields = read.descriptors?.getMessage(type.typeName)?.fields;
    const narrowed = type.fields.find((before) => {
      const now = fields?.find(({ number }) => number === before.number);
      if (now === undefined) return false;
      if (before.fieldKind === 'list' && now.fieldKind !== 'list') return true;
      if (before.scalar === undefined || now.scalar === undefined) return false;
      return before.scalar !== now.scalar && !widerTypes[before.scalar]?.includes(now.scalar);
    });
    if (narrowed !== undefined) return `${type.typeName}.${narrowed.name}`;
  }
  return undefined;
}

function missingField(written: Codec, read: Codec): string | undefined {
  for (const type of written.descriptors ?? []) {
    if (type.kind !== 'message') continue;
    const fields = read.descriptors?.getMessage(type.typeName)?.fields;
    const missing = type.fields.find(({ name, number }) =>
      fields?.every((now) => now.number !== number && now.name !== name),
    );
    if (missing !== undefined) return `${type.typeName}.${missing.name}`;
  }
  return undefined;
}
