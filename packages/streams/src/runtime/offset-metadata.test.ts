import assert from 'node:assert/strict';
import test from 'node:test';
import { decodeOffsetMetadata, encodeOffsetMetadata } from './offset-metadata.ts';

/** Encoded by Kafka Streams 4.3.1. */
const FROM_JAVA = 'AgAAAYvP5Wh7AAAAAQAAAAZjb3VudHMAAAGLz+VoAA==';

test('offset metadata has the format of Java, and other texts are ignored', () => {
  const metadata = { partitionTimeMs: 1_700_000_000_123, marks: new Map([['counts', 1.7e12]]) };
  assert.equal(encodeOffsetMetadata(metadata), FROM_JAVA);
  assert.deepEqual(decodeOffsetMetadata(FROM_JAVA), metadata);
  for (const text of ['', 'reset by hand', FROM_JAVA.slice(0, -8)]) {
    assert.deepEqual(decodeOffsetMetadata(text), { partitionTimeMs: -1, marks: new Map() });
  }
});
