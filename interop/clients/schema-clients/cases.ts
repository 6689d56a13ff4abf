/** The records that our serdes and Confluent's exchange. Values are in their JSON form. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RegistrySerdeOptions, Rule, SchemaDefinition } from '@odradek/client/schema-registry';

export interface Case {
  readonly name: string;
  /** Registered before the record is written. */
  readonly versions?: readonly SchemaDefinition[];
  readonly writer: RegistrySerdeOptions;
  readonly reader?: RegistrySerdeOptions;
  readonly value: object;
  /** What the reader gets, if not `value`. */
  readonly expected?: object;
  /** The name of the rule that refuses the value. */
  readonly refusedBy?: string;
}

const read = (name: string): string => readFileSync(join(import.meta.dirname, name), 'utf8');

function record(name: string, types: Readonly<Record<string, unknown>>): object {
  return {
    type: 'record',
    name,
    fields: Object.entries(types).map(([field, type]) => ({ name: field, type })),
  };
}

const avro: Case = {
  name: 'Avro',
  writer: {
    schemaType: 'AVRO',
    schema: record('shop.Order', {
      name: ['null', 'string'],
      total: 'shop.Money',
      price: { type: 'bytes', logicalType: 'decimal', precision: 30, scale: 2 },
      due: { type: 'int', logicalType: 'date' },
      at: { type: 'long', logicalType: 'timestamp-millis' },
    }),
    references: [{ name: 'shop.Money', schema: record('shop.Money', { cents: 'long' }) }],
  },
  value: {
    name: 'Žofie',
    total: { cents: 1 - 2 ** 53 },
    price: '-12345678901234567890.05',
    due: '1883-07-03',
    at: '2026-12-01T09:30:00.123Z',
  },
};

const json: Case = {
  name: 'JSON',
  writer: {
    schemaType: 'JSON',
    schema: {
      title: 'Order',
      type: 'object',
      properties: { name: { type: 'string' }, total: { $ref: 'money.json' } },
    },
    references: [{ name: 'money.json', schema: { properties: { cents: { type: 'integer' } } } }],
  },
  value: { name: 'Žofie', total: { cents: 5 } },
};

export const protobuf: Case = {
  name: 'Protobuf',
  writer: {
    schemaType: 'PROTOBUF',
    schema: read('order.proto'),
    references: [{ name: 'money.proto', schema: read('money.proto') }],
    message: 'Basket.Order',
  },
  value: {
    customerName: 'Žofie',
    total: { cents: '9007199254740993' },
    at: '2026-12-01T09:30:00.123Z',
    due: { year: 1883, month: 7, day: 3 },
    counts: { a: -1 },
    cash: false,
  },
};

const receipt: Case = {
  name: 'Protobuf',
  writer: { ...protobuf.writer, message: 'Receipt' },
  value: { customerName: 'Žofie', total: { cents: '5' } },
};

const major = (number: number) => ({ version: { metadata: { major: `${number}` } } });

function withRules({ name, writer, value }: Case, field: string): Case[] {
  const domainRules: Rule[] = [
    {
      name: 'priced',
      doc: 'must be priced',
      kind: 'CONDITION',
      mode: 'WRITE',
      type: 'CEL',
      expr: 'message.total.cents != 0',
    },
    {
      name: 'mask',
      kind: 'TRANSFORM',
      mode: 'WRITE',
      type: 'CEL_FIELD',
      tags: ['PII'],
      expr: 'value + "!"',
    },
  ];
  const metadata = { properties: { major: '1' }, tags: { '**.*name': ['PII'] } };
  const shared = {
    versions: [{ schema: '', ...writer, metadata, ruleSet: { domainRules } }],
    writer: { ...writer, ...major(1) },
  };
  return [
    {
      ...shared,
      name: `${name} with a field rule`,
      value,
      expected: { ...value, [field]: 'Žofie!' },
    },
    {
      ...shared,
      name: `${name} with a failing condition`,
      value: { ...value, total: { cents: 0 } },
      refusedBy: 'priced',
    },
  ];
}

function migrations(): Case[] {
  const migrationRules: Rule[] = [
    { name: 'up', kind: 'TRANSFORM', mode: 'UPGRADE', type: 'JSONATA', expr: '{"height": size}' },
    {
      name: 'down',
      kind: 'TRANSFORM',
      mode: 'DOWNGRADE',
      type: 'JSONATA',
      expr: '{"size": height}',
    },
  ];
  const versions = ['size', 'height'].map(
    (field, index): SchemaDefinition => ({
      schemaType: 'AVRO',
      schema: record('Box', { [field]: 'int' }),
      metadata: { properties: { major: `${index + 1}` } },
      ruleSet: index === 0 ? undefined : { migrationRules },
    }),
  );
  const [size, height] = [{ size: 3 }, { height: 3 }];
  return [
    {
      name: 'an upgrade',
      versions,
      writer: { ...versions[0], ...major(1) },
      reader: major(2),
      value: size,
      expected: height,
    },
    {
      name: 'a downgrade',
      versions,
      writer: { ...versions[1], ...major(2) },
      reader: major(1),
      value: height,
      expected: size,
    },
  ];
}

export const cases: readonly Case[] = [
  ...[avro, json, protobuf].flatMap((each): Case[] => [
    each,
    {
      ...each,
      name: `${each.name} with a GUID header`,
      writer: { ...each.writer, idLocation: 'header' },
    },
  ]),
  ...withRules(avro, 'name'),
  ...withRules(json, 'name'),
  ...withRules(receipt, 'customerName'),
  ...migrations(),
];
