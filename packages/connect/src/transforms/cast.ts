/** The transform Cast. Numbers are narrowed as in Java. */
import { Decimal } from '../data/decimal.ts';
import { ConfigError, DataError } from '../data/errors.ts';
import { bySchema, DATE, DAY_MS, type Schema, type Typed } from '../data/schema.ts';
import { toLiteral } from '../data/text.ts';
import { asInt64, fieldOf, isNull, isStruct, wrongType } from '../data/values.ts';
import { choiceOf, setting, splitList } from '../plugin/settings.ts';
import { defaultsSetting, forKeyAndValue, structOf } from './key-or-value.ts';

const targets = [
  'int8',
  'int16',
  'int32',
  'int64',
  'float32',
  'float64',
  'boolean',
  'string',
] as const;
type Target = (typeof targets)[number];

export const cast = forKeyAndValue({
  name: 'Cast',
  summary: 'Casts individual fields, or the whole key or value, to another type.',
  settings: {
    spec: setting.parsed(
      parseSpec,
      'LIST',
    )(
      `Pairs of a field and a type, such as id:int64, or a single type for the whole key or value. The types are ${targets.join(', ')}.`,
    ),
    ...defaultsSetting,
  },
  create: (config) => {
    const { spec } = config;
    const changed = bySchema((schema) => {
      if (typeof spec === 'string') return { ...schema, ...castSchema(schema, spec) };
      return {
        ...schema,
        fields: schema.fields?.map((field) => ({
          ...field,
          schema: castSchema(field.schema, spec.get(field.name)),
        })),
      };
    });
    return (part) => {
      if (part.value === null) return undefined;
      const schema = part.schema && changed(part.schema);
      if (typeof spec === 'string') return { value: castValue(part, spec), schema };
      const struct = structOf(part, config);
      const entries = [...spec].flatMap(([name, target]) => {
        const own = part.schema?.fields?.find((field) => field.name === name)?.schema;
        if (schema !== undefined && own === undefined) return [];
        return [[name, castValue({ value: fieldOf(struct, name), schema: own }, target)]];
      });
      return { value: { ...struct, ...Object.fromEntries(entries) }, schema };
    };
  },
});

function parseSpec(text: string): Target | ReadonlyMap<string, Target> {
  if (!text.includes(':')) return choiceOf(text, targets);
  const pairs = splitList(text).map((pair) => pair.split(':').map((part) => part.trim()));
  if (pairs.some((pair) => pair.length !== 2)) throw new ConfigError('each cast is field:type');
  return new Map(pairs.map(([name = '', type = '']) => [name, choiceOf(type, targets)]));
}

function castSchema(schema: Schema, type: Target | undefined): Schema {
  if (type === undefined) return schema;
  const fallback = castValue({ value: schema.default, schema }, type) ?? undefined;
  return { type, name: undefined, optional: schema.optional, default: fallback };
}

export function castValue({ value, schema }: Typed, target: Target): unknown {
  if (isNull(value)) return null;
  const isCollection = Array.isArray(value) || value instanceof Map || isStruct(value);
  if (isCollection || (value instanceof Uint8Array && target !== 'string'))
    throw wrongType(`something that can become ${target}`, value);
  if (target === 'string') return toLiteral(value, schema);
  if (typeof value === 'string') return parsed(value, target);
  const number =
    value instanceof Date ? value.getTime() / (schema?.name === DATE ? DAY_MS : 1) : Number(value);
  if (target === 'boolean') return Math.abs(number) >= 1;
  if (target === 'float32' || target === 'float64') return number;
  const bits = Number(target.slice(3));
  if (typeof value === 'bigint' || value instanceof Decimal)
    return asInt64(BigInt.asIntN(bits, BigInt(String(value).replace(/\..*/, ''))));
  const isFloat = schema?.type.startsWith('float') ?? !Number.isSafeInteger(number);
  return asInt64(
    BigInt.asIntN(bits, isFloat ? saturated(number, Math.max(32, bits)) : BigInt(number)),
  );
}

function saturated(number: number, bits: number): bigint {
  const limit = 2n ** BigInt(bits - 1);
  return number >= limit ? limit - 1n : number < -limit ? -limit : BigInt(Math.trunc(number) || 0);
}

function parsed(text: string, target: Exclude<Target, 'string'>): unknown {
  if (target === 'boolean') return text.toLowerCase() === 'true';
  if (target.startsWith('float')) {
    if (text.trim() !== '' && !Number.isNaN(Number(text))) return Number(text);
  } else if (/^[+-]?\d{1,40}$/.test(text)) {
    const whole = BigInt(text);
    if (BigInt.asIntN(Number(target.slice(3)), whole) === whole) return asInt64(whole);
  }
  throw new DataError(`"${text.slice(0, 40)}" cannot become ${target}`);
}
