import assert from 'node:assert/strict';
import test from 'node:test';
import { Decimal, type Schema, schemas } from '@odradek/connect';
import { fitCheckOf, fitRules } from './fit.ts';
import { parseType as mysqlType } from './mysql.ts';
import { parseType } from './postgresql.ts';
import { isWider, type SqlType } from './sql-type.ts';

function effectOf(type: string | SqlType, value: unknown, schema?: Schema, { isKey = false } = {}) {
  const column = {
    name: 'c',
    typeName: 't',
    type: typeof type === 'string' ? parseType(type) : type,
  };
  const bound = value instanceof Decimal ? String(value) : value;
  return fitCheckOf(schema, column, { isKey, isOfEvents: false })?.(bound, value);
}

test('text that a column would change is named, also in an array', () => {
  assert.match(`${effectOf('integer[]', [['1'], [null, '007']])}`, /leading zeros/);
  assert.match(`${effectOf('boolean', 'n')}`, /as a boolean/);
  assert.match(`${effectOf('date[]', ['01.12.26'])}`, /swap day and month/);
  assert.match(`${effectOf('time without time zone', '10:00:00+02:00')}`, /drop the time zone/);
  for (const [type, value] of [
    ['integer[]', ['7', null]],
    ['boolean', 'false'],
    ['date[]', ['2026-12-01']],
    ['timestamp with time zone', '2026-12-01T10:00:00.5+02:00'],
  ] as const)
    assert.equal(effectOf(type, value), undefined);
});

test('an interval for a column of numbers or text is named', () => {
  const check = (type: string) =>
    effectOf(type, 1_800_000_000, { type: 'int64', name: 'io.debezium.time.MicroDuration' });
  for (const type of ['integer', 'text']) assert.match(`${check(type)}`, /microseconds/);
  assert.equal(check('bigint'), undefined);
});

test('text is known as a number in each form that SQL takes', () => {
  assert.deepEqual(
    ['.15', '-.04', '4.66', '.5'].map((text) =>
      /rounds/.test(`${effectOf(mysqlType('decimal(9,1)'), text)}`),
    ),
    [true, true, true, false],
  );
  assert.throws(() => effectOf('integer', ' 4.66'), /fraction/);
  assert.throws(() => effectOf('integer', '12E3', undefined, { isKey: true }), /12E3 as 12000/);
});

test('a decimal is refused rather than rounded, also to tens', () => {
  const withScale = (scale: number, text: string) =>
    effectOf({ kind: 'decimal', scale }, Decimal.parse(text));
  assert.throws(() => withScale(1, '1.25'), /would round a decimal/);
  assert.throws(() => withScale(-1, '125'), /would round a decimal/);
  assert.deepEqual([withScale(1, '1.20'), withScale(-1, '120')], [undefined, undefined]);
});

test('an array for a column of text is named', () => {
  const check = (type: string | SqlType) => effectOf(type, ['a'], schemas.array(schemas.string));
  assert.match(`${check('text')}`, /arrays as JSON/);
  for (const type of ['text[]', 'jsonb', mysqlType('longtext')])
    assert.equal(check(type), undefined);
});

test('bytes for a column of text are named', () => {
  const check = (type: string) => effectOf(type, Buffer.from('a'), schemas.bytes);
  assert.match(`${check('character varying')}`, /hexadecimal/);
  assert.equal(check('bytea'), undefined);
});

test('a decimal comma is refused for a column of money', () => {
  for (const text of ['2,50', '1.234,567', '1,2345'])
    assert.throws(() => effectOf('money', text), /larger amount/);
  for (const text of ['2.50', '$1,234.50']) assert.equal(effectOf('money', text), undefined);
});

test('no lossy rule can hide a refusal', () => {
  const verdicts = fitRules.map(({ verdict }) => verdict);
  assert.ok(verdicts.lastIndexOf('refused') < verdicts.indexOf('lossy'));
});

test('records of two schemas cannot change a column back and forth', () => {
  const names =
    'tinyint smallint int bigint float double decimal(65,0) decimal(65,2) longtext date datetime(6)';
  const types = [
    ...names.split(' ').map(mysqlType),
    ...['numeric', 'uuid', 'integer[]', 'bigint[]'].map((name) => parseType(name)),
  ];
  const follow = (path: readonly SqlType[], last: SqlType): void => {
    for (const next of types.filter((each) => isWider(each, last))) {
      assert.ok(!path.includes(next), JSON.stringify([...path, next]));
      follow([...path, next], next);
    }
  };
  for (const type of types) follow([type], type);
  assert.ok(isWider(parseType('bigint[]'), parseType('integer[]')));
  assert.ok(!isWider(parseType('double precision'), parseType('bigint')));
});
