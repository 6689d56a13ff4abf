import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type RegistryClient, RegistryError } from '@odradek/client/schema-registry';
import { builderOf, Misfit, scanColumns } from '@odradek/records';
import { read, schemaOf, shapeOf, struct } from '@odradek/records/testing';
import { type ParsedSchema } from '@odradek/schemas';
import { RecordView } from '@odradek/wire/records';
import * as fc from 'fast-check';
import {
  type Column,
  type ScalarKind,
  type SqlType,
  scalarKinds,
  typeText,
} from '../../model/types.ts';
import { select } from '../../testing/in-duckdb.ts';
import type { Input, Output } from '../plan/plan.ts';
import { EvaluationError, intOf, type Row, type Value } from '../values/value.ts';
import { valueWriter } from './fill-builder.ts';
import { OutputEncoder } from './output-encoder.ts';
import { outputSchemas } from './output-schemas.ts';
import { valueReader } from './read-builder.ts';
import { RecordReader } from './record-reader.ts';

const ids = { key: 1, value: 2 };
const bytesOf = (text: string): string => Buffer.from(text).toString('latin1');

function integers(min: bigint, max: bigint, ...others: bigint[]): fc.Arbitrary<Value> {
  const near = [0n, 6n, 7n, 31n, 32n, 52n, 53n, 63n, 64n]
    .flatMap((bits) => [-1n, 0n, 1n].flatMap((step) => [2n ** bits + step, step - 2n ** bits]))
    .filter((value) => value >= min && value <= max);
  const anySize = fc
    .tuple(fc.bigInt(min, max), fc.bigInt(0n, 100n))
    .map(([all, bits]) => all >> bits);
  return fc.oneof(anySize, fc.constantFrom(min, max, ...near, ...others)).map(intOf);
}

const signed = (bits: bigint) => integers(-(2n ** (bits - 1n)), 2n ** (bits - 1n) - 1n);
const digits = (count: number) => integers(1n - 10n ** BigInt(count), 10n ** BigInt(count) - 1n);
const times = (min: bigint, infinity = 2n ** 63n - 1n) =>
  integers(min, infinity - 1n, infinity, -infinity);

const scalars: Record<ScalarKind, fc.Arbitrary<Value>> = {
  boolean: fc.boolean(),
  tinyint: signed(8n),
  smallint: signed(16n),
  integer: signed(32n),
  bigint: signed(64n),
  ubigint: integers(0n, 2n ** 64n - 1n),
  hugeint: digits(38),
  float: fc.float(),
  double: fc.double(),
  varchar: fc.string({ unit: 'binary', maxLength: 40, size: 'max' }).map(bytesOf),
  json: fc.oneof(fc.json({ maxDepth: 2 }).map(bytesOf), fc.constantFrom('null', ' [1 ] ', '"a"')),
  blob: fc
    .uint8Array({ maxLength: 600, size: 'max' })
    .map((bytes) => Buffer.from(bytes).toString('latin1')),
  uuid: fc.uuid(),
  date: times(2n - 2n ** 31n, 2n ** 31n - 1n),
  time: integers(0n, 86_400_000_000n),
  timestamp: times(-9_223_372_022_400_000_000n),
  timestamptz: times(-9_223_372_022_400_000_000n),
  timestamp_ns: times(-9_223_286_400_000_000_000n),
  timestamptz_ns: times(-9_223_286_400_000_000_000n),
  interval: fc.tuple(signed(32n), signed(32n), signed(64n)),
};

const scalarTypes: SqlType[] = [
  ...scalarKinds.map((kind) => ({ kind })),
  ...[1, 4, 9, 15, 18, 19, 38].map((precision) => ({
    kind: 'decimal' as const,
    precision,
    scale: precision >> 1,
  })),
];
const allTypes = scalarTypes.flatMap((type): SqlType[] => [
  type,
  { kind: 'list', items: struct({ a: type, b: { kind: 'list', items: type } }) },
  { kind: 'map', keys: type, values: struct({ key: type }) },
]);

function present(type: SqlType): fc.Arbitrary<Value> {
  switch (type.kind) {
    case 'decimal':
      return digits(type.precision);
    case 'list':
      return fc.array(valuesOf(type.items), { maxLength: 3 });
    case 'map':
      return fc.uniqueArray(fc.tuple(present(type.keys), valuesOf(type.values)), {
        maxLength: 3,
        selector: ([key]) => String(key),
      });
    case 'struct':
      return fc.tuple(...type.fields.map((field) => valuesOf(field.type)));
    default:
      return scalars[type.kind];
  }
}

function valuesOf(type: SqlType): fc.Arbitrary<Value> {
  return fc.option(present(type), { freq: 8 });
}

async function samplesOf(type: SqlType): Promise<Value[]> {
  return await fc.sample(valuesOf(type), { seed: 7, numRuns: 150 });
}

function outputOf(columns: readonly Column[], more: Partial<Output> = {}): Output {
  return {
    kind: 'table',
    columns,
    conditions: [],
    values: [],
    key: [0],
    numbersCopies: false,
    ...more,
  };
}

function recordOf(key: Buffer | null, value: Buffer | null, offset = 0): RecordView {
  const bytes = Buffer.concat([key ?? Buffer.of(), value ?? Buffer.of()]);
  return new RecordView(bytes, offset, 1500, -1, {
    ...{ size: bytes.length, headerCount: 0, headersAt: bytes.length },
    ...{
      keyAt: 0,
      keySize: key?.length ?? -1,
      valueAt: key?.length ?? 0,
      valueSize: value?.length ?? -1,
    },
  });
}

function inputOf(key: SqlType, value: SqlType, names: readonly string[]): Input {
  const shapes = {
    key: { type: key, hasSchemaIds: true },
    value: { type: value, hasSchemaIds: true },
  };
  const columns = names.map((name) => scanColumns(shapes).find((column) => column.name === name)!);
  return { topic: 't', partitionCount: 1, ...shapes, columns, time: undefined };
}

async function parsed(output: Output): Promise<[ParsedSchema, ParsedSchema]> {
  const { key, value } = outputSchemas('1st.view-', output);
  return [await schemaOf('AVRO', JSON.parse(key!)), await schemaOf('AVRO', JSON.parse(value))];
}

function registryOf(schema: (id: number) => ParsedSchema): RegistryClient {
  return {
    schema: async (id: number) => schema(id),
    parse: async (each: unknown) => each,
  } as unknown as RegistryClient;
}

test('each type comes back from the topic of a view, in its values and its keys', async () => {
  for (const type of allTypes) {
    const columns = [{ name: 'v', type }];
    const output = outputOf(columns, { numbersCopies: true });
    const schemas = await parsed(output);
    const encoder = new OutputEncoder(output, ids);
    const input = inputOf(struct({ v: type }), struct({ v: type }), ['v', '_key']);
    const reader = new RecordReader(
      input,
      registryOf((id) => schemas[id - 1]!),
    );
    for (const [copy, value] of (await samplesOf(type)).entries()) {
      const key = encoder.key([value], copy)!;
      const row = await reader.read(recordOf(key, encoder.value([value])), 0);
      assert.deepEqual(row, [value, [value]], typeText(type));
      assert.deepEqual(encoder.readKey(key), { key: [value], copy }, typeText(type));
    }
  }
});

test('a builder gives back the values that were written into it', async () => {
  for (const type of allTypes) {
    const builder = builderOf(type);
    const values = await samplesOf(type);
    values.forEach(valueWriter(builder));
    assert.deepEqual([...values.keys()].map(valueReader(builder)), values, typeText(type));
  }
});

test('DuckDB sees in values what they stand for, from a builder and from the topic', async () => {
  const cases: [SqlType, Value, string][] = [
    [{ kind: 'ubigint' }, 2n ** 64n - 1n, '18446744073709551615'],
    [{ kind: 'hugeint' }, -(2n ** 64n), '-18446744073709551616'],
    [{ kind: 'decimal', precision: 20, scale: 2 }, -12_850, '-128.50'],
    [{ kind: 'varchar' }, bytesOf('Žižkov'), 'Žižkov'],
    [{ kind: 'json' }, '{"a": 1}', '{"a": 1}'],
    [
      { kind: 'uuid' },
      'f1234567-89ab-cdef-0123-456789abcdef',
      'f1234567-89ab-cdef-0123-456789abcdef',
    ],
    [{ kind: 'date' }, 1 - 2 ** 31, '-infinity'],
    [{ kind: 'timestamptz' }, 2n ** 63n - 1n, 'infinity'],
    [{ kind: 'timestamp_ns' }, -1, '1969-12-31 23:59:59.999999999'],
    [{ kind: 'interval' }, [1, -2, -1], '1 month -2 days -00:00:00.000001'],
    [
      { kind: 'map', keys: { kind: 'integer' }, values: { kind: 'boolean' } },
      [[1, true]],
      '{1=true}',
    ],
  ];
  for (const [type, value, text] of cases) {
    const builder = builderOf(type);
    valueWriter(builder)(value);
    assert.deepEqual(await select(builder, 'v::VARCHAR'), [text]);
    const output = outputOf([{ name: 'c', type }]);
    const payload = new OutputEncoder(output, ids).value([value]).subarray(5);
    const [, writer] = await parsed(output);
    assert.deepEqual(
      await read({ type: struct({ c: type }) }, [{ writer, payload }], 'v.c::VARCHAR'),
      [text],
    );
  }
});

test('a reader that knows only the schema gets nearly the same types', async () => {
  const columns = scalarTypes.map((type, index) => ({ name: `c${index}`, type }));
  const [, schema] = await parsed(outputOf(columns));
  const { type } = shapeOf(schema);
  assert.ok(type.kind === 'struct');
  const changes = type.fields
    .map((field, index) => [typeText(columns[index]!.type), typeText(field.type)])
    .filter(([from, to]) => from !== to);
  assert.deepEqual(Object.fromEntries(changes), {
    TINYINT: 'INTEGER',
    SMALLINT: 'INTEGER',
    UBIGINT: 'DECIMAL(20,0)',
    HUGEINT: 'DECIMAL(38,0)',
    INTERVAL: 'VARCHAR',
  });
});

test('the bytes are those of the specification', () => {
  const type = struct({
    n: { kind: 'bigint' },
    d: { kind: 'decimal', precision: 9, scale: 2 },
    l: { kind: 'list', items: { kind: 'varchar' } },
  });
  const encoder = new OutputEncoder(outputOf([{ name: 's', type }], { key: [] }), ids);
  const hex = '00 00000002 02 02 8101 02 04 0080 02 04 02 02 61 00 00';
  assert.equal(encoder.value([[-65, 128, ['a', null]]]).toString('hex'), hex.replaceAll(' ', ''));
  assert.equal(encoder.key([], 0)?.toString('hex'), '0000000001');
  assert.deepEqual(encoder.readKey(Buffer.from('0000000001', 'hex')), { key: [], copy: 0 });
  for (const other of ['', '0000000002', '000000000100', '0100000001'])
    assert.equal(encoder.readKey(Buffer.from(other, 'hex')), undefined);
});

test('a stream without a key has neither its schema nor its bytes', () => {
  const output = outputOf([{ name: 'a', type: { kind: 'double' } }], { kind: 'stream', key: [] });
  assert.equal(outputSchemas('s', output).key, undefined);
  assert.equal(new OutputEncoder(output, { key: undefined, value: 1 }).key([], 0), null);
});

test('every NaN is the same key', () => {
  const encoder = new OutputEncoder(outputOf([{ name: 'a', type: { kind: 'double' } }]), ids);
  const negative = Buffer.from('fff8000000000001', 'hex').readDoubleBE();
  assert.deepEqual(encoder.key([negative], 0), encoder.key([Number.NaN], 0));
});

test('a version with other columns is compatible in both directions', async () => {
  const [a, b, c] = ['a', 'b', 'c'].map((name) => ({
    name,
    type: struct({ [name]: { kind: 'date' } }),
  }));
  const [[, older], [, newer]] = await Promise.all([
    parsed(outputOf([a!, b!])),
    parsed(outputOf([c!, b!])),
  ]);
  assert.deepEqual(
    [older.incompatibilities(newer, 'reader'), newer.incompatibilities(older, 'reader')],
    [[], []],
  );
});

test('what Avro cannot hold is refused', () => {
  const integer = { kind: 'integer' } as const;
  const refused: [Column[], RegExp][] = [
    [[{ name: 'count_star()', type: integer }], /"count_star\(\)" cannot be written.*with AS/],
    [[{ name: 's', type: struct({ '': integer }) }], /In the column "s", the field ""/],
    [['id', 'ID'].map((name) => ({ name, type: integer })), /"ID" appears twice/],
    [[{ name: '_copy', type: integer }], /number equal rows/],
    [
      [{ name: 'm', type: { kind: 'map', keys: struct({ a: integer }), values: integer } }],
      /map_entries/,
    ],
  ];
  for (const [columns, message] of refused)
    assert.throws(() => outputSchemas('v', outputOf(columns, { numbersCopies: true })), {
      name: 'SqlError',
      message,
    });
  for (const [kind, value] of [
    ['hugeint', -(10n ** 38n)],
    ['json', '[NaN]'],
  ] as const) {
    const encoder = new OutputEncoder(outputOf([{ name: 'a', type: { kind } }]), ids);
    assert.throws(() => encoder.value([value]), EvaluationError);
    assert.equal(encoder.value([null]).toString('hex'), '000000000200');
  }
});

const order = struct({ id: { kind: 'bigint' }, note: { kind: 'varchar' } });

test('a row has the columns of the input in their order, and a bad record leaves no trace', () => {
  const names = [
    'note',
    '_offset',
    '_key',
    'id',
    '_partition',
    '_timestamp',
    '_has_value',
    '_headers',
  ];
  const reader = new RecordReader(inputOf({ kind: 'varchar' }, order, names), undefined);
  const rowOf = (value: string | null) =>
    reader.read(
      recordOf(Buffer.from('k'), value === null ? null : Buffer.from(value), 9),
      3,
    ) as Row;
  assert.throws(() => rowOf('{"note":"longer than a slot","id":"x"}'), {
    name: 'Misfit',
    path: 'id',
  });
  assert.deepEqual(rowOf('{"id":9007199254740993,"note":"é"}'), [
    bytesOf('é'),
    9,
    'k',
    9007199254740993n,
    3,
    1_500_000,
    true,
    [],
  ]);
  assert.deepEqual(rowOf(null), [null, 9, 'k', null, 3, 1_500_000, false, []]);
});

test('a failure of the registry is not a bad record, but an unknown schema is', async () => {
  const output = outputOf([{ name: 'id', type: { kind: 'bigint' } }]);
  const [, schema] = await parsed(output);
  const record = recordOf(null, new OutputEncoder(output, ids).value([5]));
  const readerWith = (...answers: (Error | ParsedSchema)[]) =>
    new RecordReader(
      inputOf({ kind: 'varchar' }, order, ['id']),
      registryOf(() => {
        const answer = answers.shift()!;
        if (answer instanceof Error) throw answer;
        return answer;
      }),
    );
  const down = new RegistryError('unavailable', 503);
  const reader = readerWith(down, schema);
  await assert.rejects(
    async () => reader.read(record, 0),
    (error) => error === down,
  );
  assert.deepEqual(await reader.read(record, 0), [5]);
  assert.deepEqual(reader.read(record, 0), [5]);
  await assert.rejects(
    async () => readerWith(new RegistryError('no such schema', 404, 40403)).read(record, 0),
    Misfit,
  );
});

test('a map from an array of entries may have no key that is null or repeated', async () => {
  const type = { kind: 'map', keys: { kind: 'integer' }, values: { kind: 'integer' } } as const;
  const output = outputOf([{ name: 'm', type }]);
  const [, schema] = await parsed(output);
  const reader = new RecordReader(
    inputOf({ kind: 'varchar' }, struct({ m: type }), ['m']),
    registryOf(() => schema),
  );
  for (const entries of [
    [[null, 1]],
    [
      [1, 1],
      [1, 2],
    ],
  ]) {
    const record = recordOf(null, new OutputEncoder(output, ids).value([entries]));
    await assert.rejects(async () => reader.read(record, 0), Misfit);
  }
});
