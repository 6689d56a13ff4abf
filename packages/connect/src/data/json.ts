/** Values as JSON and back, in the form of Java's `JsonConverter`. No number loses digits. */

import { Decimal } from './decimal.ts';
import { DataError } from './errors.ts';
import { hasSpellings, spellingOf, withExactNumbers } from './json-numbers.ts';
import { DATE, DAY_MS, DECIMAL, type Schema, TIME, TIMESTAMP } from './schema.ts';
import { asBuffer, fieldOf, isNull, isStruct, type Struct, wrongType } from './values.ts';

export interface JsonOptions {
  readonly decimals: 'BASE64' | 'NUMERIC';
  /** Whether null becomes the default of its schema. */
  readonly usesDefaults: boolean;
  /** Whether a whole number with the schema of a float gets `.0`, for readers that guess types. */
  readonly marksFloats?: boolean;
}

const readable: JsonOptions = { decimals: 'NUMERIC', usesDefaults: false };

/**
 * A number that a double cannot hold becomes a `bigint` or a `Decimal`; with `exact`, every long
 * fraction does. Throws `DataError`.
 */
export function parseJson(text: string, { exact = false } = {}): unknown {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (error) {
    throw new DataError(`this is not JSON: ${error instanceof Error ? error.message : error}`);
  }
  return withExactNumbers(parsed, text, exact);
}

/** Throws `DataError` if the value does not have the schema. */
export function toJsonText(
  value: unknown,
  schema?: Schema,
  options: JsonOptions = readable,
): string {
  if (isNull(value)) {
    const fallback = defaultOf(schema, options);
    return fallback === null ? 'null' : toJsonText(fallback, schema, options);
  }
  if (schema !== undefined && !hasType(value, schema))
    throw wrongType(schema.name ?? schema.type, value);
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'number') return numberText(value, schema, options);
  if (typeof value !== 'object') return String(value);
  if (Array.isArray(value)) return arrayText(value, schema, options);
  if (value instanceof Date)
    return String(schema?.name === DATE ? Math.floor(value.getTime() / DAY_MS) : value.getTime());
  if (value instanceof Uint8Array) return `"${asBuffer(value).toString('base64')}"`;
  if (value instanceof Decimal) {
    if (options.decimals === 'NUMERIC' || schema === undefined) return String(value);
    return `"${value.withScale(scaleOf(schema)).toBytes().toString('base64')}"`;
  }
  if (!isStruct(value)) return mapText(value, schema, options);
  if (schema === undefined) return objectText(value, options);
  if (schema.fields === undefined) return mapText(value, schema, options);
  let text = '';
  for (const { name, schema: own } of schema.fields) {
    try {
      text += `${text === '' ? '' : ','}${JSON.stringify(name)}:${toJsonText(fieldOf(value, name), own, options)}`;
    } catch (error) {
      throw inField(name, error);
    }
  }
  return `{${text}}`;
}

function numberText(value: number, schema: Schema | undefined, options: JsonOptions): string {
  if (!Number.isFinite(value)) return `"${value}"`;
  if (schema?.type !== 'float64' && schema?.type !== 'float32') return String(value);
  if (Object.is(value, -0)) return '-0.0';
  return options.marksFloats && /^-?\d+$/.test(String(value)) ? `${value}.0` : String(value);
}

function arrayText(items: unknown[], schema: Schema | undefined, options: JsonOptions): string {
  const isSpelled = schema === undefined && hasSpellings(items);
  const texts = items.map(
    (item, index) =>
      (isSpelled && spellingOf(items, index)) || toJsonText(item, schema?.items, options),
  );
  return `[${texts.join()}]`;
}

function objectText(struct: Struct, options: JsonOptions): string {
  const isSpelled = hasSpellings(struct);
  let text = '';
  for (const name of Object.keys(struct)) {
    const own =
      (isSpelled && spellingOf(struct, name)) || toJsonText(struct[name], undefined, options);
    text += `${text === '' ? '' : ','}${JSON.stringify(name)}:${own}`;
  }
  return `{${text}}`;
}

/** A map whose keys are not strings is a list of pairs. */
function mapText(map: object, schema: Schema | undefined, options: JsonOptions): string {
  const entries: [unknown, unknown][] = map instanceof Map ? [...map] : Object.entries(map);
  const pairs = entries.map(([key, value]) => [
    toJsonText(key, schema?.keys, options),
    toJsonText(value, schema?.values, options),
  ]);
  const isObject =
    (schema?.keys?.type ?? 'string') === 'string' &&
    entries.every(([key]) => typeof key === 'string');
  return isObject
    ? `{${pairs.map((pair) => pair.join(':')).join()}}`
    : `[${pairs.map((pair) => `[${pair.join()}]`).join()}]`;
}

/** Throws `DataError`. */
export function fromJson(json: unknown, schema: Schema | undefined, options: JsonOptions): unknown {
  if (isNull(json)) return defaultOf(schema, options);
  if (schema === undefined) return json;
  const value = converted(json, schema, options);
  if (!hasType(value, schema)) throw wrongType(schema.name ?? schema.type, json);
  return value;
}

function converted(json: unknown, schema: Schema, options: JsonOptions): unknown {
  if (typeof json === 'number' && isTemporal(schema))
    return new Date(schema.name === DATE ? json * DAY_MS : json);
  switch (schema.type) {
    case 'bytes': {
      const bytes = typeof json === 'string' ? Buffer.from(json, 'base64') : undefined;
      if (schema.name !== DECIMAL) return bytes;
      return bytes === undefined
        ? Decimal.parse(String(json))
        : Decimal.fromBytes(bytes, scaleOf(schema));
    }
    case 'float32':
    case 'float64':
      if (typeof json === 'number') return json;
      return json instanceof Decimal ||
        typeof json === 'bigint' ||
        /^(NaN|-?Infinity)$/.test(String(json))
        ? Number(String(json))
        : json;
    case 'array':
      return Array.isArray(json) && json.map((item) => fromJson(item, schema.items, options));
    case 'map': {
      const pairs = isStruct(json) ? Object.entries(json) : json;
      if (!(Array.isArray(pairs) && pairs.every(Array.isArray))) return undefined;
      return new Map(
        pairs.map(([key, value]) => [
          fromJson(key, schema.keys, options),
          fromJson(value, schema.values, options),
        ]),
      );
    }
    case 'struct':
      return isStruct(json) ? structOf(json, schema, options) : undefined;
    default:
      return json;
  }
}

function structOf(json: Struct, { fields = [] }: Schema, options: JsonOptions): Struct {
  let struct: Record<string, unknown> = {};
  for (const { name, schema } of fields) {
    try {
      const value = fromJson(fieldOf(json, name), schema, options);
      // An assignment to this name would replace the prototype.
      if (name === '__proto__') struct = { ...struct, [name]: value };
      else struct[name] = value;
    } catch (error) {
      throw inField(name, error);
    }
  }
  return struct;
}

function hasType(value: unknown, schema: Schema): boolean {
  switch (schema.type) {
    case 'string':
    case 'boolean':
      return typeof value === schema.type;
    case 'float32':
    case 'float64':
      return typeof value === 'number';
    case 'bytes':
      return value instanceof (schema.name === DECIMAL ? Decimal : Uint8Array);
    case 'array':
      return Array.isArray(value);
    case 'map':
      return value instanceof Map || isStruct(value);
    case 'struct':
      return isStruct(value);
    default:
      if (isTemporal(schema)) return value instanceof Date && !Number.isNaN(value.getTime());
      return Number.isInteger(value) || typeof value === 'bigint';
  }
}

function isTemporal({ name }: Schema): boolean {
  return name === DATE || name === TIME || name === TIMESTAMP;
}

function defaultOf(schema: Schema | undefined, { usesDefaults }: JsonOptions): unknown {
  if (schema === undefined) return null;
  const isOptional = schema.optional === true;
  if (!isNull(schema.default) && (usesDefaults || !isOptional)) return schema.default;
  if (isOptional) return null;
  throw wrongType(`${schema.type}, which is not optional`, null);
}

function scaleOf({ parameters }: Schema): number {
  return Number(parameters?.['scale']);
}

function inField(name: string, error: unknown): unknown {
  return error instanceof DataError ? new DataError(`${name}: ${error.message}`) : error;
}
