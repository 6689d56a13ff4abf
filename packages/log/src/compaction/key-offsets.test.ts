/** The table of keys against a `Map`, and within its memory. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import type { Random } from '@odradek/world';
import * as fc from 'fast-check';
import { DirtyOffsets } from './dirty-offsets.ts';
import { KEY_BYTES, KeyOffsets } from './key-offsets.ts';

function randomOf(byte: number): Random {
  return {
    integer: () => 0,
    fraction: () => 0,
    bytes: (count) => new Uint8Array(count).fill(byte),
    uuid: () => '',
  };
}

function tableOf(keysMax: number, bytesMax = 1 << 24, loadFactor = 0.9): KeyOffsets {
  return new KeyOffsets(randomOf(7), { bytesMax, loadFactor, keysMax });
}

function put(table: KeyOffsets, bytes: Uint8Array, at: number, size: number, offset: number) {
  table.stage(0, viewOf(bytes), at, size);
  assert.equal(table.putStaged(1, Float64Array.of(offset), undefined), true);
}

function offsetOf(table: KeyOffsets, bytes: Uint8Array, at: number, size: number): number {
  const found = new Float64Array(1);
  table.stage(0, viewOf(bytes), at, size);
  table.findStaged(1, found);
  return found[0]!;
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

suite('the table of keys', () => {
  test('answers like a map, for keys of all lengths', async () => {
    const key = fc.uint8Array({ maxLength: 40 });
    await fc.assert(
      fc.property(fc.array(fc.tuple(key, fc.nat(1000))), fc.array(key), (entries, others) => {
        const table = tableOf(1000);
        const map = new Map<string, number>();
        let offset = 0;
        for (const [bytes, gap] of entries) {
          offset += gap + 1;
          put(table, bytes, 0, bytes.length, offset);
          map.set(Buffer.from(bytes).toString('hex'), offset);
        }
        assert.equal(table.count, map.size);
        for (const bytes of [...entries.map(([each]) => each), ...others]) {
          const expected = map.get(Buffer.from(bytes).toString('hex')) ?? -1;
          assert.equal(offsetOf(table, bytes, 0, bytes.length), expected);
        }
      }),
    );
  });

  test('looks only at the bytes of the key', () => {
    const table = tableOf(10);
    const bytes = Buffer.from('..key...key');
    put(table, bytes, 2, 3, 5);
    assert.equal(offsetOf(table, bytes, 8, 3), 5);
    assert.equal(offsetOf(table, bytes, 2, 4), -1);
    assert.equal(offsetOf(table, bytes, 3, 3), -1);
  });

  test('says what has become outdated, also among keys that are put together', () => {
    const table = tableOf(10);
    const dirty = new DirtyOffsets({ from: 0, to: 100 }, 100);
    const bytes = viewOf(Buffer.from('abcaba'));
    for (let place = 0; place < 6; place++) table.stage(place, bytes, place, 1);
    assert.equal(table.putStaged(6, Float64Array.of(7, 8, 9, 20, 30, 40), dirty), true);
    const outdated = Array.from({ length: 100 }, (_, offset) => offset).filter((offset) =>
      dirty.isOutdated(offset),
    );
    assert.deepEqual(outdated, [7, 8, 20]);
    const found = new Float64Array(6);
    table.findStaged(6, found);
    assert.deepEqual([...found], [40, 30, 9, 40, 30, 40]);
  });

  test('takes of the keys that are put together as many as it has room for', () => {
    const table = tableOf(2);
    const bytes = viewOf(Buffer.from('abc'));
    for (let place = 0; place < 3; place++) table.stage(place, bytes, place, 1);
    assert.equal(table.putStaged(3, Float64Array.of(1, 2, 3), undefined), false);
    assert.equal(table.latestOffset, 2);
    assert.equal(offsetOf(table, Buffer.from('c'), 0, 1), -1);
    assert.equal(offsetOf(table, Buffer.from('b'), 0, 1), 2);
  });

  test('holds the largest offsets that there are, as far from the first as 32 bits reach', () => {
    const first = 2 ** 53 - 2 ** 32 - 1;
    for (const start of [0, 1, 0x7fff_ffff, first]) {
      const table = tableOf(10);
      const bytes = Buffer.from('key');
      assert.equal(table.hasRoomFor(start), true);
      for (const distance of [0, 0x7fff_ffff, 0x8000_0000, 0xffff_ffff]) {
        assert.equal(table.hasRoomFor(start + distance), true);
        put(table, bytes, 0, 3, start + distance);
        assert.equal(offsetOf(table, bytes, 0, 3), start + distance);
        assert.equal(table.latestOffset, start + distance);
      }
      assert.equal(table.hasRoomFor(start + 0x1_0000_0000), false);
      assert.equal(table.count, 1);
    }
  });

  test('grows a part at a time, or at once when nobody lets it', () => {
    for (const mode of ['in parts', 'at once']) {
      const table = tableOf(300_000);
      const bytes = Buffer.alloc(4);
      let growths = 0;
      for (let key = 0; key < 100_000; key++) {
        bytes.writeInt32BE(key);
        put(table, bytes, 0, 4, key);
        if (mode === 'at once' || !table.isCrowded) continue;
        growths++;
        while (!table.grow(1000));
      }
      assert.equal(growths, mode === 'at once' ? 0 : 4);
      assert.equal(table.count, 100_000);
      for (let key = 0; key < 100_100; key++) {
        bytes.writeInt32BE(key);
        assert.equal(offsetOf(table, bytes, 0, 4), key < 100_000 ? key : -1);
      }
    }
  });

  test('is full when its memory is, and finds every key then', () => {
    const slots = 1009;
    const table = tableOf(1e6, slots * KEY_BYTES + 3);
    const bytes = Buffer.alloc(4);
    let count = 0;
    while (table.hasRoomFor(count)) {
      bytes.writeInt32BE(count);
      put(table, bytes, 0, 4, count++);
    }
    assert.equal(count, Math.floor(slots * 0.9));
    assert.equal(table.utilization, count / slots);
    for (let key = 0; key < 2 * count; key++) {
      bytes.writeInt32BE(key);
      assert.equal(offsetOf(table, bytes, 0, 4), key < count ? key : -1);
    }
  });

  test('always has room for one key, and for as many as may come', () => {
    for (const keysMax of [1, 2, 3, 10, 1000, 12345]) {
      for (const loadFactor of [0.1, 0.5, 0.9, 1]) {
        const table = tableOf(keysMax, 1 << 26, loadFactor);
        const bytes = Buffer.alloc(4);
        for (let key = 0; key < keysMax; key++) {
          assert.equal(table.hasRoomFor(key), true, `${keysMax} ${loadFactor} ${key}`);
          bytes.writeInt32BE(key);
          put(table, bytes, 0, 4, key);
        }
      }
    }
    const smallest = tableOf(1000, 1, 0.01);
    assert.equal(smallest.hasRoomFor(2 ** 40), true);
    put(smallest, Buffer.from('a'), 0, 1, 0);
    assert.equal(smallest.hasRoomFor(1), false);
  });

  test('spreads keys differently under another secret', () => {
    const first = new KeyOffsets(randomOf(1), { bytesMax: 1e6, loadFactor: 0.9, keysMax: 10 });
    const second = new KeyOffsets(randomOf(2), { bytesMax: 1e6, loadFactor: 0.9, keysMax: 10 });
    const bytes = Buffer.from('a key');
    for (const table of [first, second]) put(table, bytes, 0, 5, 3);
    for (const table of [first, second]) assert.equal(offsetOf(table, bytes, 0, 5), 3);
    assert.notDeepEqual(first.fingerprintOf(bytes), second.fingerprintOf(bytes));
    assert.deepEqual(first.fingerprintOf(bytes), first.fingerprintOf(bytes));
  });
});
