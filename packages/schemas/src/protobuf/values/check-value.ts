/**
 * Checks a value before it is encoded. The runtime relies on static types: it would silently drop a
 * misspelled field, and write a `Date` as an empty message.
 */
import type { DescField, DescMessage, DescOneof } from '@bufbuild/protobuf';
import type { JsonObject } from '../../model/json-text.ts';
import { mismatch, ValueError } from '../../model/value-error.ts';
import { itemOf } from './value-type.ts';

/** Throws a `ValueError`. */
type Check = (value: unknown) => void;

const known = new WeakMap<DescMessage, Check>();

export function valueCheck(message: DescMessage): Check {
  const cached = known.get(message);
  if (cached !== undefined) return cached;
  const members = new Map<string, Check>();
  const check: Check = (value) => {
    if (!isRecord(value)) throw mismatch(`the fields of ${message.typeName}`, value);
    for (const key in value) {
      const item = value[key];
      if (item === undefined || item === null) continue;
      const member = members.get(key);
      if (member !== undefined) checkAt(key, member, item);
      else if (!key.startsWith('$'))
        throw new ValueError(
          `${message.typeName} has no field "${key}", only ${[...members.keys()].join(', ')}`,
        );
    }
  };
  // Before its fields, which may contain it.
  known.set(message, check);
  for (const member of message.members)
    members.set(
      member.localName,
      member.kind === 'oneof' ? oneofCheck(member) : fieldCheck(member),
    );
  return check;
}

function oneofCheck({ fields }: DescOneof): Check {
  const cases = new Map<unknown, Check>(
    fields.map((field) => [field.localName, fieldCheck(field)]),
  );
  const expected = `{ case: "${[...cases.keys()].join('" | "')}", value }`;
  return (value) => {
    if (!isRecord(value)) throw mismatch(expected, value);
    const check = cases.get(value['case']);
    if (check !== undefined) check(value['value']);
    else if (Object.values(value).some((each) => each !== undefined))
      throw mismatch(expected, value);
  };
}

function fieldCheck(field: DescField): Check {
  const item = itemOf(field);
  const check = typeof item === 'string' ? (scalarChecks[item] ?? checkNumber) : valueCheck(item);
  if (field.fieldKind === 'list') {
    return (value) => {
      if (!Array.isArray(value)) throw mismatch('an array', value);
      for (let index = 0; index < value.length; index++) checkAt(index, check, value[index]);
    };
  }
  if (field.fieldKind !== 'map') return check;
  return (value) => {
    if (!isRecord(value)) throw mismatch('a map as a plain object', value);
    for (const key in value) checkAt(key, check, value[key]);
  };
}

/** The runtime checks the ranges. */
const checkNumber: Check = (value) => {
  if (typeof value !== 'number') throw mismatch('a number', value);
};

const scalarChecks: Readonly<Record<string, Check>> = {
  string: (value) => {
    if (typeof value !== 'string') throw mismatch('a string', value);
  },
  boolean: (value) => {
    if (value !== true && value !== false) throw mismatch('a boolean', value);
  },
  bigint: (value) => {
    if (typeof value !== 'bigint' && !Number.isSafeInteger(value))
      throw mismatch('a bigint', value);
  },
  bytes: (value) => {
    if (!(value instanceof Uint8Array)) throw mismatch('bytes', value);
  },
  unknown: (value) => {
    if (!isRecord(value)) throw mismatch('a JSON object', value);
  },
};

function checkAt(step: string | number, check: Check, value: unknown): void {
  try {
    check(value);
  } catch (error) {
    throw ValueError.within(step, error);
  }
}

function isRecord(value: unknown): value is JsonObject {
  if (typeof value !== 'object' || value === null) return false;
  return value.constructor === Object || !(Symbol.iterator in value || value instanceof Date);
}
