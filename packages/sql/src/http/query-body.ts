/** The body of `POST /query`. A misspelled field is refused, since it could change the answer. */
import * as z from 'zod/mini';
import { type SqlType, scalarKinds } from '../model/types.ts';

const digitCount = z.int().check(z.gte(0), z.lte(38));

const sqlType: z.ZodMiniType<SqlType> = z.lazy(() =>
  z.discriminatedUnion('kind', [
    z.object({ kind: z.enum(scalarKinds) }),
    z.object({ kind: z.literal('decimal'), precision: digitCount, scale: digitCount }),
    z.object({ kind: z.literal('list'), items: sqlType }),
    z.object({ kind: z.literal('map'), keys: sqlType, values: sqlType }),
    z.object({
      kind: z.literal('struct'),
      fields: z.array(z.object({ name: z.string(), type: sqlType })),
    }),
  ]),
);

const text = z.nullable(z.string());
const parameter = z.union(
  [text, z.strictObject({ text, type: z.optional(sqlType) })],
  'must be a string, null, or an object with text and type',
);

export const queryBody = z.strictObject({
  statement: z.string(),
  parameters: z.optional(z.array(parameter)),
  timeZone: z.optional(z.string()),
  badRecords: z.optional(z.enum(['fail', 'skip'])),
  timeoutMs: z.optional(z.int().check(z.positive())),
  format: z.optional(z.enum(['rows', 'parquet', 'parquet-base64'])),
});

export type QueryBody = z.infer<typeof queryBody>;
