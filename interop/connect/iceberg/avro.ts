/** Avro with every type. Its versions add a field, rename two, widen two and remove one. */
import { type Cell, decimalText, doubleCell, type Row, rowOf } from './cells.ts';
import type { Dice } from './dice.ts';
import { bytesOf, type Format, type Made, zigzag } from './format.ts';

interface Kind {
  readonly schema: unknown;
  make(dice: Dice): readonly [Buffer, Cell];
}

/** `column` is its last name, if that is another. */
type Field = readonly [name: string, kind: Kind, more?: { column?: string; aliases?: string[] }];

export const avro: Format = {
  value: (dice, version) => made(rowKind(version), dice),
  event(dice, version, op) {
    const row = rowKind(version);
    const side = (schema: unknown, isSet: boolean): Kind => ({
      schema: ['null', schema],
      make: () => (isSet ? branch(1, row.make(dice)) : [zigzag(0), null]),
    });
    const envelope = record('Envelope', [
      ['before', side(row.schema, op === 'u' || op === 'd')],
      ['after', side('Row', op === 'c' || op === 'u')],
      ['op', text(() => op)],
    ]);
    const event = made(envelope, dice);
    return { ...event, row: (event.row['after'] ?? {}) as Row };
  },
};

export function avroKey(id: number, dice: Dice): Made {
  const fields: Field[] = [
    ['id', counted('long', 'i', () => BigInt(id))],
    ['shop', text(() => `é${id % 2}`)],
  ];
  return made(record('Key', fields), dice);
}

function made(kind: Kind, dice: Dice): Made {
  const [bytes, row] = kind.make(dice);
  return { bytes, row: row as Row, schema: { schema: JSON.stringify(kind.schema) } };
}

function rowKind(version: number): Kind {
  const renamed = (old: string, column: string, kind: Kind): Field =>
    version < 2 ? [old, kind, { column }] : [column, kind, { aliases: [old] }];
  const anyText = text((dice) => dice.text());
  const line = record('Line', [
    renamed('sku', 'article', optional(anyText)),
    ['sizes', optional(list(optional(integer('int'))))],
    ...(version >= 1 ? [['gift', optional(boolean)] as const] : []),
  ]);
  const counts = [-101n, -1n, 0n, 100n, ...(version < 3 ? [] : [2n ** 40n, -(2n ** 40n)])];
  return record('Row', [
    ['id', integer('long')],
    ['region', optional(text((dice) => dice.word()))],
    ['at', optional(counted(logical('long', 'timestamp-micros'), 'z', (dice) => dice.micros()))],
    ['count', optional(counted(version < 3 ? 'int' : 'long', 'i', (dice) => dice.pick(counts)))],
    ['ratio', optional(version < 3 ? float : double)],
    renamed('note', 'remark', optional(anyText)),
    ...(version >= 1 ? [['added', optional(list(anyText))] as const] : []),
    ...(version < 3 ? [['removed', optional(integer('int'))] as const] : []),
    ['lines', optional(list(optional(line)))],
    ['grid', list(list(double))],
    ['lookup', optional(map(optional(list(record('Point', [['x', optional(float)]])))))],
    ['_offset', integer('int'), { column: '_offset_1' }],
    ['_pos', boolean, { column: '_pos_1' }],
    ...Object.entries({ ...scalars(), ...times() }).map(
      ([name, kind]): Field => [name, optional(kind)],
    ),
  ]);
}

function scalars(): Record<string, Kind> {
  const uuidOf = (bytes: Buffer): string =>
    bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  const symbols = ['RED', 'GREEN'];
  return {
    ok: boolean,
    small: integer('int'),
    single: float,
    Mixed_Case: double,
    blob: kindOf('bytes', (dice) => dice.bytes(dice.below(40)), sized, hex),
    digest: kindOf({ type: 'fixed', name: 'Digest', size: 5 }, (dice) => dice.bytes(5), same, hex),
    colour: kindOf(
      { type: 'enum', name: 'Colour', symbols },
      (dice) => dice.below(2),
      zigzag,
      (index) => `s${symbols[index]}`,
    ),
    uuid: text((dice) => uuidOf(dice.bytes(16)), logical('string', 'uuid')),
    packedUuid: kindOf(
      { ...logical('fixed', 'uuid'), name: 'Uuid', size: 16 },
      (dice) => dice.bytes(16),
      same,
      (bytes) => `s${uuidOf(bytes)}`,
    ),
    ...Object.fromEntries(
      [1, 4, 5, 9, 10, 18, 19, 28, 38, 45].map((digits) => [`decimal${digits}`, decimal(digits)]),
    ),
  };
}

function times(): Record<string, Kind> {
  const millis = (name: string, tag: string): Kind =>
    kindOf(
      logical('long', name),
      (dice) => dice.integer(2n ** 43n),
      zigzag,
      (ms) => `${tag}${ms * 1000n}`,
    );
  // Iceberg's format 2 lacks these types, so they are texts.
  const asText = (schema: unknown, bytes: Buffer, written: string): Kind => ({
    schema,
    make: () => [bytes, `s${written}`],
  });
  const nanos = zigzag(1_767_225_600_123_456_789n);
  return {
    day: counted(logical('int', 'date'), 'D', (dice) => dice.integer(200_000n)),
    atMillis: millis('timestamp-millis', 'z'),
    localMillis: millis('local-timestamp-millis', 't'),
    localMicros: counted(logical('long', 'local-timestamp-micros'), 't', (dice) =>
      dice.integer(2n ** 53n),
    ),
    timeMillis: asText(logical('int', 'time-millis'), zigzag(34_200_125), '09:30:00.125'),
    timeMicros: asText(logical('long', 'time-micros'), zigzag(86_399_999_999), '23:59:59.999999'),
    atNanos: asText(logical('long', 'timestamp-nanos'), nanos, '2026-01-01T00:00:00.123456789Z'),
    localNanos: asText(
      logical('long', 'local-timestamp-nanos'),
      nanos,
      '2026-01-01T00:00:00.123456789',
    ),
    span: asText(
      { ...logical('fixed', 'duration'), name: 'Span', size: 12 },
      bytesOf(Uint32Array.of(1, 2, 3125)),
      'P1M2DT3.125S',
    ),
  };
}

const boolean = kindOf(
  'boolean',
  (dice) => dice.oneIn(2),
  (is) => Buffer.of(Number(is)),
  same,
);
const float = kindOf(
  'float',
  (dice) => Math.fround(dice.double()),
  (value) => bytesOf(Float32Array.of(value)),
  doubleCell,
);
const double = kindOf(
  'double',
  (dice) => dice.double(),
  (value) => bytesOf(Float64Array.of(value)),
  doubleCell,
);

function kindOf<Value>(
  schema: unknown,
  draw: (dice: Dice) => Value,
  encode: (value: Value) => Buffer,
  cellOf: (value: Value) => Cell,
): Kind {
  return {
    schema,
    make(dice) {
      const value = draw(dice);
      return [encode(value), cellOf(value)];
    },
  };
}

function counted(schema: unknown, tag: string, draw: (dice: Dice) => bigint): Kind {
  return kindOf(schema, draw, zigzag, (value) => `${tag}${value}`);
}

function integer(type: 'int' | 'long'): Kind {
  return counted(type, 'i', (dice) => dice.integer(type === 'int' ? 2n ** 31n : 2n ** 63n));
}

function text(draw: (dice: Dice) => string, schema: unknown = 'string'): Kind {
  return kindOf(
    schema,
    draw,
    (value) => sized(Buffer.from(value)),
    (value) => `s${value}`,
  );
}

function decimal(precision: number): Kind {
  const scale = precision >> 1;
  return kindOf(
    { ...logical('bytes', 'decimal'), precision, scale },
    (dice) => dice.integer(10n ** BigInt(precision) - 1n),
    (value) => {
      let size = 1;
      while (BigInt.asIntN(8 * size, value) !== value) size++;
      return sized(
        Buffer.from(
          BigInt.asUintN(8 * size, value)
            .toString(16)
            .padStart(2 * size, '0'),
          'hex',
        ),
      );
    },
    (value) => `${precision > 38 ? 's' : 'd'}${decimalText(value, scale)}`,
  );
}

function optional({ schema, make }: Kind): Kind {
  return {
    schema: ['null', schema],
    make: (dice) => (dice.isNull() ? [zigzag(0), null] : branch(1, make(dice))),
  };
}

function branch(index: number, [bytes, cell]: readonly [Buffer, Cell]): [Buffer, Cell] {
  return [Buffer.concat([zigzag(index), bytes]), cell];
}

function list({ schema, make }: Kind): Kind {
  return {
    schema: { type: 'array', items: schema },
    make: (dice) => block(dice.some(() => make(dice))),
  };
}

function map({ schema, make }: Kind): Kind {
  const entry = (dice: Dice, key: string): [Buffer, Cell] => {
    const [bytes, cell] = make(dice);
    return [Buffer.concat([sized(Buffer.from(key)), bytes]), [`s${key}`, cell]];
  };
  return {
    schema: { type: 'map', values: schema },
    make: (dice) => block(dice.some((index) => entry(dice, `${index}${dice.word()}`))),
  };
}

function block(items: readonly (readonly [Buffer, Cell])[]): [Buffer, Cell] {
  const start = items.length > 0 ? [zigzag(items.length)] : [];
  return [
    Buffer.concat([...start, ...items.map(([bytes]) => bytes), zigzag(0)]),
    items.map(([, cell]) => cell),
  ];
}

function record(name: string, fields: readonly Field[]): Kind {
  const declared = fields.map(([field, { schema }, more]) => ({
    name: field,
    type: schema,
    aliases: more?.aliases,
    default: Array.isArray(schema) ? null : undefined,
  }));
  return {
    schema: { type: 'record', name, fields: declared },
    make(dice) {
      const parts = fields.map(
        ([field, { make }, more]) => [more?.column ?? field, ...make(dice)] as const,
      );
      return [
        Buffer.concat(parts.map(([, bytes]) => bytes)),
        rowOf(parts.map(([column, , cell]) => [column, cell])),
      ];
    },
  };
}

function logical(type: string, logicalType: string): object {
  return { type, logicalType };
}

function sized(bytes: Buffer): Buffer {
  return Buffer.concat([zigzag(bytes.length), bytes]);
}

function hex(bytes: Buffer): string {
  return `b${bytes.toString('hex')}`;
}

function same<Value>(value: Value): Value {
  return value;
}
