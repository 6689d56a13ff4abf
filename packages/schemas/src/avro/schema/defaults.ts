/** Whether a default, as JSON, is a value of its type. */
import { isObject } from '../../model/json-text.ts';
import type { Budget } from '../../model/limits.ts';
import type { AvroSchema, FixedSchema, RecordSchema } from './schema.ts';

const INT_MAX = 2 ** 31 - 1;
const LONG_MAX = 2 ** 63;

export function isValidDefault(value: unknown, schema: AvroSchema, budget: Budget): boolean {
  budget.spend(1 + (typeof value === 'string' ? value.length >> 6 : 0));
  switch (schema.type) {
    case 'null':
      return value === null;
    case 'boolean':
      return typeof value === 'boolean';
    case 'int':
      return Number.isInteger(value) && Number(value) >= -INT_MAX - 1 && Number(value) <= INT_MAX;
    case 'long':
      // JSON in JavaScript has no more digits: the largest long is read as one more.
      return Number.isInteger(value) && Math.abs(Number(value)) <= LONG_MAX;
    case 'float':
    case 'double':
      return (
        typeof value === 'number' ||
        value === 'NaN' ||
        value === 'Infinity' ||
        value === '-Infinity'
      );
    case 'string':
      return typeof value === 'string';
    case 'bytes':
      return isBytes(value);
    case 'fixed':
      return isBytes(value) && isOfSize(value, schema);
    case 'enum':
      budget.spend(schema.symbols.length >> 6);
      return typeof value === 'string' && schema.symbols.includes(value);
    case 'array':
      return (
        Array.isArray(value) && value.every((each) => isValidDefault(each, schema.items, budget))
      );
    case 'map':
      return (
        isObject(value) &&
        Object.values(value).every((each) => isValidDefault(each, schema.values, budget))
      );
    case 'record':
      return isObject(value) && isRecord(value, schema, budget);
    case 'union':
      // Once it had to be the first; now any will do.
      return schema.branches.some((branch) => isValidDefault(value, branch, budget));
  }
}

/** Each character stands for the byte of its number. */
function isBytes(value: unknown): value is string {
  return typeof value === 'string' && !/[^\0-\xff]/.test(value);
}

function isOfSize(value: string, { size }: FixedSchema): boolean {
  return value.length === size;
}

/** Fields that are not there have a default of their own. */
function isRecord(
  value: Readonly<Record<string, unknown>>,
  { fields }: RecordSchema,
  budget: Budget,
): boolean {
  budget.spend(fields.length);
  return fields.every((field) =>
    Object.hasOwn(value, field.name)
      ? isValidDefault(value[field.name], field.schema, budget)
      : field.default !== undefined,
  );
}
