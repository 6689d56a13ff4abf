/** The text in which PostgreSQL writes and reads arrays, `hstore` and intervals. */
import { DataError } from '@odradek/connect';
import type { Cell } from '../sql/columns.ts';

export function parseArray(text: string): readonly Cell[] {
  // Bounds, as in `[0:1]={1,2}`, are dropped.
  const inner = text.slice(text.indexOf('{') + 1, -1);
  if (inner.startsWith('{'))
    throw new DataError(
      'an array of several dimensions has no schema; leave the column out with column.exclude.list',
    );
  return (inner.match(/"[^"\\]*(?:\\.[^"\\]*)*"|[^,]+/gs) ?? []).map(unquote);
}

export function arrayLiteral(items: readonly unknown[]): string {
  return `{${(items.every(isBare) ? items : items.map(itemLiteral)).join()}}`;
}

export function textOf(value: unknown): string {
  return Buffer.isBuffer(value)
    ? `\\x${value.toString('hex')}`
    : Array.isArray(value)
      ? arrayLiteral(value)
      : String(value);
}

export function parseHstore(text: string): Map<string, Cell> {
  const pairs = text.matchAll(/("[^"\\]*(?:\\.[^"\\]*)*")=>(NULL|"[^"\\]*(?:\\.[^"\\]*)*")/gs);
  return new Map(pairs.map(([, key = '', value = '']) => [unquote(key) ?? '', unquote(value)]));
}

/** Years, months, days, hours, minutes and seconds. */
export function parseInterval(text: string): readonly number[] {
  const match =
    /^P(?:(-?\d+)Y)?(?:(-?\d+)M)?(?:(-?\d+)D)?(?:T(?:(-?\d+)H)?(?:(-?\d+)M)?(?:(.+)S)?)?$/.exec(
      text,
    );
  if (match === null) throw new DataError(`"${text}" is not a finite interval`);
  return match.slice(1).map((part: string | undefined) => Number(part ?? 0));
}

function itemLiteral(item: unknown): string {
  if (item === null) return 'NULL';
  if (isBare(item)) return String(item);
  const text = typeof item === 'string' ? item : textOf(item);
  return `"${/["\\]/.test(text) ? text.replaceAll(/["\\]/g, '\\$&') : text}"`;
}

function isBare(item: unknown): boolean {
  return typeof item === 'number' || typeof item === 'boolean';
}

function unquote(item: string): Cell {
  if (item.startsWith('"')) return item.slice(1, -1).replaceAll(/\\(.)/gs, '$1');
  return item === 'NULL' ? null : item;
}
