/** The transform TimestampConverter. */
import { eventTimeTypes, unitNanosOf } from '@odradek/records/time-types';
import { DateFormat } from '../data/date-format.ts';
import { ConfigError } from '../data/errors.ts';
import { bySchema, DAY_MS, type Schema, schemas } from '../data/schema.ts';
import { asInt64, fieldOf, isNull, wrongType } from '../data/values.ts';
import { type ConfigOf, setting } from '../plugin/settings.ts';
import { defaultsSetting, forKeyAndValue, structOf } from './key-or-value.ts';

const targetSchemas = {
  string: schemas.string,
  unix: schemas.int64,
  Date: schemas.date,
  Time: schemas.time,
  Timestamp: schemas.timestamp,
};
const nanosIn = {
  seconds: 1_000_000_000n,
  milliseconds: 1_000_000n,
  microseconds: 1000n,
  nanoseconds: 1n,
};

/** The numbers of change events have their unit in the name of their schema. */
const nanosByName = new Map<string | undefined, bigint>(
  [...eventTimeTypes].flatMap(([name, type]) =>
    type.of === 'duration' ? [] : [[name, unitNanosOf(type)] as const],
  ),
);

const settings = {
  field: setting.string(
    'The field that contains the time. If this is empty, the whole key or value is converted.',
    '',
  ),
  'target.type': setting.oneOf(
    'string',
    'unix',
    'Date',
    'Time',
    'Timestamp',
  )('The type to convert the time to.'),
  format: setting.parsed((text) => (text === '' ? undefined : new DateFormat(text)))(
    'The format of times that are strings, such as yyyy-MM-dd.',
    '',
  ),
  'unix.precision': setting.oneOf(
    'seconds',
    'milliseconds',
    'microseconds',
    'nanoseconds',
  )('The unit of Unix times.', 'milliseconds'),
  ...defaultsSetting,
};
type Config = ConfigOf<typeof settings>;

export const timestampConverter = forKeyAndValue({
  name: 'TimestampConverter',
  summary:
    "Converts a time between a string, a Unix time and Connect's Date, Time and Timestamp types.",
  settings,
  create: (config) => {
    const { field, 'target.type': target } = config;
    if (target === 'string' && config.format === undefined)
      throw new ConfigError('target.type=string needs a format');
    const converted = ({ optional }: Schema): Schema => ({ ...targetSchemas[target], optional });
    const changed = bySchema((schema) => {
      if (field === '') return converted(schema);
      const fields = schema.fields?.map((each) =>
        each.name === field ? { name: field, schema: converted(each.schema) } : each,
      );
      return { ...schema, fields, default: convert(schema.default, schema) ?? undefined };
    });
    const timeSchemaOf = bySchema(
      (schema) => schema.fields?.find(({ name }) => name === field)?.schema ?? schema,
    );
    const convert = (value: unknown, schema: Schema | undefined): unknown => {
      if (isNull(value)) return null;
      if (field === '') return fromDate(toDate(value, schema, config), config);
      const struct = structOf({ value, schema }, config);
      const time = fieldOf(struct, field);
      const date = time === null ? null : toDate(time, schema && timeSchemaOf(schema), config);
      return { ...struct, [field]: date && fromDate(date, config) };
    };
    return ({ value, schema }) => ({
      value: convert(value, schema),
      schema: schema && changed(schema),
    });
  },
});

function toDate(
  value: unknown,
  schema: Schema | undefined,
  { format, 'unix.precision': unit }: Config,
): Date {
  if (value instanceof Date) return value;
  if (typeof value === 'string' && format !== undefined) return format.parse(value);
  if (typeof value === 'bigint' || (typeof value === 'number' && Number.isInteger(value))) {
    const nanos = nanosByName.get(schema?.name) ?? nanosIn[unit];
    const date = new Date(Number((BigInt(value) * nanos) / nanosIn.milliseconds));
    if (!Number.isNaN(date.getTime())) return date;
  }
  throw wrongType(`a date, a time in ${unit}, or a text with the setting format`, value);
}

function fromDate(date: Date, config: Config): unknown {
  const midnightMs = Math.floor(date.getTime() / DAY_MS) * DAY_MS;
  switch (config['target.type']) {
    case 'string':
      return config.format?.format(date);
    case 'unix':
      return asInt64(
        (BigInt(date.getTime()) * nanosIn.milliseconds) / nanosIn[config['unix.precision']],
      );
    case 'Date':
      return new Date(midnightMs);
    case 'Time':
      return new Date(date.getTime() - midnightMs);
    case 'Timestamp':
      return date;
  }
}
