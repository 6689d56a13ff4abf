/** Compares what arrived with what was sent. A value may be as Connect has it, or as JSON has it. */
import { inspect } from 'node:util';
import { Decimal } from '../../data/decimal.ts';
import { toJsonText } from '../../data/json.ts';
import { DAY_MS } from '../../data/schema.ts';
import { asBuffer, isNull, type Struct } from '../../data/values.ts';
import type { Row, ValueType } from './rows.ts';

const LINES_MAX = 20;

export function idOf(fields: Struct): number {
  return Number(fields['id']);
}

export function missingIds(rows: readonly Row[], arrived: readonly Struct[]): number[] {
  const ids = new Set(arrived.map(idOf));
  return rows.map(({ id }) => id).filter((id) => !ids.has(id));
}

/** A line for each row that has changed, or that is ordinary and has not arrived. */
export function differences(rows: readonly Row[], arrived: readonly Struct[]): string[] {
  const byId = Map.groupBy(arrived, idOf);
  return rows.flatMap(({ id, type, field, value, isOrdinary }) => {
    const copies = byId.get(id)?.map((fields) => fields[field]) ?? [];
    if (copies.length === 0 && isOrdinary) return `the ${type} ${shown(value)} was refused`;
    return copies
      .filter((copy) => normalized(type, copy) !== normalized(type, value))
      .map((copy) => `the ${type} ${shown(value)} became ${shown(copy)}`);
  });
}

export function demandNoDifferences(lines: readonly string[], seed: number): void {
  if (lines.length === 0) return;
  const first = lines.slice(0, LINES_MAX).join('\n');
  throw new Error(`${lines.length} values did not arrive as they were (seed ${seed}):\n${first}`);
}

function normalized(type: ValueType, value: unknown): string | null {
  if (isNull(value)) return null;
  switch (type) {
    case 'float32':
      return inspect(Math.fround(Number(typeof value === 'number' ? value : String(value))));
    case 'float64':
      return inspect(Number(typeof value === 'number' ? value : String(value)));
    case 'decimal':
      return /^-?[\d.]+(e[+-]?\d+)?$/i.test(String(value))
        ? String(Decimal.parse(String(value)).withScale(400))
        : inspect(value);
    case 'bytes':
      return value instanceof Uint8Array ? asBuffer(value).toString('base64') : String(value);
    case 'date':
      return String(value instanceof Date ? value.getTime() / DAY_MS : value);
    case 'time':
    case 'timestamp':
      return String(value instanceof Date ? value.getTime() : value);
    case 'string':
    case 'array':
    case 'map':
    case 'struct':
      return toJsonText(value);
    default:
      return String(value);
  }
}

function shown(value: unknown): string {
  if (value instanceof Decimal) return String(value);
  return inspect(value, { maxStringLength: 40, breakLength: Infinity });
}
