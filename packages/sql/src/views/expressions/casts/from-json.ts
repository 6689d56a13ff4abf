/** Casts from `JSON` to numbers, text, and lists of them. */
import type { SqlType } from '../../../model/types.ts';
import { intOf, type Value } from '../../values/value.ts';
import { isOf } from '../definition.ts';
import { unsupported } from '../errors.ts';
import {
  isArray,
  isNumber,
  type Json,
  type JsonNumber,
  jsonText,
  kindOfNumber,
  parseJson,
} from '../json/document.ts';
import type { CastOptions, Conversion } from './conversion.ts';
import { textReader } from './from-text.ts';
import { numberConversion } from './numbers.ts';

type Reader = (json: Json) => Value | undefined;

export function jsonReader(to: SqlType, options: CastOptions): Conversion | undefined {
  const read = readerOf(to, options);
  if (read === undefined) return undefined;
  return (text: string) => {
    const json = parseJson(text);
    return json === undefined || json === null ? json : read(json);
  };
}

/** It gets no null. */
function readerOf(to: SqlType, options: CastOptions): Reader | undefined {
  if (to.kind === 'json') return jsonText;
  if (to.kind === 'varchar') return (json) => (typeof json === 'string' ? json : jsonText(json));
  if (to.kind === 'list') return listReader(to.items, options);
  if (!isOf(to, 'boolean|int|decimal|real')) return undefined;
  const conversionFrom = (kind: 'boolean' | 'bigint' | 'double') =>
    numberConversion({ kind }, to) as (value: Value) => Value | undefined;
  const ofText = textReader(to, options.zone) as (text: string) => Value | undefined;
  const [ofBoolean, ofInteger, ofDouble] = [
    conversionFrom('boolean'),
    conversionFrom('bigint'),
    conversionFrom('double'),
  ];
  const ofNumber = (json: JsonNumber) => {
    const kind = kindOfNumber(json);
    if (kind === 'raw' || to.kind === 'decimal') return ofText(jsonText(json));
    return kind === 'real' ? ofDouble(Number(json.digits)) : ofInteger(intOf(BigInt(json.digits)));
  };
  return (json) => {
    if (typeof json === 'boolean') return ofBoolean(json);
    if (typeof json !== 'string') return isNumber(json) ? ofNumber(json) : undefined;
    const value = ofText(json);
    // DuckDB reads strings by stricter rules here, for some types.
    const isUsual = isOf(to, 'int') ? /^-?(0|[1-9]\d*)$/ : /^(-?(0|[1-9]\d*)(\.\d+)?|true|false)$/;
    if (value === undefined || isUsual.test(json)) return value;
    return unsupported('this cast of a JSON string. Take its text with ->> first');
  };
}

function listReader(items: SqlType, options: CastOptions): Reader | undefined {
  const read = readerOf(items, options);
  if (read === undefined) return undefined;
  return (json) => {
    if (!isArray(json)) return undefined;
    const values = json.map((item) => (item === null ? null : read(item)));
    if (options.onMisfit === 'fail' && values.includes(undefined)) return undefined;
    return values.map((value) => value ?? null);
  };
}
