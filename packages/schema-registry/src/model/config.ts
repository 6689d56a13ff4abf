/** The config and the mode of a subject or a context. */
import { compatibilityLevels } from '@odradek/schemas';
import * as z from 'zod/mini';
import { optional } from './fields.ts';
import { metadataType } from './metadata.ts';
import { ruleSetType } from './rule-set.ts';

export const configType = z.object({
  /** Requests for the subject go to this other one. */
  alias: optional(z.string()),
  normalize: optional(z.boolean()),
  /** Whether the fields that the metadata reserves are checked. */
  validateFields: optional(z.boolean()),
  /** False turns off the stricter checks of new schemas, such as that of Avro's defaults. */
  validateNewSchemas: optional(z.boolean()),
  compatibilityLevel: optional(z.enum(compatibilityLevels)),
  /** `LENIENT` lets a JSON Schema add and remove properties although it allows any others. */
  compatibilityPolicy: optional(
    z.pipe(z.string().check(z.toUpperCase()), z.enum(['STRICT', 'LENIENT'])),
  ),
  /** A property of the metadata. Only versions with the same value have to be compatible. */
  compatibilityGroup: optional(z.string()),
  defaultMetadata: optional(metadataType),
  overrideMetadata: optional(metadataType),
  defaultRuleSet: optional(ruleSetType),
  overrideRuleSet: optional(ruleSetType),
});

export type Config = Readonly<z.infer<typeof configType>>;

/** `READONLY_OVERRIDE` on a context also holds for subjects that have a mode of their own. */
export const modes = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT'] as const;

export type Mode = (typeof modes)[number];
