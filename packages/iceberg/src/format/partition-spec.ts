/** From a user's terms to the fields of a partition spec. */
import type { PartitionField, PartitionSpec } from './metadata.ts';
import { isByTime, type PartitionTerm } from './partition-terms.ts';
import { type Field, scalarFields } from './schema.ts';
import { TableError } from './table-error.ts';
import { transformOf } from './transforms.ts';

interface Existing {
  readonly fields: readonly Field[];
  readonly specs: readonly PartitionSpec[];
  readonly lastPartitionId: number;
}

/** A term that an earlier spec had keeps its id and name. */
export function partitionFieldsOf(
  terms: readonly PartitionTerm[],
  { fields, specs, lastPartitionId }: Existing,
): PartitionField[] {
  const earlier = specs.flatMap((spec) => spec.fields);
  const taken = new Set([...fields, ...earlier].map(({ name }) => name.toLowerCase()));
  let lastId = lastPartitionId;
  return terms.map(({ column, transform }) => {
    const [path, { id }] = sourceOf(fields, column, transform);
    const same = earlier.find((each) => each['source-id'] === id && each.transform === transform);
    if (same !== undefined) return same;
    let name = path;
    if (transform !== 'identity') {
      name = `${path}_${transform.replace('[', '_').replace(']', '')}`;
      while (taken.has(name.toLowerCase())) name += '_';
    }
    taken.add(name.toLowerCase());
    return { name, transform, 'source-id': id, 'field-id': ++lastId };
  });
}

function sourceOf(fields: readonly Field[], column: string, transform: string): [string, Field] {
  const all = scalarFields(fields);
  const source = all.find(([path]) => path.toLowerCase() === column.toLowerCase());
  if (source === undefined)
    throw new TableError(
      `the table cannot be partitioned by ${column}, since it has no such column. It has ${all.map(([path]) => path).join(', ')}. Correct the name, or declare the column with CREATE TABLE`,
    );
  const { type } = source[1];
  if (transformOf(transform, type) !== undefined) return source;
  const advice = isByTime(transform)
    ? 'A new table needs it declared as TIMESTAMPTZ with CREATE TABLE; or use _timestamp'
    : 'Use another column';
  throw new TableError(
    `the table cannot be partitioned by ${transform} of ${column}, which has the type ${type}. ${advice}`,
  );
}
