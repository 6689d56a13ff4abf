/**
 * The application of the suite "daily": `daily.ts BOOTSTRAP NAME TOPIC,TOPIC…`. It repeatedly
 * writes the same number to each topic in one transaction, and reads all topics in a group, until
 * its standard input ends. Topics may be deleted and recreated at any time.
 *
 * It prints `w TOPIC NUMBER` for committed records, `r TOPIC NAME NUMBER` for consumed ones, and
 * `again REASON` when it needed a new producer.
 */
import process from 'node:process';
import { setTimeout as delay } from 'node:timers/promises';
import { Client, ClientError, type Producer } from '@odradek/client';

const [bootstrapServers = '', name = '', listed = ''] = process.argv.slice(2);
const topics = listed.split(',');
let hasEnded = false;
process.stdin.resume().on('end', () => {
  hasEnded = true;
});

const client = new Client({
  bootstrapServers,
  metadataAgeMsMax: 5000,
  callTimeoutMs: 10_000,
  logLevel: 'error',
});

async function read(): Promise<void> {
  const consumer = client.consumer({
    topics,
    groupId: name,
    autoOffsetReset: 'earliest',
    isolation: 'read_committed',
    autoCommitIntervalMs: 500,
  });
  while (!hasEnded) {
    for (const block of await consumer.poll({ timeoutMs: 500 })) {
      block.forEach(({ value }) => console.log(`r ${block.topic} ${value?.toString()}`));
    }
  }
  await consumer.close();
}

async function transaction(producer: Producer, number: number): Promise<void> {
  producer.beginTransaction();
  try {
    await Promise.all(topics.map((topic) => producer.send({ topic, value: `${name} ${number}` })));
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    await producer.abortTransaction();
    return;
  }
  await producer.commitTransaction();
  for (const topic of topics) console.log(`w ${topic} ${number}`);
}

async function write(): Promise<void> {
  const options = { transactionalId: name, deliveryTimeoutMs: 10_000, blockMsMax: 10_000 };
  for (let number = 1; !hasEnded;) {
    const producer = client.producer(options);
    try {
      await producer.initTransactions();
      while (!hasEnded) {
        await transaction(producer, number++);
        await delay(20);
      }
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      console.log(`again ${error.message.replaceAll('\n', ' ')}`);
    }
    await producer.close().catch(() => undefined);
  }
}

await Promise.all([read(), write()]);
await client.close();
