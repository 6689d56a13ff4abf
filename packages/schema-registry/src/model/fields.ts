/**
 * Types of JSON fields. Clients send a missing field as null, as an empty collection or not at all,
 * and collections in any order. These types turn all of that into one form, so that equal values
 * have equal JSON.
 */
import * as z from 'zod/mini';

export function optional<Value>(type: z.ZodMiniType<Value>) {
  return z.optional(
    z.pipe(
      z.nullable(type),
      z.transform((value) => value ?? undefined),
    ),
  );
}

export function optionalList<Item>(item: z.ZodMiniType<Item>) {
  const unlessEmpty = z.transform((items: Item[]) => (items.length === 0 ? undefined : items));
  return optional(z.pipe(z.array(item), unlessEmpty));
}

export function optionalMap<Value>(value: z.ZodMiniType<Value>) {
  const sort = z.transform((map: Record<string, Value>) =>
    Object.keys(map).length === 0 ? undefined : Object.fromEntries(sortedEntries(map)),
  );
  return optional(z.pipe(z.record(z.string(), value), sort));
}

export const textSet = z.pipe(
  z.array(z.string()),
  z.transform((texts) => [...new Set(texts)].sort()),
);

export const optionalTextSet = optional(
  z.pipe(
    textSet,
    z.transform((texts) => (texts.length === 0 ? undefined : texts)),
  ),
);

/** Java's JSON library takes a number or a boolean where it expects a text. */
export const anyText = z.pipe(z.union([z.string(), z.number(), z.boolean()]), z.transform(String));

export function sortedEntries<Value>(map: Readonly<Record<string, Value>> = {}): [string, Value][] {
  return Object.entries(map).sort(([a], [b]) => (a < b ? -1 : 1));
}
