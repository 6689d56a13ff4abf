/** The types of a topic's keys and values, from a declaration, its schemas or its records. */
import type { RegistryClient } from '@odradek/client/schema-registry';
import type { RecordView } from '@odradek/wire/records';
import { type Evidence, keyShape, type Shape, valueShape } from '../formats/shape.ts';
import type { Column } from '../model/types.ts';
import type { PartShape, Shapes } from '../scan/shapes.ts';
import type { RecordPart } from '../scan/writers.ts';
import { declaredValueType } from './declared-columns.ts';
import { evidenceOf } from './evidence.ts';

interface ShapeSources {
  readonly registry: RegistryClient | undefined;
  readonly topic: string;
  /** Those of `CREATE TABLE`. */
  readonly columns: readonly Column[];
  /** May replace types that only a sample has given. Declarations override its result. */
  readonly adjustSampled?: (found: Shape, part: RecordPart) => Shape;
}

/** As far as these records and their schemas show them. */
export async function shapesOf(
  { registry, topic, columns, adjustSampled = (found) => found }: ShapeSources,
  records: readonly RecordView[],
): Promise<Shapes> {
  const [keys, values] = await Promise.all([
    evidenceOf(registry, { topic, part: 'key' }, records),
    evidenceOf(registry, { topic, part: 'value' }, records),
  ]);
  const adjusted = (found: Shape, part: RecordPart): Shape =>
    found.schemas === undefined ? adjustSampled(found, part) : found;
  const foundKey = adjusted(keyShape(keys), 'key');
  const foundValue = adjusted(valueShape(values), 'value');
  const keyType = columns.find(({ name }) => name === '_key')?.type ?? foundKey.type;
  return {
    key: { ...partShape({ ...foundKey, type: keyType }, keys), isComparedByValues: true },
    value: partShape({ ...foundValue, type: declaredValueType(foundValue, columns) }, values),
    source: hasSchemas(values) ? 'schemas' : 'records',
  };
}

function partShape(shape: Shape, evidence: Evidence): PartShape {
  // No JSON begins with the byte of an id, so a topic may change from JSON to a schema at any time.
  return { ...shape, hasSchemaIds: shape.type.kind === 'struct' || hasSchemas(evidence) };
}

function hasSchemas({ versions, samples }: Evidence): boolean {
  return versions.length > 0 || samples.some(({ writer }) => writer !== undefined);
}
