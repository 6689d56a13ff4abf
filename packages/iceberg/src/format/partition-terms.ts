/** How a user says what a table is partitioned by: `day(placedAt), region, bucket(id, 16)`. */

export interface PartitionTerm {
  /** A column, or a field of a struct, as in `address.city`. */
  readonly column: string;
  /** As in the table's metadata: `identity`, `day` or `bucket[16]`. */
  readonly transform: string;
}

const FORMS =
  'COLUMN, year(COLUMN), month(COLUMN), day(COLUMN), hour(COLUMN), bucket(COLUMN, COUNT) or truncate(COLUMN, WIDTH)';

/** Throws `RangeError`. */
export function parsePartitionTerms(text: string): PartitionTerm[] {
  const terms = text
    .split(/,(?![^(]*\))/)
    .map((each) => each.trim())
    .filter((each) => each !== '')
    .map(parseTerm);
  const kinds = terms.map(({ column, transform }) => `${column} ${kindOf(transform)}`);
  const repeated = terms.find((_, index) => kinds.indexOf(kinds[index] ?? '') < index);
  if (repeated !== undefined) throw new RangeError(`${repeated.column} is used twice in one way`);
  return terms;
}

export function isByTime(transform: string): boolean {
  return /^(year|month|day|hour)$/.test(transform);
}

function kindOf(transform: string): string {
  return isByTime(transform) ? 'time' : transform;
}

function parseTerm(text: string): PartitionTerm {
  if (!/[()]/.test(text)) return { column: text, transform: 'identity' };
  const [, given = '', inside = ''] = /^(\w+)\s*\(([^()]+)\)$/.exec(text) ?? [];
  const name = given.toLowerCase().replace(/s$/, '');
  const parts = inside.split(',').map((each) => each.trim());
  const [first = '', second = ''] = parts;
  if (parts.length === 1 && (isByTime(name) || name === 'identity'))
    return { column: first, transform: name };
  // Apache's sink has the number last, and Spark has it first.
  const [column, number] = /^\d+$/.test(second) ? [first, second] : [second, first];
  if (parts.length === 2 && /^(bucket|truncate)$/.test(name) && /^[1-9]\d{0,8}$/.test(number))
    return { column, transform: `${name}[${number}]` };
  throw new RangeError(`${text} is none of ${FORMS}`);
}
