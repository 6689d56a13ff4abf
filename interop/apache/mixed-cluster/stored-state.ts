/**
 * What a cluster stores and no running client would repair: a topic's settings, the offsets of an idle
 * group, ended and open transactions, a user and its ACLs.
 */
import assert from 'node:assert/strict';
import { type AclEntry, Client, type Producer } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import type { Scene } from './partitions.ts';

const [LEDGER, ALLOWED, GROUP] = ['ledger', 'allowed', 'idle'];
const configs = { 'retention.ms': '123456789', 'min.insync.replicas': '2' };
const user = { mechanism: 'SCRAM-SHA-256', password: 'secret' } as const;
const acl: AclEntry = {
  principal: 'User:ann',
  host: '*',
  operation: 'write',
  permission: 'allow',
  resourceType: 'topic',
  resourceName: 'allow',
  patternType: 'prefixed',
};

export class StoredState implements AsyncDisposable {
  readonly #scene: Scene;
  readonly #client: Client;
  readonly #producer: Producer;
  /** The last one is in the open transaction. */
  readonly #values: string[] = [];

  static async write(scene: Scene): Promise<StoredState> {
    const { operator } = scene;
    const { admin } = operator;
    for (const topic of [LEDGER, ALLOWED]) await operator.createTopic(topic, {}, configs);
    await admin.alterScramUsers([{ name: 'ann', ...user }]);
    await admin.createAcls([acl]);
    await admin.alterGroupOffsets(GROUP, [{ topic: LEDGER, partition: 0, offset: 1 }]);
    const state = new StoredState(scene);
    await state.#producer.initTransactions();
    await state.#abortOneAndOpenOne();
    await state.check();
    return state;
  }

  private constructor(scene: Scene) {
    this.#scene = scene;
    this.#client = new Client({ bootstrapServers: scene.cluster.bootstrap, logLevel: 'error' });
    const options = { transactionalId: 'slow', transactionTimeoutMs: 900_000 };
    this.#producer = this.#client.producer(options);
  }

  /** Commits the transaction that was open since the last check, and opens the next. */
  async check(): Promise<void> {
    const { admin } = this.#scene.operator;
    await eventually(async () => assert.deepEqual(await admin.describeAcls({}), [acl]));
    const [topic] = await admin.describeConfigs([{ type: 'topic', name: LEDGER }]);
    const own = topic?.entries.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG') ?? [];
    assert.deepEqual(Object.fromEntries(own.map(({ name, value }) => [name, value])), configs);
    const offsets = await admin.listGroupOffsets(GROUP);
    assert.deepEqual(
      offsets.map(({ offset }) => offset),
      [1],
    );
    await this.#checkUser();
    assert.equal((await admin.describeTransaction('slow'))?.state, 'Ongoing');
    await this.#producer.commitTransaction();
    assert.deepEqual(await this.#committed(), this.#values);
    await this.#abortOneAndOpenOne();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#client.close();
  }

  async #abortOneAndOpenOne(): Promise<void> {
    const producer = this.#producer;
    producer.beginTransaction();
    await producer.send({ topic: LEDGER, value: 'aborted' });
    await producer.abortTransaction();
    const value = `committed ${this.#values.length}`;
    this.#values.push(value);
    producer.beginTransaction();
    await producer.send({ topic: LEDGER, value });
  }

  async #checkUser(): Promise<void> {
    const bootstrapServers = this.#scene.cluster.saslBootstrap;
    const sasl = { ...user, username: 'ann' };
    await using client = new Client({ bootstrapServers, sasl, logLevel: 'error' });
    await client.producer().send({ topic: ALLOWED, value: 'v' });
    const refused = client.producer().send({ topic: LEDGER, value: 'forbidden' });
    await assert.rejects(refused, /TOPIC_AUTHORIZATION_FAILED/);
  }

  /** Up to the last value that was committed. */
  async #committed(): Promise<string[]> {
    await using consumer = this.#client.consumer({
      groupId: crypto.randomUUID(),
      groupProtocol: 'classic',
      topics: LEDGER,
      autoOffsetReset: 'earliest',
      isolation: 'read_committed',
    });
    using _deadline = setTimeout(() => void consumer.close(), 60_000);
    const values: string[] = [];
    for await (const { value } of consumer) {
      values.push(String(value));
      if (String(value) === this.#values.at(-1)) break;
    }
    return values;
  }
}
