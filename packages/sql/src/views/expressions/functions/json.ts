/** Reads parts of JSON, and makes JSON. */
import { at } from '../../plan/relation.ts';
import type { Int, Row, Value } from '../../values/value.ts';
import {
  type Functions,
  lenient,
  named,
  type Overload,
  plain,
  prepared,
  type Site,
  strict,
  typeAt,
} from '../definition.ts';
import { fail } from '../errors.ts';
import {
  isArray,
  isNumber,
  isObject,
  type Json,
  jsonText,
  kindOfNumber,
  parseJson,
} from '../json/document.ts';
import { documentOf, jsonWriter } from '../json/from-value.ts';
import { partAt, pathOf } from '../json/paths.ts';

export const jsonFunctions: Functions = {
  ...named('json_extract json_extract_path', ...reading(jsonText)),
  ...named(
    '->> json_extract_string json_extract_path_text',
    ...reading((json) => (json === null || typeof json === 'string' ? json : jsonText(json))),
  ),
  json_exists: reading(() => true, { missing: false }),
  json_type: reading(typeOfJson),
  json_array_length: reading((json) => (isArray(json) ? json.length : 0)),
  json_keys: reading((json) => (isObject(json) ? json.keys : [])),
  json_valid: plain('text', (text: string) => parseJson(text) !== undefined),
  ...named(
    'to_json json_quote',
    strict('any', (site) => jsonWriter(typeAt(site, 0), site.zone)),
  ),
  json_array: lenient('any*', (site) => {
    const write = argumentWriter(site);
    return (values: Row) => `[${values.map(write).join(',')}]`;
  }),
  json_object: lenient('any*', (site) => {
    const write = argumentWriter(site);
    return (values: Row) => {
      const members: string[] = [];
      for (let index = 0; index < values.length; index += 2) {
        const key = values[index] ?? fail('The key of a JSON object cannot be null.');
        members.push(`${write(key, index)}:${write(at(values, index + 1), index + 1)}`);
      }
      return `{${members.join(',')}}`;
    };
  }),
};

function reading(
  finish: (json: Json) => Value,
  { missing }: { missing: Value } = { missing: null },
): Overload[] {
  const finished = (json: Json | undefined) => (json === undefined ? missing : finish(json));
  return [
    plain('text', (text: string) => finish(documentOf(text))),
    plain('text int', (text: string, index: Int) =>
      finished(partAt(documentOf(text), [{ index: Number(index) }])),
    ),
    strict('text varchar', (site) => {
      const path = prepared(site, 1, pathOf);
      return (text: string, bytes: string) => finished(partAt(documentOf(text), path(bytes)));
    }),
  ];
}

function argumentWriter({ arguments: inputs, zone }: Site) {
  const writers = inputs.map(({ type }) => jsonWriter(type, zone));
  return (value: Value, index: number) => at(writers, index)(value);
}

function typeOfJson(json: Json): string {
  if (isNumber(json))
    return { signed: 'BIGINT', unsigned: 'UBIGINT', real: 'DOUBLE', raw: 'DOUBLE' }[
      kindOfNumber(json)
    ];
  if (json === null) return 'NULL';
  if (typeof json === 'object') return isArray(json) ? 'ARRAY' : 'OBJECT';
  return typeof json === 'string' ? 'VARCHAR' : 'BOOLEAN';
}
