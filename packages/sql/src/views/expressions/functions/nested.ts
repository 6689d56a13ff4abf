/** Lists, structs and maps. Positions count from 1, and negative ones from the end. */
import type { SqlType } from '../../../model/types.ts';
import { at } from '../../plan/relation.ts';
import type { Int, Row, Value } from '../../values/value.ts';
import {
  constantAt,
  type Evaluate,
  type Functions,
  lenient,
  named,
  type Overload,
  plain,
  type Site,
  strict,
  typeAt,
} from '../definition.ts';
import { fail, unsupported } from '../errors.ts';
import { add, divide, subtract } from '../integers.ts';
import { comparatorOf } from '../order.ts';
import { lengthOf, sliceOf, textOf } from '../text/utf8.ts';

type Entries = readonly Row[];

const RANGE_ITEMS_MAX = 1_000_000;

export const nestedFunctions: Functions = {
  ...named(
    'list_value list_pack struct_pack',
    lenient('any*', () => (values: Row) => values),
  ),
  ...named(
    'struct_extract array_extract list_extract list_element',
    strict('struct varchar', (site) => {
      const index = fieldIndexOf(site);
      return index < 0 ? undefined : (fields: Row) => fields[index] ?? null;
    }),
    splitPart,
    plain('list bigint', (items: Row, position: Int) =>
      position === 0 ? null : (items.at(Number(position) - Number(position > 0)) ?? null),
    ),
    plain('varchar bigint', (text: string, position: Int) =>
      position === 0 ? '' : sliceOf(text, ...boundsOf(lengthOf(text), position, position)),
    ),
  ),
  ...named(
    'array_slice list_slice',
    sliced('list', (items: Row, from, to) => items.slice(...boundsOf(items.length, from, to))),
    // This is how DuckDB defines `list_reverse`.
    strict('list list list bigint', (site) =>
      constantAt(site, 3) === -1 ? (items: Row) => items.toReversed() : undefined,
    ),
    sliced('varchar', (text: string, from, to) =>
      sliceOf(text, ...boundsOf(lengthOf(text), from, to)),
    ),
  ),
  ...named(
    'len length array_length char_length character_length cardinality',
    plain('list|map', (items: Row) => items.length),
  ),
  ...named(
    'list_contains array_contains list_has array_has contains',
    searching((index) => index >= 0),
  ),
  ...named(
    'list_position array_position list_indexof array_indexof',
    lenient('list any', (site) => {
      const compare = comparatorOf(typeAt(site, 1));
      return ([items, wanted]: readonly [Row | null, Value]) =>
        (items?.findIndex((item) => compare(item, wanted) === 0) ?? -1) + 1 || null;
    }),
  ),
  ...named('list_has_any array_has_any &&', overlapping('some')),
  ...named('list_has_all array_has_all @>', overlapping('every')),
  struct_insert: lenient('struct any*', (site) => {
    const count =
      site.type.kind === 'struct' ? site.type.fields.length - site.arguments.length + 1 : 0;
    const missing = Array.from({ length: count }, () => null);
    return ([fields, ...added]: readonly [Row | null, ...Row]) => [
      ...(fields ?? missing),
      ...added,
    ];
  }),
  '||': plain('list list', (a: Row, b: Row) => a.concat(b)),
  ...named(
    'list_concat list_cat array_concat array_cat',
    lenient('list*', () => (lists: readonly (Row | null)[]) => lists.flatMap((list) => list ?? [])),
  ),
  flatten: plain('list', (lists: readonly (Row | null)[]) => lists.flatMap((list) => list ?? [])),
  ...named(
    'list_sort array_sort',
    strict('list', (site) => {
      const compare = site.type.kind === 'list' ? comparatorOf(site.type.items) : undefined;
      return (items: Row) => items.toSorted(compare);
    }),
  ),
  range: series({ includesEnd: false }),
  generate_series: series({ includesEnd: true }),
  map: [
    strict('list list', (site) => {
      const check = keyCheck(site.type);
      return (keys: Row, values: Row) => {
        if (keys.length !== values.length) fail('A map needs as many values as keys.');
        return check(keys.map((key, index) => [key, at(values, index)]));
      };
    }),
  ],
  map_from_entries: strict('list', (site) => keyCheck(site.type)),
  map_entries: plain('map', (entries: Entries) => entries),
  map_keys: plain('map', (entries: Entries) => entries.map((entry) => at(entry, 0))),
  map_values: plain('map', (entries: Entries) => entries.map((entry) => at(entry, 1))),
  map_extract_value: lookingUp((entry) => entry?.[1] ?? null),
  ...named(
    'map_extract element_at',
    lookingUp((entry) => entry?.slice(1) ?? [], { forNull: [] }),
  ),
  map_contains: lookingUp((entry) => entry !== undefined),
};

function fieldIndexOf(site: Site): number {
  const [type, name] = [typeAt(site, 0), textOf(String(constantAt(site, 1)))];
  const fold = (text: string) => text.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase());
  return type.kind === 'struct'
    ? type.fields.findIndex((each) => fold(each.name) === fold(name))
    : -1;
}

function boundsOf(length: number, from: Int, to: Int): [number, number] {
  const start = from < 0 ? length + Number(from) : Number(from) - 1;
  const end = to < 0 ? length + Number(to) + 1 : Number(to);
  return [Math.max(0, start), Math.max(0, end)];
}

/** DuckDB passes an empty list for a bound that is left out. */
function sliced<Whole>(kind: string, slice: (whole: Whole, from: Int, to: Int) => Value): Overload {
  return plain(`${kind} bigint|list bigint|list`, (whole: Whole, from: Int | Row, to: Int | Row) =>
    slice(whole, typeof from === 'object' ? 1 : from, typeof to === 'object' ? -1 : to),
  );
}

function searching(finish: (index: number) => Value): Overload {
  return strict('list any', (site) => {
    const compare = comparatorOf(typeAt(site, 1));
    return (items: Row, wanted: Value) =>
      finish(items.findIndex((item) => compare(item, wanted) === 0));
  });
}

function overlapping(quantifier: 'some' | 'every'): Overload {
  return strict('list list', (site) => {
    const list = typeAt(site, 0);
    const compare = comparatorOf(list.kind === 'list' ? list.items : list);
    return (items: Row, wanted: Row) => {
      const isFound = (value: Value) => items.some((item) => compare(item, value) === 0);
      return wanted.filter((value) => value !== null)[quantifier](isFound);
    };
  });
}

function lookingUp(
  finish: (entry: Row | undefined) => Value,
  { forNull }: { forNull: Value } = { forNull: null },
): Overload {
  return lenient('map any', (site) => {
    const compare = comparatorOf(typeAt(site, 1));
    return ([entries, key]: readonly [Entries | null, Value]) => {
      if (entries === null) return null;
      return key === null
        ? forNull
        : finish(entries.find((entry) => compare(at(entry, 0), key) === 0));
    };
  });
}

function keyCheck(type: SqlType): (entries: readonly (Row | null)[]) => Value {
  const compare = comparatorOf(type.kind === 'map' ? type.keys : type);
  return (entries) => {
    const keys = entries.map((entry) => entry?.[0] ?? null).sort(compare);
    if (keys.at(-1) === null) fail('The key of a map cannot be null.');
    if (keys.some((key, index) => index > 0 && compare(key, at(keys, index - 1)) === 0))
      fail('The keys of a map must be unique.');
    return entries;
  };
}

function series({ includesEnd }: { includesEnd: boolean }): Overload {
  return plain('bigint bigint? bigint?', (first: Int, second?: Int, step: Int = 1) => {
    const [start, end] = second === undefined ? [0, first] : [first, second];
    if (step === 0 || (step > 0 ? start > end : start < end)) return [];
    if (divide(subtract(end, start), step) > RANGE_ITEMS_MAX)
      unsupported('a range of more than a million items');
    const items: Int[] = [];
    let item = start;
    for (; step > 0 ? item < end : item > end; item = add(item, step)) items.push(item);
    if (includesEnd && item === end) items.push(item);
    return items;
  });
}

/** DuckDB defines `split_part` as an item of `string_split`. This finds that item without making the others. */
function splitPart(site: Site): Evaluate | undefined {
  const [list, position] = site.arguments;
  if (list?.op !== 'call' || list.name !== 'string_split' || position?.op !== 'constant') return;
  const [input, separator] = list.arguments;
  if (input === undefined || separator?.op !== 'constant') return;
  const [mark, number] = [separator.value, position.value];
  if (typeof mark !== 'string' || mark === '' || typeof number !== 'number' || number < 1) return;
  const textOf = site.compile(input);
  return (row) => {
    const text = textOf(row) as string | null;
    if (text === null) return null;
    let start = 0;
    for (let count = 1; count < number; count++) {
      const found = text.indexOf(mark, start);
      if (found < 0) return null;
      start = found + mark.length;
    }
    const end = text.indexOf(mark, start);
    return text.slice(start, end < 0 ? undefined : end);
  };
}
