import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { Budget } from '../../model/limits.ts';
import { patternFactory } from './pattern.ts';

const matches = (source: string, text: string, stepsMax?: number): boolean =>
  patternFactory()(source).test(text, new Budget(stepsMax));

const { expression } = fc.letrec<{ expression: string; term: string }>((tie) => ({
  expression: fc
    .array(fc.array(tie('term'), { maxLength: 3 }), { minLength: 1, maxLength: 2 })
    .map((choices) => choices.map((terms) => terms.join('')).join('|')),
  term: fc.oneof(
    { maxDepth: 3 },
    fc
      .tuple(
        fc.constantFrom('a', 'b', '.', '[^a]', '\\w', '😀', '\\.', '\\p{L}', '\\u0061'),
        repeat(),
      )
      .map((parts) => parts.join('')),
    fc.constantFrom('^', '$', '\\b'),
    fc
      .tuple(fc.constantFrom('(', '(?:'), tie('expression'), fc.constant(')'), repeat())
      .map((parts) => parts.join('')),
    fc
      .tuple(fc.constantFrom('=', '!', '<=', '<!'), tie('expression'))
      .map(([kind, inner]) => `(?${kind}${inner})`),
  ),
}));

function repeat(): fc.Arbitrary<string> {
  return fc.constantFrom('', '', '*', '+', '?', '*?', '{2}', '{0,2}', '{2,}', '{1,3}', '{0}');
}

test('patterns match as in JavaScript', async () => {
  const text = fc.string({ unit: fc.constantFrom('a', 'b', 'a', '.', '😀', 'ä'), maxLength: 6 });
  const property = fc.property(expression, fc.array(text, { minLength: 8 }), (source, texts) => {
    const pattern = patternFactory()(source);
    // Without the prefix, V8 also tries the middle of a surrogate pair.
    const native = new RegExp(`^[^]*?(?:${source})`, 'u');
    for (const each of texts)
      assert.equal(pattern.test(each, new Budget()), native.test(each), each);
  });
  await fc.assert(property, { numRuns: 1000 });
});

test('the flags, anchors and classes of Java and RE2 are understood', () => {
  for (const [source, valid, invalid] of [
    ['(?i)^ab$', 'aB', 'ac'],
    ['^(?i:a)b$', 'Ab', 'AB'],
    ['(?s)^.$', '\n', ''],
    ['(?m)^b$', 'a\nb', 'ab'],
    ['\\Aa\\z', 'a', 'AaZ'],
    ['^\\pL[[:digit:]]\\x{41}$', 'ä1A', '11A'],
    ['^[\\w\\_\\s]\\-\\Q.[\\E$', '\u00a0-.[', 'a-a['],
    ['^(?P<n>a){,}]$', 'a{,}]', 'a'],
    ['^.{1,100000}$', 'a', ''],
  ] as const) {
    assert.deepEqual([matches(source, valid), matches(source, invalid)], [true, false], source);
  }
});

test('the work is linear in the text where backtracking is exponential', () => {
  const text = `${'a'.repeat(50_000)}!`;
  for (const source of ['^(a+)+$', '(a|a?)*b', 'a*a*a*a*b', '^(?=(a*)*b)'])
    assert.equal(matches(source, text, 30 * text.length), false);
});

test('what cannot be matched has a reason', () => {
  for (const [source, reason] of [
    ['(a)\\1', /backreference/],
    ['(a', /not closed/],
    ['a)', /closes no group/],
    ['[a', /not a known character/],
    ['a*+', /nothing to repeat/],
    ['a{2,1}', /out of order/],
    ['((ab){1000}){1000}', /steps/],
    ['('.repeat(200), /nested/],
  ] as const)
    assert.match(patternFactory()(source).fault ?? '', reason);
});
