/** What must not compile, as claims about types: a claim that is wrong fails `tsc`. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { serdes } from '@odradek/client/any-world';
import type { z } from 'zod';
import { type KStream, type KTable, pattern, StreamsBuilder, type Windowed } from './index.ts';

type Fits<Given, Wanted> = [Given] extends [Wanted] ? true : false;
type ValueSerdeOf<Stream extends { to: (...args: never[]) => void }> = NonNullable<
  Parameters<Stream['to']>[1]
>['value'];

test('keys and values keep their types from operator to operator', () => {
  const texts = { key: serdes.string, value: serdes.string };
  const stream = new StreamsBuilder().stream('t', texts);
  const words: KStream<string | null, string> = stream.filter((value) => value !== null);
  const lengths: KStream<string | null, number> = words.mapValues((value) => value.length);
  const counts: KTable<string, number> = words.groupBy((value) => value, texts).count();

  const refusesText: Fits<typeof serdes.string, ValueSerdeOf<typeof lengths>> = false;
  const takesNumbers: Fits<typeof serdes.double, ValueSerdeOf<typeof lengths>> = true;
  const isNotThere: Fits<null, Parameters<Parameters<typeof words.mapValues>[0]>[0]> = false;
  const mayBeNull: Fits<null, Parameters<Parameters<typeof stream.mapValues>[0]>[0]> = true;
  const isNoWindow: Fits<typeof counts, KTable<Windowed<string>, number>> = false;
  const claims = [refusesText, takesNumbers, isNotThere, mayBeNull, isNoWindow];
  assert.deepEqual(claims, [false, true, false, true, false]);
});

test('patterns and validators must fit the values of a stream', () => {
  type ValueOf<Stream> = Stream extends KStream<string, infer Value> ? Value : never;
  const stream = new StreamsBuilder().stream('t', { key: serdes.string, value: serdes.string });
  const overNumbers = pattern('a').where((event: number) => event > 0);
  const { matches, timeouts } = stream.match((start) => start('a').notNext('b').next('c'));

  const takesOtherEvents: Fits<typeof overNumbers, Parameters<typeof stream.match>[0]> = false;
  const hasItsSteps: Fits<'a' | 'c', keyof ValueOf<typeof matches>> = true;
  const hasNegativeSteps: Fits<'b', keyof ValueOf<typeof matches>> = false;
  const isTimeoutComplete: Fits<ValueOf<typeof timeouts>['c'], string> = false;
  const takesOtherSchemas: Fits<z.ZodNumber, ValueSerdeOf<typeof stream>> = false;
  const claims = [
    takesOtherEvents,
    hasItsSteps,
    hasNegativeSteps,
    isTimeoutComplete,
    takesOtherSchemas,
  ];
  assert.deepEqual(claims, [false, true, false, false, false]);
});
