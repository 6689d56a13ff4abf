// A small application in CommonJS for the oldest supported Node: records with all codecs, a group,
// a transaction, and KafkaJS's interface.
const assert = require('node:assert/strict');
const { Client } = require('@odradek/client');
const { Kafka, logLevel } = require('@odradek/client/kafkajs');

async function main([bootstrapServers]) {
  const topic = `round-trip-${process.version}`;
  const client = new Client({ bootstrapServers });
  await client.admin().createTopics([{ name: topic, partitions: 1 }]);

  const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
  // Large enough for the thread pool.
  const text = 'two spools of thread, '.repeat(20_000);
  for (const compression of codecs) {
    await client.producer({ compression }).send({ topic, key: compression, value: text });
  }
  const transactional = client.producer({ transactionalId: topic });
  await transactional.transaction(() => transactional.send({ topic, key: 'last', value: text }));

  const keys = [];
  const options = { topics: topic, autoOffsetReset: 'earliest', isolation: 'read_committed' };
  for await (const { key, value } of client.consumer({ groupId: topic, ...options })) {
    assert.equal(value.toString(), text);
    keys.push(key.toString());
    if (keys.at(-1) === 'last') break;
  }
  assert.deepEqual(keys, [...codecs, 'last']);
  await client.close();

  const kafka = new Kafka({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING });
  const admin = kafka.admin();
  await admin.connect();
  const [{ high }] = await admin.fetchTopicOffsets(topic);
  // Six records and the transaction marker.
  assert.equal(high, '7');
  await admin.disconnect();
}

void main(process.argv.slice(2));
