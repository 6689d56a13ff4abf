import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { Budget } from '../../model/limits.ts';
import { BacktrackingPattern } from './backtracking.ts';

const repeat = fc.constantFrom('', '', '*', '+', '?', '*?', '+?', '??', '{2}', '{0,2}?');
const joined = (...parts: fc.Arbitrary<string>[]): fc.Arbitrary<string> =>
  fc.tuple(...parts).map((all) => all.join(''));

const { expression } = fc.letrec<{ expression: string; term: string }>((tie) => ({
  expression: fc
    .array(fc.array(tie('term'), { minLength: 1, maxLength: 2 }), { minLength: 1, maxLength: 2 })
    .map((choices) => choices.map((terms) => terms.join('')).join('|')),
  term: fc.oneof(
    { maxDepth: 2 },
    joined(fc.constantFrom('a', 'b', '.', '😀', '\\1', '\\2'), repeat),
    joined(fc.constantFrom('(', '(?:'), tie('expression'), fc.constant(')'), repeat),
    joined(fc.constantFrom('(?=', '(?!', '(?<=', '(?<!'), tie('expression'), fc.constant(')')),
  ),
}));

test('patterns with backreferences match as in JavaScript', async () => {
  const frames = fc.constantFrom(
    (a: string, b: string) => `(${a})(${b})\\1$`,
    (a: string, b: string) => `(?=(${a}))\\1(${b})$`,
    (a: string, b: string) => `(?:(${a})|(${b}))+\\1$`,
    (a: string, b: string) => `.*(?<=(${a})(${b}))\\1$`,
  );
  const text = fc.string({ unit: fc.constantFrom('a', 'b', 'a', '😀'), maxLength: 4 });
  const texts = fc.array(text, { minLength: 8 });
  const property = fc.property(frames, expression, expression, texts, (frame, a, b, all) => {
    const source = `^${frame(a, b)}`;
    const [pattern, native] = [new BacktrackingPattern(source), new RegExp(source, 'u')];
    for (const each of all)
      assert.equal(pattern.test(each, new Budget(1e9)), native.test(each), `${source} ${each}`);
  });
  await fc.assert(property, { numRuns: 500, seed: 1 });
});

test('a reference to a missing group is refused', () => {
  assert.throws(() => new BacktrackingPattern('(a)\\2'), /has no group 2/);
});
