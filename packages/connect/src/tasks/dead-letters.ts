/** Writes the records that a sink skips to a topic, with the bytes that they had. KIP-298, KIP-610. */
import type { Producer, ProducerRecord } from '@odradek/client';
import { ensureTopic } from '@odradek/client/compacted-topic';
import type { SinkConfig } from '../config/connector-settings.ts';
import { messageOf, traceOf } from '../config/properties.ts';
import type { SinkRecord } from '../data/record.ts';
import { withSizeAdvice } from './refusal-advice.ts';
import type { Incoming, StageName } from './stages.ts';
import type { TaskParts } from './task.ts';

const HEADER_LENGTH_MAX = 8192;

export class DeadLetters {
  readonly #parts: TaskParts;
  readonly #config: SinkConfig;
  readonly #producer: Producer;
  /** A sink may reject a record long after it got it. */
  readonly #originals = new WeakMap<SinkRecord['origin'], Incoming>();
  readonly #unsent: ProducerRecord[] = [];

  static async open(
    parts: TaskParts,
    config: SinkConfig,
    stack: AsyncDisposableStack,
  ): Promise<DeadLetters | undefined> {
    const name = config['errors.deadletterqueue.topic.name'];
    if (name === '') return undefined;
    const { clients } = parts.setup;
    const { properties } = parts.context;
    const clientId = `connector-dlq-producer-${config.name}-${parts.taskId}`;
    await using client = clients.open(clientId, 'admin', properties);
    // So that the default of 3 also works with a single broker.
    const replicationFactor = Math.min(
      config['errors.deadletterqueue.topic.replication.factor'],
      (await client.admin().describeCluster()).brokers.length,
    );
    await ensureTopic(client.admin(), { name, partitions: 1, replicationFactor });
    const producer = stack
      .use(clients.open(clientId, 'producer', properties))
      .producer(clients.producerOptions(properties));
    return new DeadLetters(parts, config, producer);
  }

  private constructor(parts: TaskParts, config: SinkConfig, producer: Producer) {
    this.#parts = parts;
    this.#config = config;
    this.#producer = producer;
  }

  remember(items: readonly Incoming[]): void {
    for (const item of items) this.#originals.set(item.decoded.origin, item);
  }

  add(origin: SinkRecord['origin'], stage: StageName, error: unknown): void {
    const original = this.#originals.get(origin);
    if (original === undefined)
      throw new Error('a rejected record must have the origin object that it came with', {
        cause: error,
      });
    const context = {
      ...origin,
      'connector.name': this.#config.name,
      'task.id': this.#parts.taskId,
      stage: stage.kind,
      'class.name': stage.className,
      'exception.class.name': error instanceof Error ? error.name : typeof error,
      'exception.message': messageOf(error),
      'exception.stacktrace': traceOf(error),
    };
    const added = this.#config['errors.deadletterqueue.context.headers.enable']
      ? Object.entries(context)
      : [];
    const headers = added.map(([name, value]) => ({
      key: `__connect.errors.${name}`,
      value: String(value).slice(0, HEADER_LENGTH_MAX),
    }));
    this.#unsent.push({
      topic: this.#config['errors.deadletterqueue.topic.name'],
      key: original.key,
      value: original.value,
      timestamp: original.decoded.timestamp,
      headers: [...original.headers, ...headers],
    });
  }

  /** Must succeed before the offsets of these records are committed. */
  async send(): Promise<void> {
    this.#parts.counters.deadLetters += this.#unsent.length;
    await this.#producer.sendAll(this.#unsent.splice(0)).catch((error: unknown) => {
      throw withSizeAdvice(error, this.#config['errors.deadletterqueue.topic.name']);
    });
  }
}
