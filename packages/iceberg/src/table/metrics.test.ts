import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Properties } from '../format/metadata.ts';
import type { Field, Type } from '../format/schema.ts';
import { metricsOf } from './metrics.ts';

const none = { hasCounts: false, boundBytesMax: 0 };
const upTo = (boundBytesMax: number) => ({ hasCounts: true, boundBytesMax });
const usual = upTo(32);

function field(id: number, name: string, type: Type = 'string'): Field {
  return { id, name, required: false, type };
}

const place = field(4, 'place', { type: 'struct', fields: [field(5, 'city'), field(6, 'street')] });
const fields = [
  field(1, 'id'),
  field(2, 'note'),
  field(3, 'buyer', { type: 'struct', fields: [place] }),
];

/** Those of `id`, `note`, `buyer.place.city` and `buyer.place.street`. */
function metricsWith(modes: Properties) {
  const pairs = Object.entries(modes).map(([name, mode]) => [
    `write.metadata.metrics.${name}`,
    mode,
  ]);
  return [1, 2, 5, 6].map(metricsOf(Object.fromEntries(pairs), fields));
}

test('by default a column has counts and bounds of 32 bytes, and a dropped column has nothing', () => {
  assert.deepEqual([1, 6, 7].map(metricsOf({}, fields)), [usual, usual, none]);
});

test("each of Iceberg's modes is understood, whatever its case and the spaces around it", () => {
  for (const [mode, expected] of [
    ['none', none],
    [' Counts ', upTo(0)],
    ['FULL', upTo(Infinity)],
    ['truncate(4)', upTo(4)],
    ['truncate(100)', upTo(100)],
  ] as const)
    assert.deepEqual(metricsWith({ default: mode }), Array(4).fill(expected), mode);
});

test('a column mode overrides the mode of its struct, which overrides the default', () => {
  assert.deepEqual(
    metricsWith({
      default: 'counts',
      'column.note': 'full',
      'column.buyer': 'none',
      'column.buyer.place.city': 'truncate(2)',
    }),
    [upTo(0), upTo(Infinity), upTo(2), none],
  );
});

test('columns beyond the inferred count have no statistics, unless a mode is stated for them', () => {
  const limit = { 'max-inferred-column-defaults': '1' };
  assert.deepEqual(metricsWith(limit), [usual, none, none, none]);
  assert.deepEqual(metricsWith({ ...limit, 'column.note': 'counts' }), [
    usual,
    upTo(0),
    none,
    none,
  ]);
  assert.deepEqual(metricsWith({ ...limit, default: 'counts' }), Array(4).fill(upTo(0)));
});

test('an unknown mode is refused, with the name of its property', () => {
  for (const mode of ['all', 'truncate(0)', 'truncate(x)', 'no truncate(4)', 'truncate(4) bytes'])
    assert.throws(() => metricsWith({ 'column.id': mode }), {
      code: 'iceberg.needs-change',
      message: `the table's property write.metadata.metrics.column.id is ${mode}. Set it to none, counts, truncate(LENGTH) or full`,
    });
});
