/** Avro values as JSON, and back. What has the wrong type passes, so that the encoder reports it. */
import { nearestName } from '@odradek/world/text';
import { asBuffer } from '../../model/bytes.ts';
import type { JsonStyle } from '../../model/codec.ts';
import {
  exactNumber,
  isObject,
  type JsonObject,
  mapValues,
  plainJson,
  rawInteger,
  rawText,
  setProperty,
} from '../../model/json-text.ts';
import { Budget } from '../../model/limits.ts';
import { mismatch, ValueError } from '../../model/value-error.ts';
import { isValidDefault } from '../schema/defaults.ts';
import type {
  AvroDocument,
  AvroSchema,
  RecordField,
  RecordSchema,
  UnionSchema,
} from '../schema/schema.ts';
import { underAlias } from './aliases.ts';
import { conversionOf } from './conversions.ts';
import { Union } from './unions.ts';

export function toJson(schema: AvroSchema, value: unknown, style: JsonStyle): unknown {
  if (value === undefined || value === null) return value;
  if (schema.type === 'union') {
    const union = Union.of(schema);
    const branch = union.branchOf(value);
    const json = toJson(branch.schema, union.unwrap(value, branch), style);
    return union.isWrappedInJson || isStandard(style) ? { [branch.name]: json } : json;
  }
  if (schema.type === 'record' && isObject(value)) {
    return Object.fromEntries(
      schema.fields.map((field) => [field.name, toJson(field.schema, value[field.name], style)]),
    );
  }
  if (schema.type === 'map' && isObject(value))
    return mapValues(value, (item) => toJson(schema.values, item, style));
  if (schema.type === 'array' && Array.isArray(value))
    return value.map((item) => toJson(schema.items, item, style));
  const scalar = isStandard(style) ? (conversionOf(schema)?.toRaw(value) ?? value) : value;
  if (scalar instanceof Date)
    return schema.type === 'int' ? scalar.toISOString().split('T')[0] : scalar.toISOString();
  if (scalar instanceof Uint8Array) return bytesText(schema, scalar);
  if (typeof scalar === 'bigint') return rawInteger(scalar);
  return typeof scalar === 'number' && !Number.isFinite(scalar) ? String(scalar) : scalar;
}

function bytesText(schema: AvroSchema, bytes: Uint8Array): string {
  const text = asBuffer(bytes).toString('latin1');
  // A leading zero byte changes no amount, and tells the bytes from digits.
  return schema.type === 'bytes' && isDecimal(schema) && numeral.test(text) ? `\0${text}` : text;
}

/** A fresh copy of a field's default. */
export function defaultOf(
  document: AvroDocument,
  field: RecordField,
  budget = new Budget(),
): unknown {
  const json = document.declarations.get(field)?.['default'];
  return new JsonReader(document, 'default', budget).value(field.schema, json);
}

/** A time without a zone would depend on the machine. */
const isoDate = /^(?:\d{4}|[+-]\d{6})-\d\d-\d\d(?:T[\d:.]+(?:Z|[+-]\d\d:\d\d))?$/;

/** `Date` would take February 30 for a day in March. */
function isDate(text: string): boolean {
  const [day = ''] = text.split('T');
  return isoDate.test(text) && new Date(day).toJSON()?.startsWith(day) === true;
}

const nonFinite = new Set<unknown>(['NaN', 'Infinity', '-Infinity']);

export class JsonReader {
  readonly #document: AvroDocument;
  /** Defaults are in the standard style, but their unions are not wrapped. */
  readonly #style: JsonStyle | 'default';
  readonly #budget: Budget;

  constructor(document: AvroDocument, style: JsonStyle | 'default', budget = new Budget()) {
    this.#document = document;
    this.#style = style;
    this.#budget = budget;
  }

  get #isPlain(): boolean {
    return this.#style === 'plain' || this.#style === 'exact';
  }

  value(schema: AvroSchema, json: unknown): unknown {
    // Defaults can contain defaults, and so grow exponentially.
    if (this.#style === 'default') this.#budget.spend();
    switch (schema.type) {
      case 'union':
        return this.#union(schema, json);
      case 'record':
        return isObject(json) ? this.#record(schema, json) : json;
      case 'map':
        return isObject(json) ? mapValues(json, (item) => this.value(schema.values, item)) : json;
      case 'array':
        return Array.isArray(json) ? json.map((item) => this.value(schema.items, item)) : json;
      default:
        return this.#scalar(schema, json);
    }
  }

  /** The branch that `json` names, if it is a wrapper. */
  wrapperOf(schema: UnionSchema, json: unknown): ReturnType<Union['namedBy']> {
    const union = Union.of(schema);
    const direct = union.taking(exactNumber(json))?.schema;
    const mayBeWrapper =
      isStandard(this.#style) ||
      (this.#isPlain && (union.isWrappedInJson || !hasKeysOf(direct, json)));
    return mayBeWrapper ? union.namedBy(json) : undefined;
  }

  /** The branch for a value without a wrapper. */
  branchOf(schema: UnionSchema, json: unknown, budget?: Budget): AvroSchema | undefined {
    const direct = Union.of(schema).taking(exactNumber(json))?.schema;
    return direct ?? this.#firstFitting(schema, plainJson(json), budget);
  }

  #record({ fields }: RecordSchema, json: JsonObject): JsonObject {
    if (this.#style === 'exact' || this.#style === 'standard-exact') refuseUnknown(fields, json);
    const record: JsonObject = {};
    for (const field of fields) {
      try {
        const given = Object.hasOwn(json, field.name)
          ? json[field.name]
          : underAlias(json, field, fields);
        const isDefault = given === undefined && field.default !== undefined;
        setProperty(
          record,
          field.name,
          isDefault
            ? defaultOf(this.#document, field, this.#budget)
            : this.value(field.schema, given),
        );
      } catch (error) {
        throw ValueError.within(field.name, error);
      }
    }
    return record;
  }

  #union(schema: UnionSchema, json: unknown): unknown {
    if (json === null || json === undefined) return null;
    const union = Union.of(schema);
    const named = this.wrapperOf(schema, json);
    if (named !== undefined && isObject(json))
      return union.wrap(this.value(named.schema, json[named.name]), named.schema);
    const branch = this.branchOf(schema, json, this.#budget);
    return branch === undefined ? json : union.wrap(this.value(branch, json), branch);
  }

  #firstFitting(
    { branches }: UnionSchema,
    json: unknown,
    budget = new Budget(),
  ): AvroSchema | undefined {
    return (
      branches.find((branch) => isValidDefault(json, branch, budget)) ??
      branches.find((branch) => conversionOf(branch) !== undefined)
    );
  }

  #scalar(schema: AvroSchema, given: unknown): unknown {
    const json = exactNumber(given);
    const conversion = conversionOf(schema);
    const isNumber = typeof json === 'number' || typeof json === 'bigint';
    if (schema.type === 'float' || schema.type === 'double')
      return isNumber || nonFinite.has(json) ? Number(json) : json;
    if (conversion?.kind === 'date') {
      if (typeof json === 'string' && isDate(json)) {
        if (this.#style === 'exact') refuseFiner(schema, json);
        return new Date(json);
      }
      if (isNumber) return conversion.fromRaw(json);
      throw mismatch('a number, or a date such as "2026-12-01" or "2026-12-01T09:30:00Z"', json);
    }
    if (conversion !== undefined && (this.#isPlain || (isNumber && isStandard(this.#style))))
      return isNumber ? withoutExponent(rawText(given) ?? String(json)) : json;
    if ((schema.type !== 'bytes' && schema.type !== 'fixed') || typeof json !== 'string')
      return json;
    return this.#bytes(schema, json);
  }

  #bytes(schema: AvroSchema, json: string): unknown {
    if (/[\u0100-\uffff]/.test(json))
      throw new ValueError('bytes are written as characters from U+0000 to U+00FF');
    if (isStandard(this.#style) && isDecimal(schema)) refuseNumeral(json);
    const bytes = Buffer.from(json, 'latin1');
    return conversionOf(schema)?.fromRaw(bytes) ?? bytes;
  }
}

/** How people write an amount, with or without separators. */
const numeral = /^ *[+-]?[.,]?\d[\d.,]*(?:[eE][+-]?\d+)? *$/;

function isDecimal(schema: AvroSchema): boolean {
  return 'logicalType' in schema && schema.logicalType?.name === 'decimal';
}

function refuseNumeral(text: string): void {
  if (numeral.test(text))
    throw new ValueError(
      `in Avro's JSON encoding, a string has the bytes of a decimal, so ${JSON.stringify(text)} would be another amount. Send the amount as a number, without quotes. If these are its bytes, put \\u0000 before them`,
    );
}

function isStandard(style: JsonStyle | 'default'): boolean {
  return style === 'standard' || style === 'standard-exact';
}

function refuseUnknown(fields: readonly RecordField[], json: JsonObject): void {
  const names = fields.map(({ name }) => name);
  const unknown = Object.keys(json).find((key) => !names.includes(key));
  if (unknown === undefined) return;
  const meant = nearestName(unknown, names);
  const hint = meant === undefined ? '' : `. Did you mean "${meant}"?`;
  throw new ValueError(`the schema has no field ${JSON.stringify(unknown)}${hint}`);
}

function refuseFiner(schema: AvroSchema, text: string): void {
  if (schema.type === 'int' && !new Date(text).toJSON()?.endsWith('T00:00:00.000Z'))
    throw mismatch('a date without a time', text);
  if (/\.\d{3}0*[1-9]/.test(text)) throw mismatch('a time in whole milliseconds', text);
}

/** 1.5e3 becomes 1500, without a detour through a double. */
function withoutExponent(text: string): string {
  const [, sign, whole, fraction = '', exponent] =
    /^(-?)(\d+)(?:\.(\d+))?e([+-]?\d{1,3})$/i.exec(text) ?? [];
  if (whole === undefined) return text;
  const point = whole.length + Number(exponent);
  const digits = '0'.repeat(Math.max(0, -point)) + `${whole}${fraction}`.padEnd(point, '0');
  const at = Math.max(0, point);
  return `${sign}0${digits.slice(0, at)}.${digits.slice(at)}0`;
}

/** Whether an object is the record or map itself, and not a wrapper around it. */
function hasKeysOf(schema: AvroSchema | undefined, json: unknown): boolean {
  if (schema?.type !== 'record') return schema?.type === 'map';
  return isObject(json) && schema.fields.some(({ name }) => Object.hasOwn(json, name));
}
