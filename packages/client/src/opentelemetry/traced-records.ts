/**
 * A consumer's records with a span for processing each: from returning the record until the next
 * one is requested. The span has a link to the one that created the record, and is its child unless
 * there is an active span.
 */
import { isUtf8 } from 'node:buffer';
import {
  type Attributes,
  type Context,
  context as contexts,
  ROOT_CONTEXT,
  trace,
} from '@opentelemetry/api';
import type { ProducerHeaders } from '../index.ts';
import { type Instruments, type Operation, SpanKind } from './instruments.ts';
import { contextIn, linksTo } from './propagation.ts';

/** The common interface of records of consumers and share consumers. */
export interface ReadRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly key?: unknown;
  readonly value?: unknown;
  readonly headers: ProducerHeaders;
}

const processed = new WeakMap<object, Context>();

/**
 * The trace context for processing a record. A loop cannot have its own active context, so set it
 * with this:
 *
 * ```ts
 * for await (const record of consumer) await context.with(contextOf(record), () => work(record));
 * ```
 */
export function contextOf(record: object): Context {
  return processed.get(record) ?? ROOT_CONTEXT;
}

export class TracedRecords<Read extends ReadRecord>
  implements AsyncGenerator<Read, void, undefined>
{
  readonly #records: AsyncGenerator<Read, void, undefined>;
  readonly #instruments: Instruments;
  readonly #group: string | undefined;
  #work: Operation | undefined;

  constructor(
    records: AsyncGenerator<Read, void, undefined>,
    instruments: Instruments,
    group: string | undefined,
  ) {
    this.#records = records;
    this.#instruments = instruments;
    this.#group = group;
  }

  async next(): Promise<IteratorResult<Read, void>> {
    this.#endWork();
    const result = await this.#records.next();
    if (result.done !== true) this.#begin(result.value);
    return result;
  }

  async return(): Promise<IteratorResult<Read, void>> {
    this.#endWork();
    return this.#records.return();
  }

  async throw(error: unknown): Promise<IteratorResult<Read, void>> {
    this.#work?.fail(error);
    this.#work = undefined;
    return this.#records.throw(error);
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.return();
  }

  #endWork(): void {
    this.#work?.end();
    this.#work = undefined;
  }

  #begin(record: Read): void {
    this.#work = beginProcessing(this.#instruments, record, this.#group, contexts.active());
    processed.set(record, this.#work.context);
  }
}

export function beginProcessing(
  instruments: Instruments,
  record: ReadRecord,
  group: string | undefined,
  active: Context,
): Operation {
  const made = contextIn(record.headers);
  instruments.consumed(1, record.topic, group);
  return instruments.begin({
    name: 'process',
    kind: SpanKind.CONSUMER,
    topic: record.topic,
    group,
    details: detailsOf(record),
    links: linksTo(made),
    parent: trace.getSpanContext(active) === undefined ? made : active,
    count: 1,
  });
}

function detailsOf({ partition, offset, key, value }: ReadRecord): Attributes {
  const text = Buffer.isBuffer(key) && isUtf8(key) ? key.toString('utf8') : key;
  return {
    'messaging.destination.partition.id': String(partition),
    'kafka.offset': offset,
    ...(typeof text === 'string' ? { 'kafka.message.key': text } : {}),
    ...(value === null ? { 'kafka.message.tombstone': true } : {}),
  };
}
