/**
 * A schema registry's default compatibility refuses a required field that the schema before lacked,
 * unless it has a default, and one that was optional there. Events keep such a field optional.
 *
 * Any earlier schema may be the registry's latest: one that comes back does not become the latest again,
 * and one may never have reached the registry. So each schema must be able to follow all earlier ones.
 */
import type { Column } from '../sql/columns.ts';

const OPTIONAL_MAX = 4096;

export interface SentFields {
  /** Required in every schema. */
  readonly required: readonly string[];
  /** Optional in any schema. */
  readonly optional: readonly string[];
}

export function mayBeRequired(sent: SentFields | undefined, { name, schema }: Column): boolean {
  if (sent === undefined || sent.required.includes(name)) return true;
  return schema.default !== undefined && !sent.optional.includes(name);
}

export function fieldsAfter(sent: SentFields | undefined, columns: readonly Column[]): SentFields {
  const namesOf = (optional: boolean): string[] =>
    columns.filter((column) => column.optional === optional).map(({ name }) => name);
  const optional = new Set([...(sent?.optional ?? []), ...namesOf(true)]);
  return {
    required: namesOf(false).filter((name) => sent?.required.includes(name) ?? true),
    optional: [...optional].slice(-OPTIONAL_MAX),
  };
}
