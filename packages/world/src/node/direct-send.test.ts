import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { sendDirectly } from './direct-send.ts';

test('what the socket takes and what is left are all bytes, in order', async () => {
  const chunkLists = fc.array(fc.uint8Array({ maxLength: 20 }), { maxLength: 5 });
  const property = fc.property(chunkLists, fc.integer({ min: -1, max: 100 }), (chunks, room) => {
    const taken: Uint8Array[] = [];
    const send = (_fd: number, bytes: Uint8Array, length: number): number => {
      const count = Math.min(room, length);
      taken.push(Buffer.from(bytes.subarray(0, Math.max(0, count))));
      return count;
    };
    const left = sendDirectly({ send }, 3, chunks);
    // What is left waits in the stream, while other connections send.
    sendDirectly({ send: () => 0 }, 4, [Buffer.alloc(60, 1), Buffer.alloc(60, 2)]);
    assert.deepEqual(Buffer.concat([...taken, ...left]), Buffer.concat(chunks));
  });
  await fc.assert(property);
});
