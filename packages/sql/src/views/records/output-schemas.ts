/**
 * The Avro schemas of a view's topic. Every field is optional, and a nested record is named after
 * its path, so that a version with more or fewer columns is compatible.
 */
import { foldCase, JSON_TEXT } from '@odradek/records';
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import {
  type Column,
  DECIMAL_DIGITS_MAX,
  quotedName,
  type ScalarKind,
  type SqlType,
  typeText,
} from '../../model/types.ts';
import type { Output } from '../plan/plan.ts';

type Schema = string | readonly Schema[] | { readonly [attribute: string]: unknown };

const COPY_COLUMN = '_copy';

/** Throws a `SqlError` for a column that Avro cannot have. */
export function outputSchemas(
  topic: string,
  output: Output,
): { key: string | undefined; value: string } {
  const namespace = `odradek.sql.${topic.replace(/\W/g, '_').replace(/^(?=\d|$)/, '_')}`;
  const textOf = (columns: readonly Column[], part: string): string =>
    JSON.stringify(recordOf(columns, `${namespace}.${part}`, undefined));
  const value = textOf(output.columns, 'value');
  const key = keyColumns(output);
  return { key: key && textOf(key, 'key'), value };
}

/** `undefined` if the records have no keys. A table without key columns has one row, whose key is an empty record. */
export function keyColumns({ kind, columns, key, numbersCopies }: Output): Column[] | undefined {
  if (kind === 'stream' && key.length === 0) return undefined;
  const chosen = key.flatMap((index) => columns[index] ?? []);
  return numbersCopies ? [...chosen, { name: COPY_COLUMN, type: { kind: 'bigint' } }] : chosen;
}

/** `column` is the one that has the fields, unless they are columns themselves. */
function recordOf(fields: readonly Column[], path: string, column: string | undefined) {
  checkNames(fields, column);
  return {
    type: 'record',
    name: 'Row',
    namespace: path,
    fields: fields.map(({ name, type }) => ({
      name,
      type: ['null', schemaOf(type, `${path}.${name}`, column ?? name)],
      default: null,
    })),
  };
}

function checkNames(fields: readonly Column[], column: string | undefined): void {
  const what =
    column === undefined ? 'The column' : `In the column ${quotedName(column)}, the field`;
  const advice =
    column === undefined ? 'Give it another name with AS.' : 'Name the fields, as in {a: 1, b: 2}.';
  const seen = new Set<string>();
  for (const { name } of fields) {
    if (!/^[A-Za-z_]\w*$/.test(name))
      throw new SqlError(
        sqlStates.invalidStatement,
        `${what} ${quotedName(name)} cannot be written to a topic, since a name in Avro has only ASCII letters, digits and underscores, and no digit first. ${advice}`,
      );
    if (seen.has(foldCase(name))) {
      const why =
        name === COPY_COLUMN ? 'has the name with which keys number equal rows' : 'appears twice';
      throw new SqlError(
        sqlStates.invalidStatement,
        `${what} ${quotedName(name)} ${why}. ${advice}`,
      );
    }
    seen.add(foldCase(name));
  }
}

function schemaOf(type: SqlType, path: string, column: string): Schema {
  switch (type.kind) {
    case 'decimal':
      return decimal(type.precision, type.scale);
    case 'list':
      return { type: 'array', items: ['null', schemaOf(type.items, path, column)] };
    case 'struct':
      return recordOf(type.fields, path, column);
    case 'map': {
      const { keys, values } = type;
      if (keys.kind === 'varchar')
        return { type: 'map', values: ['null', schemaOf(values, path, column)] };
      if (keys.kind === 'list' || keys.kind === 'map' || keys.kind === 'struct')
        throw new SqlError(
          sqlStates.notSupported,
          `The column ${quotedName(column)} cannot be written to a topic, since it has a MAP with keys of the type ${typeText(keys)}. map_entries() makes a list of it.`,
        );
      const entry = recordOf(
        [
          { name: 'key', type: keys },
          { name: 'value', type: values },
        ],
        path,
        column,
      );
      // By this attribute, Connect's converter makes a map of the array.
      return { type: 'array', items: { ...entry, 'connect.internal.type': 'MapEntry' } };
    }
    default:
      return scalarSchemas[type.kind];
  }
}

function decimal(precision: number, scale: number): Schema {
  return { type: 'bytes', logicalType: 'decimal', precision, scale };
}

/** Connect has no such type of its own. Without the name that change events use, a sink would see a plain number or text. */
function logical(type: string, logicalType: string, name: string): Schema {
  return { type, logicalType, 'connect.name': `io.debezium.${name}` };
}

const scalarSchemas: Readonly<Record<ScalarKind, Schema>> = {
  boolean: 'boolean',
  tinyint: { type: 'int', 'connect.type': 'int8' },
  smallint: { type: 'int', 'connect.type': 'int16' },
  integer: 'int',
  bigint: 'long',
  ubigint: decimal(20, 0),
  // The type of every sum of integers. Its largest values have 39 digits, which few sinks would take.
  hugeint: decimal(DECIMAL_DIGITS_MAX, 0),
  float: 'float',
  double: 'double',
  varchar: 'string',
  json: { type: 'string', 'connect.name': JSON_TEXT },
  blob: 'bytes',
  uuid: logical('string', 'uuid', 'data.Uuid'),
  date: { type: 'int', logicalType: 'date' },
  time: logical('long', 'time-micros', 'time.MicroTime'),
  timestamp: logical('long', 'local-timestamp-micros', 'time.MicroTimestamp'),
  timestamp_ns: logical('long', 'local-timestamp-nanos', 'time.NanoTimestamp'),
  timestamptz: logical('long', 'timestamp-micros', 'time.MicroTimestamp'),
  timestamptz_ns: logical('long', 'timestamp-nanos', 'time.NanoTimestamp'),
  // In ISO 8601. Avro's `duration` has no sign and only milliseconds.
  interval: 'string',
};
