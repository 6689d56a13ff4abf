// A test with an in-process broker in Jest with its default settings, which only loads CommonJS.
const assert = require('node:assert/strict');
const { startBroker } = require('@odradek/broker');
const { Client } = require('@odradek/client');
const { Kafka, logLevel } = require('@odradek/client/kafkajs');
const { RegistryClient, RegistrySerde } = require('@odradek/client/schema-registry');
const { startServer } = require('@odradek/server');

globalThis.test('what is sent comes back', async () => {
  const broker = await startBroker();
  const brokers = [broker.bootstrapServers];
  const kafka = new Kafka({ brokers, logLevel: logLevel.ERROR });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'first' }] });
  await producer.disconnect();

  const client = new Client({ bootstrapServers: broker.bootstrapServers });
  // The test's RegExp is from another realm than the client's.
  const consumer = client.consumer({ topics: /^orders$/, autoOffsetReset: 'earliest' });
  const { value: record } = await consumer.records().next();
  assert.equal(String(record.value), 'first');
  await client.close();
  await broker.stop();
});

globalThis.test(
  'a registry serde works, also with all timers faked',
  async () => {
    jest.useFakeTimers();
    const server = await startServer();
    const client = new Client({ bootstrapServers: server.bootstrapServers });
    const value = new RegistrySerde(new RegistryClient({ url: server.registryUrl }), {
      schema: { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'int' }] },
    });
    await client.producer({ value }).send({ topic: 'orders', value: { id: 7 } });
    const reading = { topics: ['orders'], groupId: 'shop', autoOffsetReset: 'earliest', value };
    const { value: record } = await client.consumer(reading).records().next();
    assert.equal(record.value.id, 7);
    await client.close();
    await server.stop();
  },
  120_000,
);
