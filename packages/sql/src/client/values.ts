/** JavaScript's values for the cells of a result, and for the parameters of a statement. */
import { Buffer } from 'node:buffer';
import { isoTime } from '../model/cell-json.ts';
import type { Parameter } from '../model/session.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import type { Cell, Column, ScalarKind, SqlType } from '../model/types.ts';

/** Times are ISO 8601 strings, since a `Date` would lose their last digits. */
export type Value = null | boolean | number | bigint | string | Buffer | Value[] | ValueMap | Row;

type ValueMap = Map<Value, Value>;

export interface Row {
  [column: string]: Value;
}

/** A string is read as whatever its place in the statement needs. */
export type Argument = null | boolean | number | bigint | string | Date | Uint8Array | Parameter;

export function rowReader(columns: readonly Column[]): (cells: readonly Cell[]) => Row {
  const names = uniqueNames(columns);
  // Unlike an assignment, this also makes a property of the name `__proto__`.
  return (cells) =>
    Object.fromEntries(
      columns.map(({ type }, index) => [names[index], valueOf(cells[index] ?? null, type)]),
    );
}

/** A join can have several columns of one name: `id`, `id_1`, `id_2`. */
export function uniqueNames(columns: readonly Column[]): string[] {
  const taken = new Set(columns.map(({ name }) => name));
  const seen = new Set<string>();
  return columns.map(({ name }) => {
    let unique = name;
    if (seen.has(name)) for (let count = 1; taken.has(unique); count++) unique = `${name}_${count}`;
    seen.add(name);
    taken.add(unique);
    return unique;
  });
}

export function parameterOf(argument: Argument): Parameter {
  const typed = (kind: ScalarKind, text = String(argument)) => ({ text, type: { kind } });
  if (argument === null || typeof argument === 'string') return { text: argument };
  if (typeof argument === 'boolean') return typed('boolean');
  if (typeof argument === 'bigint')
    return typed(BigInt.asIntN(64, argument) === argument ? 'bigint' : 'hugeint');
  if (typeof argument === 'number') {
    if (!Number.isSafeInteger(argument)) return typed('double');
    return typed((argument | 0) === argument ? 'integer' : 'bigint');
  }
  if (argument instanceof Date && !Number.isNaN(argument.getTime()))
    return typed('timestamptz', argument.toISOString());
  if (argument instanceof Uint8Array)
    return typed('blob', Buffer.from(argument).toString('hex').replace(/../g, '\\x$&'));
  if (typeof argument === 'object' && 'text' in argument) return argument;
  throw new SqlError(
    sqlStates.invalidParameter,
    'A parameter must be null, a boolean, a number, a bigint, a string, a valid Date, bytes, or { text, type }.',
  );
}

function valueOf(cell: Cell, type: SqlType): Value {
  if (cell === null) return null;
  if (typeof cell === 'object') return nestedValueOf(cell, type);
  switch (type.kind) {
    case 'bigint':
    case 'ubigint':
    case 'hugeint':
      return BigInt(cell);
    case 'float':
    case 'double':
      return Number(cell);
    case 'blob':
      return Buffer.from(String(cell), 'base64');
    case 'date':
    case 'timestamp':
    case 'timestamp_ns':
    case 'timestamptz':
    case 'timestamptz_ns':
      return isoTime(String(cell));
    default:
      return cell;
  }
}

function nestedValueOf(cells: readonly Cell[], type: SqlType): Value {
  if (type.kind === 'list') return cells.map((item) => valueOf(item, type.items));
  if (type.kind === 'struct') return rowReader(type.fields)(cells);
  if (type.kind === 'map')
    return new Map(
      (cells as readonly (readonly [Cell, Cell])[]).map(([key, value]) => [
        valueOf(key, type.keys),
        valueOf(value, type.values),
      ]),
    );
  const [months, days, microseconds] = cells;
  return { months: Number(months), days: Number(days), microseconds: BigInt(String(microseconds)) };
}
