/** The filter `key`, in topics whose keys have several versions of a schema. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { RegistryClient, RegistrySerde } from '@odradek/client/schema-registry';
import { startRegistry } from '@odradek/schema-registry/server';
import { Stage } from '../testing/stage.ts';

const stack = new AsyncDisposableStack();
test.after(() => stack.disposeAsync());
const stage = stack.use(await Stage.start());
const bootstrapServers = String(stage.gatewayOptions.client.bootstrapServers);
const { url } = stack.use(await startRegistry({ bootstrapServers }));
const registry = new RegistryClient({ url });
const gateway = await stage.gateway({ registry: { url } });
const producer = stack.use(stage.client.producer());

const avro = (...fields: object[]) => JSON.stringify({ type: 'record', name: 'Id', fields });
const queryOf = (key: object) => `from=earliest&key=${encodeURIComponent(JSON.stringify(key))}`;

async function send(topic: string, schema: string, content: object, n: number): Promise<void> {
  const schemaType = schema.startsWith('{') ? 'AVRO' : 'PROTOBUF';
  const serde = new RegistrySerde(registry, { schemaType, schema, json: true });
  const key = await serde.serialize(content, { topic, part: 'key' });
  await producer.sendAll([{ topic, partition: 0, key, value: String(n) }]);
}

async function valuesOf(topic: string, key: object): Promise<unknown[]> {
  const { records } = await gateway.succeed(`GET /topics/${topic}/records?${queryOf(key)}`);
  return records.map(({ value }: { value: unknown }) => value);
}

test('a key of Avro is found in the form of any version, and no other key is', async () => {
  const older = avro({ name: 'id', type: 'int' });
  const newer = avro(
    { name: 'no', type: 'long', aliases: ['id'] },
    { name: 'tenant', type: 'string', default: 'eu' },
  );
  await send('a', older, { id: 1 }, 1);
  await send('a', older, { id: 2 }, 2);
  using watcher = await gateway.watch(`/events?topic=a&${queryOf({ id: 1 })}`);
  await watcher.untilValues([1]);
  await registry.register('a-key', { schema: newer });
  assert.deepEqual(await valuesOf('a', { no: 1, tenant: 'eu' }), [1]);
  await send('a', newer, { no: 1, tenant: 'us' }, 3);
  await send('a', newer, { no: 1, tenant: 'eu' }, 4);
  await watcher.untilValues([1, 4]);
  assert.deepEqual(await valuesOf('a', { id: 1 }), [1, 4]);
  assert.deepEqual(await valuesOf('a', { no: 1, tenant: 'us' }), [3]);
  assert.deepEqual(await valuesOf('a', { id: 1, tenant: 'us' }), []);
});

test('a key of Protobuf is found after its field was renamed and widened', async () => {
  const proto = (field: string) => `syntax = "proto3"; message Id { ${field} = 1; }`;
  await send('b', proto('int32 id'), { id: 1 }, 1);
  await send('b', proto('int64 order_id'), { orderId: '1' }, 2);
  await send('b', proto('int64 order_id'), { orderId: '2' }, 3);
  const { records } = await gateway.succeed('GET /topics/b/records?from=earliest&limit=2');
  for (const { key } of records) assert.deepEqual(await valuesOf('b', key), [1, 2]);
});

test("a key in Connect's envelope is found after it was widened", async () => {
  const keyOf = (type: string, id: number) => ({
    schema: { type: 'struct', fields: [{ field: 'id', type }] },
    payload: { id },
  });
  const keys = [keyOf('int32', 1), keyOf('int64', 1), keyOf('int64', 2)];
  await producer.sendAll(
    keys.map((key, n) => ({ topic: 'c', partition: 0, key: JSON.stringify(key), value: `${n}` })),
  );
  assert.deepEqual(await valuesOf('c', keyOf('int32', 1)), [0, 1]);
});
