/** The types of query parameters. Each gets all values that the query has for its name. */
import * as z from 'zod/mini';

export function parameter<Value>(
  schema: z.ZodMiniType<Value>,
  read: (values: readonly string[]) => unknown,
): Parameter<Value> {
  return { schema, read };
}

export interface Parameter<Value> {
  readonly schema: z.ZodMiniType<Value>;
  read(values: readonly string[]): unknown;
}

export const text: Parameter<string | undefined> = parameter(
  z.optional(z.string()),
  ([first]) => first,
);

export const texts: Parameter<string[]> = parameter(z.array(z.string()), (values) => values);

/** As in Java, anything but `true` is false. Python's clients send `True`. */
export const flag: Parameter<boolean> = parameter(
  z.boolean(),
  ([first]) => first?.toLowerCase() === 'true',
);

export const integer: Parameter<number | undefined> = parameter(
  z.optional(z.int('expected a whole number')),
  ([first = '']) => (first === '' ? undefined : Number(first)),
);
