import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { readUtf8, writeUtf8 } from './text.ts';

const lengths = { maxLength: 40, size: 'max' } as const;
const texts = fc.oneof(
  fc.string(lengths),
  fc.string({ ...lengths, unit: 'binary' }),
  fc.constant('a\ud800'),
);

test('any bytes are read as Node reads them', async () => {
  const contents = fc.oneof(
    fc.uint8Array(lengths),
    texts.map((text) => Buffer.from(text)),
  );
  const property = fc.property(contents, (bytes) => {
    const buffer = Buffer.from([1, ...bytes, 2]);
    assert.equal(readUtf8(buffer, 1, bytes.length), Buffer.from(bytes).toString());
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});

test('any text is written as Node writes it', async () => {
  const property = fc.property(texts, (text) => {
    const buffer = Buffer.alloc(Buffer.byteLength(text) + 2, '.');
    writeUtf8(buffer, 1, text, buffer.length - 2);
    assert.deepEqual(buffer, Buffer.from(`.${text}.`));
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});
