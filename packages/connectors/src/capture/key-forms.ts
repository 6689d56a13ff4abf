/** Which schemas of keys write the same values in the same way, and which values each of them holds. */
import { Decimal, type Field, fieldOf, isNull, type Schema, type Struct } from '@odradek/connect';

const PRECISION = 'connect.decimal.precision';
const integerBounds: Partial<Record<Schema['type'], number>> = {
  int8: 2 ** 7,
  int16: 2 ** 15,
  int32: 2 ** 31,
};

/**
 * The same for schemas that differ only in the order of their fields, or in limits: the width of an
 * integer, the precision of a decimal, the labels of an enum, and whether null is allowed.
 * The text is stored in the states of tables.
 */
export function formOf({ name, fields = [] }: Schema): string {
  return JSON.stringify([name, ...fields.map(formOfField).sort()]);
}

/**
 * For a key of the schema's form. An enum holds every label: PostgreSQL adds one without describing the
 * table again, so keys with that label may have been sent with the schema that lacks it.
 */
export function holdsKey({ fields = [] }: Schema, key: Struct): boolean {
  return fields.every(({ name, schema }) => holdsValue(schema, fieldOf(key, name)));
}

function formOfField({ name, schema }: Field): string {
  const { type, optional: _optional, parameters = {}, ...rest } = schema;
  const { allowed: _allowed, [PRECISION]: _precision, ...others } = parameters;
  return JSON.stringify([name, type.replace(/^int\d+/, 'int'), others, rest]);
}

function holdsValue({ type, optional, parameters }: Schema, value: unknown): boolean {
  if (isNull(value)) return optional === true;
  const bound = integerBounds[type];
  if (bound !== undefined) return Number(value) >= -bound && Number(value) < bound;
  const precision = parameters?.[PRECISION];
  if (precision === undefined || !(value instanceof Decimal)) return true;
  return String(value.unscaled).replace('-', '').length <= Number(precision);
}
