/**
 * Runs our client in one process until standard input ends: a producer, a group for each protocol
 * with changing members, and a copier with transactions. It prints a report as a line of JSON every
 * ten seconds, and a last one when all records have arrived everywhere.
 *
 * `node soak.ts BOOTSTRAP PARTITIONS SESSION_MS`; the topics `numbers` and `copies` must exist.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { Client, type Consumer, type ConsumerOptions } from '@odradek/client';
import { Order } from './order.ts';

/** The current state of the run. */
export interface SoakReport {
  readonly sent: number;
  /** For each reader: the received, missing and duplicate records. */
  readonly readers: Readonly<Record<string, ReaderReport>>;
  readonly copierLives: number;
  readonly memberChanges: number;
  readonly residentMb: number;
  readonly heapMb: number;
  readonly isLast: boolean;
}

interface ReaderReport {
  readonly count: number;
  readonly lost: number;
  readonly repeated: number;
}

const CHANGE_EVERY_MS = 10_000;
const BURST_EVERY_MS = 20;
/** For each partition. */
const BURST = 25;
const padding = 'x'.repeat(100);
const ARRIVE_WITHIN_MS = 120_000;

const [bootstrapServers = '', partitionWord = '1', sessionWord = '45000'] = process.argv.slice(2);
const partitions = Number(partitionWord);
const client = new Client({ bootstrapServers, clientId: 'soak', logLevel: 'error' });
const isOver = new AbortController();
process.stdin.on('end', () => isOver.abort()).resume();

const orders = new Map<string, Order>();
let sent = 0;
let copierLives = 0;
let memberChanges = 0;

/** Reads until the consumer is closed, and checks the order. */
async function read(consumer: Consumer, order: Order): Promise<void> {
  for await (const block of consumer.blocks()) {
    block.forEach(({ value }) => {
      order.note(block.partition, Number.parseInt(value?.toString('latin1') ?? '', 10));
    });
  }
}

function orderOf(reader: string): Order {
  const order = new Order(partitions);
  orders.set(reader, order);
  return order;
}

async function produce(): Promise<void> {
  const producer = client.producer();
  for (let number = 0; !isOver.signal.aborted; number++) {
    for (let partition = 0; partition < partitions; partition++) {
      const value = `${number} ${padding}`;
      const full = producer.enqueue({ topic: 'numbers', partition, value });
      sent += 1;
      if (full !== undefined) await full;
    }
    if (number % BURST === 0) await delay(BURST_EVERY_MS);
  }
  await producer.close();
}

/** Two members. Every ten seconds, the older one leaves and a new one joins. */
async function changeMembers(options: ConsumerOptions, ended: AbortSignal): Promise<void> {
  const order = orderOf(`group ${options.groupProtocol}`);
  const enter = (): { consumer: Consumer; reading: Promise<void> } => {
    const consumer = client.consumer({ ...options, topics: 'numbers' });
    return { consumer, reading: read(consumer, order) };
  };
  const members = [enter(), enter()];
  const leave = async (): Promise<void> => {
    const member = members.shift();
    await member?.consumer.close();
    await member?.reading;
  };
  while (!ended.aborted) {
    await pause(CHANGE_EVERY_MS, ended);
    if (ended.aborted) break;
    await leave();
    members.push(enter());
    memberChanges += 1;
  }
  while (members.length > 0) await leave();
}

/** Copies in transactions. A failed or old copier is replaced by a new one. */
async function copy(ended: AbortSignal): Promise<void> {
  while (!ended.aborted) {
    copierLives += 1;
    const producer = client.producer({ transactionalId: 'copier' });
    const options = { autoOffsetReset: 'earliest', isolation: 'read_committed' } as const;
    const consumer = client.consumer({
      ...options,
      groupId: 'copier',
      topics: 'numbers',
      autoCommit: false,
    });
    const endMs = performance.now() + CHANGE_EVERY_MS;
    try {
      for await (const block of consumer.blocks({ signal: ended })) {
        const { topic, partition, nextOffset } = block;
        await producer.transaction(async () => {
          const copies: { topic: string; partition: number; value: string | null }[] = [];
          block.forEach(({ value }) => {
            copies.push({ topic: 'copies', partition, value: value?.toString('latin1') ?? null });
          });
          await producer.sendAll(copies);
          await producer.sendOffsets(
            [{ topic, partition, offset: nextOffset }],
            consumer.membership,
          );
        });
        if (performance.now() > endMs) break;
      }
    } catch (error) {
      // The transaction is aborted, and the next copier continues at the last committed offset.
      if (!ended.aborted) console.error(`a copier ended: ${String(error)}`);
    }
    await consumer.close().catch(() => undefined);
    await producer.close().catch(() => undefined);
  }
}

function pause(ms: number, signal: AbortSignal): Promise<void> {
  return delay(ms, undefined, { signal }).catch(() => undefined);
}

function report(isLast: boolean): void {
  const { rss, heapUsed } = process.memoryUsage();
  const readers = Object.fromEntries(
    Array.from(orders, ([name, { count, lost, repeated }]) => [name, { count, lost, repeated }]),
  );
  const memory = { residentMb: Math.round(rss / 1e6), heapMb: Math.round(heapUsed / 1e6) };
  const line: SoakReport = { sent, readers, copierLives, memberChanges, ...memory, isLast };
  console.log(JSON.stringify(line));
}

const reports = setInterval(() => report(false), CHANGE_EVERY_MS);
const ended = new AbortController();
const earliest = { autoOffsetReset: 'earliest' } as const;
const classic = { groupProtocol: 'classic', sessionTimeoutMs: Number(sessionWord) } as const;
const log = client.consumer({ ...earliest, topics: 'numbers' });
const copies = client.consumer({ ...earliest, topics: 'copies', isolation: 'read_committed' });
const working = Promise.all([
  read(log, orderOf('the log')),
  read(copies, orderOf('copies')),
  changeMembers({ ...earliest, ...classic, groupId: 'classic' }, ended.signal),
  changeMembers({ ...earliest, groupId: 'consumer', groupProtocol: 'consumer' }, ended.signal),
  copy(ended.signal),
]);
await Promise.race([produce(), working]);

const giveUpMs = performance.now() + ARRIVE_WITHIN_MS;
const hasAll = (): boolean => Array.from(orders.values()).every(({ count }) => count >= sent);
while (!hasAll() && performance.now() < giveUpMs) await delay(100);
clearInterval(reports);
report(true);
ended.abort();
await Promise.all([log.close(), copies.close()]);
await working;
await client.close();
