import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { type Builder, builderOf } from '../../columns/builder.ts';
import { decode, plain, struct } from '../testing/decoding.ts';
import { skipPlainValue } from './plain-values.ts';
import { jsonReader, scalarReader } from './reader.ts';
import { wordsOf } from './scanner.ts';
import type { ReadJson } from './strings.ts';

const SEED = 7;
const pieces = fc.constantFrom(
  ...['0', '1', '9', '00', '123', '4567', '-', '+', '.', '/', ':', 'e', 'E', 'x', ' ', '\n', '\0'],
  ...['"', '"', '""', '"abc"', '\\', '\\"', '\\n', 'é', '\x7f', ',', '}', ']', '{', '['],
  ...['true', 'tru', 'false', 'fals', 'null', 'nul', '9007199254740993', '0.5', '1e2'],
);
/** Most are nearly a value. */
const nearValues = fc.array(pieces, { minLength: 1, maxLength: 4 }).map((each) => each.join(''));

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

test('what is skipped is a value for JSON.parse, and lies before the end', async () => {
  const cases = fc.tuple(fc.nat(5), nearValues, fc.constantFrom('', ',', '}', '],"'), nearValues);
  let skippedCount = 0;
  for (const [start, text, next, beyond] of await fc.sample(cases, {
    numRuns: 50_000,
    seed: SEED,
  })) {
    const end = start + Buffer.byteLength(text + next);
    const bytes = Buffer.from('"'.repeat(start) + text + next + beyond);
    const valueEnd = skipPlainValue(wordsOf(bytes), start, end);
    if (valueEnd < 0) continue;
    skippedCount++;
    assert.ok(valueEnd <= end, text);
    assert.notEqual(parsed(bytes.toString('utf8', start, valueEnd)), undefined, text);
  }
  assert.ok(skippedCount > 2000);
});

test('many fields that are skipped leave a record good exactly if JSON.parse takes it', async () => {
  const many = Array.from('ijklmnop', (name) => `"${name}":0`).join();
  const texts = (await fc.sample(nearValues, { numRuns: 5000, seed: SEED })).flatMap((value) => [
    `{${many},"a":${value},"a name that is long":1}`,
    `{${many},"a":1,"a name that is long":${value}}`,
    `{${many},"a":1,"a name that is long":${value}`,
  ]);
  const { misfits } = decode({ type: struct({}) }, plain(...texts));
  for (const [index, text] of texts.entries())
    assert.equal(misfits[index] === undefined, parsed(text) !== undefined, text);
});

test('the short ways give the values and misfits of the general reader', async () => {
  const values = await fc.sample(nearValues, { numRuns: 5000, seed: SEED });
  for (const kind of ['varchar', 'double', 'bigint', 'integer'] as const) {
    const outcomesOf = (readerOf: (target: Builder) => ReadJson) => {
      const target = builderOf({ kind });
      const readValue = readerOf(target);
      const ends = values.map((value) => {
        const bytes = Buffer.from(`${value}1"}            `);
        try {
          return readValue(bytes, 0, Buffer.byteLength(value));
        } catch (error) {
          return String(error);
        }
      });
      return [ends, target.take()];
    };
    assert.deepEqual(outcomesOf(jsonReader), outcomesOf(scalarReader));
  }
});

test('text that is copied by words gives the same column as text that is copied by bytes', async () => {
  const [byWords, byBytes] = [builderOf({ kind: 'varchar' }), builderOf({ kind: 'varchar' })];
  const byte = fc.oneof({ arbitrary: fc.nat(0x7f), weight: 100 }, fc.nat(0xff));
  const cases = fc.tuple(fc.array(byte, { maxLength: 300 }), fc.nat(3), fc.nat(14));
  const sized = fc.tuple(fc.array(byte, { maxLength: 300, size: 'max' }), fc.nat(3), fc.nat(14));
  const failureOf = (append: () => void): string | undefined => {
    try {
      append();
      return undefined;
    } catch (error) {
      return String(error);
    }
  };
  const samples = await fc.sample(fc.oneof(cases, sized), { numRuns: 3000, seed: SEED });
  for (const [text, start, afterCount] of samples) {
    const bytes = Buffer.alloc(start + text.length + afterCount, 0xee);
    const end = start + text.length;
    bytes.set(text, start);
    assert.equal(
      failureOf(() => byWords.appendWords(bytes, wordsOf(bytes), start, end)),
      failureOf(() => byBytes.appendBytes(bytes, start, end)),
    );
  }
  assert.deepEqual(byWords.take(), byBytes.take());
});
