/**
 * The client of one cluster, which creates producers, consumers and admin clients. They share its
 * metadata, but have their own connections.
 */

import type { Content } from '@odradek/wire/records';
import type { World } from '@odradek/world';
import { Admin } from './admin/admin.ts';
import * as shapes from './arguments/shapes.ts';
import { Cluster } from './cluster/cluster.ts';
import { type ClientOptions, clientSettings } from './cluster/options.ts';
import { Consumer } from './consumer/consumer.ts';
import type { ConsumerOptions } from './consumer/options.ts';
import type { ReadRecord } from './consumer/record.ts';
import { type ReplayOptions, replay, replayOptions } from './consumer/replay.ts';
import { GroupMember, type GroupMemberOptions } from './coordination/group-member.ts';
import { checkedOptions } from './option-names.ts';
import type { ProducerOptions } from './producer/options.ts';
import { Producer as BytesProducer } from './producer/producer.ts';
import { buffer } from './serdes/built-in.ts';
import type { Untyped } from './serdes/serde.ts';
import type { Deserializers } from './serdes/typed-iteration.ts';
import { type Producer, type Serializers, TypedProducer } from './serdes/typed-producer.ts';
import { typedRecords } from './serdes/typed-records.ts';
import { type ShareDeserializers, typedShareRecords } from './serdes/typed-share-records.ts';
import type { ShareConsumerOptions } from './share-consumer/options.ts';
import { ShareConsumer } from './share-consumer/share-consumer.ts';
import { orAborted, type WaitOptions } from './waiting/abort.ts';

export class Client {
  readonly #world: World;
  readonly #cluster: Cluster;
  readonly #firstToClose = new Set<(options: WaitOptions) => Promise<void>>();

  constructor(world: World, options: ClientOptions) {
    this.#world = world;
    this.#cluster = new Cluster(
      world,
      clientSettings(checkedOptions(world.report, 'client', options)),
    );
  }

  get clientId(): string {
    return this.#cluster.settings.clientId;
  }

  /** The clock, the random numbers and the log of this client, for libraries that build on it. */
  get world(): World {
    return this.#world;
  }

  /** Sends records. With serdes for `key` and `value`, it accepts their types. */
  producer(options?: ProducerOptions & Untyped): Producer;
  producer<Key = Content, Value = Content>(
    options: ProducerOptions & Serializers<Key, Value>,
  ): Producer<Key, Value>;
  producer(given: ProducerOptions & Serializers<never, never> = {}): Producer<never, never> {
    const options = checkedOptions(this.#world.report, 'producer', given);
    const producer = new BytesProducer(this.#cluster, options);
    const { key = buffer, value = buffer } = options;
    const isTyped = options.key !== undefined || options.value !== undefined;
    return isTyped ? new TypedProducer(producer, { key, value }) : producer;
  }

  /** Reads records. With serdes for `key` and `value`, records have deserialized keys and values. */
  consumer(options?: ConsumerOptions & Untyped): Consumer;
  consumer<Key = Buffer, Value = Buffer>(
    options: ConsumerOptions & Deserializers<Key, Value>,
  ): Consumer<Key, Value>;
  consumer(
    given: ConsumerOptions & Deserializers<unknown, unknown> = {},
  ): Consumer<unknown, unknown> {
    const options = checkedOptions(this.#world.report, 'consumer', given);
    return new Consumer(this.#cluster, options, typedRecords(options));
  }

  /**
   * The records that these topics have now, in order for each partition. Unlike a consumer, it ends.
   * By default it leaves out aborted transactions, and stops before the first open one.
   */
  replay(options: ReplayOptions & Untyped): AsyncGenerator<ReadRecord, void, undefined>;
  replay<Key = Buffer, Value = Buffer>(
    options: ReplayOptions & Deserializers<Key, Value>,
  ): AsyncGenerator<ReadRecord<Key, Value>, void, undefined>;
  replay(
    options: ReplayOptions & Deserializers<unknown, unknown>,
  ): AsyncGenerator<ReadRecord<unknown, unknown>, void, undefined> {
    shapes.check(options, replayOptions, 'options');
    const partitionsOf = async (topics: readonly string[]) =>
      (await this.admin().describeTopics(topics, { signal: options.signal })).flatMap(
        ({ name: topic, partitions }) => partitions.map(({ partition }) => ({ topic, partition })),
      );
    const records = replay((own) => this.consumer(own), partitionsOf, options);
    // After a record that cannot be read, a replay is over, so it has no position to restore.
    return typedRecords(options)(records, () => undefined);
  }

  /**
   * Joins a share group, which works like a queue. With serdes for `key` and `value`, records have
   * deserialized keys and values. Requires Kafka 4.1.
   */
  shareConsumer(options: ShareConsumerOptions & Untyped): ShareConsumer;
  shareConsumer<Key = Buffer, Value = Buffer>(
    options: ShareConsumerOptions & ShareDeserializers<Key, Value>,
  ): ShareConsumer<Key, Value>;
  shareConsumer(
    given: ShareConsumerOptions & ShareDeserializers<unknown, unknown>,
  ): ShareConsumer<unknown, unknown> {
    const options = checkedOptions(this.#world.report, 'share consumer', given);
    return new ShareConsumer(this.#cluster, options, typedShareRecords(options));
  }

  /** Joins a group with a protocol of your own, for example to elect a leader. */
  groupMember(options: GroupMemberOptions): GroupMember {
    return new GroupMember(this.#cluster, options);
  }

  /** Inspects and changes the cluster. */
  admin(): Admin {
    return new Admin(this.#world, this.#cluster);
  }

  /**
   * Has `close` wait for this task while producers and consumers still work. Returns a function that
   * withdraws the task.
   */
  closeFirst(task: (options: WaitOptions) => Promise<void>): () => void {
    this.#firstToClose.add(task);
    return () => void this.#firstToClose.delete(task);
  }

  /**
   * Closes everything that this client created, and its connections. If the signal is aborted, it
   * does so immediately.
   */
  async close(options: WaitOptions = {}): Promise<void> {
    shapes.check(options, shapes.waitOptions, 'options');
    const { signal } = options;
    if (this.#firstToClose.size > 0) {
      const tasks = Promise.allSettled([...this.#firstToClose].map((task) => task({ signal })));
      // After an abort, the rest is closed without waiting for them.
      await orAborted(tasks, signal).catch(() => undefined);
    }
    const users = [...this.#cluster.users];
    try {
      await Promise.all(users.map((user) => user.close(options)));
    } finally {
      this.#cluster.close();
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
