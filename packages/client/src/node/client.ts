/** The client for Node. */
import { stderr } from 'node:process';
import { nodeWorld, writeTo } from '@odradek/world/node';
import {
  type Admin,
  Client as AnyClient,
  type ClientOptions,
  type Consumer,
  type ConsumerOptions,
  type Content,
  type Deserializers,
  type GroupMember,
  type GroupMemberOptions,
  type Producer,
  type ProducerOptions,
  type Serializers,
  type ShareConsumer,
  type ShareConsumerOptions,
  type ShareDeserializers,
  type Untyped,
  type WaitOptions,
} from '../index.ts';

export interface NodeClientOptions extends ClientOptions {
  /** The log level, for messages on standard error; `warn` by default. */
  readonly logLevel?: 'error' | 'warn' | 'info' | 'debug';
}

/**
 * A client of one cluster.
 *
 * ```ts
 * await using client = new Client({ bootstrapServers: 'localhost:9092', clientId: 'shop' });
 * ```
 */
export class Client {
  readonly #client: AnyClient;

  constructor(options: NodeClientOptions) {
    const report = {
      level: options.logLevel ?? 'warn',
      name: options.clientId ?? 'odradek-client',
      write: writeTo(stderr),
    };
    this.#client = new AnyClient(nodeWorld({ report }), options);
  }

  get clientId(): string {
    return this.#client.clientId;
  }

  /** Sends records. With serdes for `key` and `value`, it accepts their types. */
  producer(options?: ProducerOptions & Untyped): Producer;
  producer<Key = Content, Value = Content>(
    options: ProducerOptions & Serializers<Key, Value>,
  ): Producer<Key, Value>;
  producer(options: ProducerOptions & Serializers<never, never> = {}): Producer<never, never> {
    return this.#client.producer(options);
  }

  /**
   * Reads records. With serdes for `key` and `value`, records have deserialized keys and values.
   */
  consumer(options?: ConsumerOptions & Untyped): Consumer;
  consumer<Key = Buffer, Value = Buffer>(
    options: ConsumerOptions & Deserializers<Key, Value>,
  ): Consumer<Key, Value>;
  consumer(
    options: ConsumerOptions & Deserializers<unknown, unknown> = {},
  ): Consumer<unknown, unknown> {
    return this.#client.consumer(options);
  }

  /**
   * Joins a share group. With serdes for `key` and `value`, records have deserialized keys and
   * values.
   */
  shareConsumer(options: ShareConsumerOptions & Untyped): ShareConsumer;
  shareConsumer<Key = Buffer, Value = Buffer>(
    options: ShareConsumerOptions & ShareDeserializers<Key, Value>,
  ): ShareConsumer<Key, Value>;
  shareConsumer(
    options: ShareConsumerOptions & ShareDeserializers<unknown, unknown>,
  ): ShareConsumer<unknown, unknown> {
    return this.#client.shareConsumer(options);
  }

  /** Joins a group with a protocol of your own, for example to elect a leader. */
  groupMember(options: GroupMemberOptions): GroupMember {
    return this.#client.groupMember(options);
  }

  /** Inspects and changes the cluster. */
  admin(): Admin {
    return this.#client.admin();
  }

  /**
   * Closes everything that this client created, and its connections. If the signal is aborted, it
   * does so immediately.
   */
  close(options: WaitOptions = {}): Promise<void> {
    return this.#client.close(options);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
