/** Checks a type that comes as JSON, from a client or from the stored catalog. */
import * as z from 'zod/mini';
import { type SqlType, scalarKinds } from './types.ts';

const digitCount = z.int().check(z.gte(0), z.lte(38));

export const sqlType: z.ZodMiniType<SqlType> = z.lazy(() =>
  z.discriminatedUnion('kind', [
    z.object({ kind: z.enum(scalarKinds) }),
    z.object({ kind: z.literal('decimal'), precision: digitCount, scale: digitCount }),
    z.object({ kind: z.literal('list'), items: sqlType }),
    z.object({ kind: z.literal('map'), keys: sqlType, values: sqlType }),
    z.object({
      kind: z.literal('struct'),
      fields: sqlColumns,
    }),
  ]),
);

export const sqlColumns = z.array(z.object({ name: z.string(), type: sqlType }));
