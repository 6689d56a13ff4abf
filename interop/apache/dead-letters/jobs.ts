/** A topic, a share group and a dead-letter queue for each name, and what the brokers store for them. */
import assert from 'node:assert/strict';
import { type Admin, Client, type ConsumerRecord, SpecialTime } from '@odradek/client';
import { decode } from '@odradek/wire';
import { shareUpdateKey, shareUpdateValue } from '@odradek/wire/definitions';
import { eventually } from '@odradek/world/testing';

export const ARCHIVING = 3;
export const ARCHIVED = 4;

/** The last of four, so that the queue's partition is found by a remainder. */
const PARTITION = 3;
const UPDATE_KEY = 1;
const PATIENCE = { timeoutMs: 120_000 };

export class Jobs {
  readonly admin: Admin;
  readonly #client: Client;

  constructor(bootstrap: string) {
    this.#client = new Client({ bootstrapServers: bootstrap, logLevel: 'error' });
    this.admin = this.#client.admin();
  }

  async prepare(
    name: string,
    replicas: readonly number[],
    values: readonly (string | null)[],
    { copies }: { readonly copies: boolean },
  ): Promise<void> {
    const settings = {
      'share.auto.offset.reset': 'earliest',
      'share.delivery.count.limit': '2',
      'errors.deadletterqueue.topic.name': `dlq.${name}`,
      'errors.deadletterqueue.copy.record.enable': String(copies),
    };
    const changes = Object.entries(settings).map(
      ([key, value]) => ({ name: key, operation: 'set', value }) as const,
    );
    await this.admin.alterConfigs([{ type: 'group', name, changes }]);
    const assignments = Array.from({ length: PARTITION + 1 }, () => replicas);
    await this.admin.createTopics([{ name, assignments }]);
    const record = { topic: name, partition: PARTITION, key: 'key', headers: { own: 'header' } };
    await this.#client.producer().sendAll(values.map((value) => ({ ...record, value })));
  }

  /** Takes that many deliveries. Releases the value `release`, and rejects all others. */
  async giveUp(name: string, deliveryCount: number): Promise<void> {
    await using consumer = this.#client.shareConsumer({ groupId: name, topics: name });
    let count = 0;
    for await (const record of consumer) {
      if (String(record.value) === 'release') record.release();
      else record.reject();
      if (++count === deliveryCount) break;
    }
    await consumer.commit();
  }

  /** A leader loads the state of a shared partition only when a member fetches. */
  async whileJoined<Result>(name: string, task: () => Promise<Result>): Promise<Result> {
    await using consumer = this.#client.shareConsumer({ groupId: name, topics: name });
    const redelivered = consumer
      .records()
      .next()
      .then(({ value }) => assert.fail(`offset ${value?.offset} was delivered again`));
    return await Promise.race([task(), redelivered]);
  }

  async moveTo(topic: string, brokerId: number): Promise<void> {
    await this.admin.alterReassignments([{ topic, partition: PARTITION, replicas: [brokerId] }]);
    await eventually(async () => {
      const [described] = await this.admin.describeTopics([topic]);
      const found = described?.partitions.find(({ partition }) => partition === PARTITION);
      assert.deepEqual([found?.leader, found?.replicas], [brokerId, [brokerId]]);
    }, PATIENCE);
  }

  /** In the order of their records' offsets, and without the name. */
  async letters(name: string, count: number): Promise<string[]> {
    const records = await eventually(async () => {
      const all = await this.#readAll(`dlq.${name}`);
      assert.equal(all.length, count, `letters of ${name}`);
      return all;
    }, PATIENCE);
    const text = (bytes: Uint8Array | null): string | null =>
      bytes && Buffer.from(bytes).toString('latin1');
    return records
      .map(({ headers, partition, key, value }) =>
        JSON.stringify([
          headers.map((header) => [header.key, text(header.value)]),
          [partition, text(key), text(value)],
        ]).replaceAll(name, 'NAME'),
      )
      .sort();
  }

  untilStored(name: string, state: number, offsetCount: number): Promise<void> {
    return eventually(async () => {
      const last = Object.values(await this.storedStates(name)).map((all) => all.at(-1)?.[0]);
      assert.deepEqual(last, Array(offsetCount).fill(String(state)), `states of ${name}`);
    }, PATIENCE);
  }

  /** For each offset, the states and delivery counts in `__share_group_state`, oldest first. */
  async storedStates(name: string): Promise<Record<number, string[]>> {
    const states: Record<number, string[]> = {};
    for (const { key, value } of await this.#readAll('__share_group_state')) {
      if (key?.readInt16BE(0) !== UPDATE_KEY || value === null) continue;
      if (decode(shareUpdateKey, 0, key, 2).groupId !== name) continue;
      for (const batch of decode(shareUpdateValue, 0, value, 2).stateBatches)
        for (let offset = batch.firstOffset; offset <= batch.lastOffset; offset++)
          (states[offset] ??= []).push(`${batch.deliveryState}×${batch.deliveryCount}`);
    }
    return states;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#client.close();
  }

  /** Each partition is read to its own end: other groups write to the other partitions meanwhile. */
  async #readAll(topic: string): Promise<ConsumerRecord[]> {
    const [described] = await this.admin.describeTopics([topic]);
    const partitions = (described?.partitions ?? []).map(({ partition }) => ({ topic, partition }));
    const ends = await this.admin.listOffsets(
      partitions.map((each) => ({ ...each, timestamp: SpecialTime.latest })),
    );
    const unread = new Map(
      ends.filter(({ offset }) => offset > 0).map(({ partition, offset }) => [partition, offset]),
    );
    const records: ConsumerRecord[] = [];
    if (unread.size === 0) return records;
    await using consumer = this.#client.consumer({ autoOffsetReset: 'earliest' });
    await consumer.assign(partitions);
    for await (const record of consumer) {
      records.push(record);
      if (record.offset + 1 === unread.get(record.partition)) unread.delete(record.partition);
      if (unread.size === 0) break;
    }
    return records;
  }
}
