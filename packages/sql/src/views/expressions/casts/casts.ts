/** Chooses the cast between two types, and casts lists, maps and structs part by part. */
import { type Column, type SqlType, typeText } from '../../../model/types.ts';
import { at } from '../../plan/relation.ts';
import type { Row, Value } from '../../values/value.ts';
import { fail } from '../errors.ts';
import { jsonWriter } from '../json/from-value.ts';
import type { CastOptions, Conversion } from './conversion.ts';
import { jsonReader } from './from-json.ts';
import { textReader } from './from-text.ts';
import { numberConversion } from './numbers.ts';
import { timeConversion } from './times.ts';
import { textWriter } from './to-text.ts';

type Cast = (value: Value) => Value;

/** `undefined` if it is not supported. */
export function castOf(from: SqlType, to: SqlType, options: CastOptions): Cast | undefined {
  if (typeText(from) === typeText(to)) return (value) => value;
  const convert = conversionOf(from, to, options);
  if (convert === undefined) return undefined;
  const message = `A value of the type ${typeText(from)} cannot be cast to ${typeText(to)}. Use TRY_CAST to get null instead.`;
  return (value) => {
    const result = value === null ? null : convert(value as never);
    if (result !== undefined) return result;
    return options.onMisfit === 'null' ? null : fail(message);
  };
}

function conversionOf(from: SqlType, to: SqlType, options: CastOptions): Conversion | undefined {
  const { zone } = options;
  if (to.kind === 'varchar') return textWriter(from, zone);
  if (from.kind === 'varchar') return textReader(to, zone);
  if (to.kind === 'json') return jsonWriter(from, zone);
  if (from.kind === 'json') return jsonReader(to, options);
  if (from.kind === 'list' && to.kind === 'list') {
    const cast = castOf(from.items, to.items, options);
    return cast && ((items: Row) => items.map((item) => cast(item)));
  }
  if (from.kind === 'struct' && to.kind === 'struct')
    return structConversion(from.fields, to.fields, options);
  if (from.kind === 'map' && to.kind === 'map') {
    // Another type could make keys equal or null.
    const cast =
      typeText(from.keys) === typeText(to.keys) && castOf(from.values, to.values, options);
    if (!cast) return undefined;
    return (entries: readonly Row[]) => entries.map((entry) => [at(entry, 0), cast(at(entry, 1))]);
  }
  return numberConversion(from, to) ?? timeConversion(from, to, zone);
}

/** Fields are matched by name, and a missing one is null. */
function structConversion(from: readonly Column[], to: readonly Column[], options: CastOptions) {
  const readers = to.map(({ name, type }) => {
    const index = from.findIndex((field) => field.name.toLowerCase() === name.toLowerCase());
    if (index < 0) return () => null;
    const cast = castOf(at(from, index).type, type, options);
    return cast && ((values: Row) => cast(at(values, index)));
  });
  if (!readers.every((read) => read !== undefined)) return undefined;
  return (values: Row) => readers.map((read) => read(values));
}
