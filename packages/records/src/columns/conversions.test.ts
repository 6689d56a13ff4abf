import assert from 'node:assert/strict';
import { test } from 'node:test';
import { query, select } from '@odradek/sql/testing/in-duckdb';
import * as fc from 'fast-check';
import { type SqlType, typeText } from '../model/types.ts';
import { builderOf } from './builder.ts';
import { fromText } from './conversions.ts';
import { Misfit } from './misfit.ts';

/** How DuckDB prints what each text became; `null` for a misfit. */
async function converted(type: SqlType, texts: readonly string[]): Promise<unknown[]> {
  const builder = builderOf(type);
  const append = fromText(builder);
  for (const text of texts) {
    const bytes = Buffer.from(`1${text}1`);
    try {
      append(bytes, 1, bytes.length - 1);
    } catch (error) {
      assert.ok(error instanceof Misfit, `${text}: ${error}`);
      builder.appendNull();
    }
  }
  assert.equal(builder.count, texts.length);
  return select(builder, 'v::VARCHAR');
}

async function assertLikeCast(type: SqlType, texts: string[], expected = texts): Promise<void> {
  const cast = await query(
    `SELECT try_cast(unnest(from_json($1::JSON, '["VARCHAR"]')) AS ${typeText(type)})::VARCHAR`,
    [JSON.stringify(expected)],
  );
  for (const [index, value] of (await converted(type, texts)).entries())
    assert.equal(value, cast[index]![0], `${texts[index]} as ${typeText(type)}`);
}

const nearLimits = fc
  .tuple(
    fc.oneof(
      fc.constantFrom(0n, 7n, 15n, 31n, 32n, 53n, 63n, 64n, 127n).map((bits) => 2n ** bits),
      fc.bigInt(0n, 39n).map((digits) => 10n ** digits),
    ),
    fc.bigInt(-2n, 2n),
    fc.constantFrom(1n, -1n),
  )
  .map(([limit, step, sign]) => sign * (limit + step));
const integers = fc.oneof(nearLimits, fc.integer().map(BigInt), fc.bigInt(-(2n ** 70n), 2n ** 70n));

function withPoint(digits: bigint, places: number): string {
  const text = String(digits < 0n ? -digits : digits).padStart(places + 1, '0');
  const point = text.length - places;
  return `${digits < 0n ? '-' : ''}${text.slice(0, point)}${places ? '.' : ''}${text.slice(point)}`;
}

test('a number fits an integer or a decimal exactly if no digit is lost', async () => {
  const decimals = [4, 9, 18, 38].flatMap((precision) =>
    [0, 2, precision].map((scale): SqlType => ({ kind: 'decimal', precision, scale })),
  );
  const kinds = ['tinyint', 'smallint', 'integer', 'bigint', 'ubigint', 'hugeint'] as const;
  for (const type of [...decimals, ...kinds.map((kind): SqlType => ({ kind }))]) {
    const scale = type.kind === 'decimal' ? type.scale : 0;
    const extra = fc.constantFrom('', '', '0', '0'.repeat(25), '1', `${'0'.repeat(25)}1`);
    const cases = await fc.sample(fc.tuple(integers, extra, fc.nat(3)), { numRuns: 300 });
    const texts = cases.map(([unscaled, more, shift]) => {
      const written = withPoint(BigInt(`${unscaled}${more}`), scale + more.length + shift);
      return shift === 0 ? written : `${written}e${shift}`;
    });
    const exact = cases.map(([digits, more]) =>
      more.endsWith('1') ? 'x' : withPoint(digits, scale),
    );
    await assertLikeCast(type, texts, exact);
  }
});

test('a fraction becomes the nearest double', async () => {
  const texts = fc.oneof(
    fc.double({ noNaN: true }).map(String),
    fc.tuple(integers, fc.integer({ min: 1, max: 25 })).map((parts) => withPoint(...parts)),
    fc.tuple(fc.integer(), fc.integer({ min: -30, max: 30 })).map((parts) => parts.join('E')),
  );
  await assertLikeCast({ kind: 'double' }, await fc.sample(texts, { numRuns: 2000 }));
});

test('dates, times and UUIDs are those that DuckDB reads', async () => {
  const two = (max: number) => fc.nat(max).map((value) => String(value).padStart(2, '0'));
  const joined = (...parts: (string | fc.Arbitrary<string>)[]) =>
    fc
      .tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part)))
      .map((texts) => texts.join(''));
  const date = (century: fc.Arbitrary<string>) =>
    joined(century, two(99), '-', two(13), '-', two(32));
  const time = (fraction: RegExp) =>
    joined(two(23), ':', two(60), ':', two(59), fc.stringMatching(fraction));
  const [micros, nanos] = [time(/^(\.\d{1,6})?$/), time(/^\.\d{1,9}$/)];
  const [anyDate, nearDate] = [date(two(99)), date(fc.constantFrom('17', '19', '20', '21'))];
  const offset = fc.stringMatching(/^(Z|[+-](0\d|1[0-4])(:?[0-5]\d)?)$/);
  const cases: [SqlType, fc.Arbitrary<string>][] = [
    [{ kind: 'date' }, anyDate],
    [{ kind: 'time' }, micros],
    [{ kind: 'timestamp' }, joined(anyDate, fc.constantFrom('T', ' '), micros)],
    [{ kind: 'timestamptz' }, joined(anyDate, 'T', micros, offset)],
    [{ kind: 'timestamp_ns' }, joined(nearDate, 'T', nanos)],
    [{ kind: 'timestamptz_ns' }, joined(nearDate, 'T', nanos, offset)],
    [{ kind: 'uuid' }, fc.uuid()],
  ];
  for (const [type, texts] of cases)
    await assertLikeCast(type, await fc.sample(texts, { numRuns: 500 }));
});

test('what would be rounded or guessed is a misfit', async () => {
  const cases: Record<string, Record<string, string | null>> = {
    bigint: { '': null, '1.': null, ' 1': null, '007': '7', '1e99999999999': null, '0e999': '0' },
    double: {
      '9007199254740993': null,
      '18446744073709551616': '1.8446744073709552e+19',
      '-123456789012345670000': '-1.2345678901234567e+20',
      '1e999': null,
      '1e-999': null,
    },
    float: { '0.1': '0.1', '16777217': null, '1e39': null, '1e-50': null, NaN: 'nan' },
    boolean: { true: 'true', FALSE: 'false', '1': null },
    date: { '2026-01-01T00:00:00Z': '2026-01-01', '2026-01-01T00:00:01Z': null, '12:00': null },
    timestamp: {
      '2026-01-01T01:00+01:00': '2026-01-01 00:00:00',
      '2026-01-01T00:00:00.0000001': null,
      '2026-01-01T00:00:00.1000000000': '2026-01-01 00:00:00.1',
      '2026-01-01T00:00:00 CET': null,
      '+012026-01-01': '12026-01-01 00:00:00',
    },
    timestamp_ns: { '2263-01-01': null },
    interval: {
      P1Y2W: '1 year 14 days',
      '-PT0.5S': '-00:00:00.5',
      '-0.5s': '-00:00:00.5',
      P: null,
    },
    uuid: { [`${'0'.repeat(31)}g`]: null, ['0'.repeat(36)]: null },
  };
  for (const [kind, expected] of Object.entries(cases)) {
    const values = await converted({ kind } as SqlType, Object.keys(expected));
    assert.deepEqual(values, Object.values(expected), kind);
  }
});
