/** A producer that adds the trace context to records, and a span to each call. */
import { type Attributes, type Context, context as contexts } from '@opentelemetry/api';
import { asError } from '../errors/errors.ts';
import type {
  Acknowledgement,
  Producer,
  ProducerRecord,
  RangeAcknowledgement,
  WaitOptions,
} from '../index.ts';
import { type Instruments, SpanKind } from './instruments.ts';
import { withMethods } from './overlay.ts';
import { contextIn, linksTo, withContext } from './propagation.ts';

export function tracedProducer<Key, Value>(
  producer: Producer<Key, Value>,
  instruments: Instruments,
  { createSpans }: { readonly createSpans: boolean },
): Producer<Key, Value> {
  type Sent = ProducerRecord<Key, Value>;

  const send = async (record: Sent, options?: WaitOptions): Promise<Acknowledgement> => {
    const { topic } = record;
    // A forwarded record keeps its headers, and so belongs to the trace in them.
    const links = linksTo(contextIn(record.headers));
    const isOwn = links.length === 0;
    const kind = isOwn ? SpanKind.PRODUCER : SpanKind.CLIENT;
    const details = detailsOf(record);
    const operation = instruments.begin({ name: 'send', kind, topic, details, links, count: 1 });
    try {
      const headers = isOwn ? withContext(record.headers, operation.context) : record.headers;
      const traced = { ...record, headers };
      const written = await contexts.with(operation.context, () => producer.send(traced, options));
      operation.end({
        'messaging.destination.partition.id': String(written.partition),
        ...(written.offset < 0 ? {} : { 'kafka.offset': written.offset }),
      });
      return written;
    } catch (error) {
      operation.fail(error);
      throw error;
    }
  };

  const sendAll = async (
    records: Iterable<Sent>,
    options?: WaitOptions,
  ): Promise<readonly RangeAcknowledgement[]> => {
    const all = Array.from(records, (record) => created(record, instruments, createSpans));
    const topics = new Set(all.map(({ record }) => record.topic));
    const operation = instruments.begin({
      name: 'send',
      kind: SpanKind.CLIENT,
      topic: topics.size === 1 ? [...topics][0] : undefined,
      details: { 'messaging.batch.message_count': all.length },
      links: linksTo(...all.map(({ context }) => context)),
      count: all.length,
    });
    try {
      const traced = all.map(({ record }) => record);
      const written = await contexts.with(operation.context, () =>
        producer.sendAll(traced, options),
      );
      operation.end();
      return written;
    } catch (error) {
      operation.fail(error);
      throw error;
    }
  };

  // There is no callback for single records, and so no end for a span.
  const enqueue = (record: Sent, options?: WaitOptions): Promise<void> | undefined =>
    producer.enqueue(
      { ...record, headers: withContext(record.headers, contexts.active()) },
      options,
    );

  const sendEach = async (records: readonly Sent[]): Promise<(Acknowledgement | Error)[]> =>
    Promise.all(Array.from(records, (record) => send(record).catch(asError)));

  return withMethods(producer, { send, sendAll, sendEach, enqueue });
}

function detailsOf({ key, value, partition }: ProducerRecord<unknown, unknown>): Attributes {
  return {
    ...(typeof key === 'string' ? { 'kafka.message.key': key } : {}),
    ...(value === null || value === undefined ? { 'kafka.message.tombstone': true } : {}),
    ...(partition === undefined ? {} : { 'messaging.destination.partition.id': String(partition) }),
  };
}

interface Created<Sent> {
  readonly record: Sent;
  readonly context: Context;
}

/** Adds the trace context to the record, unless it has one. */
function created<Sent extends ProducerRecord<unknown, unknown>>(
  record: Sent,
  instruments: Instruments,
  createSpans: boolean,
): Created<Sent> {
  const known = contextIn(record.headers);
  if (linksTo(known).length > 0) return { record, context: known };
  if (!createSpans) {
    const context = contexts.active();
    return { record: { ...record, headers: withContext(record.headers, context) }, context };
  }
  const { topic } = record;
  const kind = SpanKind.PRODUCER;
  const details = detailsOf(record);
  const making = instruments.begin({ name: 'create', kind, topic, details, count: 1 });
  making.end();
  const headers = withContext(record.headers, making.context);
  return { record: { ...record, headers }, context: making.context };
}
