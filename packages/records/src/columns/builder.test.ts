import assert from 'node:assert/strict';
import { test } from 'node:test';
import { select } from '@odradek/sql/testing/in-duckdb';
import * as fc from 'fast-check';
import { buffersOf, builderOf } from './builder.ts';

test('chunks keep their values across growth, nulls, truncation and transfer', async () => {
  const builder = builderOf({ kind: 'list', items: { kind: 'varchar' } });
  const { items } = builder;
  assert.ok(items.layout === 'bytes');
  const lists = fc.option(fc.array(fc.option(fc.string({ unit: 'binary', maxLength: 40 }))));
  const expected: unknown[] = [];
  const samples = await Promise.all(
    [2048, 1, 700].map((numRuns, seed) =>
      fc.sample(fc.tuple(lists, fc.boolean()), { numRuns, seed }),
    ),
  );
  const chunks = samples.map((sample) => {
    for (const [list, isUndone] of sample) {
      const before = builder.count;
      for (const round of isUndone ? ['half', 'whole', 'kept'] : ['kept']) {
        builder.truncate(before);
        for (const text of list ?? []) {
          if (text === null || (round !== 'kept' && text.length % 2 === 0)) items.appendNull();
          else items.appendString(round === 'kept' ? text : `${text}, and more`);
        }
        if (list === null) builder.appendNull();
        else if (round !== 'half') builder.appendList();
      }
      expected.push(list);
    }
    const data = builder.take();
    return structuredClone(data, { transfer: buffersOf(data) });
  });
  assert.deepEqual(await select(builder, 'v', chunks), expected);
});

test('DuckDB finds equal strings equal, also in slots that were used before', async () => {
  const builder = builderOf({ kind: 'varchar' });
  for (const text of ['twelve bytes', 'a text that is not inline', 'twelve bytes'])
    builder.appendString(text);
  builder.take();
  for (const text of ['a', 'a', 'a', 'thirteen byte', 'thirteen byte']) builder.appendString(text);
  assert.deepEqual(await select(builder, 'histogram(v)::VARCHAR'), ['{a=3, thirteen byte=2}']);
});

test('milliseconds keep their digits beyond 53 bits of microseconds', async () => {
  const builder = builderOf({ kind: 'timestamptz' });
  const values = [-1, 0, 9_007_199_254_741, 253_402_300_799_999, -62_135_596_800_001];
  for (const ms of values) builder.appendMillis(ms);
  assert.throws(() => builder.appendMillis(2 ** 63), /out of the range/);
  assert.deepEqual(
    await select(builder, 'epoch_us(v)'),
    values.map((ms) => String(BigInt(ms) * 1000n)),
  );
});
