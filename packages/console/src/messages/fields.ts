/** The fields of a JSON value, for columns. They are taken before the value is shortened. */
import { parseExactJson } from '@odradek/world/text/exact-json';

type Field = readonly [path: string, text: string];

export interface Fields {
  /** The leaves, by their dotted paths. */
  readonly fields: readonly Field[];
  /** Whether some are missing that were not asked for. */
  readonly hasMoreFields: boolean;
}

const COUNT_MAX = 200;
const DEPTH_MAX = 4;
const LENGTH_MAX = 200;
const { rawJSON, isRawJSON } = JSON as JSON & {
  rawJSON: (text: string) => unknown;
  isRawJSON: (value: unknown) => boolean;
};

/** `undefined` unless it is a JSON object. */
export function fieldsOf(text: string, wanted: readonly string[]): Fields | undefined {
  if (!/^\s*\{/.test(text)) return undefined;
  try {
    const all = leavesOf(
      parseExactJson(text.trim(), /\d[.eE]|\d{16}/, (source) => rawJSON(source)),
      [],
    );
    const fields = all
      .filter(
        ([path], index) =>
          (index < COUNT_MAX && path.length <= LENGTH_MAX) || wanted.includes(path),
      )
      .map(([path, leaf]): Field => [path, cellOf(leaf)]);
    return { fields, hasMoreFields: fields.length < all.length };
  } catch {
    return undefined;
  }
}

function leavesOf(value: unknown, path: readonly string[]): [path: string, leaf: unknown][] {
  const isObject =
    typeof value === 'object' && value !== null && !Array.isArray(value) && !isRawJSON(value);
  if (!isObject || path.length === DEPTH_MAX) return [[path.join('.'), value]];
  return Object.entries(value).flatMap(([key, each]) => leavesOf(each, [...path, key]));
}

function cellOf(leaf: unknown): string {
  const text = typeof leaf === 'string' ? leaf : JSON.stringify(leaf);
  // A slice alone would keep the whole text in memory.
  return text.length > LENGTH_MAX ? structuredClone(`${text.slice(0, LENGTH_MAX)}…`) : text;
}
