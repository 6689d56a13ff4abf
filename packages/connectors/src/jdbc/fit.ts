/**
 * What a column does to the values of a field, by the kinds of both. The manual's table is made of these
 * rules. Where none applies, the database stores a value exactly, or refuses it itself.
 */
import { DataError, Decimal, type Schema } from '@odradek/connect';
import { hasFinerTime, hasNestedTimestamps, isPrecise } from '../registry/precise-date.ts';
import type { TableColumn } from './database.ts';
import { type FieldKind, fieldKindOf, fieldKindOfValue, isAlsoInteger } from './kinds.ts';
import { type ColumnKind, isForTimes, type SqlType, scaleOf } from './sql-type.ts';
import * as tests from './value-tests.ts';

interface Use {
  readonly isKey: boolean;
  readonly isOfEvents: boolean;
}

interface Pair extends Use {
  readonly schema: Schema | undefined;
  readonly type: SqlType;
}

/** Gets a value as it is bound. */
type Test = (value: unknown) => boolean;

export interface FitRule {
  readonly fields: readonly FieldKind[];
  readonly columns: readonly ColumnKind[];
  /** Some users want dates or padded text as numbers. Only what nobody can want is refused. */
  readonly verdict: 'lossy' | 'refused';
  /** Completes "the column …". */
  readonly effect: string;
  /** Finds the values that it concerns; by default all. False if there are none for this pair. */
  readonly test?: (pair: Pair) => Test | false;
}

const numbers = ['integer', 'decimal', 'float'] as const;
const timeFields = ['time', 'event time', 'interval', 'text'] as const;
const always: Test = () => true;

const rule = (
  verdict: FitRule['verdict'],
  [fields, columns]: readonly [FitRule['fields'], FitRule['columns']],
  effect: string,
  test?: FitRule['test'],
): FitRule => ({ fields, columns, verdict, effect, ...(test && { test }) });

export const fitRules: readonly FitRule[] = [
  rule(
    'refused',
    [['float', 'decimal', 'text'], ['integer']],
    'would lose the fraction of a number',
    () => tests.hasMoreDecimals(0),
  ),
  rule(
    'refused',
    [['decimal'], ['decimal', 'money']],
    'would round a decimal value',
    roundsDecimals,
  ),
  rule(
    'refused',
    [['time', 'event time', 'text'], ['date']],
    'would lose the time of day',
    () => tests.hasTimeOfDay,
  ),
  rule(
    'refused',
    [['time', 'event time', 'text'], ['time']],
    'would lose the date',
    () => tests.hasDate,
  ),
  rule(
    'refused',
    [timeFields, ['time']],
    'holds only times of day in PostgreSQL, and gets a duration, which needs the type interval',
    ({ type }) => type.kind === 'time' && type.isDuration !== true && tests.isOutsideDay,
  ),
  rule('refused', [['event time'], ['text']], 'would store a date or time as a number'),
  rule(
    'refused',
    [['text'], ['money']],
    'would drop a decimal comma, and store a larger amount',
    () => tests.hasDecimalComma,
  ),
  rule(
    'refused',
    [['text'], ['integer']],
    'would store a key such as 12E3 as 12000',
    ({ isKey }) => isKey && tests.hasExponent,
  ),
  rule(
    'refused',
    [['text'], numbers],
    'would drop the leading zeros or spaces of a key, and confuse it with another key',
    ({ isKey }) => isKey && tests.isPadded,
  ),
  rule(
    'lossy',
    [['text'], numbers],
    'drops the leading zeros or spaces of text',
    () => tests.isPadded,
  ),
  rule('lossy', [['event time'], numbers], 'stores dates or times as numbers'),
  // A `bigint` is what the sink itself creates where it has no `interval`.
  rule(
    'lossy',
    [['interval'], [...numbers, 'text']],
    'receives intervals as numbers of microseconds, but only a bigint column is meant for such numbers',
    ({ type }) => !(type.kind === 'integer' && type.bits === 64) && always,
  ),
  rule(
    'lossy',
    [
      ['float', 'text'],
      ['decimal', 'money'],
    ],
    'rounds values to its scale',
    ({ type }) => tests.hasMoreDecimals(scaleOf(type)),
  ),
  rule('lossy', [[...numbers, 'text'], ['float']], 'rounds values to its precision', roundsFloats),
  rule(
    'lossy',
    [['bits', 'bytes'], ['text']],
    'receives bytes, and may store them as hexadecimal text',
  ),
  rule(
    'lossy',
    [['array'], ['text']],
    'stores arrays as JSON text',
    ({ type }) => type.kind === 'text' && type.mayBeJson !== true && always,
  ),
  // SQL refuses text that is too long, unless the rest is spaces.
  rule(
    'lossy',
    [['text'], ['text']],
    'cuts off the spaces at the end of text that is too long',
    ({ type }) => type.kind === 'text' && tests.losesSpaces(type.charsMax),
  ),
  // As after a change of `binary.handling.mode`.
  rule(
    'lossy',
    [['text'], ['bytes']],
    "stores the characters of a change event's text, such as Base64, as bytes without decoding them",
    ({ isOfEvents }) => isOfEvents && always,
  ),
  rule(
    'lossy',
    [['text'], ['boolean']],
    'reads text such as n or off as a boolean',
    () => tests.isUnusualBoolean,
  ),
  rule(
    'lossy',
    [['integer', 'float', 'event time'], ['interval']],
    'reads numbers as seconds',
    () => tests.isNumber,
  ),
  rule(
    'lossy',
    [
      ['integer', 'float', 'interval'],
      ['date', 'time', 'timestamp'],
    ],
    'reads numbers as the digits of a date or time',
    () => tests.isNumber,
  ),
  rule(
    'lossy',
    [['text'], ['date', 'time', 'timestamp']],
    'may swap day and month, or drop the time zone, if the text is not in a format like 2026-01-31 12:00:00 (the transform TimestampConverter parses other formats)',
    ({ type }) => ('hasZone' in type && type.hasZone ? tests.isNoIsoInstant : tests.isNoIsoTime),
  ),
  rule(
    'lossy',
    [timeFields, ['time', 'timestamp']],
    'rounds fractions of seconds',
    ({ type }) => 'secondDigits' in type && tests.hasFinerSeconds(type.secondDigits),
  ),
  rule(
    'lossy',
    [['decimal', 'text', 'array', 'struct'], ['json']],
    'rounds long numbers in MySQL, whereas a longtext column keeps all their digits',
    ({ type }) => type.kind === 'json' && type.roundsNumbers && tests.hasLongNumber,
  ),
];

/** Gets a value as it is bound and as it was read. Returns the effect if it is lossy. Throws `DataError` if it is refused. */
export type FitCheck = (bound: unknown, read: unknown) => string | undefined;

/** Undefined if no rule applies, so that such a column costs nothing. */
export function fitCheckOf(
  schema: Schema | undefined,
  column: Pick<TableColumn, 'name' | 'typeName' | 'type'>,
  use: Use,
): FitCheck | undefined {
  const { type } = column;
  if (type.kind === 'array') {
    const item = fitCheckOf(schema?.items, { ...column, type: type.item }, use);
    return item && ofItems(item);
  }
  const pair = { ...use, schema, type };
  if (schema !== undefined) {
    const isTime = isAlsoInteger(schema) && isForTimes(type);
    return checkOf(isTime ? 'event time' : fieldKindOf(schema), pair, column);
  }
  const checks = new Map<FieldKind, FitCheck | undefined>();
  return (bound, read) => {
    const kind = fieldKindOfValue(read);
    if (!checks.has(kind)) checks.set(kind, checkOf(kind, pair, column));
    return checks.get(kind)?.(bound, read);
  };
}

/** For every database, since it is the sink that leaves the further digits out of keys and JSON. */
export function digitsCheckOf(
  schema: Schema | undefined,
  { kind }: SqlType,
  { isKey }: Use,
): FitCheck | undefined {
  if (schema === undefined || kind === 'array') return undefined;
  const isNested = hasNestedTimestamps(schema);
  if (!isNested && !(isKey && isPrecise(schema))) return undefined;
  const effect = `has only the milliseconds of the times in ${isNested ? 'its JSON' : 'the key'}`;
  return (_bound, read) => (hasFinerTime(read) ? effect : undefined);
}

function checkOf(
  field: FieldKind,
  pair: Pair,
  { name, typeName }: Pick<TableColumn, 'name' | 'typeName'>,
): FitCheck | undefined {
  const cell = fitRules
    .filter(({ fields, columns }) => fields.includes(field) && columns.includes(pair.type.kind))
    .flatMap(({ verdict, effect, test }) => {
      const concerns = test?.(pair) ?? always;
      return concerns === false ? [] : { verdict, effect, concerns };
    });
  if (cell.length === 0) return undefined;
  return (bound) => {
    // Refusals come first among the rules.
    for (const { verdict, effect, concerns } of cell) {
      if (!concerns(bound)) continue;
      if (verdict === 'lossy') return effect;
      throw new DataError(`the column ${name} of type ${typeName} ${effect}: change its type`);
    }
    return undefined;
  };
}

function ofItems(item: FitCheck): FitCheck {
  const check: FitCheck = (bound, read) => {
    if (!Array.isArray(bound)) return bound === null ? undefined : item(bound, read);
    return bound.map((each, at) => check(each, Object(read)[at])).find(Boolean);
  };
  return (bound, read) => (Array.isArray(bound) ? check(bound, read) : undefined);
}

function roundsDecimals({ schema, type }: Pair): Test | false {
  const scale = scaleOf(type);
  if (scale === undefined || Number(schema?.parameters?.['scale']) <= scale) return false;
  return (value) => {
    const decimal = Decimal.parse(String(value));
    return decimal.scale > scale && decimal.unscaled % 10n ** BigInt(decimal.scale - scale) !== 0n;
  };
}

function roundsFloats({ schema, type }: Pair): Test | false {
  if (type.kind === 'float' && type.bits === 64) return tests.isChangedByDouble;
  return schema?.type !== 'float32' && tests.isChangedByFloat;
}
