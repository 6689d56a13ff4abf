/**
 * Compares a decoded message with Kafka's JSON for the same bytes, which shows that each value has
 * the right name.
 */
import { defaultValue, type Field, type Fields } from '@odradek/wire';
import { kafkaFields, ourName } from './definitions.ts';

/** Kafka prints longs with all digits, which a number could not hold. */
export function parseExact(json: string): unknown {
  return JSON.parse(json, (_key, value: unknown, context?: { source?: string }) => {
    const source = context?.source;
    const isInexact = typeof value === 'number' && !Number.isSafeInteger(value);
    return isInexact && source !== undefined && /^-?\d+$/.test(source) ? BigInt(source) : value;
  });
}

/** Returns one line for each difference. Fields that Kafka omits must have their default value. */
export function compareWithJson(
  fields: Fields,
  ours: unknown,
  theirs: unknown,
  path: string,
): string[] {
  const differences: string[] = [];
  const named = new Map(
    Object.entries(theirs ?? {}).map(([name, value]) => [ourName(path, name), value]),
  );
  for (const [name, field] of kafkaFields(fields)) {
    const at = `${path}.${name}`;
    const value = property(ours, name);
    const printed = named.get(name);
    if (printed !== undefined) differences.push(...compareValue(field, value, printed, at));
    else if (show(value) !== show(defaultValue(field))) {
      differences.push(`${at}: not printed, but ${show(value)}`);
    }
  }
  for (const name of named.keys()) {
    if (!(name in fields)) differences.push(`${path}.${name}: printed, but no field`);
  }
  return differences;
}

function compareValue(field: Field, ours: unknown, printed: unknown, path: string): string[] {
  // Kafka does not print the content of records.
  if (field.type === 'records') return [];
  const { element, fields } = field;
  if (ours !== null && printed !== null) {
    if (fields !== undefined) return compareWithJson(fields, ours, printed, path);
    if (element !== undefined && Array.isArray(ours) && Array.isArray(printed)) {
      if (ours.length !== printed.length) return [`${path}: ${ours.length} elements`];
      return ours.flatMap((item: unknown, index) =>
        compareValue(element, item, printed[index], `${path}[${index}]`),
      );
    }
  }
  const expected = Buffer.isBuffer(ours) ? ours.toString('base64') : ours;
  return isSame(expected, printed) ? [] : [`${path}: ${show(ours)}, printed ${show(printed)}`];
}

// Above 2^53, numbers are rounded, and so are the digits.
function isSame(ours: unknown, printed: unknown): boolean {
  if (typeof ours === 'bigint' && typeof printed === 'number') return ours === BigInt(printed);
  if (typeof ours === 'number' && typeof printed === 'bigint') return ours === Number(printed);
  return ours === printed;
}

function property(of: unknown, name: string): unknown {
  return typeof of === 'object' && of !== null ? Reflect.get(of, name) : undefined;
}

function show(value: unknown): string | undefined {
  return JSON.stringify(value, (_key, part: unknown) =>
    typeof part === 'bigint' ? `${part}n` : part,
  );
}
