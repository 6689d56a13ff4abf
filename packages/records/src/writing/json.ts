/** A value as the JSON of a topic: without a schema, with a JSON Schema, or in Kafka Connect's envelope. */
import type { JsonSchemaNode } from '@odradek/schemas';
import { Misfit } from '../columns/misfit.ts';
import { type LogicalType, logicalTypeOf } from '../formats/connect/logical-types.ts';
import { declaredScalar } from '../formats/connect/schema.ts';
import { unitNanosOf } from '../model/time-types.ts';
import type { SqlType } from '../model/types.ts';
import {
  asNumber,
  countOf,
  type Datum,
  fieldNamed,
  jsonOf,
  objectOf,
  textOf,
  unscaledOf,
  withoutField,
} from './datum.ts';

/** The `schema` of an envelope, or a part of it. */
export interface EnvelopeSchema {
  readonly type?: string;
  readonly name?: unknown;
  readonly parameters?: unknown;
  readonly optional?: boolean;
  readonly default?: unknown;
  readonly field?: string;
  readonly fields?: readonly EnvelopeSchema[];
  readonly items?: EnvelopeSchema;
  readonly keys?: EnvelopeSchema;
  readonly values?: EnvelopeSchema;
}

const numberKinds: readonly SqlType['kind'][] = ['integer', 'bigint', 'hugeint', 'double'];

/**
 * `sampled` is the type that the records have without any declaration. So a column that is declared
 * as a time is still written as milliseconds, if that is what the topic's other readers get.
 */
export function plainJson(datum: Datum | null, sampled: SqlType | undefined): unknown {
  if (datum === null || datum.kind === 'json' || sampled === undefined) return jsonOf(datum);
  if (datum.kind === 'list')
    return datum.items.map((item) =>
      plainJson(item, 'items' in sampled ? sampled.items : undefined),
    );
  if ('entries' in datum)
    return objectOf(datum.entries, (name, value) => {
      const field = fieldNamed(
        'fields' in sampled ? sampled.fields : [],
        (each) => each.name,
        name,
      );
      const type = 'values' in sampled ? sampled.values : field?.type;
      return [field?.name ?? name, plainJson(value, type)];
    });
  if (numberKinds.includes(sampled.kind)) return asNumber(datum);
  return sampled.kind === 'varchar' && !sampled.isUntyped ? textOf(datum) : jsonOf(datum);
}

/** A null is left out unless its property is required, since few schemas allow it. */
export function schemaJson(datum: Datum | null, roots: readonly JsonSchemaNode[]): unknown {
  if (datum === null || datum.kind === 'json') return jsonOf(datum);
  const all = new Set(roots);
  // The set grows while it is read.
  for (const { ref, allOf = [], anyOf = [], oneOf = [] } of all)
    for (const node of [...(ref ? [ref] : []), ...allOf, ...anyOf, ...oneOf]) all.add(node);
  const nodes = [...all];
  const types = nodes.flatMap((node) => node.types ?? []);
  const declared = nodes.map(declaredScalar).find(Boolean);
  const isDecimal = declared?.form === 'decimal' && !types.includes('string');
  if (
    declared !== undefined &&
    declared.form !== 'plain' &&
    declared.form !== 'bytes' &&
    !isDecimal
  )
    return logicalJson(datum, declared as LogicalType, 'base64');
  if (datum.kind === 'list') {
    const items = nodes.flatMap((node) => node.items ?? []);
    return datum.items.map((item) => schemaJson(item, items));
  }
  if ('entries' in datum) {
    const known = nodes.flatMap(({ properties }) => [...(properties?.keys() ?? [])]);
    return objectOf(datum.entries, (given, value) => {
      const name = datum.kind === 'map' ? given : (fieldNamed(known, String, given) ?? given);
      const isKept = datum.kind === 'map' || nodes.some(({ required }) => required?.has(name));
      const own = nodes.flatMap(
        (node) => node.properties?.get(name) ?? node.additionalProperties ?? [],
      );
      return value === null && !isKept ? undefined : [name, schemaJson(value, own)];
    });
  }
  const isNumber = types.includes('number') || types.includes('integer');
  if (isNumber === types.includes('string')) return jsonOf(datum);
  return isNumber ? asNumber(datum) : textOf(datum);
}

/** No library checks a payload before Connect reads it, so this does. */
export function payloadJson(datum: Datum | null, schema: EnvelopeSchema = {}): unknown {
  if (datum === null) {
    if (schema.optional === false)
      throw new Misfit('the schema in the envelopes does not allow null');
    return null;
  }
  const logical = logicalTypeOf(schema.name, schema.parameters);
  if (logical !== undefined) return logicalJson(datum, logical, 'base64');
  switch (datum.kind) {
    case 'json':
      return jsonOf(datum);
    case 'list':
      return datum.items.map((item) => payloadJson(item, schema.items));
    case 'struct':
      return structPayload(datum, schema.fields ?? []);
    case 'map':
      if (schema.keys?.type === 'string')
        return objectOf(datum.entries, (name, value) => [name, payloadJson(value, schema.values)]);
      return datum.entries.map(([text, value]) => [
        payloadJson({ kind: 'text', text }, schema.keys),
        payloadJson(value, schema.values),
      ]);
    default:
      return scalarPayload(datum, schema.type ?? '');
  }
}

/** `encoding` is how the JSON has bytes. */
export function logicalJson(
  datum: Datum,
  logical: LogicalType,
  encoding: 'base64' | 'latin1',
): unknown {
  switch (logical.form) {
    case 'count':
      return countOf(datum, unitNanosOf({ ...logical, kind: 'bigint' }));
    case 'text':
      return textOf(datum);
    case 'decimal':
      return unscaledOf(datum, logical.scale).bytes.toString(encoding);
    case 'variable scale': {
      const { bytes, scale } = unscaledOf(datum);
      return { scale, value: bytes.toString(encoding) };
    }
  }
}

function structPayload(
  { entries }: Extract<Datum, { entries: unknown }>,
  fields: readonly EnvelopeSchema[],
) {
  const nameOf = ({ field = '' }: EnvelopeSchema) => field;
  const given = objectOf(entries, (name, value) => {
    const field = fieldNamed(fields, nameOf, name);
    return field === undefined ? withoutField(value) : [nameOf(field), payloadJson(value, field)];
  });
  // In the order of the schema and with all fields, so that a key has the bytes that Connect gives it.
  const all = new Map(fields.map((field) => [nameOf(field), field]));
  return objectOf(
    Array.from(all.keys(), (name) => [name, null]),
    (name) => [
      name,
      Object.hasOwn(given, name)
        ? given[name]
        : (all.get(name)?.default ?? payloadJson(null, all.get(name))),
    ],
  );
}

function scalarPayload(datum: Datum, type: string): unknown {
  if (type === 'string') return textOf(datum);
  if (!/^(int\d+|float|double)$/.test(type)) return jsonOf(datum);
  const json = asNumber(datum);
  const limit = type === 'int8' ? 2 ** 7 : type === 'int16' ? 2 ** 15 : Infinity;
  if (typeof json === 'number' && (json >= limit || json < -limit))
    throw new Misfit(`the value is out of the range of ${type}`, String(json));
  return json;
}
