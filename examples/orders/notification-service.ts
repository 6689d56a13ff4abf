/** A plain consumer group. A file stands in for e-mail; after a crash, a line may be written twice. */
import { appendFileSync } from 'node:fs';
import { Client } from '@odradek/client';
import { hasEnded, orders } from './messages.ts';

await using client = new Client({
  bootstrapServers: process.env['BOOTSTRAP_SERVERS'] ?? 'localhost:9092',
});
const changes = client.consumer({
  groupId: 'orders-example-notification',
  topics: 'orders.status',
  autoOffsetReset: 'earliest',
  isolation: 'read_committed',
  // The group waits this long for an instance that has crashed.
  sessionTimeoutMs: 10_000,
  ...orders,
});
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void changes.close());

for await (const { key, value } of changes) {
  if (value === null || !hasEnded(value)) continue;
  appendFileSync('notifications.txt', `${key} ${value.status}\n`);
}
