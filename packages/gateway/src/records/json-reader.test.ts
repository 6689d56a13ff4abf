/** Against `JSON.parse`. */
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { compactJson } from './json-reader.ts';
import { ObjectSplitter } from './object-splitter.ts';

const seeded = { seed: 1, numRuns: 2000 };

function parsed(text: string): unknown {
  try {
    return { value: JSON.parse(text) };
  } catch {
    return undefined;
  }
}

test('it accepts what JSON.parse does, and keeps its meaning', async () => {
  const noise = fc.constantFrom(...'{}[]",:\\/ \n\t0123456789.eE+-untrfalsé\u0001', '', '\\u00e9');
  const damaged = fc
    .tuple(fc.json({ stringUnit: 'grapheme' }), fc.nat(), fc.nat(2), noise)
    .map(([text, at, count, added]) =>
      [...text].toSpliced(at % (text.length + 1), count, added).join(''),
    );
  await fc.assert(
    fc.property(damaged, (text) => {
      const compact = compactJson(Buffer.from(text));
      assert.deepEqual(compact === undefined ? undefined : parsed(compact), parsed(text));
      assert.ok(!compact?.includes('\n'));
    }),
    seeded,
  );
});

test('a value has the same bytes however it is indented or escaped', async () => {
  const escaped = (text: string): string =>
    text
      .replaceAll(/[^ -~\n]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
      .replaceAll('/', '\\/');
  await fc.assert(
    fc.property(fc.jsonValue({ stringUnit: 'grapheme' }), (value) =>
      assert.equal(
        compactJson(Buffer.from(escaped(JSON.stringify(value, null, 2)))),
        JSON.stringify(value),
      ),
    ),
    seeded,
  );
});

test('numbers keep their digits, and fields their order', () => {
  const text = '{"2":1.10,"1":12345678901234567890,"a":-0.0,"b":1E400}';
  assert.equal(compactJson(Buffer.from(text.replaceAll(',', ' , '))), text);
});

test('nesting has a limit', () => {
  assert.equal(compactJson(Buffer.from('['.repeat(100_000))), undefined);
});

test('a stream is split into the same objects wherever its chunks end', async () => {
  const objects = fc.array(
    fc.dictionary(fc.string(), fc.jsonValue()).map((each) => JSON.stringify(each)),
  );
  await fc.assert(
    fc.property(
      objects,
      fc.constantFrom('', '\r\n'),
      fc.integer({ min: 1, max: 40 }),
      (texts, gap, size) => {
        const bytes = Buffer.from(texts.join(gap));
        const splitter = new ObjectSplitter();
        const found: Buffer[] = [];
        for (let at = 0; at < bytes.length; at += size)
          found.push(...splitter.split(bytes.subarray(at, at + size)));
        splitter.expectEnd();
        assert.deepEqual(found.map(String), texts);
      },
    ),
    { ...seeded, numRuns: 300 },
  );
});
