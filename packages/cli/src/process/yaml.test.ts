import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { parseYaml, YamlError, type YamlNode } from './yaml.ts';

function plain(node: YamlNode): unknown {
  if (node.type === 'list') return node.items.map(plain);
  if (node.type !== 'mapping') return node.type === 'text' ? node.text : null;
  return Object.fromEntries([...node.entries].map(([key, { value }]) => [key, plain(value)]));
}

const read = (text: string): unknown => plain(parseYaml(text)[0]!);

test('scalars keep their text', () => {
  const texts = ['no', 'On', '1e3', '007', '0x1F', '1_000', '1.10', '12:30', '9223372036854775807'];
  assert.deepEqual(read(`[${texts.join(', ')}]`), texts);
  assert.deepEqual(read('a: ~\nb: null\nc:\nd: "null"'), { a: null, b: null, c: null, d: 'null' });
});

test('reads each way to write a text, a list and a mapping', () => {
  for (const [text, expected] of [
    ['a: b#c # d\r\ne: http://f:1/?g', { a: 'b#c', e: 'http://f:1/?g' }],
    ['a: one\n  two\n\n  three\nb: -1', { a: 'one two\nthree', b: '-1' }],
    [`- 'it''s\n  so'\n- "\\u00e9\\t\\\n  \\ x"`, ["it's so", 'é\t x']],
    ['a: |\n  x\n   # y\n\nb: |-\n  z\n', { a: 'x\n # y\n', b: 'z' }],
    ['- >\n  a\n  b\n\n  c\n- |2+\n    d\n\n', ['a b\nc\n', '  d\n\n']],
    [
      'a:\n- b: 1\n  c:\n  - - 2\n-\n  d: 3\ne: 4',
      { a: [{ b: '1', c: [['2']] }, { d: '3' }], e: '4' },
    ],
    ['{"a":[1, {b: User:c},\n  ], # d\n e: }', { a: ['1', { b: 'User:c' }], e: null }],
    ['a: &x\n  b: 1\n  c: 2\nd: {c: 3, <<: *x}', { a: { b: '1', c: '2' }, d: { b: '1', c: '3' } }],
  ] as const)
    assert.deepEqual(read(text), expected, text);
});

test('lines are counted through all documents', () => {
  const documents = parseYaml('%YAML 1.2\n---\na: 1\n--- # next\n\nb: 2\n...\n');
  const lines = documents.flatMap((node) => (node.type === 'mapping' ? node.line : []));
  assert.deepEqual(lines, [3, 6]);
});

test('a mistake has its line, and quotes no value', () => {
  for (const [text, line, pattern] of [
    ['a: 1\nb: 2\na: s3cret', 3, /a is already in line 1/],
    ['a:\n\tb: s3cret', 2, /tab/],
    ['a:\n\u00a0\u00a0b: s3cret', 2, /no-break space/],
    ['a: s3cret\n  b: 1', 1, /check the indentation/],
    ['a:\n    b: 1\n  c: s3cret', 3, /not indented like/],
    ['a: 1\nb:s3cret', 2, /space after the colon/],
    ['a: 1\nb: "s3cret\n', 2, /not closed/],
    ['a: "s3cret\nb: c"', 1, /not closed/],
    ['- a:\u00a0s3cret\n  b: 1', 1, /no-break space/],
    ['a: [s3cret,\n', 1, /not closed/],
    ['a: {b: ${env:s3cret}}', 1, /quote values/],
    ['a: *s3cret', 1, /use "\*"/],
    ['a: !s3cret', 1, /tags/],
    ['a: “s3cret”', 1, /typographic/],
    ['a: "C:\\s3cret"', 1, /backslash/],
    ['['.repeat(10_000), 1, /nesting/],
  ] as const) {
    assert.throws(() => parseYaml(text), { line, message: pattern }, text);
    assert.throws(() => parseYaml(text), { message: /^(?!.*s3cret)/ });
  }
});

test('reads any JSON, and refuses other texts only with its own error', async () => {
  await fc.assert(
    fc.property(
      fc.dictionary(
        fc.string().filter((key) => key !== '<<'),
        fc.array(fc.string({ unit: 'binary' })),
      ),
      (value) => assert.deepEqual(read(JSON.stringify(value, null, 2)), { ...value }),
    ),
  );
  const unit = fc.constantFrom(...'a- :\n\n  #"\'[]{},&*|>\\\t'.split(''));
  await fc.assert(
    fc.property(fc.string({ unit, maxLength: 30 }), (text) => {
      try {
        assert.ok(Array.isArray(parseYaml(text)));
      } catch (error) {
        assert.ok(error instanceof YamlError, String(error));
      }
    }),
    { numRuns: 500 },
  );
});
