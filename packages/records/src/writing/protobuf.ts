/** A value in Protobuf's JSON mapping for a message. */
import { type DescField, type DescMessage, ScalarType } from '@bufbuild/protobuf';
import { decimalText } from '../columns/numerals.ts';
import { CONFLUENT_DECIMAL, isDynamic, isWrapper } from '../formats/protobuf/well-known.ts';
import {
  asNumber,
  type Datum,
  fieldNamed,
  jsonOf,
  nanosOf,
  objectOf,
  secondsOf,
  textOf,
  unscaledOf,
  withoutField,
} from './datum.ts';

export function protobufJson(datum: Datum, message: DescMessage): unknown {
  const [first] = message.fields;
  if (isWrapper(message) && first !== undefined) {
    const json = itemJson(datum, first);
    return message.typeName.startsWith('google.protobuf.') ? json : { value: json };
  }
  if (isDynamic(message)) return jsonOf(datum);
  if (datum.kind !== 'struct') return scalarMessageJson(datum, message);
  return objectOf(datum.entries, (name, value) => {
    if (value === null) return undefined;
    const field = fieldNamed(message.fields, (each) => each.name, name);
    return field === undefined ? withoutField(value) : [field.name, fieldJson(value, field)];
  });
}

function fieldJson(datum: Datum, field: DescField): unknown {
  if (datum.kind === 'list') return datum.items.map((item) => item && itemJson(item, field));
  if (datum.kind !== 'map') return itemJson(datum, field);
  return objectOf(datum.entries, (name, value) => [name, value && itemJson(value, field)]);
}

function itemJson(datum: Datum, { message, scalar }: DescField): unknown {
  if (message !== undefined) return protobufJson(datum, message);
  if (scalar === ScalarType.BOOL || datum.kind === 'json') return jsonOf(datum);
  if (scalar === ScalarType.BYTES && datum.kind === 'text')
    return Buffer.from(datum.text).toString('base64');
  const isText =
    scalar === undefined || scalar === ScalarType.STRING || scalar === ScalarType.BYTES;
  return isText ? textOf(datum) : asNumber(datum);
}

/** For the messages that stand for a single value. */
function scalarMessageJson(datum: Datum, { typeName }: DescMessage): unknown {
  if (typeName === CONFLUENT_DECIMAL) {
    const { bytes, scale } = unscaledOf(datum);
    const precision = textOf(datum)
      .replace(/\D/g, '')
      .replace(/^0+(?=.)/, '').length;
    return { value: bytes.toString('base64'), precision, scale };
  }
  if (datum.kind === 'duration') return `${decimalText(nanosOf(datum), 9)}s`;
  if (datum.kind !== 'time') return jsonOf(datum);
  const { seconds, nanos } = secondsOf(datum.nanos);
  const at = new Date(1000 * seconds);
  if (typeName === 'google.type.Date')
    return { year: at.getUTCFullYear(), month: at.getUTCMonth() + 1, day: at.getUTCDate() };
  if (typeName === 'google.type.TimeOfDay')
    return {
      hours: at.getUTCHours(),
      minutes: at.getUTCMinutes(),
      seconds: at.getUTCSeconds(),
      nanos,
    };
  return textOf({ ...datum, of: 'timestamptz' });
}
