import assert from 'node:assert/strict';
import test from 'node:test';
import { RegistryClient } from '@odradek/client/schema-registry';
import { startServer } from '@odradek/server';
import { SchemaDetector } from './schema-detector.ts';

const recordOf = (hex: string) => ({ key: Buffer.from(hex, 'hex'), value: null, headers: [] });
/** Both the long 25198593, and the number 8192 with the schema 1. */
const [AMBIGUOUS, FORTY_TWO, SHORT] = ['0000000001808001', '000000000000002a', '000000000102'];

test('8 bytes name a schema only if it is known to be of their topic', async () => {
  await using server = await startServer();
  const registry = new RegistryClient({ url: server.registryUrl });
  assert.equal((await registry.register('own-key', { schema: '"long"' })).id, 1);
  const lastOf = async (topic: string, ...keys: string[]) => {
    const detector = new SchemaDetector(registry, topic, 'key');
    for (const key of keys.slice(0, -1)) await detector.detect(recordOf(key));
    return detector.detect(recordOf(keys.at(-1)!));
  };
  assert.deepEqual(await lastOf('own', FORTY_TWO, AMBIGUOUS), { schemaId: 1 });
  assert.equal(await lastOf('other', AMBIGUOUS), 'unsure');
  assert.equal(await lastOf('other', FORTY_TWO), 'plain');
  assert.equal(await lastOf('other', FORTY_TWO, AMBIGUOUS), 'plain');
  assert.equal(await lastOf('other', '0000000009808001'), 'plain');
  assert.deepEqual(await lastOf('other', SHORT, AMBIGUOUS), { schemaId: 1 });
});
