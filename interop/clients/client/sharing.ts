/**
 * Our share consumer and Java's in one share group: each record goes to one of them, and a released
 * record to the other.
 */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import {
  type Client,
  type ShareConsumer,
  ShareDeserializationError,
  serdes,
} from '@odradek/client';
import { until } from '@odradek/world/testing';
import type { BrokerNode } from '../../harness/brokers/nodes.ts';
import type { ClientCheck } from './checks.ts';
import { JavaConsumer } from './java-consumer.ts';
import { clientOf } from './scene.ts';

/** ShareFetch: required for share groups. */
const SHARE_FETCH = 78;

export const sharingChecks: readonly ClientCheck[] = [
  {
    name: 'a share group of ours and Java’s members has each record once',
    needsJava: true,
    needsApi: SHARE_FETCH,
    isPatient: true,
    run: sharedOnce,
  },
  {
    name: 'what a member of a share group releases others get, what it rejects nobody',
    needsJava: true,
    needsApi: SHARE_FETCH,
    isPatient: true,
    isLong: true,
    run: givenBack,
  },
  {
    name: 'a slow member of a share group keeps what it has',
    needsJava: false,
    needsApi: SHARE_FETCH,
    isPatient: true,
    isLong: true,
    run: keptLocks,
  },
  {
    name: 'what a member of a share group cannot read comes again until somebody rejects it',
    needsJava: false,
    needsApi: SHARE_FETCH,
    isPatient: true,
    run: unreadable,
  },
];

const PARTITIONS = 4;
const RECORDS = 2000;
const PORTION = 50;

async function sharedOnce(node: BrokerNode): Promise<void> {
  const names = { topic: 'shared', group: 'sharers' };
  await using client = clientOf(node);
  await prepare(client, names, PARTITIONS);
  const ours = join(client, names);
  const java = await JavaConsumer.share(node.bootstrap, names.topic, names.group, []);
  const values: string[] = [];
  const reading = (async () => {
    for await (const { value, deliveryCount } of ours) {
      assert.equal(deliveryCount, 1);
      values.push(value?.toString() ?? '');
    }
  })();
  const producer = client.producer();
  const seen = (): string[] => [...values, ...java.deliveries.map(({ value }) => value)];
  for (let number = 0; number < RECORDS; number += PORTION) {
    const portion = Array.from({ length: PORTION }, (_, place) => ({
      topic: names.topic,
      partition: (number / PORTION) % PARTITIONS,
      value: `${number + place}`,
    }));
    await producer.sendAll(portion);
    // A late member must find records too.
    if (number === 0) {
      await until('both have partitions', () => ours.assignment.length === PARTITIONS / 2);
    }
  }
  await until('all was delivered', () => seen().length >= RECORDS);
  assert.ok(java.deliveries.length > 0 && values.length > 0, 'both have read something');
  await java.stop();
  await ours.close();
  await reading;
  assert.deepEqual(
    seen().toSorted((a, b) => Number(a) - Number(b)),
    Array.from({ length: RECORDS }, (_, each) => `${each}`),
  );
  assert.ok(java.deliveries.every(({ count }) => count === 1));
  assert.deepEqual(await whatIsLeft(client, names), []);
}

const FEW = 10;

async function givenBack(node: BrokerNode): Promise<void> {
  const names = { topic: 'given-back', group: 'givers' };
  await using client = clientOf(node);
  await prepare(client, names, 1);
  const producer = client.producer();
  const all = Array.from({ length: FEW }, (_, number) => `${number}`);
  await producer.sendAll(all.map((value) => ({ topic: names.topic, value })));
  const java = async (words: readonly string[]): Promise<readonly string[]> => {
    const bound = ['--max-messages', `${FEW}`, '--timeout-ms', '20000'];
    const consumer = await JavaConsumer.share(node.bootstrap, names.topic, names.group, [
      ...bound,
      ...words,
    ]);
    await consumer.end();
    return consumer.deliveries.map(({ value, count }) => `${value} ×${count}`);
  };
  const times = (count: number): readonly string[] => all.map((value) => `${value} ×${count}`);
  assert.deepEqual(await java(['--release']), times(1));
  const ours = join(client, names);
  const got: string[] = [];
  for await (const record of ours) {
    got.push(`${record.value} ×${record.deliveryCount}`);
    record.release();
    if (got.length === FEW) break;
  }
  await ours.close();
  assert.deepEqual(got, times(2));
  assert.deepEqual(await java(['--reject']), times(3));
  assert.deepEqual(await whatIsLeft(client, names), []);
  await producer.sendAll(all.map((value) => ({ topic: names.topic, value })));
  const second = join(client, names);
  let count = 0;
  for await (const record of second) {
    if (record.offset % 2 === 0) record.reject();
    else record.release();
    count += 1;
    if (count === FEW) break;
  }
  await second.close();
  const odd = times(2).filter((_, place) => place % 2 === 1);
  assert.deepEqual(await whatIsLeft(client, names), odd);
}

/** The shortest lock duration that brokers allow by default. */
const LOCK_MS = 15_000;

async function keptLocks(node: BrokerNode): Promise<void> {
  const names = { topic: 'slow', group: 'slow' };
  await using client = clientOf(node);
  await prepare(client, names, 1);
  const value = `${LOCK_MS}`;
  const lock = { name: 'share.record.lock.duration.ms', operation: 'set', value } as const;
  await client.admin().alterConfigs([{ type: 'group', name: names.group, changes: [lock] }]);
  const all = Array.from({ length: FEW }, (_, number) => `${number}`);
  await client.producer().sendAll(all.map((each) => ({ topic: names.topic, value: each })));
  const consumer = join(client, names);
  const got: string[] = [];
  for await (const record of consumer) {
    got.push(`${record.value} ×${record.deliveryCount}`);
    // Waits for twice the lock duration, and then processes for longer than one.
    if (got.length < FEW) await delay((2 * LOCK_MS) / FEW);
    else {
      for (let time = 0; time < 3; time++) {
        await delay(LOCK_MS / 2);
        await record.renew();
      }
      break;
    }
  }
  await consumer.commit();
  await consumer.close();
  assert.deepEqual(
    got,
    all.map((each) => `${each} ×1`),
  );
  assert.deepEqual(await whatIsLeft(client, names), []);
}

async function unreadable(node: BrokerNode): Promise<void> {
  const names = { topic: 'numbers', group: 'summers' };
  await using client = clientOf(node);
  await prepare(client, names, 1);
  const all = ['1', 'two', '3'];
  await client.producer().sendAll(all.map((value) => ({ topic: names.topic, value })));
  const options = { groupId: names.group, topics: names.topic, value: serdes.json<number>() };
  const first = client.shareConsumer(options);
  const got: unknown[] = [];
  while (got.length < all.length) {
    try {
      for await (const { value } of first) {
        got.push(value);
        if (got.length === all.length) break;
      }
    } catch (error) {
      assert.ok(error instanceof ShareDeserializationError);
      got.push(`${error.record.value} ×${error.record.deliveryCount}`);
    }
  }
  await first.commit();
  const { recordsAccepted, recordsReleased, membership } = first.metrics();
  await first.close();
  assert.deepEqual(got, [1, 'two ×1', 3]);
  assert.deepEqual([recordsAccepted, recordsReleased], [2, 1]);
  assert.ok(membership.heartbeats > 0 && membership.rebalances > 0);
  const unread: string[] = [];
  const second = client.shareConsumer({
    ...options,
    onUnreadable: ({ record }) => {
      unread.push(`${record.value} ×${record.deliveryCount}`);
    },
  });
  const reading = second.records().next();
  await until('it came again', () => unread.length > 0);
  await client.producer().send({ topic: names.topic, value: '4' });
  assert.equal((await reading).value?.value, 4);
  await second.commit();
  const { recordsRejected } = second.metrics();
  await second.close();
  assert.deepEqual(unread, ['two ×2']);
  assert.equal(recordsRejected, 1);
  assert.deepEqual(await whatIsLeft(client, names), []);
}

interface Names {
  readonly topic: string;
  readonly group: string;
}

async function prepare(client: Client, { topic, group }: Names, partitions: number): Promise<void> {
  const admin = client.admin();
  await admin.createTopics([{ name: topic, partitions, replicationFactor: 1 }]);
  const begin = { name: 'share.auto.offset.reset', operation: 'set', value: 'earliest' } as const;
  await admin.alterConfigs([{ type: 'group', name: group, changes: [begin] }]);
}

function join(client: Client, { topic, group }: Names): ShareConsumer {
  return client.shareConsumer({ groupId: group, topics: topic });
}

/** Accepts all records that arrive within some time. */
async function whatIsLeft(client: Client, names: Names): Promise<readonly string[]> {
  await using consumer = join(client, names);
  const left: string[] = [];
  for (;;) {
    const batches = await consumer.poll({ timeoutMs: 10_000 });
    if (batches.length === 0) return left;
    for (const batch of batches) {
      for (const { value, deliveryCount } of batch) left.push(`${value} ×${deliveryCount}`);
    }
  }
}
