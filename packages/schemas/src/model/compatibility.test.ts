import assert from 'node:assert/strict';
import test from 'node:test';
import { type CompatibilityLevel, compatibilityLevels, conflicts } from './compatibility.ts';
import type { Compare } from './incompatibility.ts';

/** Schemas are texts here, and read what was written with those that are parts of them. */
const compare: Compare<string> = (reader, writer) => {
  const place = `${reader}<${writer}`;
  const words = { message: '', advice: '' };
  return reader.includes(writer) ? [] : [{ type: 'T', path: '/', place, ...words, causes: [] }];
};

test('the level says which versions count, and who has to read', () => {
  const expected: Readonly<Record<CompatibilityLevel, readonly string[]>> = {
    NONE: [],
    BACKWARD: ['b<ab'],
    BACKWARD_TRANSITIVE: ['b<ab', 'b<a'],
    FORWARD: [],
    FORWARD_TRANSITIVE: ['a<b'],
    FULL: ['b<ab'],
    FULL_TRANSITIVE: ['b<ab', 'b<a', 'a<b'],
  };
  for (const level of compatibilityLevels) {
    const found = conflicts('b', ['a', 'ab'], level, compare);
    assert.deepEqual(
      found.flatMap(({ incompatibilities }) => incompatibilities.map(({ place }) => place)),
      expected[level],
      level,
    );
    assert.deepEqual(conflicts('b', [], level, compare), []);
  }
});
