/** The rows that the contract sends: numbered ones, and the edge values of every type. */
import { hash } from 'node:crypto';
import { Decimal } from '../../data/decimal.ts';
import { toJsonText } from '../../data/json.ts';
import { DAY_MS, type Schema, schemas } from '../../data/schema.ts';
import { asInt64 } from '../../data/values.ts';

export interface Row {
  readonly id: number;
  readonly type: ValueType;
  /** `TYPE_value`. The row's other fields are null. */
  readonly field: string;
  readonly value: unknown;
  /** Whether it is so common a value that a connector may not refuse it. */
  readonly isOrdinary: boolean;
  /** `id` and the field as one line of JSON. */
  readonly json: string;
}

interface Samples {
  readonly schema: Schema;
  /** The first is the ordinary one. */
  readonly edges: readonly unknown[];
  draw(bytes: Buffer): unknown;
}

const DRAWN_COUNT = 3;
const specialFloats = [0, -0, NaN, Infinity, -Infinity];
const texts = ['', ' a ', `'"\\,;%_$1?`, 'a\r\nb\t', 'a\0b', '\uFEFFü注😀\u2028', 'null', '1e3'];
const dates = (...each: string[]): Date[] => each.map((text) => new Date(text));
const textFrom = (bytes: Buffer): string =>
  String.fromCodePoint(...[0, 2, 4, 6].map((at) => 32 + (bytes.readUInt16BE(at) % 0xd000)));

const samples = {
  string: { schema: schemas.string, edges: ['plain', ...texts, 'x'.repeat(3000)], draw: textFrom },
  boolean: { schema: schemas.boolean, edges: [true, false], draw: (bytes) => bytes.readInt8() < 0 },
  int8: integers(schemas.int8, 8),
  int16: integers(schemas.int16, 16),
  int32: integers(schemas.int32, 32),
  int64: integers(schemas.int64, 64, 2n ** 53n + 1n),
  float32: {
    schema: schemas.float32,
    edges: [1.5, 0.1, 16_777_215, 3.4e38, 2 ** -126, ...specialFloats].map(Math.fround),
    draw: (bytes) => Math.fround(bytes.readInt32BE() / 1000),
  },
  float64: {
    schema: schemas.float64,
    edges: [1.5, 0.1 + 0.2, 10, 2 ** 63, 1e21, Number.MAX_VALUE, 5e-324, ...specialFloats],
    draw: (bytes) => bytes.readInt32BE() / 7,
  },
  decimal: {
    schema: schemas.decimal(4),
    edges: [125_000n, 0n, -1n, 10n ** 30n - 1n].map((unscaled) => new Decimal(unscaled, 4)),
    draw: (bytes) => new Decimal(bytes.readBigInt64BE(), 4),
  },
  bytes: {
    schema: schemas.bytes,
    edges: [Buffer.of(1, 200), Buffer.of(), Buffer.from(Array.from({ length: 256 }, (_, n) => n))],
    draw: (bytes) => bytes,
  },
  date: {
    schema: schemas.date,
    edges: dates(
      '2024-02-29',
      '1970-01-01',
      '1969-12-31',
      '1582-10-10',
      '0001-01-01',
      '9999-12-31',
    ),
    draw: (bytes) => new Date(bytes.readInt16BE() * DAY_MS),
  },
  time: {
    schema: schemas.time,
    edges: [3_600_000, 0, 1, DAY_MS - 1].map((ms) => new Date(ms)),
    draw: (bytes) => new Date(bytes.readUInt32BE() % DAY_MS),
  },
  timestamp: {
    schema: schemas.timestamp,
    edges: dates(
      '2024-02-29T23:30:00Z',
      '1970-01-01T00:00:00Z',
      '1969-12-31T23:59:59.999Z',
      '0001-01-01T00:00:00Z',
      '9999-12-31T23:59:59.999Z',
    ),
    draw: (bytes) => new Date(bytes.readInt32BE() * 1001),
  },
  array: {
    schema: schemas.array(schemas.string),
    edges: [['a', 'b'], [], ['', 'NULL', '{"a",\\}']],
    draw: (bytes) => [textFrom(bytes)],
  },
  map: {
    schema: schemas.map(schemas.string, schemas.int32),
    edges: [new Map([['a', 1]]), new Map(), new Map([['__proto__', 1]])],
    draw: (bytes) => new Map([[textFrom(bytes), bytes.readInt32BE()]]),
  },
  struct: {
    schema: schemas.struct({ n: schemas.int64 }, 'contract.Inner'),
    edges: [{ n: 1 }, { n: 2n ** 53n + 1n }],
    draw: (bytes) => ({ n: asInt64(bytes.readBigInt64BE()) }),
  },
} satisfies Record<string, Samples>;

export type ValueType = keyof typeof samples;

/** Rows of plain text with the IDs `first` to `last`. */
export function numberedRows(first: number, last: number): Row[] {
  return Array.from({ length: last - first + 1 }, (_, index) =>
    rowOf(first + index, 'string', `row ${first + index}`, true),
  );
}

export function valueRows(seed: number): Row[] {
  let id = 0;
  return (Object.keys(samples) as ValueType[]).flatMap((type) => {
    const { edges, draw }: Samples = samples[type];
    const drawn = Array.from({ length: DRAWN_COUNT }, (_, index) =>
      draw(hash('sha256', `${seed} ${type} ${index}`, 'buffer')),
    );
    return [...edges, null, ...drawn].map((value, index) => rowOf(++id, type, value, index === 0));
  });
}

/** The same values under other IDs. */
export function shifted(rows: readonly Row[], by: number): Row[] {
  return rows.map(({ id, type, value, isOrdinary }) => rowOf(id + by, type, value, isOrdinary));
}

/** The schema of the rows of a place with these types. */
export function rowSchema(types: readonly ValueType[]): Schema {
  const fields = types.map((type) => [`${type}_value`, schemas.optional(samples[type].schema)]);
  return schemas.struct({ id: schemas.int32, ...Object.fromEntries(fields) }, 'contract.Row');
}

function rowOf(id: number, type: ValueType, value: unknown, isOrdinary: boolean): Row {
  const field = `${type}_value`;
  const json = toJsonText({ id, [field]: value }, rowSchema([type]));
  return { id, type, field, value, isOrdinary, json };
}

function integers(schema: Schema, bits: number, ...more: bigint[]): Samples {
  const limit = 2n ** BigInt(bits - 1);
  return {
    schema,
    edges: [7n, 0n, -limit, limit - 1n, ...more].map(asInt64),
    draw: (bytes) => asInt64(BigInt.asIntN(bits, bytes.readBigInt64BE())),
  };
}
