/**
 * `@odradek/client/opentelemetry`: adds spans, metrics and trace propagation to the client.
 *
 * It requires `@opentelemetry/api`, and does nothing until the application has set up an SDK.
 *
 * ```ts
 * import { Client } from '@odradek/client';
 * import { withOpenTelemetry } from '@odradek/client/opentelemetry';
 *
 * await using client = withOpenTelemetry(new Client({ bootstrapServers: 'localhost:9092' }));
 * ```
 */
import type {
  Consumer,
  ConsumerOptions,
  Producer,
  ProducerOptions,
  ShareConsumer,
  ShareConsumerOptions,
} from '../index.ts';
import { Instruments } from './instruments.ts';
import { wantsFormerNames } from './names.ts';
import { withMethods } from './overlay.ts';
import { tracedConsumer } from './traced-consumer.ts';
import { tracedProducer } from './traced-producer.ts';
import { tracedShareConsumer } from './traced-share-consumer.ts';

export { tracedProcessing } from './traced-processing.ts';
export { contextOf } from './traced-records.ts';

export interface OpenTelemetryOptions {
  /**
   * Whether each record of `sendAll` gets its own span, so that consumers can tell the records
   * apart; true by default.
   */
  readonly createSpans?: boolean;
  /**
   * Whether attributes that were renamed in the semantic conventions 1.45 are also set under their
   * old names, for example `messaging.system` in addition to `messaging.system.name`. True by
   * default, unless the environment variable `OTEL_SEMCONV_STABILITY_OPT_IN` contains `messaging`.
   */
  readonly formerNames?: boolean;
}

/** The common interface of the client for Node and the one for any `World`. */
interface AnyClient {
  readonly clientId: string;
  producer(options?: ProducerOptions): Producer;
  consumer(options?: ConsumerOptions): Consumer;
  shareConsumer(options: ShareConsumerOptions): ShareConsumer;
}

/** Returns the same client, whose producers and consumers are instrumented. */
export function withOpenTelemetry<Client extends AnyClient>(
  client: Client,
  { createSpans = true, formerNames = wantsFormerNames() }: OpenTelemetryOptions = {},
): Client {
  const instruments = new Instruments(client.clientId, { formerNames });
  const methods: { readonly [Name in keyof AnyClient]?: unknown } = {
    producer: (options?: ProducerOptions) =>
      tracedProducer(client.producer(options), instruments, { createSpans }),
    consumer: (options?: ConsumerOptions) =>
      tracedConsumer(client.consumer(options), instruments, options?.groupId),
    shareConsumer: (options: ShareConsumerOptions) =>
      tracedShareConsumer((traced) => client.shareConsumer(traced), instruments, options),
  };
  return withMethods(client, methods);
}
