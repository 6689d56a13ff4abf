import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { root } from '../run.ts';
import { problemDefinitions } from './connect-problems.ts';

const definitions = await problemDefinitions();

test('each problem has a code of its own, and advice', () => {
  const codes = definitions.map(({ code }) => code);
  assert.deepEqual(codes, [...new Set(codes)]);
  for (const { code, meaning, advice } of definitions) {
    assert.match(code, /^[a-z\d]+\.[a-z\d-]+$/);
    assert.match(meaning, /\.$/, code);
    if (!code.startsWith('plugin.')) assert.match(advice, /\.$/, code);
  }
});

test('our own parts report only problems that the reference has', () => {
  const paths = globSync('packages/*/src/**/*.ts', { cwd: root });
  const sources = paths
    .filter((path) => !path.endsWith('.test.ts'))
    .map((path) => ({ path, text: readFileSync(join(root, path), 'utf8') }));
  const withKeys = sources.filter(({ text }) => /\bsetProblem(\?\.)?\(\s*['"`]/.test(text));
  assert.deepEqual(
    withKeys.map(({ path }) => path),
    [],
  );
  const defined = sources.flatMap(({ text }) => text.match(/= problemKind\(/g) ?? []);
  const listed = sources
    .filter(({ text }) => text.includes('= problemCatalog('))
    .flatMap(({ text }) => text.match(/^ {2}'[a-z]+\.[a-z-]+': {$/gm) ?? []);
  assert.equal(definitions.length, defined.length + listed.length);
});
