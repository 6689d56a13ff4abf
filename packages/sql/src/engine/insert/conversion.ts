/**
 * Takes the values of a statement to the types of their columns. DuckDB's casts round and cut, so values
 * leave it as text, and the exact conversions of records take them from there.
 */
import { foldCase } from '@odradek/records';
import { nearestName } from '@odradek/world/text';
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import { quotedName, quotedText, type SqlType, typeText } from '../../model/types.ts';
import { withScalars } from '../result-types.ts';

/** What follows a time, or the date as JDBC writes it. */
const OFFSET = String.raw`(:\d\d(?:\.\d+)?| )\s*(?:Z|[+-]\d\d(?::?\d\d)*)$`;
const BEYOND_MICROS = String.raw`\.\d{6}0*[1-9]`;

/** The type to which any value for such a column can be cast without loss. */
export function carrierOf(type: SqlType): SqlType {
  return withScalars(type, (each) =>
    each.kind === 'blob' || each.kind === 'json' ? each : { kind: 'varchar' },
  );
}

/** The type of a column with only the fields that its value has. A cast would drop the others in silence. */
export function givenPartOf(type: SqlType, given: SqlType, path: string): SqlType {
  if (isUntyped(type)) return given;
  if (type.kind === 'list' && given.kind === 'list')
    return { ...type, items: givenPartOf(type.items, given.items, path) };
  if (type.kind === 'map' && given.kind === 'map')
    return { ...type, values: givenPartOf(type.values, given.values, path) };
  if (type.kind !== 'struct' || given.kind !== 'struct') return type;
  const names = type.fields.map(({ name }) => name);
  const unknown = given.fields.find(({ name }) => !names.map(foldCase).includes(foldCase(name)));
  if (unknown !== undefined) throw unknownColumn(path, unknown.name, names);
  const fields = type.fields.flatMap((field) => {
    const value = given.fields.find(({ name }) => foldCase(name) === foldCase(field.name));
    return value
      ? { ...field, type: givenPartOf(field.type, value.type, `${path}.${field.name}`) }
      : [];
  });
  return { kind: 'struct', fields };
}

/** A field that has only been null takes the type of its first value. */
export function isUntyped(type: SqlType): boolean {
  return 'isUntyped' in type && type.isUntyped === true;
}

export function unknownColumn(owner: string, name: string, known: readonly string[]): SqlError {
  const similar = nearestName(name, known, 3);
  const advice = similar
    ? `Did you mean ${quotedName(similar)}?`
    : 'DESCRIBE lists the columns, and CREATE TABLE declares others.';
  return new SqlError(sqlStates.unknownColumn, `${owner} has no field ${name}. ${advice}`);
}

/** An expression with the shape of `type`, in which each scalar is the text that `datumParser` reads. */
export function textsOf(value: string, type: SqlType): string {
  return textsWithin(`CAST(${value} AS ${typeText(carrierOf(type))})`, type);
}

function textsWithin(value: string, type: SqlType): string {
  switch (type.kind) {
    case 'list':
      return `list_transform(${value}, lambda item: ${textsWithin('item', type.items)})`;
    case 'map': {
      const entry = `{'key': ${textsWithin('entry.key', type.keys)}, 'value': ${textsWithin('entry.value', type.values)}}`;
      return `map_from_entries(list_transform(map_entries(${value}), lambda entry: ${entry}))`;
    }
    case 'struct': {
      const fields = type.fields.map(
        ({ name, type: own }) =>
          `${quotedName(name)} := ${textsWithin(`(${value})[${quotedText(name)}]`, own)}`,
      );
      return `CASE WHEN ${value} IS NOT NULL THEN struct_pack(${fields.join(', ')}) END`;
    }
    default:
      return scalarText(value, type);
  }
}

/** Only what depends on the session, or has spellings of SQL's own, is read by DuckDB. */
function scalarText(text: string, type: SqlType): string {
  const read = `CAST(${text} AS ${typeText(type)})`;
  switch (type.kind) {
    case 'blob':
      return `to_base64(${text})`;
    case 'json':
    case 'boolean':
    case 'timestamptz_ns':
      return `${read}::VARCHAR`;
    case 'timestamptz':
      return `CASE WHEN regexp_matches(${text}, '${BEYOND_MICROS}') THEN ${text} ELSE ${read}::VARCHAR END`;
    case 'date':
    case 'time':
    case 'timestamp':
    case 'timestamp_ns':
      // As in PostgreSQL, a column without a time zone takes the local time and ignores its offset.
      return `trim(regexp_replace(${text}, '${OFFSET}', '\\1'))`;
    case 'float':
    case 'double':
      return `CASE lower(${text}) WHEN 'inf' THEN 'Infinity' WHEN '-inf' THEN '-Infinity' WHEN 'nan' THEN 'NaN' ELSE ${text} END`;
    case 'interval': {
      const micros = `(hour(${read}) * 60 + minute(${read})) * 60000000 + microsecond(${read})`;
      const iso = `'P' || (year(${read}) * 12 + month(${read})) || 'M' || day(${read}) || 'DT' || (${micros})::DECIMAL(20, 0) * 0.000001 || 'S'`;
      return `CASE WHEN ${text} LIKE 'P%' THEN ${text} ELSE ${iso} END`;
    }
    default:
      return text;
  }
}
