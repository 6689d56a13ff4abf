import assert from 'node:assert/strict';
import test from 'node:test';
import { RegistryClient, RegistrySerde } from '@odradek/client/schema-registry';
import { CATALOG_TOPIC } from '@odradek/records';
import { startRegistry } from '@odradek/schema-registry/server';
import { eventually } from '@odradek/world/testing';
import { testLake } from '../testing/test-lake.ts';

const stack = new AsyncDisposableStack();
test.after(() => stack.disposeAsync());
const lake = stack.adopt(await testLake(), (each) => each.stop());
const { url } = stack.use(await startRegistry({ bootstrapServers: lake.server.bootstrapServers }));
const registry = new RegistryClient({ url });
const compact = { 'cleanup.policy': 'compact' };
await lake.fill(CATALOG_TOPIC, []);

/** `values` are those of the enum. Without `n`, the record is a tombstone. */
async function send(topic: string, values: string, region: string, n?: number): Promise<void> {
  const schema = `syntax = "proto3"; message Place { Region region = 1; enum Region { ${values} } }`;
  const serde = new RegistrySerde(registry, { schemaType: 'PROTOBUF', schema, json: true });
  const key = await serde.serialize({ region }, { topic, part: 'key' });
  await lake.send(topic, [{ key, value: n === undefined ? null : JSON.stringify({ n }) }]);
}

const has = (topic: string, ...numbers: number[]) =>
  eventually(async () => assert.deepEqual(await lake.column(topic, 'n'), numbers.map(BigInt)));

test('a key keeps its row when a value of its enum is renamed, also after a restart', async () => {
  const [older, newer] = ['NONE = 0; EU = 1; US = 2;', 'UNSET = 0; EUROPE = 1; US = 2;'];
  await lake.fill('renamed', [], compact);
  for (const [n, region] of ['NONE', 'EU', 'US'].entries()) await send('renamed', older, region, n);
  {
    await using copy = lake.copy('renamed', { registry });
    await has('renamed', 0, 1, 2);
    await send('renamed', newer, 'EUROPE', 3);
    await send('renamed', newer, 'UNSET', 4);
    await has('renamed', 2, 3, 4);
    assert.deepEqual(copy.incidents, []);
  }
  await using _copy = lake.copy('renamed', { registry });
  await send('renamed', older, 'EU');
  await has('renamed', 2, 4);
});

test('a name that has stood for two numbers is reported, and a declared integer tells them apart', async () => {
  const [older, newer] = ['NONE = 0; A = 1; B = 2;', 'NONE = 0; B = 1; C = 2;'];
  const fill = async (topic: string): Promise<void> => {
    await lake.fill(topic, [], compact);
    await send(topic, older, 'A', 1);
    await send(topic, older, 'B', 2);
    await send(topic, newer, 'B', 3);
  };
  await fill('names');
  await using ofNames = lake.copy('names', { registry });
  await eventually(() => assert.match(ofNames.incidents.join(), /B has stood for .* as INTEGER/));

  await fill('numbers');
  const type = { kind: 'struct', fields: [{ name: 'region', type: { kind: 'integer' } }] };
  const key = JSON.stringify({ type: 'table', name: 'numbers' });
  const value = JSON.stringify({ version: 1, columns: [{ name: '_key', type }] });
  await lake.send(CATALOG_TOPIC, [{ key, value }]);
  await using ofNumbers = lake.copy('numbers', { registry });
  await has('numbers', 2, 3);
  assert.deepEqual(ofNumbers.incidents, []);
});
