import assert from 'node:assert/strict';
import { test } from 'node:test';
import { jsonTextOf } from './cell-json.ts';
import type { Cell, ScalarKind } from './types.ts';

test('scalars keep their digits, and times follow ISO 8601', () => {
  const cases: [ScalarKind, Cell, string][] = [
    ['bigint', '9223372036854775807', '9223372036854775807'],
    ['double', 'NaN', '"NaN"'],
    ['varchar', 'a"\n', '"a\\"\\n"'],
    ['json', '{"a":\n1.10}', '{"a": 1.10}'],
    ['date', '0044-03-15 BC', '"-000043-03-15"'],
    ['date', 'infinity', '"infinity"'],
    ['timestamp', '12026-03-01 09:30:00', '"+012026-03-01T09:30:00"'],
    ['timestamptz', '2026-03-01 09:30:00.25+01', '"2026-03-01T09:30:00.25+01:00"'],
    ['timestamptz', '2026-03-01 09:30:00-03:30', '"2026-03-01T09:30:00-03:30"'],
    ['timestamptz_ns', '2026-03-01 09:30:00.000000001+00', '"2026-03-01T09:30:00.000000001Z"'],
    ['interval', [14, -3, '-3661000001'], '"P1Y2M-3DT-1H-1M-1.000001S"'],
    ['interval', [0, 0, '1'], '"PT0.000001S"'],
    ['interval', [0, 0, '0'], '"PT0S"'],
  ];
  for (const [kind, cell, text] of cases) assert.equal(jsonTextOf(cell, { kind }), text);
});

test('structs and maps are objects', () => {
  const prices = { kind: 'list', items: { kind: 'decimal', precision: 4, scale: 2 } } as const;
  const type = { kind: 'map', keys: { kind: 'integer' }, values: prices } as const;
  assert.equal(
    jsonTextOf([[[1, ['1.50', null]]]], { kind: 'struct', fields: [{ name: 'by "id"', type }] }),
    '{"by \\"id\\"":{"1":[1.50,null]}}',
  );
});
