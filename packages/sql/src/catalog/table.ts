/** What a topic is as a table: its columns, from a declaration, its schemas or its records. */
import type { Client, TopicDescription } from '@odradek/client';
import type { RegistryClient } from '@odradek/client/schema-registry';
import {
  type Extent,
  type PartShape,
  type Sample,
  sampleOf,
  shapesOf,
  withOtherNames,
} from '@odradek/records';
import type { RecordView } from '@odradek/wire/records';
import type { Snapshot } from '../model/session.ts';
import type { Column } from '../model/types.ts';
import type { Table } from '../scan/table.ts';
import type { Plan } from '../views/plan/plan.ts';
import { withFormerIdentity, withFormerTypes } from './former-types.ts';
import { maskedFieldsOf } from './masks.ts';
import { extentIn } from './snapshot.ts';
import type { ViewShape } from './stored-view.ts';

export interface TableSources {
  readonly client: Client;
  readonly registry: RegistryClient | undefined;
  /** The columns of `CREATE TABLE`, by topic. */
  readonly declared: ReadonlyMap<string, readonly Column[]>;
  readonly views: ReadonlyMap<string, ViewShape>;
  readonly maskRules: readonly string[];
  /** Set if a masked value must fail the statement, since it would be written. */
  readonly refusesMasked?: boolean | undefined;
  /** Of the view that a statement replaces. */
  readonly formerPlan?: Plan | undefined;
  readonly snapshot?: Snapshot | undefined;
}

/** The fields of Connect's config topic that hold passwords, and the key with which workers sign requests. */
const connectSecrets = ['properties', 'key'];

const noKey: PartShape = { type: { kind: 'blob' }, hasSchemaIds: false };

export async function describeTable(
  {
    client,
    registry,
    declared,
    views,
    maskRules,
    formerPlan,
    snapshot,
    refusesMasked,
  }: TableSources,
  description: TopicDescription,
  known?: { readonly extent: Extent; readonly sample: Sample | undefined },
): Promise<Table> {
  const topic = description.name;
  const extent = known?.extent ?? (await extentIn(snapshot, client.admin(), description));
  const maskRefusal = refusesMasked
    ? `INSERT cannot use a value of ${topic} that is masked, so nothing was written. Leave out the columns that have one.`
    : undefined;
  const view = views.get(topic);
  if (view?.topicId === description.id)
    return {
      ...viewParts(view),
      topic,
      extent,
      maskRefusal,
      maskedFields: maskedFieldsOf(topic, maskRules),
    };
  const { records, hasAppendTimes } =
    known?.sample ?? (await sampleOf(client, topic, extent.ranges));
  const columns = declared.get(topic) ?? [];
  const { key, value, source, mayOutliveTombstones } = await shapesOf(
    {
      registry,
      topic,
      columns,
      isSampleOfTopic: true,
      adjustSampled: (found, part) => withFormerTypes(found, { topic, part }, formerPlan),
    },
    records,
  );
  const hints = [...(key.hints ?? []), ...(value.hints ?? [])];
  return {
    topic,
    key: withFormerIdentity(key, topic, formerPlan),
    value,
    source,
    mayOutliveTombstones,
    declaredColumns: columns.map(({ name }) => name),
    maskedFields: [
      ...withOtherNames(maskedFieldsOf(topic, maskRules), hints),
      ...(topic === '_connect-configs' || records.some(isConnectConfig) ? connectSecrets : []),
    ],
    maskRefusal,
    extent,
    hasAppendTimes,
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

/** That topic can have any name. */
export function isConnectConfig(record: RecordView): boolean {
  if (!/^(?:connector-|task-|session-key$)/.test(record.keyText ?? '')) return false;
  return /^\{"properties":|"creation-timestamp":/.test(record.valueText ?? '');
}
