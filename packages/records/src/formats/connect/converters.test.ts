import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { startBroker } from '@odradek/broker';
import { type Converter, Decimal, parseConfig, type Schema, schemas } from '@odradek/connect';
import { builtInPlugins } from '@odradek/connect/built-in';
import { connectors } from '@odradek/connectors';
import { startRegistry } from '@odradek/schema-registry/server';
import { loadFormat, type SchemaType } from '@odradek/schemas';
import * as fc from 'fast-check';
import { type SqlType, typeText } from '../../model/types.ts';
import { PLACEHOLDER_PARAMETER } from '../change-events.ts';
import { keyShape, type Sample, valueShape } from '../shape.ts';
import {
  assertProjections,
  assertSurvives,
  damaged,
  decode,
  plain,
  read,
  struct,
} from '../testing/decoding.ts';

const stack = new AsyncDisposableStack();
after(() => stack.disposeAsync());
const { bootstrapServers } = stack.use(await startBroker());
const { url } = stack.use(await startRegistry({ bootstrapServers }));

type Write = (value: unknown, schema: Schema) => Promise<Sample>;

let topics = 0;

async function writerOf(
  name: string,
  settings: Record<string, string>,
  type?: SchemaType,
): Promise<Write> {
  const plugin = [...builtInPlugins, ...connectors].find((each) =>
    each.name.endsWith(name),
  ) as Converter;
  const conversion = await plugin.create(parseConfig(plugin.settings, settings), 'value');
  return async (value, schema) => {
    const bytes = Buffer.from((await conversion.encode(value, schema, `t${topics++}`)) as Buffer);
    if (type === undefined) return { writer: undefined, payload: bytes };
    const response = await fetch(`${url}/schemas/ids/${bytes.readInt32BE(1)}`);
    const registered = (await response.json()) as { schema: string };
    return {
      writer: (await loadFormat(type)).parse(registered.schema),
      payload: bytes.subarray(5),
    };
  };
}

const registry = { 'schema.registry.url': url };
const envelope = await writerOf('.JsonConverter', {});
const writers = {
  envelope,
  'envelope with numeric decimals': await writerOf('.JsonConverter', {
    'decimal.format': 'NUMERIC',
  }),
  Avro: await writerOf('.AvroConverter', registry, 'AVRO'),
  'JSON Schema': await writerOf('.JsonSchemaConverter', registry, 'JSON'),
};

const named = (schema: Schema, name: string): Schema => ({
  ...schema,
  name: `io.debezium.${name}`,
});
const numeric = (precision: number, scale: number): Schema => ({
  ...schemas.decimal(scale),
  parameters: { scale: String(scale), 'connect.decimal.precision': String(precision) },
});
const variable = named(
  schemas.struct({ scale: schemas.int32, value: schemas.bytes }),
  'data.VariableScaleDecimal',
);
const scaled = (text: string) => {
  const decimal = Decimal.parse(text) as Decimal;
  return { scale: decimal.scale, value: decimal.toBytes() };
};
const date = named(schemas.int32, 'time.Date');
const micros = named(schemas.int64, 'time.MicroTimestamp');
const zoned = named(schemas.string, 'time.ZonedTimestamp');
const uuid = '00010203-0405-0607-0809-0a0b0c0d0e0f';

// biome-ignore format: a table
const cases: [Schema, value: unknown, type: string, printed: string | null][] = [
  [numeric(12, 2), Decimal.parse('-19.90'), 'DECIMAL(12,2)', '-19.90'],
  [numeric(5, -2), Decimal.parse('1200'), 'DECIMAL(7,0)', '1200'],
  [schemas.decimal(3), Decimal.parse('1.500'), 'DECIMAL(38,3)', '1.500'],
  [variable, scaled('1.5'), 'DECIMAL(38,9)', '1.500000000'],
  [variable, scaled('-1.123456789012'), 'DECIMAL(38,12)', '-1.123456789012'],
  [variable, null, 'DECIMAL(38,9)', null],
  [schemas.date, new Date('2026-01-01'), 'DATE', '2026-01-01'],
  [schemas.time, new Date(1500), 'TIME', '00:00:01.5'],
  [schemas.timestamp, new Date(1500), 'TIMESTAMPTZ', '1970-01-01 00:00:01.5+00'],
  [date, -3633, 'DATE', '1960-01-21'],
  [date, -(2 ** 31), 'DATE', '-infinity'],
  [date, null, 'DATE', null],
  [named(schemas.int32, 'time.Time'), 1500, 'TIME', '00:00:01.5'],
  [named(schemas.int64, 'time.MicroTime'), 1500, 'TIME', '00:00:00.0015'],
  [named(schemas.int64, 'time.Timestamp'), -1, 'TIMESTAMP', '1969-12-31 23:59:59.999'],
  [micros, 1767265200123456, 'TIMESTAMP', '2026-01-01 11:00:00.123456'],
  [micros, 9223372036825200000n, 'TIMESTAMP', 'infinity'],
  [named(schemas.int64, 'time.NanoTimestamp'), 1767265200123456789n, 'TIMESTAMP_NS', '2026-01-01 11:00:00.123456789'],
  [zoned, '2026-01-01T11:00:00.123456Z', 'TIMESTAMPTZ', '2026-01-01 11:00:00.123456+00'],
  [zoned, '-infinity', 'TIMESTAMPTZ', '-infinity'],
  [named(schemas.int64, 'time.MicroDuration'), -90_000_000, 'INTERVAL', '-00:01:30'],
  [named(schemas.string, 'data.Uuid'), uuid, 'UUID', uuid],
  [named(schemas.string, 'data.Json'), '__unavailable', 'VARCHAR', '__unavailable'],
  [schemas.string, '2026-01-01', 'VARCHAR', '2026-01-01'],
  [schemas.bytes, Buffer.of(0xff, 0x41), 'BLOB', '\\xFFA'],
  [schemas.array(date), [1], 'DATE[]', '[1970-01-02]'],
  [schemas.map(schemas.string, numeric(3, 1)), new Map([['a', Decimal.parse('1.5')]]), 'MAP(VARCHAR, DECIMAL(3,1))', '{a=1.5}'],
];
const rowSchema = schemas.struct(
  Object.fromEntries(cases.map(([schema], index) => [`f${index}`, schemas.optional(schema)])),
);
const row = Object.fromEntries(cases.map(([, value], index) => [`f${index}`, value]));

for (const [name, write] of Object.entries(writers)) {
  test(`${name}: a logical type gives the column and the value`, async () => {
    const samples = [await write(row, rowSchema)];
    const shape = valueShape({ versions: [], samples });
    assert.ok(shape.type.kind === 'struct');
    assert.deepEqual(
      shape.type.fields.map(({ type }) => typeText(type)),
      cases.map((each) => each[2]),
    );
    const all = `[${cases.map((_, index) => `v.f${index}::VARCHAR`).join()}]`;
    assert.deepEqual(await read(shape, samples, all), [cases.map((each) => each[3])]);
    assertProjections(shape, samples);
  });

  test(`${name}: declared columns convert from the meaning`, async () => {
    const inner = schemas.struct({ day: date, sums: schemas.array(variable) });
    const time = named(schemas.int64, 'time.MicroTime');
    const schema = schemas.struct({ at: micros, total: numeric(12, 2), day: date, inner, time });
    const value = {
      at: 1_000_001,
      total: Decimal.parse('1.50'),
      day: 1,
      inner: { day: 0, sums: [scaled('2.5')] },
      time: -1e6,
    };
    const samples = [await write(value, schema)];
    const declared: [string, SqlType, string][] = [
      ['AT', { kind: 'timestamptz' }, '1970-01-01 00:00:01.000001+00'],
      ['at', { kind: 'bigint' }, '1000001'],
      ['total', { kind: 'double' }, '1.5'],
      ['total', { kind: 'varchar' }, '1.50'],
      ['day', { kind: 'timestamp' }, '1970-01-02 00:00:00'],
      ['time', { kind: 'interval' }, '-00:00:01'],
      ['inner', { kind: 'json' }, '{"day":"1970-01-01","sums":[2.5]}'],
    ];
    for (const [column, type, printed] of declared) {
      const shape = { type: struct({ [column]: type }) };
      assert.deepEqual(await read(shape, samples, `v."${column}"::VARCHAR`), [printed]);
    }
    const [misfit] = decode({ type: struct({ total: { kind: 'bigint' } }) }, samples).misfits;
    assert.match(misfit?.message ?? '', /rounded/);
  });
}

test('each record is read by the schema in its own envelope', async () => {
  const millis = named(schemas.int64, 'time.Timestamp');
  const pairs = schemas.map(schemas.int32, date);
  const write = (at: Schema, total: Schema) =>
    envelope(
      { at: 1000, total: Decimal.parse('1.5'), days: new Map([[7, 0]]) },
      schemas.struct({ at, total, days: pairs }),
    );
  const [first, second] = [await write(millis, numeric(5, 1)), await write(micros, numeric(5, 3))];
  const samples = [first, second, ...plain('{"schema":null,"payload":{"at":5,"total":2}}'), first];
  const shape = valueShape({ versions: [], samples });
  assert.equal(
    typeText(shape.type),
    'STRUCT("at" TIMESTAMP, "total" DECIMAL(7,3), "days" MAP(INTEGER, DATE))',
  );
  assert.deepEqual(
    await read(shape, samples, `concat_ws(' ', epoch_ms(v."at"), v.total, v.days)`),
    ['1000 1.500 {7=1970-01-01}', '1 1.500 {7=1970-01-01}', '5 2.000', '1000 1.500 {7=1970-01-01}'],
  );
});

test('a key in an envelope is typed like a value', async () => {
  const keys: [Sample[], string, string][] = [
    [
      [await envelope({ sku: 'a' }, schemas.struct({ sku: schemas.string }))],
      'STRUCT("sku" VARCHAR)',
      "{'sku': a}",
    ],
    [[await envelope('a', schemas.string)], 'VARCHAR', 'a'],
    [[await envelope(1, date)], 'DATE', '1970-01-02'],
    [plain('{"schema":null,"payload":7}'), 'BIGINT', '7'],
    [plain('{"sku":"a"}'), 'VARCHAR', '{"sku":"a"}'],
    [plain('{"schema":{'), 'VARCHAR', '{"schema":{'],
  ];
  for (const [samples, type, printed] of keys) {
    const shape = keyShape({ versions: [], samples });
    assert.equal(typeText(shape.type), type);
    assert.deepEqual(await read(shape, samples), [printed]);
  }
});

test('damaged envelopes are bad records, and leave no trace', async () => {
  const schema = schemas.struct({
    a: variable,
    b: schemas.map(schemas.int32, micros),
    c: schemas.array(numeric(5, 1)),
  });
  const good = await envelope(
    { a: scaled('1.5'), b: new Map([[1, 2]]), c: [Decimal.parse('1.5')] },
    schema,
  );
  const cut = good.payload.indexOf('"payload"');
  const tails = damaged(fc.constant(good.payload.subarray(cut))).map((tail) =>
    Buffer.concat([good.payload.subarray(0, cut), tail]),
  );
  const samples = plain(
    ...(await fc.sample(fc.oneof(tails, damaged(fc.constant(good.payload))), {
      numRuns: 1000,
      seed: 1,
    })),
  );
  await assertSurvives(valueShape({ versions: [], samples: [good] }), samples);
  await assertSurvives({ type: { kind: 'json' } }, samples);
  const mostlyGood = [...samples, ...samples.map(() => good)];
  await assertSurvives(valueShape({ versions: [], samples: mostlyGood }), samples);
});

test('the placeholder that a source declares comes through each converter', async () => {
  const placeholder = 'left "out"';
  const op = { ...schemas.string, parameters: { [PLACEHOLDER_PARAMETER]: placeholder } };
  const schema = schemas.struct(
    { op, after: schemas.struct({ id: schemas.int32 }) },
    'shop.Envelope',
  );
  const Protobuf = await writerOf('.ProtobufConverter', registry, 'PROTOBUF');
  for (const [name, write] of Object.entries({ ...writers, Protobuf })) {
    const shape = valueShape({
      versions: [],
      samples: [await write({ op: 'u', after: { id: 1 } }, schema)],
    });
    assert.deepEqual(shape.schemas?.placeholders, [placeholder], name);
    assert.equal(typeText(shape.type).split(',')[0], 'STRUCT("op" VARCHAR', name);
  }
});
