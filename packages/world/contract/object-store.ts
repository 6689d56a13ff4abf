/** What every `ObjectStore` must do. Each check gets an empty store. */
import assert from 'node:assert/strict';
import type { ByteRange, ObjectStore } from '../src/index.ts';

/** More than one page of S3 and Azure. */
const MANY = 1020;
const AT_ONCE = 20;

export const objectStoreContract: Readonly<Record<string, (store: ObjectStore) => Promise<void>>> =
  {
    async 'an object is read as it was last stored'(store) {
      for (const size of [3_000_000, 0, 1]) {
        const body = Buffer.alloc(size, 'abcdefg');
        await store.put('a/b', body);
        assert.equal(await textOf(store, 'a/b'), body.toString());
        assert.deepEqual(await Array.fromAsync(store.list('')), [{ key: 'a/b', size }]);
      }
    },
    async 'a range is cut at the end of the object'(store) {
      await store.put('digits', Buffer.from('0123456789'));
      assert.equal(await textOf(store, 'digits', { position: 2, length: 3 }), '234');
      assert.equal(await textOf(store, 'digits', { position: 8, length: 5 }), '89');
      assert.equal(await textOf(store, 'digits', { position: 20, length: 5 }), '');
    },
    async 'a deleted object is absent, and can be deleted again'(store) {
      await store.put('a/b', Buffer.from('1'));
      await store.delete('a/b');
      await store.delete('a/b');
      assert.equal(await store.get('a/b'), undefined);
      assert.equal(await store.get('a/b', { position: 0, length: 1 }), undefined);
      assert.deepEqual(await keysOf(store, 'a/'), []);
    },
    async 'a prefix may end within a name, and keys stay text'(store) {
      const keys = ['007', 't/10', 't/11/x', 't/2', 'u/a b&c+ü=%41'];
      for (const key of keys) await store.put(key, Buffer.from(key));
      assert.deepEqual(await keysOf(store, ''), keys);
      assert.deepEqual(await keysOf(store, 't/1'), ['t/10', 't/11/x']);
      for (const key of keys) assert.equal(await textOf(store, key), key);
    },
    async 'a long list is complete'(store) {
      const keys = Array.from({ length: MANY }, (_, index) => `many/${index}`);
      for (let at = 0; at < MANY; at += AT_ONCE)
        await Promise.all(
          keys.slice(at, at + AT_ONCE).map((key) => store.put(key, Buffer.alloc(0))),
        );
      assert.deepEqual(await keysOf(store, 'many/'), keys.toSorted());
    },
  };

async function textOf(
  store: ObjectStore,
  key: string,
  range?: ByteRange,
): Promise<string | undefined> {
  const bytes = await store.get(key, range);
  return bytes && Buffer.from(bytes).toString();
}

async function keysOf(store: ObjectStore, prefix: string): Promise<string[]> {
  return (await Array.fromAsync(store.list(prefix), ({ key }) => key)).toSorted();
}
