/**
 * Connects one KafkaJS producer, consumer or admin client to the cluster. Each has its own instance
 * of the client, created by `connect` and closed by `disconnect`, because in KafkaJS each has its
 * own connections, options and events.
 */
import type { World } from '@odradek/world';
import {
  AuthenticationError,
  Client,
  type ClientOptions,
  type RequestObserver,
  type SentRequest,
} from '../index.ts';
import { KafkaJSNumberOfRetriesExceeded, KafkaJSRequestTimeoutError } from './errors.ts';
import type { RequestEvent, RequestTimeoutEvent } from './events.ts';
import { asKafkaJSError } from './failures.ts';
import { KafkaJSSASLAuthenticationError } from './more-errors.ts';
import { pauseMs, type RetryOptions, type RetryPolicy, retryPolicy } from './retry.ts';
import { clientOptionsOf, type KafkaConfig } from './settings.ts';

/** Receives the requests of a client, to emit events for them. */
interface RequestListener {
  onRequest(payload: () => RequestEvent['payload']): void;
  onTimeout(payload: () => RequestTimeoutEvent['payload']): void;
}

interface LinkOptions {
  readonly retry: RetryOptions;
  readonly metadataMaxAge?: number | undefined;
  readonly listener: RequestListener;
  /**
   * Whether a request without an answer is reported as such, because it may have been carried out.
   */
  readonly reportsTimeouts?: boolean;
}

export class Link {
  readonly world: World;
  readonly #config: KafkaConfig;
  readonly #options: Omit<ClientOptions, 'bootstrapServers'>;
  readonly #policy: RetryPolicy;
  readonly #reportsTimeouts: boolean;
  readonly #watchers: RequestObserver[] = [];
  #client: Client | undefined;
  #opening: Promise<Client> | undefined;

  constructor(
    world: World,
    config: KafkaConfig,
    { retry, metadataMaxAge, listener, reportsTimeouts = false }: LinkOptions,
  ) {
    this.world = world;
    this.#config = config;
    this.#policy = retryPolicy(retry);
    this.#reportsTimeouts = reportsTimeouts;
    this.#options = {
      ...clientOptionsOf(config, retry),
      ...(metadataMaxAge === undefined ? {} : { metadataAgeMsMax: metadataMaxAge }),
      observer: this.#observerFor(listener),
    };
  }

  get requestTimeoutMs(): number {
    return this.#options.requestTimeoutMs ?? 0;
  }

  /** Resolves when a broker has answered. */
  open(): Promise<Client> {
    if (this.#client !== undefined) return Promise.resolve(this.#client);
    this.#opening ??= this.#open().finally(() => {
      this.#opening = undefined;
    });
    return this.#opening;
  }

  async close(): Promise<void> {
    await this.#opening?.catch(() => undefined);
    const client = this.#client;
    this.#client = undefined;
    try {
      await client?.close();
    } catch (error) {
      // For example, a transaction that another producer has fenced. The caller is closing, so the
      // error does not matter.
      this.world.report.debug('cannot disconnect cleanly', { error: String(error) });
    }
  }

  /** Adds an observer of all requests. */
  watch(observer: RequestObserver): void {
    this.#watchers.push(observer);
  }

  /** Converts an error to KafkaJS's form. */
  failure(thrown: unknown): Error {
    const { sasl } = this.#options;
    const failure = asKafkaJSError(thrown);
    if (failure instanceof KafkaJSNumberOfRetriesExceeded) {
      const isLate = failure.cause instanceof KafkaJSRequestTimeoutError;
      return this.#reportsTimeouts && isLate ? failure.cause : this.#counted(failure);
    }
    if (sasl === undefined || !(thrown instanceof AuthenticationError)) return failure;
    const name = sasl.mechanism.replace('SHA-', 'SHA').replaceAll('-', ' ');
    const message = `SASL ${name} authentication failed: ${thrown.message}`;
    return new KafkaJSSASLAuthenticationError(message, { cause: thrown });
  }

  #counted(failure: KafkaJSNumberOfRetriesExceeded): Error {
    const retryCount = this.#policy.retries;
    const retryTime = Math.round(pauseMs(this.world, this.#policy, retryCount));
    const { cause = failure } = failure;
    return new KafkaJSNumberOfRetriesExceeded(cause, { retryCount, retryTime });
  }

  /** Runs a task, and converts its errors to KafkaJS's form. */
  async ask<T>(task: (client: Client) => Promise<T>): Promise<T> {
    try {
      return await task(await this.open());
    } catch (error) {
      throw this.failure(error);
    }
  }

  /** Like `ask`, for a change of the cluster's metadata. KafkaJS programs expect their next call to see it. */
  change<T>(task: (client: Client) => Promise<T>): Promise<T> {
    return this.ask(async (client) => {
      const result = await task(client);
      if (!(await client.admin().waitForMetadata()))
        this.world.report.debug('cannot confirm that all brokers show the change');
      return result;
    });
  }

  async #open(): Promise<Client> {
    const { brokers } = this.#config;
    const bootstrapServers = typeof brokers === 'function' ? await brokers() : brokers;
    const client = this.#made(bootstrapServers);
    try {
      // Requests no topic at all, which is the smallest possible request.
      await client.admin().describeTopics([]);
    } catch (error) {
      await client.close();
      throw this.failure(error);
    }
    this.#client = client;
    return client;
  }

  #made(bootstrapServers: readonly string[]): Client {
    try {
      return new Client(this.world, { ...this.#options, bootstrapServers });
    } catch (error) {
      throw this.failure(error);
    }
  }

  #observerFor({ onRequest, onTimeout }: RequestListener): RequestObserver {
    const clientId = this.#config.clientId ?? 'kafkajs';
    const seen = ({ apiKey, api, version, broker, correlationId, sentMs }: SentRequest) => ({
      apiKey,
      apiName: api,
      apiVersion: version,
      broker,
      clientId,
      correlationId,
      createdAt: sentMs,
      sentAt: sentMs,
      // Requests are never queued.
      pendingDuration: 0,
    });
    return {
      onSent: (request) => {
        for (const watcher of this.#watchers) watcher.onSent?.(request);
      },
      onDone: (request, outcome) => {
        for (const watcher of this.#watchers) watcher.onDone?.(request, outcome);
        const { durationMs: duration, size } = outcome;
        if (outcome.outcome === 'late') onTimeout(() => seen(request));
        if (outcome.outcome === 'answered') {
          onRequest(() => ({ ...seen(request), duration: Math.round(duration), size }));
        }
      },
    };
  }
}
