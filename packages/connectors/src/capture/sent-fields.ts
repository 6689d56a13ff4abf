/**
 * A schema registry's default compatibility refuses a required field that the schema before lacked,
 * unless it has a default, and one that was optional there. Events keep such a field optional.
 */
import type { Column } from '../sql/columns.ts';

const OPTIONAL_MAX = 4096;

export interface SentFields {
  /** In the last schema. */
  readonly required: readonly string[];
  /**
   * Optional in any schema, or removed from one. A schema that comes back does not become the
   * registry's latest again, so the next one is compared with a schema that may lack the field.
   */
  readonly optional: readonly string[];
}

export function mayBeRequired(sent: SentFields | undefined, { name, schema }: Column): boolean {
  if (sent === undefined || sent.required.includes(name)) return true;
  return schema.default !== undefined && !sent.optional.includes(name);
}

export function fieldsAfter(sent: SentFields | undefined, columns: readonly Column[]): SentFields {
  const namesOf = (optional: boolean): string[] =>
    columns.filter((column) => column.optional === optional).map(({ name }) => name);
  const required = namesOf(false);
  const noLongerRequired = sent?.required.filter((name) => !required.includes(name)) ?? [];
  const optional = new Set([...(sent?.optional ?? []), ...noLongerRequired, ...namesOf(true)]);
  return { required, optional: [...optional].slice(-OPTIONAL_MAX) };
}
