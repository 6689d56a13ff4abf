/** Converts values to CEL and back. CEL tells integers from doubles, so the schema decides. */
import { type CelInput, isCelList, isCelMap, isCelUint } from '@bufbuild/cel';
import { isMessage, type Registry, toJson } from '@bufbuild/protobuf';
import { isReflectMessage } from '@bufbuild/protobuf/reflect';
import { TimestampSchema, timestampDate, timestampFromDate } from '@bufbuild/protobuf/wkt';
import { exactNumber, mapValues } from '../model/json-text.ts';
import type { ValueType } from '../model/value-type.ts';
import { isComposite, itemType, narrowed } from './fields.ts';

export function toCel(value: unknown, declared: ValueType): CelInput {
  const type = narrowed(declared, value);
  if (typeof value === 'number')
    return type.kind === 'float' || type.kind === 'double' || !Number.isSafeInteger(value)
      ? value
      : BigInt(value);
  if (value instanceof Date) return timestampFromDate(value);
  if (Array.isArray(value)) return value.map((item) => toCel(item, itemType(type)));
  if (!isComposite(value)) return (exactNumber(value) ?? null) as CelInput;
  const types = new Map(
    type.kind === 'object' ? type.properties.map((each) => [each.key, each.type]) : [],
  );
  return new Map(
    Object.entries(value).map(([key, item]) => [
      key,
      toCel(item, types.get(key) ?? itemType(type)),
    ]),
  );
}

export function fromCel(value: unknown): unknown {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  if (isCelUint(value)) return fromCel(value.value);
  if (isCelList(value)) return Array.from(value, fromCel);
  if (isCelMap(value)) return Object.fromEntries(Array.from(value, (entry) => entry.map(fromCel)));
  if (!isReflectMessage(value)) return value;
  return isMessage(value.message, TimestampSchema) ? timestampDate(value.message) : value.message;
}

/** The result of `fromCel` in Protobuf's JSON mapping. */
export function toProtobufJson(value: unknown, registry: Registry): unknown {
  if (Array.isArray(value)) return value.map((item) => toProtobufJson(item, registry));
  if (value instanceof Date) return value.toISOString();
  if (value instanceof Uint8Array) return Buffer.from(value).toString('base64');
  if (!isComposite(value)) return value;
  const type = isMessage(value) && registry.getMessage(value.$typeName);
  if (type && isMessage(value)) return toJson(type, value, { registry });
  return mapValues(value, (item) => toProtobufJson(item, registry));
}
