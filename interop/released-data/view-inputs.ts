/**
 * The topics that the recorded views read: their records before the recording, and those that a later release gets.
 * The grace is an hour and the last recorded time is 12:00, so the recorded watermark is a little after 11:00.
 */
import type { Client, ProducerRecord } from '@odradek/client';

export const INPUTS: readonly string[] = ['orders', 'payments', 'prices', 'customers', 'stock'];

export const DECLARATIONS: readonly string[] = [
  'CREATE TABLE orders (id INTEGER, amount DECIMAL(8,2), tags VARCHAR[])',
  'CREATE TABLE customers (credit DOUBLE, seen TIMESTAMPTZ)',
];

/** More than a join keeps in one entry of its state. */
export const INSTALMENT_COUNT = 20;

export const recordedInput: readonly ProducerRecord[] = [
  order('09:10', 1, 'ann', 'tea', 2.5, ['gift']),
  order('11:40', 2, 'bob', 'tea', 4, ['gift', 'rush']),
  order('11:45', 3, 'ann', 'jam', 3),
  order('11:50', 4, 'cyd', 'jam', 7.25),
  order('12:00', 5, 'ann', 'tea', 2.5),
  payment('09:20', 1),
  payment('11:50', 2),
  // These come before their orders.
  ...Array.from({ length: INSTALMENT_COUNT }, () => payment('11:55', 8)),
  payment('11:58', 6),
  price('09:00', 'tea', 2),
  price('11:48', 'jam', 3),
  price('11:58', 'tea', 5),
  customer('ann', 'Prague', 10, 'a', '10:00'),
  customer('bob', 'Prague', 30, 'a', '10:20'),
  customer('dan', 'Brno', 40.5, 'b', '10:10'),
  customer('fay', 'Prague', 50, 'b', '15:00'),
  customer('gus', 'Prague', 5, 'a', '10:40'),
  stock('09:00', 'c', 'truncated', 1),
  record('stock', '10:00', null, { op: 't', before: null, after: null }),
  stock('11:00', 'c', 'changed', 2),
  stock('11:00', 'c', 'deleted', 3),
  stock('11:00', 'c', 'kept', 4),
];

export const furtherInput: readonly ProducerRecord[] = [
  // It is first in its partition, so only the stored watermark can make it late.
  order('09:30', 9, 'cyd', 'tea', 5),
  order('11:55', 7, 'bob', 'tea', 1, ['gift']),
  order('12:10', 6, 'ann', 'jam', 6, ['rush']),
  order('12:20', 8, 'dan', 'tea', 9, ['gift']),
  // It closes all other windows and sessions, and its own stay open.
  order('20:00', 10, 'eve', 'pen', 1),
  payment('12:05', 2),
  payment('12:15', 3),
  price('11:35', 'tea', 4),
  price('11:42', 'jam', 1),
  record('customers', '12:30', 'fay', null),
  customer('bob', 'Brno', 15, 'a', '13:00'),
  customer('cyd', 'Brno', 20, 'b', '10:00'),
  stock('09:30', 'c', 'before the truncation', 5),
  stock('12:00', 'u', 'changed', 20),
  stock('12:00', 'd', 'deleted', 3),
];

export async function send(client: Client, records: readonly ProducerRecord[]): Promise<void> {
  await using producer = client.producer();
  await producer.sendAll(records);
}

function order(
  time: string,
  id: number,
  customer: string,
  item: string,
  amount: number,
  tags: readonly string[] = [],
): ProducerRecord {
  return record('orders', time, customer, { id, customer, item, amount, tags });
}

function payment(time: string, id: number): ProducerRecord {
  return record('payments', time, `${id}`, { id });
}

function price(time: string, item: string, price: number): ProducerRecord {
  return record('prices', time, item, { item, price });
}

function customer(
  name: string,
  city: string,
  credit: number,
  tier: string,
  seen: string,
): ProducerRecord {
  return record('customers', '12:00', name, { city, credit, tier, seen: instantOf(seen) });
}

function stock(time: string, op: 'c' | 'u' | 'd', name: string, n: number): ProducerRecord {
  const row = { name, n };
  const event = { op, before: op === 'c' ? null : row, after: op === 'd' ? null : row };
  return record('stock', time, name, event);
}

function record(
  topic: string,
  time: string,
  key: string | null,
  value: object | null,
): ProducerRecord {
  const timestamp = Date.parse(instantOf(time));
  return { topic, key, value: value && JSON.stringify(value), timestamp };
}

export function instantOf(time: string): string {
  return `2026-03-01T${time}:00Z`;
}
