/** Values as JSON, for `to_json` and the cast. */
import type { SqlType } from '../../../model/types.ts';
import { at } from '../../plan/relation.ts';
import type { Int, Row, Value } from '../../values/value.ts';
import { toReal } from '../casts/numbers.ts';
import { textWriter } from '../casts/to-text.ts';
import { isOf } from '../definition.ts';
import { fail } from '../errors.ts';
import { bytesOf } from '../text/utf8.ts';
import type { Zone } from '../time/zone.ts';
import { doubleJson, type Json, jsonText, parseJson, stringJson } from './document.ts';

export function documentOf(text: string): Json {
  const json = parseJson(text);
  return json === undefined ? fail('The text is not valid JSON. Test it with json_valid.') : json;
}

export function jsonWriter(type: SqlType, zone: Zone): (value: Value) => string {
  const write = presentWriter(type, zone);
  return (value) => (value === null ? 'null' : write(value as never));
}

function presentWriter(type: SqlType, zone: Zone): (value: never) => string {
  if (isOf(type, 'boolean|int')) return String;
  if (isOf(type, 'real')) return doubleJson;
  switch (type.kind) {
    case 'json':
      return (text: string) => jsonText(documentOf(text));
    case 'decimal': {
      if (type.precision > 15) return textWriter({ ...type, precision: Infinity }, zone);
      const convert = toReal(type, { kind: 'double' });
      return (value: Int) => doubleJson(convert(value));
    }
    case 'list': {
      const write = jsonWriter(type.items, zone);
      return (items: Row) => `[${items.map((item) => write(item)).join(',')}]`;
    }
    case 'map': {
      const [key, value] = [textWriter(type.keys, zone), jsonWriter(type.values, zone)];
      const write = (entry: Row) => `${stringJson(key(at(entry, 0)))}:${value(at(entry, 1))}`;
      return (entries: readonly Row[]) => `{${entries.map(write).join(',')}}`;
    }
    case 'struct': {
      const members = type.fields.map((field, index) => {
        const [name, write] = [stringJson(bytesOf(field.name)), jsonWriter(field.type, zone)];
        return (values: Row) => `${name}:${write(at(values, index))}`;
      });
      return (values: Row) => `{${members.map((member) => member(values)).join(',')}}`;
    }
    default: {
      const write = textWriter(type, zone);
      return (value: Value) => stringJson(write(value));
    }
  }
}
