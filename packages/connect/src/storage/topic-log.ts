/** A store's entries as JSON in a compacted topic. */
import { type Client, type Producer, TimeoutError } from '@odradek/client';
import { CompactedTopic, type TopicLayout } from '@odradek/client/compacted-topic';
import type { Report } from '@odradek/world';
import type { Setup } from '../config/setup.ts';
import { RetriableError } from '../data/errors.ts';
import type { Apply, Entry, Log } from './log.ts';

export interface LogParts extends Setup {
  readonly client: Client;
  readonly report: Report;
}

/** Longer than a transaction of a killed worker stays open. */
const CATCH_UP_MS_MAX = 90_000;

export class TopicLog implements Log {
  readonly #name: string;
  readonly #topic: CompactedTopic;
  readonly #producer: Producer;

  constructor({ client, report, time }: LogParts, layout: TopicLayout, signal: AbortSignal) {
    this.#name = layout.name;
    this.#producer = client.producer({ createTopics: false });
    this.#topic = new CompactedTopic(client, layout, {
      clock: time.clock,
      report,
      signal,
      contents: "Connect's state",
      isolation: 'read_committed',
      timeoutMs: CATCH_UP_MS_MAX,
    });
  }

  start(apply: Apply): Promise<void> {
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
