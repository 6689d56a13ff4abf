/** The parts of Debezium's change events that do not depend on the table. */
import { DataError, Decimal, type Schema, schemas } from '@odradek/connect';
import { PLACEHOLDER_PARAMETER, UNCHANGED } from '@odradek/records/change-events';
import { FULL_IDENTITY } from '../sql/replica-identity.ts';
import { enumType } from './types.ts';

const { int64, optional, string, struct } = schemas;
const snapshotMarks = [
  'true',
  'first',
  'first_in_data_collection',
  'last_in_data_collection',
  'last',
  'false',
  'incremental',
];

/** Readers learn from it of another placeholder than the usual one. */
export function envelopeSchema(
  name: string,
  row: Schema,
  source: Schema,
  placeholder = UNCHANGED,
): Schema {
  const block = struct(
    { id: string, total_order: int64, data_collection_order: int64 },
    'event.block',
  );
  const fields = {
    before: row,
    after: row,
    source,
    transaction: optional({ ...block, version: 1 }),
    op:
      placeholder === UNCHANGED
        ? string
        : { ...string, parameters: { [PLACEHOLDER_PARAMETER]: placeholder } },
    ts_ms: optional(int64),
    ts_us: optional(int64),
    ts_ns: optional(int64),
  };
  return { ...struct(fields, `${name}.Envelope`), version: 2 };
}

export function sourceSchema(connector: string, own: Readonly<Record<string, Schema>>): Schema {
  const fields = {
    version: string,
    connector: string,
    name: string,
    ts_ms: int64,
    snapshot: optional({ ...enumType(snapshotMarks).schema, default: 'false' }),
    db: string,
    sequence: optional(string),
    ts_us: optional(int64),
    ts_ns: optional(int64),
    ...own,
  };
  return { ...struct(fields, `io.debezium.connector.${connector}.Source`), version: 1 };
}

/** The common fields of `source`, for a transaction that was committed at `micros`. */
export function sourceFields(connector: string, name: string, micros: number) {
  return {
    version: 'odradek',
    connector,
    name,
    ts_ms: Math.floor(micros / 1000),
    snapshot: 'false',
    sequence: null,
    ts_us: micros,
    ts_ns: BigInt(micros) * 1000n,
  };
}

/** What a required field has in `before` if the log has only the key of the old row. */
export function zeroOf(schema: Schema): unknown {
  switch (schema.name) {
    case schemas.date.name:
    case schemas.time.name:
    case schemas.timestamp.name:
      return new Date(0);
    case 'io.debezium.time.ZonedTimestamp':
      return '1970-01-01T00:00:00.000000Z';
    case schemas.decimal(0).name:
      return new Decimal(0n, Number(schema.parameters?.['scale']));
  }
  const zeros: Record<string, unknown> = {
    string: '',
    boolean: false,
    bytes: Buffer.alloc(0),
    array: [],
    map: new Map(),
  };
  if (schema.fields === undefined) return zeros[schema.type] ?? 0;
  return Object.fromEntries(schema.fields.map((field) => [field.name, zeroOf(field.schema)]));
}

/** Whether a placeholder can be told from a value. */
export function holdsText({ type, name, items }: Schema): boolean {
  if (items !== undefined) return holdsText(items);
  return type === 'string' || type === 'map' || (type === 'bytes' && name === undefined);
}

export function hasPlaceholder(schema: Schema): boolean {
  const { items } = schema;
  return (
    holdsText(schema) || (items !== undefined && (zeroOf(items) === 0 || hasPlaceholder(items)))
  );
}

/** Stands for a large value that an update has not changed, and which is therefore not in the log. */
export function placeholderOf(schema: Schema, text: string, column: string): unknown {
  const { type, name, items } = schema;
  if (type === 'string') return text;
  if (type === 'bytes' && name === undefined) return Buffer.from(text);
  if (type === 'map') return new Map([[text, text]]);
  if (items === undefined) {
    throw new DataError(
      `the log lacks the unchanged value of ${column}, and its type has no placeholder: set ${FULL_IDENTITY}, have the column on column.exclude.list only until the task has caught up, and then run odradek connect snapshot`,
    );
  }
  return zeroOf(items) === 0 ? [...Buffer.from(text)] : [placeholderOf(items, text, column)];
}
