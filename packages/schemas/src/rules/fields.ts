/** Walks a value along its type, to find the fields that rules apply to. */
import { RE2JS } from 're2js';
import { isObject, type JsonObject, mapValues, setProperty } from '../model/json-text.ts';
import type { Property, SchemaField, ValueType } from '../model/value-type.ts';
import type { RuleContext } from './rule.ts';

export const unknownType: ValueType = { kind: 'unknown' };

export interface FieldPlace {
  readonly field: SchemaField;
  /** The record that has the field. */
  readonly owner: JsonObject;
  readonly ownerType: ValueType;
}

type Visit = (value: unknown, type: ValueType, place: FieldPlace) => unknown;

/** A copy in which `visit` has replaced each scalar of a field. Nulls are skipped. */
export function mapFields(
  value: unknown,
  declared: ValueType,
  visit: Visit,
  place?: FieldPlace,
): unknown {
  if (value === null || value === undefined) return value;
  const type = narrowed(declared, value);
  if (Array.isArray(value))
    return value.map((item) => mapFields(item, itemType(type), visit, place));
  if (!isComposite(value)) return place === undefined ? value : visit(value, type, place);
  if (type.kind !== 'object')
    return mapValues(value, (item) => mapFields(item, itemType(type), visit, place));
  const copy = { ...value };
  for (const { key, type: inner, field } of type.properties) {
    // The case of a oneof is not data.
    if (!Object.hasOwn(value, key) || (field === undefined && inner.kind === 'literal')) continue;
    setProperty(
      copy,
      key,
      mapFields(value[key], inner, visit, field ? { field, owner: value, ownerType: type } : place),
    );
  }
  return copy;
}

/** Resolves names, unions and intersections for one value. */
export function narrowed(type: ValueType, value: unknown): ValueType {
  if (type.kind === 'named') return narrowed(type.type, value);
  if (!('members' in type)) return type;
  const members = type.members
    .map((member) => narrowed(member, value))
    .filter((member) => fits(member, value));
  const objects = members.filter((member) => member.kind === 'object');
  if (objects.length < 2) return objects[0] ?? members[0] ?? unknownType;
  // If several declare a property, a tagged declaration must not get lost.
  const properties = new Map<string, Property>();
  for (const property of objects.flatMap((each) => each.properties)) {
    if (!properties.has(property.key) || property.field?.tags.length)
      properties.set(property.key, property);
  }
  return { kind: 'object', properties: [...properties.values()] };
}

export function itemType(type: ValueType): ValueType {
  return 'items' in type ? type.items : unknownType;
}

export function isComposite(value: unknown): value is JsonObject {
  return isObject(value) && !(value instanceof Uint8Array) && !(value instanceof Date);
}

function fits(type: ValueType, value: unknown): boolean {
  switch (type.kind) {
    case 'unknown':
      return false;
    case 'null':
      return value === null;
    case 'literal':
      return value === type.value;
    case 'string':
    case 'boolean':
      return typeof value === type.kind;
    case 'bytes':
      return value instanceof Uint8Array;
    case 'date':
      return value instanceof Date;
    case 'array':
      return Array.isArray(value);
    case 'map':
      return isComposite(value);
    case 'object':
      return (
        isComposite(value) &&
        type.properties.every(({ key, presence, type: inner }) =>
          value[key] === undefined
            ? presence !== 'required'
            : inner.kind !== 'literal' || inner.value === value[key],
        )
      );
    default:
      return typeof value === 'number' || typeof value === 'bigint';
  }
}

const wildcards: Readonly<Record<string, string>> = { '**': '.*', '*': '[^.]*', '?': '[^.]' };

/** Returns a function for the tags of a field: its own, and those from the metadata. */
export function tagFinder({ tags }: RuleContext): (field: SchemaField) => readonly string[] {
  const patterns = Object.entries(tags ?? {}).map(([pattern, names]) => ({
    expression: RE2JS.compile(
      pattern.replace(/\*\*|[*?]|[^*?]+/g, (part) =>
        /[*?]/.test(part) ? `${wildcards[part]}` : RE2JS.quote(part),
      ),
    ),
    names,
  }));
  const known = new Map<SchemaField, readonly string[]>();
  return (field) => {
    const found = known.get(field) ?? [
      ...field.tags,
      ...patterns.flatMap(({ expression, names }) =>
        expression.matches(field.fullName) ? names : [],
      ),
    ];
    known.set(field, found);
    return found;
  };
}
