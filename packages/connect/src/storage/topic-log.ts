/** A store's entries as JSON in a compacted topic. Spec: KIP-1209 for a topic that must exist. */
import {
  type Admin,
  type Client,
  isBrokerError,
  type Producer,
  TimeoutError,
} from '@odradek/client';
import { CompactedTopic, type TopicLayout } from '@odradek/client/compacted-topic';
import type { Report } from '@odradek/world';
import type { Setup } from '../config/setup.ts';
import { ConfigError, RetriableError } from '../data/errors.ts';
import type { Apply, Entry, Log } from './log.ts';

export interface LogParts extends Setup {
  readonly client: Client;
  readonly report: Report;
}

/** Longer than a transaction of a killed worker stays open. */
const CATCH_UP_MS_MAX = 90_000;
const AUTOMATIC_CREATION = 'internal.topics.automatic.creation.enable';

export class TopicLog implements Log {
  readonly #name: string;
  readonly #topic: CompactedTopic;
  readonly #producer: Producer;
  readonly #checkExists: (() => Promise<void>) | undefined;

  constructor(
    { client, config, report, time }: LogParts,
    layout: TopicLayout,
    signal: AbortSignal,
  ) {
    this.#name = layout.name;
    this.#producer = client.producer({ createTopics: false });
    this.#checkExists = config[AUTOMATIC_CREATION]
      ? undefined
      : () => checkExists(client.admin(), layout.name, signal);
    this.#topic = new CompactedTopic(client, layout, {
      clock: time.clock,
      report,
      signal,
      contents: "Connect's state",
      isolation: 'read_committed',
      timeoutMs: CATCH_UP_MS_MAX,
    });
  }

  async start(apply: Apply): Promise<void> {
    await this.#checkExists?.();
    return this.#topic.start(({ key, value, offset }) =>
      apply(String(key), JSON.parse(String(value)), offset),
    );
  }

  async append(entries: readonly Entry[], producer = this.#producer): Promise<void> {
    await producer.sendAll(
      entries.map(([key, value]) => ({
        topic: this.#name,
        key,
        value: value === null ? null : JSON.stringify(value),
      })),
    );
  }

  catchUp(): Promise<void> {
    return this.#topic.catchUp().catch((cause: unknown) => {
      throw cause instanceof TimeoutError ? new RetriableError(cause.message, { cause }) : cause;
    });
  }
}

async function checkExists(admin: Admin, topic: string, signal: AbortSignal): Promise<void> {
  try {
    await admin.describeTopics([topic], { signal });
  } catch (error) {
    if (!isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
    throw new ConfigError(
      `the topic ${topic} is missing, and ${AUTOMATIC_CREATION} is false. Create it with cleanup.policy=compact; connect-internal-topics.sh does that for the worker's three topics`,
    );
  }
}
