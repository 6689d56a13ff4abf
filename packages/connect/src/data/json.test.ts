import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { Decimal } from './decimal.ts';
import { parseJson, toJsonText } from './json.ts';
import { schemas } from './schema.ts';

const numbers = [
  ...['10.0', '-0.0', '0.00', '1e20', '1E+3', '1e400', '-1e-400', '0', '7', '-2.5'],
  ...['1.123456789012345678', '9007199254740993', '9007199254740993.0', '0.30000000000000004'],
];

test('a number is written as it was read, wherever it stands', async () => {
  const name = fc.oneof(fc.constantFrom('__proto__', '', 'a"\\', '1.0,', ']}'), fc.string());
  const { json } = fc.letrec<{ json: string }>((tie) => ({
    json: fc.oneof(
      { maxDepth: 4 },
      fc.constantFrom(...numbers, 'true', 'null', '"1.0,"', '"\\\\"'),
      fc.array(tie('json'), { maxLength: 4 }).map((items) => `[${items.join()}]`),
      fc
        .uniqueArray(
          fc.tuple(
            name.filter((each) => !/^\d+$/.test(each)),
            tie('json'),
          ),
          { selector: ([key]) => key, maxLength: 4 },
        )
        .map((pairs) => `{${pairs.map(([key, text]) => `${JSON.stringify(key)}:${text}`).join()}}`),
    ),
  }));
  await fc.assert(
    fc.property(json, (text) => assert.equal(toJsonText(parseJson(`[ ${text}\n]`)), `[${text}]`)),
    { numRuns: 500 },
  );
});

test('what a double holds stays a number, and a changed one loses its spelling', () => {
  const value = parseJson('{"a":10.0,"b":0.10000000000000001,"c":[1e3],"d":1.0,"d":"x"}');
  assert.deepEqual(value, { a: 10, b: 0.1, c: [1000], d: 'x' });
  assert.equal(toJsonText(Object.assign(value, { a: 0 })), '{"a":0,"b":0.1,"c":[1e3],"d":"x"}');
  assert.deepEqual(parseJson(' 1.123456789012345678'), Decimal.parse('1.123456789012345678'));
  assert.throws(() => parseJson('[1e99999]'), /exponent/);
});

test('a float keeps the sign of its zero', () => {
  assert.deepEqual([toJsonText(-0, schemas.float64), toJsonText(-0, schemas.int32)], ['-0.0', '0']);
});
