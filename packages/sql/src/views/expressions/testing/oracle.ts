/** A real DuckDB whose table `edges` has a list of values for each sort, to compare results with. */
import { Buffer } from 'node:buffer';
import { DuckDBInstance, type DuckDBValue } from '@duckdb/node-api';
import { type BoundExpression, parsePlanJson } from '../../../engine/planner/bound-expression.ts';
import { quotedText, type SqlType } from '../../../model/types.ts';
import { at } from '../../plan/relation.ts';
import { intOf, type Value } from '../../values/value.ts';
import { bytesOf } from '../text/utf8.ts';
import { edgeValues } from './edge-values.ts';

interface BoundOperator {
  readonly expressions: readonly BoundExpression[];
  readonly children: readonly BoundOperator[];
}

/** Another one tries other combinations of values and other nested expressions. */
export const seed = Number(process.env['SEED'] ?? 1);

const connection = await (await DuckDBInstance.create(':memory:', { threads: '1' })).connect();
await connection.run(`SET TimeZone = 'UTC';
  SET disabled_optimizers = 'statistics_propagation,late_materialization,row_group_pruner'`);
const lists = Object.entries(edgeValues).map(
  ([sort, [type, texts]]) =>
    `[${texts.map(quotedText).join()}, NULL]::VARCHAR[]::${type}[] AS "${sort}"`,
);
await connection.run(`CREATE TABLE edges AS SELECT ${lists.join()}`);

export async function rowsOf(query: string): Promise<DuckDBValue[][]> {
  return (await connection.runAndReadAll(query)).getRows();
}

/** The operator at the top of the plan. */
export async function planOf(query: string, { optimize } = { optimize: false }) {
  const rows = await rowsOf(
    `SELECT json_serialize_plan(${quotedText(query)}, optimize := ${optimize})`,
  );
  const plan = parsePlanJson(String(rows[0]?.[0])) as {
    plans?: BoundOperator[];
    error_message: string;
  };
  if (plan.plans === undefined) throw new SyntaxError(plan.error_message);
  return at(plan.plans, 0);
}

/** Uses none of the conversions that are being tested. */
export function valueOf(value: DuckDBValue, type: SqlType): Value {
  if (typeof value === 'bigint') return intOf(value);
  if (typeof value === 'string') return bytesOf(value);
  if (value === null || typeof value !== 'object') return value;
  const part = (name: string) => (value as unknown as Record<string, unknown>)[name];
  const integer = (name: string) => intOf(BigInt(part(name) as bigint | number));
  switch (type.kind) {
    case 'list':
      return (part('items') as DuckDBValue[]).map((item) => valueOf(item, type.items));
    case 'map':
      return (part('entries') as Record<'key' | 'value', DuckDBValue>[]).map((entry) => [
        valueOf(entry.key, type.keys),
        valueOf(entry.value, type.values),
      ]);
    case 'struct': {
      const entries = part('entries') as Record<string, DuckDBValue>;
      return type.fields.map((field) => valueOf(entries[field.name] ?? null, field.type));
    }
    case 'blob':
      return Buffer.from(part('bytes') as Uint8Array).toString('latin1');
    case 'uuid':
      return String(value);
    case 'interval':
      return ['months', 'days', 'micros'].map(integer);
    case 'decimal':
      return integer('value');
    case 'date':
      return integer('days');
    default:
      return integer(type.kind.endsWith('_ns') ? 'nanos' : 'micros');
  }
}

export function isClose(a: unknown, b: unknown, tolerance: number): boolean {
  if (typeof a !== 'number' || typeof b !== 'number') return false;
  return Math.abs(a - b) <= tolerance * Math.min(Math.abs(a), Math.abs(b)) && tolerance > 0;
}
