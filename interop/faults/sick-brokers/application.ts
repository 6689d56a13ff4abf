/** Our clients in the suite "sick-brokers"; `applications.ts` describes arguments and output. */
import { setTimeout as delay } from 'node:timers/promises';
import { Client } from '@odradek/client';

const [bootstrapServers = '', topic = '', groupId = '', partitions, everyMs] =
  process.argv.slice(2);
const client = new Client({ bootstrapServers });

function say(event: string, text: string): void {
  console.log(`${Date.now()} ${event} ${text}`);
}

async function write(): Promise<void> {
  const producer = client.producer();
  for (let dueMs = Date.now(); ; dueMs += Number(everyMs)) {
    await delay(Math.max(0, dueMs - Date.now()));
    for (let partition = 0; partition < Number(partitions); partition++) {
      const value = `${partition}/${dueMs}`;
      say('sent', value);
      producer.send({ topic, partition, value }).then(
        () => say('acknowledged', value),
        (error: unknown) => say('failed', `${value} ${String(error).replaceAll('\n', ' ')}`),
      );
    }
  }
}

async function read(): Promise<void> {
  for await (const { value } of client.consumer({ topics: topic, groupId }))
    say('read', value?.toString() ?? '');
}

process.stdin.resume().on('end', () => process.exit(0));
await Promise.all([write(), read()]);
