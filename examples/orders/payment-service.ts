/** Gives each order a deadline for its payment: a delayed job, which the payment cancels. */
import { Client } from '@odradek/client';
import { Queue } from '@odradek/client/jobs';
import { events } from './messages.ts';

/** A shop would allow hours or days. */
const PAYMENT_MS = 2000;

await using client = new Client({
  bootstrapServers: process.env['BOOTSTRAP_SERVERS'] ?? 'localhost:9092',
});
const producer = client.producer(events);
const deadlines = new Queue<{ order: string }>(client, 'orders-example-deadlines');
// A payment may cross its deadline, so the order service decides whether the order is cancelled.
await deadlines.work(
  ({ data }) =>
    producer.send({ topic: 'orders.events', key: data.order, value: { type: 'overdue' } }),
  { concurrency: 10 },
);

const changes = client.consumer({
  groupId: 'orders-example-payment',
  topics: 'orders.events',
  autoOffsetReset: 'earliest',
  isolation: 'read_committed',
  // The group waits this long for an instance that has crashed.
  sessionTimeoutMs: 10_000,
  ...events,
});
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void changes.close());

for await (const { key: order, value: event } of changes) {
  if (order === null) continue;
  // With the id, an event that is read again after a crash adds no second job.
  if (event?.type === 'placed') await deadlines.add({ order }, { id: order, delayMs: PAYMENT_MS });
  if (event?.type === 'paid') await deadlines.cancel(order);
}
