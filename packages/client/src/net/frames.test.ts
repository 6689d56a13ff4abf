import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as fc from 'fast-check';
import { ProtocolError } from '../errors/errors.ts';
import { FrameReader } from './frames.ts';

suite('frames', () => {
  test('are complete, however the stream is split', async () => {
    const payload = fc.uint8Array({ minLength: 4, maxLength: 50 });
    await fc.assert(
      fc.property(
        fc.array(payload, { maxLength: 8 }),
        fc.array(fc.nat(60), { maxLength: 30 }),
        (payloads, cuts) => {
          const stream = Buffer.concat(
            payloads.map((bytes) => {
              const head = Buffer.alloc(4);
              head.writeInt32BE(bytes.length, 0);
              return Buffer.concat([head, bytes]);
            }),
          );
          const frames: Buffer[] = [];
          const reader = new FrameReader(50, (frame) => frames.push(frame));
          let at = 0;
          for (const cut of cuts) {
            const lent = Buffer.from(stream.subarray(at, at + cut));
            reader.push(lent);
            // The chunk's memory may be reused.
            lent.fill(0xff);
            at += cut;
          }
          reader.push(stream.subarray(at));
          assert.deepEqual(
            frames.map((frame) => [...frame]),
            payloads.map((bytes) => [...bytes]),
          );
        },
      ),
    );
  });

  test('are read directly into their buffer if they are large', () => {
    const payloads = [200_000, 10, 70_000, 65_536].map((size, index) => Buffer.alloc(size, index));
    const frames: Buffer[] = [];
    const reader = new FrameReader(200_000, (frame) => frames.push(frame));
    let inPlace = 0;
    for (const payload of payloads) {
      const head = Buffer.alloc(4);
      head.writeInt32BE(payload.length, 0);
      reader.push(head);
      for (let at = 0; at < payload.length;) {
        const { room } = reader;
        const target = room ?? Buffer.alloc(30_000);
        const count = payload.copy(target, 0, at, at + 50_000);
        reader.push(target.subarray(0, count));
        at += count;
        if (room !== undefined) inPlace += count;
      }
    }
    assert.deepEqual(frames, payloads);
    assert.ok(inPlace >= 200_000);
  });

  test('use the given memory', () => {
    const brought = Buffer.alloc(4);
    const frames: Buffer[] = [];
    const reader = new FrameReader(
      50,
      (frame) => frames.push(frame),
      (size) => brought.subarray(0, size),
    );
    reader.push(Buffer.from([0, 0, 0, 4, 1, 2, 3, 4]));
    assert.equal(frames[0]?.buffer, brought.buffer);
    assert.deepEqual([...brought], [1, 2, 3, 4]);
  });

  test('are rejected before allocation if their size is invalid', () => {
    for (const size of [-1, 0, 3, 51, 0x7fff_ffff]) {
      const head = Buffer.alloc(4);
      head.writeInt32BE(size, 0);
      const reader = new FrameReader(50, () => assert.fail('no frame'));
      assert.throws(() => reader.push(head), ProtocolError);
    }
  });
});
