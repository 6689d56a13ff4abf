/** The field of the records that a column has. */
import type { Field } from './schema.ts';

const JSON_MARK = 'JSON';

/** The comment of a column says what its name and type cannot. */
export function commentOf(column: string, field: string, isJson: boolean): { doc?: string } {
  const parts = [
    ...(isJson ? [JSON_MARK] : []),
    ...(column === field ? [] : [`field ${JSON.stringify(field)}`]),
  ];
  return parts.length === 0 ? {} : { doc: parts.join(', ') };
}

/** The name in the records. */
export function sourceOf({ name, doc = '', origin }: Field): string {
  if (origin !== undefined) return origin.source;
  const [, quoted] =
    /^(?:JSON, )?field ("(?:[^"\\\p{Cc}]|\\["\\bfnrt]|\\u[\da-f]{4})*")$/u.exec(doc) ?? [];
  return quoted === undefined ? name : (JSON.parse(quoted) as string);
}

export function holdsJson({ doc = '', origin }: Field): boolean {
  return origin?.isJson ?? (doc === JSON_MARK || doc.startsWith(`${JSON_MARK}, field `));
}
