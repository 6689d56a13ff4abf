import assert from 'node:assert/strict';
import test from 'node:test';
import { nameMutants } from './mutants.ts';

/** The keys of `a < b → a <= b` in these lines. */
function keysOf(text: string, lines: readonly number[]): string[] {
  const mutants = lines.map((line, id) => {
    const column = text.split('\n')[line]!.indexOf('a < b');
    const location = { start: { line, column }, end: { line, column: column + 5 } };
    return { id: String(id), fileName: 'rule.ts', location, replacement: 'a <= b' };
  });
  return nameMutants(mutants, new Map([['rule.ts', text]])).map(({ key }) => key);
}

test('a mutant keeps its key when its line is moved or indented', () => {
  const key = 'rule.ts | return a < b; | a < b → a <= b';
  assert.deepEqual(keysOf('return a < b;', [0]), [key]);
  assert.deepEqual(keysOf('// Why.\n\n    return a < b;\n', [2]), [key]);
});

test('the same change of equal lines has different keys', () => {
  const [first, second] = keysOf('return a < b;\nreturn a < b;', [0, 1]);
  assert.equal(second, `${first} | 2`);
});
