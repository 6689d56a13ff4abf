/** The transform MaskField. */
import { Decimal } from '../data/decimal.ts';
import { DataError } from '../data/errors.ts';
import type { Typed } from '../data/schema.ts';
import { fieldOf, isStruct, type Struct, wrongType } from '../data/values.ts';
import { setting } from '../plugin/settings.ts';
import { castValue } from './cast.ts';
import {
  defaultsSetting,
  demandNoColumn,
  fieldNamed,
  forKeyAndValue,
  structOf,
  variantOf,
} from './key-or-value.ts';

export const maskField = forKeyAndValue({
  name: 'MaskField',
  summary:
    'Masks fields by replacing their values with zero, an empty string, or a value of your choice.',
  settings: {
    fields: setting.list('The names of the fields to mask.'),
    replacement: setting.string('The value that replaces masked string and number fields.', null),
    ...defaultsSetting,
  },
  create: (config) => (part) => {
    const { fields, replacement } = config;
    const { schema } = part;
    const struct = structOf(part, config);
    for (const name of fields)
      if (!Object.hasOwn(struct, name)) {
        demandNoVariant(struct, name, fields);
        demandNoColumn(struct, name);
      }
    const masked = fields
      .filter((name) => fieldOf(struct, name) !== null)
      .map((name) => {
        const field = { value: struct[name], schema: schema && fieldNamed(schema, name).schema };
        return [name, replacement === null ? emptyLike(field) : replaced(field, replacement)];
      });
    return { value: { ...struct, ...Object.fromEntries(masked) }, schema };
  },
});

/** A header of a CSV file is soon spelled another way, and its column would be published. */
function demandNoVariant(struct: Struct, name: string, fields: readonly string[]): void {
  const variant = variantOf(struct, name, fields);
  if (variant !== undefined)
    throw new DataError(
      `the record has no field ${name} to mask, but has "${variant}": add that to fields`,
    );
}

function emptyLike({ value, schema }: Typed): unknown {
  if (typeof value !== 'object')
    return typeof value === 'string' ? '' : typeof value === 'boolean' ? false : 0;
  if (value instanceof Date) return new Date(0);
  if (value instanceof Decimal) return new Decimal(0n, value.scale);
  if (value instanceof Map) return new Map();
  if (Array.isArray(value)) return [];
  if (isStruct(value) && schema === undefined) return {};
  throw wrongType('a field that can be masked', value);
}

function replaced({ value, schema }: Typed, replacement: string): unknown {
  if (typeof value === 'string') return replacement;
  if (value instanceof Decimal) return Decimal.parse(replacement);
  if (typeof value !== 'number' && typeof value !== 'bigint')
    throw wrongType('a text or a number', value);
  return castValue(
    { value: replacement },
    schema?.type.startsWith('int') === true ? 'int64' : 'float64',
  );
}
