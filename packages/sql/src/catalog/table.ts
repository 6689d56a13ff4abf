/** What a topic is as a table: its columns, from a declaration, its schemas or its records. */
import type { Client, TopicDescription } from '@odradek/client';
import type { RegistryClient } from '@odradek/client/schema-registry';
import type { RecordView } from '@odradek/wire/records';
import { withOtherNames } from '../formats/hints.ts';
import { type Evidence, keyShape, type Shape, valueShape } from '../formats/shape.ts';
import type { Column } from '../model/types.ts';
import { extentOf } from '../scan/ranges.ts';
import type { PartShape, Table } from '../scan/table.ts';
import type { Input } from '../views/plan/plan.ts';
import { declaredValueType } from './declared-columns.ts';
import { evidenceOf } from './evidence.ts';
import { withFormerTypes } from './former-types.ts';
import { maskedFieldsOf } from './masks.ts';
import { sampleOf } from './sample.ts';
import type { ViewShape } from './stored-view.ts';

export interface TableSources {
  readonly client: Client;
  readonly registry: RegistryClient | undefined;
  /** The columns of `CREATE TABLE`, by topic. */
  readonly declared: ReadonlyMap<string, readonly Column[]>;
  readonly views: ReadonlyMap<string, ViewShape>;
  readonly maskRules: readonly string[];
  /** Of the view that a statement replaces. */
  readonly formerInputs?: readonly Input[] | undefined;
}

/** The fields of Connect's config topic that hold passwords, and the key with which workers sign requests. */
const connectSecrets = ['properties', 'key'];

const noKey: PartShape = { type: { kind: 'blob' }, hasSchemaIds: false };

export async function describeTable(
  { client, registry, declared, views, maskRules, formerInputs }: TableSources,
  description: TopicDescription,
): Promise<Table> {
  const topic = description.name;
  const extent = await extentOf(client.admin(), description);
  const view = views.get(topic);
  if (view?.topicId === description.id)
    return { ...viewParts(view), topic, extent, maskedFields: maskedFieldsOf(topic, maskRules) };
  const { records, hasAppendTimes } = await sampleOf(client, topic, extent.ranges);
  const columns = declared.get(topic) ?? [];
  const former = formerInputs?.find((input) => input.topic === topic);
  const { key, value, source } = await shapesOf({ registry, topic, columns, former }, records);
  const hints = [...(key.hints ?? []), ...(value.hints ?? [])];
  return {
    topic,
    key,
    value,
    source,
    declaredColumns: columns.map(({ name }) => name),
    maskedFields: [
      ...withOtherNames(maskedFieldsOf(topic, maskRules), hints),
      ...(topic === '_connect-configs' || records.some(isConnectConfig) ? connectSecrets : []),
    ],
    extent,
    hasAppendTimes,
  };
}

interface ShapeSources {
  readonly registry: RegistryClient | undefined;
  readonly topic: string;
  /** Those of `CREATE TABLE`. */
  readonly columns: readonly Column[];
  readonly former?: Input | undefined;
}

export type Shapes = Pick<Table, 'key' | 'value' | 'source'>;

/** The types of keys and values, as far as these records and their schemas show them. */
export async function shapesOf(
  { registry, topic, columns, former }: ShapeSources,
  records: readonly RecordView[],
): Promise<Shapes> {
  const [keys, values] = await Promise.all([
    evidenceOf(registry, { topic, part: 'key' }, records),
    evidenceOf(registry, { topic, part: 'value' }, records),
  ]);
  const foundKey = withFormerTypes(keyShape(keys), 'key', hasSchemas(keys) ? undefined : former);
  const foundValue = withFormerTypes(
    valueShape(values),
    'value',
    hasSchemas(values) ? undefined : former,
  );
  const keyType = columns.find(({ name }) => name === '_key')?.type ?? foundKey.type;
  return {
    key: partShape({ ...foundKey, type: keyType }, keys),
    value: partShape({ ...foundValue, type: declaredValueType(foundValue, columns) }, values),
    source: hasSchemas(values) ? 'schemas' : 'records',
  };
}

/** The catalog has the types of a view, so no record is sampled. */
function viewParts({ kind, columns, key, isKeyUnique }: ViewShape) {
  const keyColumns = key.flatMap((name) => columns.find((column) => column.name === name) ?? []);
  const structOf = (fields: readonly Column[]): PartShape => ({
    type: { kind: 'struct', fields },
    hasSchemaIds: true,
  });
  return {
    key: key.length > 0 ? structOf(keyColumns) : noKey,
    value: structOf(columns),
    source: 'schemas',
    declaredColumns: [],
    hasAppendTimes: false,
    view: { kind, key, isKeyUnique },
  } as const;
}

function partShape(shape: Shape, evidence: Evidence): PartShape {
  // No JSON begins with the byte of an id, so a topic may change from JSON to a schema at any time.
  return { ...shape, hasSchemaIds: shape.type.kind === 'struct' || hasSchemas(evidence) };
}

function hasSchemas({ versions, samples }: Evidence): boolean {
  return versions.length > 0 || samples.some(({ writer }) => writer !== undefined);
}

/** That topic can have any name. */
function isConnectConfig(record: RecordView): boolean {
  if (!/^(?:connector-|task-|session-key$)/.test(record.keyText ?? '')) return false;
  return /^\{"properties":|"creation-timestamp":/.test(record.valueText ?? '');
}
