/**
 * Logical types: what the value of a plainer type stands for. As the specification asks, one that is
 * unknown, or does not fit its type, is ignored.
 */

export type LogicalType =
  | { readonly name: 'decimal'; readonly precision: number; readonly scale: number }
  | { readonly name: PlainLogicalType };

type PlainLogicalType = keyof typeof typesOf;

/** The types that each can be written as. */
const typesOf = {
  'big-decimal': ['bytes'],
  date: ['int'],
  duration: ['fixed'],
  'local-timestamp-micros': ['long'],
  'local-timestamp-millis': ['long'],
  'local-timestamp-nanos': ['long'],
  'time-micros': ['long'],
  'time-millis': ['int'],
  'timestamp-micros': ['long'],
  'timestamp-millis': ['long'],
  'timestamp-nanos': ['long'],
  uuid: ['string', 'fixed'],
} as const;

const fixedSizes: Readonly<Record<string, number>> = { duration: 12, uuid: 16 };

export function logicalTypeOf(
  type: string,
  json: Readonly<Record<string, unknown>>,
  size?: number,
): LogicalType | undefined {
  const name = json['logicalType'];
  if (name === 'decimal') return decimalOf(type, json, size);
  if (!isPlain(name) || !typesOf[name].some((each) => each === type)) return undefined;
  return size === undefined || size === fixedSizes[name] ? { name } : undefined;
}

function isPlain(name: unknown): name is PlainLogicalType {
  return typeof name === 'string' && Object.hasOwn(typesOf, name);
}

function decimalOf(
  type: string,
  { precision, scale = 0 }: Readonly<Record<string, unknown>>,
  size = Number.POSITIVE_INFINITY,
): LogicalType | undefined {
  if (type !== 'bytes' && type !== 'fixed') return undefined;
  if (typeof precision !== 'number' || !Number.isInteger(precision)) return undefined;
  if (typeof scale !== 'number' || !Number.isInteger(scale)) return undefined;
  // The digits that always fit into a signed number of so many bytes.
  const digitsMax = Math.floor(Math.log10(2) * (8 * size - 1));
  const isValid = precision > 0 && precision <= digitsMax && scale >= 0 && scale <= precision;
  return isValid ? { name: 'decimal', precision, scale } : undefined;
}
