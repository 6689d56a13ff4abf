/** The bodies of requests. A misspelled field is refused, since it could change the answer. */

import { sqlType } from '@odradek/records/type-schema';
import * as z from 'zod/mini';
import { LOOK_UP_KEYS_MAX } from '../model/limits.ts';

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
  maskedFields: z.optional(z.array(z.string())),
  isReadOnly: z.optional(z.boolean()),
  resumable: z.optional(z.boolean()),
  cursor: z.optional(z.string()),
  format: z.optional(z.enum(['rows', 'parquet', 'parquet-base64'])),
});

export const lookUpBody = z.strictObject({
  view: z.string(),
  version: z.string(),
  keys: z.array(z.string()).check(z.maxLength(LOOK_UP_KEYS_MAX)),
});

export type QueryBody = z.infer<typeof queryBody>;
