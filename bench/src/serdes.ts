/** The CPU time of the registry serdes for one record, beside a library of each format alone. */
import assert from 'node:assert/strict';
import { create, fromBinary, type Message, toBinary } from '@bufbuild/protobuf';
import { startBroker } from '@odradek/broker';
import {
  RegistryClient,
  RegistrySerde,
  type SchemaDefinition,
} from '@odradek/client/schema-registry';
import { startRegistry } from '@odradek/schema-registry/server';
import { Ajv } from 'ajv';
import avsc from 'avsc';
import protobufjs from 'protobufjs';
import type { BenchRun, Section } from './measuring/bench-run.ts';
import { median } from './measuring/measurements.ts';

const RECORDS = 40_000;
const TURNS_PER_ROUND = 7;

interface Library {
  readonly name: string;
  readonly definition: SchemaDefinition;
  encode(value: object): Uint8Array;
  decode(bytes: Buffer): unknown;
}

const order = {
  id: 1_234_567,
  customer: 'customer-4711@shop.example',
  total: 99.95,
  paid: true,
  items: [
    { sku: 'A-1001', quantity: 2 },
    { sku: 'B-2002', quantity: 1 },
  ],
};

export const serdes: Section = {
  name: 'serdes',
  measures: 'cached registry serdes beside the libraries of their formats',
  async run(run) {
    await using broker = await startBroker();
    await using server = await startRegistry({ bootstrapServers: broker.bootstrapServers });
    const registry = new RegistryClient({ url: server.url });
    for (const { name, definition, encode, decode } of [
      avro(),
      json(),
      ...(await protobuf(registry)),
    ]) {
      const serde = new RegistrySerde(registry, definition);
      const where = { topic: name, part: 'value' } as const;
      await serde.prepare(name);
      const [framed, bare] = [await serde.serialize(order, where), Buffer.from(encode(order))];
      assert.deepEqual(framed.subarray(-bare.length), bare);
      const title = `${definition.schemaType} beside ${name}`;
      compare(run, `write ${title}`, [() => serde.serialize(order, where), () => encode(order)]);
      compare(run, `read ${title}`, [() => serde.deserialize(framed, where), () => decode(bare)]);
    }
  },
};

function compare(run: BenchRun, name: string, tasks: readonly (() => unknown)[]): void {
  const turn = (): number[] => tasks.map((task) => nanosecondsFor(task, RECORDS / run.divisor));
  // The first turn warms up.
  const turns = Array.from({ length: 1 + TURNS_PER_ROUND * run.rounds }, turn).slice(1);
  const [ours = 0, theirs = 0] = tasks.map((_, index) =>
    median(turns.map((times) => times[index] ?? 0)),
  );
  run.say(`${name}: ${Math.round(ours)} ns and ${Math.round(theirs)} ns`);
  run.measured.add('odradek', { name, unit: '× the time', better: 'lower' }, ours / theirs);
}

function nanosecondsFor(task: () => unknown, count: number): number {
  const start = process.cpuUsage();
  for (let index = 0; index < count; index++) task();
  const { user, system } = process.cpuUsage(start);
  return ((user + system) * 1000) / count;
}

function avro(): Library {
  const record = (name: string, types: object): avsc.schema.RecordType => ({
    type: 'record',
    name,
    fields: Object.entries(types).map(([field, type]) => ({ name: field, type })),
  });
  const items = { type: 'array', items: record('Item', { sku: 'string', quantity: 'int' }) };
  const schema = record('Order', {
    id: 'long',
    customer: ['null', 'string'],
    total: 'double',
    paid: 'boolean',
    items,
  });
  const type = avsc.Type.forSchema(schema);
  return {
    name: 'avsc',
    definition: { schemaType: 'AVRO', schema },
    encode: (value) => type.toBuffer(value),
    decode: (bytes) => type.fromBuffer(bytes),
  };
}

function json(): Library {
  const object = (properties: object): object => ({
    type: 'object',
    properties,
    required: Object.keys(properties),
    additionalProperties: false,
  });
  const [text, integer] = [{ type: 'string' }, { type: 'integer' }];
  const items = { type: 'array', items: object({ sku: text, quantity: integer }) };
  const schema = object({
    id: integer,
    customer: text,
    total: { type: 'number' },
    paid: { type: 'boolean' },
    items,
  });
  const validate = new Ajv().compile(schema);
  const valid = (value: unknown): unknown => (validate(value) ? value : assert.fail('invalid'));
  return {
    name: 'ajv',
    definition: { schemaType: 'JSON', schema },
    encode: (value) => Buffer.from(JSON.stringify(valid(value))),
    decode: (bytes) => valid(JSON.parse(bytes.toString())),
  };
}

/** The serde is built on Protobuf-ES. protobufjs generates code, and validates only on request. */
async function protobuf(registry: RegistryClient): Promise<Library[]> {
  const schema = `syntax = "proto3";
    message Order {
      int32 id = 1; string customer = 2; double total = 3; bool paid = 4; repeated Item items = 5;
    }
    message Item { string sku = 1; int32 quantity = 2; }`;
  const definition = { schemaType: 'PROTOBUF', schema } as const;
  const descriptor = (await registry.parse(definition)).codec().descriptors?.getMessage('Order');
  assert.ok(descriptor);
  const type = protobufjs.parse(schema).root.lookupType('Order');
  return [
    {
      name: 'Protobuf-ES',
      definition,
      encode: (value) => toBinary(descriptor, create(descriptor, value as Message)),
      decode: (bytes) => fromBinary(descriptor, bytes),
    },
    {
      name: 'protobufjs',
      definition,
      encode: (value) => type.encode(value).finish(),
      decode: (bytes) => type.decode(bytes),
    },
  ];
}
