/**
 * One text for each value that a column can hold, made from its cell and from an event's field. This
 * shares no conversion with the sink, so that a value which the sink changes gives two texts.
 */
import { asBuffer, Decimal, isNull, isStruct, type Schema, toJsonText } from '@odradek/connect';
import { withoutTrailingZeros } from '../capture/types.ts';
import { debezium, hasEncodedItems } from '../jdbc/kinds.ts';
import type { SqlType } from '../jdbc/sql-type.ts';
import type { TimeZone } from '../jdbc/time-zone.ts';
import { shortestFloat } from '../mysql/types.ts';
import { parseArray, parseHstore } from '../postgresql/literals.ts';
import type { Form } from './form.ts';
import { durationForm, timeForm, timestampForm } from './time-forms.ts';

export function formOf(type: SqlType, zone: TimeZone): Form {
  switch (type.kind) {
    case 'array':
      return arrayForm(formOf(type.item, zone));
    case 'bits':
      return bitsForm(type.form === 'text' ? '0b0' : '0x0');
    case 'date':
      return timestampForm(undefined);
    case 'timestamp':
      return timestampForm(type.hasZone ? undefined : zone);
    case 'integer':
    case 'decimal':
    case 'money':
    case 'year':
      return numberForm;
    case 'float':
      // MySQL's is selected with all digits of a double.
      return type.bits === 64
        ? numberForm
        : { ...numberForm, ofCell: (text) => numberText(String(shortestFloat(text))) };
    case 'boolean':
      return { ...numberForm, ofCell: (text) => ({ t: '1', f: '0' })[text] ?? text };
    case 'text':
      return type.isPadded === true ? paddedForm : textForm;
    default:
      return {
        ...{ point: pointForm, shape: shapeForm, time: timeForm, interval: durationForm },
        ...{
          json: jsonForm,
          hstore: hstoreForm,
          bytes: bytesForm,
          uuid: textForm,
          other: textForm,
        },
      }[type.kind];
  }
}

const numberForm: Form = {
  ofCell: (text) => numberText(text.replaceAll(/[$,]/g, '')),
  ofValue(value, schema) {
    if (typeof value === 'boolean') return String(Number(value));
    const text = typeof value === 'string' ? value : digitsOf(value, schema);
    return text && numberText(text);
  },
};

const textForm: Form = {
  ofCell: (text) => text,
  ofValue(value, schema) {
    if (typeof value === 'string') return value;
    if (hasEncodedItems(schema)) return undefined;
    const isNested = Array.isArray(value) || value instanceof Map || isStruct(value);
    return digitsOf(value, schema) ?? (isNested ? toJsonText(value, schema) : undefined);
  },
};

/** Spaces at the end mean nothing in `char(n)`. */
const paddedForm: Form = {
  ofCell: withoutPadding,
  ofValue(value, schema) {
    const text = textForm.ofValue(value, schema);
    return text && withoutPadding(text);
  },
};

const bytesForm: Form = {
  ofCell: (text) => text.replace('\\x', ''),
  ofValue(value) {
    if (typeof value === 'string') return Buffer.from(value).toString('hex');
    return value instanceof Uint8Array ? asBuffer(value).toString('hex') : undefined;
  },
};

const jsonForm: Form = {
  ofCell: jsonText,
  ofValue: (value, schema) =>
    hasEncodedItems(schema)
      ? undefined
      : jsonText(typeof value === 'string' ? value : toJsonText(value, schema)),
};

const hstoreForm: Form = {
  ofCell: (text) => jsonText(JSON.stringify(Object.fromEntries(parseHstore(text)))),
  ofValue: (value, schema) =>
    value instanceof Map
      ? jsonText(JSON.stringify(Object.fromEntries(value)))
      : jsonForm.ofValue(value, schema),
};

const pointForm: Form = {
  ofCell: (text) => text.slice(1, -1).split(',').map(Number).join(),
  ofValue: (value) => (isStruct(value) ? `${value['x']},${value['y']}` : undefined),
};

const shapeForm: Form = {
  ofCell: (text) => `${Buffer.from(text, 'hex').readUInt32LE()}:${text.slice(8)}`,
  ofValue: (value) =>
    isStruct(value) && value['wkb'] instanceof Uint8Array
      ? `${value['srid'] ?? 0}:${asBuffer(value['wkb']).toString('hex')}`
      : undefined,
};

function bitsForm(prefix: string): Form {
  return {
    ofCell: (text) => String(BigInt(prefix + text)),
    ofValue: (value, schema) =>
      value instanceof Uint8Array && schema?.name === debezium.bits
        ? String(value.reduceRight((sum, byte) => sum * 256n + BigInt(byte), 0n))
        : numberForm.ofValue(value, schema),
  };
}

function arrayForm(item: Form): Form {
  return {
    ofCell: (text) =>
      JSON.stringify(parseArray(text).map((cell) => (cell === null ? null : item.ofCell(cell)))),
    ofValue(value, schema) {
      if (!Array.isArray(value)) return undefined;
      const items = value.map((each) => (isNull(each) ? null : item.ofValue(each, schema?.items)));
      return items.includes(undefined) ? undefined : JSON.stringify(items);
    },
  };
}

function digitsOf(value: unknown, schema: Schema | undefined): string | undefined {
  if (typeof value === 'number' || typeof value === 'bigint' || value instanceof Decimal)
    return String(value);
  if (schema?.name !== debezium.variableScale || !isStruct(value)) return undefined;
  return String(Decimal.fromBytes(value['value'] as Buffer, Number(value['scale'])));
}

function numberText(text: string): string {
  if (/^(0|-?[1-9]\d*)$/.test(text) || !/^[-+]?\.?\d/.test(text)) return text;
  return withoutTrailingZeros(String(Decimal.parse(text)));
}

function withoutPadding(text: string): string {
  let end = text.length;
  while (text[end - 1] === ' ') end--;
  return text.slice(0, end);
}

/** With sorted keys and exact numbers. Those become text, so real text gets a mark. */
export function jsonText(text: string): string {
  const revive = (_: string, value: unknown, context?: { source?: string }): unknown => {
    if (typeof value === 'number') return numberText(context?.source ?? String(value));
    if (typeof value === 'string') return `'${value}`;
    if (!isStruct(value)) return value;
    return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
  };
  return JSON.stringify(JSON.parse(text, revive));
}
