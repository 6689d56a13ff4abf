/**
 * Spans and metrics with the names of OpenTelemetry's conventions for messaging and Kafka.
 *
 * Spec: OpenTelemetry's semantic conventions for messaging, 1.45.
 */
import { performance } from 'node:perf_hooks';
import {
  type Attributes,
  type Context,
  type Counter,
  context as contexts,
  type Histogram,
  type Link,
  metrics,
  type Span,
  SpanKind,
  SpanStatusCode,
  type Tracer,
  trace,
} from '@opentelemetry/api';
import { BrokerError } from '../errors/errors.ts';
import { withFormerNames } from './names.ts';

/** Operations with their types in the conventions. */
const types = {
  create: 'create',
  send: 'send',
  poll: 'receive',
  process: 'process',
  commit: 'settle',
  accept: 'settle',
  release: 'settle',
  reject: 'settle',
} as const;

type OperationName = keyof typeof types;

interface OperationOptions {
  readonly name: OperationName;
  readonly kind: SpanKind;
  /** Undefined if there are several. */
  readonly topic?: string | undefined;
  readonly group?: string | undefined;
  /** Attributes of the span only, because they would create too many time series. */
  readonly details?: Attributes;
  readonly links?: Link[];
  /** The active context by default. */
  readonly parent?: Context;
  /** The start time by `performance.now`, if the operation started before this call. */
  readonly startMs?: number;
  /** The number of records. */
  readonly count: number;
}

const SCOPE = '@odradek/client';
const VERSION = '0.5.0';
const advice = {
  explicitBucketBoundaries: [
    0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10,
  ],
};

export class Instruments {
  readonly #clientId: string;
  readonly #tracer: Tracer = trace.getTracer(SCOPE, VERSION);
  readonly #operations: Histogram;
  readonly #processing: Histogram;
  readonly #sent: Counter;
  readonly #consumed: Counter;
  readonly #named: (attributes: Attributes) => Attributes;

  constructor(clientId: string, { formerNames }: { readonly formerNames: boolean }) {
    this.#clientId = clientId;
    this.#named = formerNames ? withFormerNames : (attributes) => attributes;
    const meter = metrics.getMeter(SCOPE, VERSION);
    const seconds = { unit: 's', advice };
    this.#operations = meter.createHistogram('messaging.client.operation.duration', seconds);
    this.#processing = meter.createHistogram('messaging.process.duration', seconds);
    this.#sent = meter.createCounter('messaging.client.sent.messages', { unit: '{message}' });
    this.#consumed = meter.createCounter('messaging.client.consumed.messages', {
      unit: '{message}',
    });
  }

  begin(options: OperationOptions): Operation {
    const { name, topic, details, kind, links = [], startMs = performance.now() } = options;
    const common = commonOf(options);
    const own = { 'messaging.client.id': this.#clientId, ...details };
    const attributes = this.#named({ ...common, ...own });
    const parent = options.parent ?? contexts.active();
    const startTime = performance.timeOrigin + startMs;
    const title = topic === undefined ? name : `${name} ${topic}`;
    const span = this.#tracer.startSpan(title, { kind, attributes, links, startTime }, parent);
    const context = trace.setSpan(parent, span);
    return new Operation(span, context, this.#named, (failure) => {
      const labels = failure === undefined ? common : { ...common, 'error.type': failure };
      this.#measure(name, (performance.now() - startMs) / 1000, options.count, labels);
    });
  }

  /** Records that are returned one by one have no receive span, only a process span. */
  consumed(count: number, topic: string, group: string | undefined): void {
    this.#consumed.add(count, this.#named(commonOf({ name: 'poll', topic, group })));
  }

  #measure(name: OperationName, seconds: number, count: number, about: Attributes): void {
    const labels = this.#named(about);
    if (name === 'process') return this.#processing.record(seconds, labels);
    if (name === 'create') return;
    this.#operations.record(seconds, labels);
    if (name === 'send') this.#sent.add(count, labels);
    if (name === 'poll' && count > 0) this.#consumed.add(count, labels);
  }
}

function commonOf({
  name,
  topic,
  group,
}: Pick<OperationOptions, 'name' | 'topic' | 'group'>): Attributes {
  return {
    'messaging.system.name': 'kafka',
    'messaging.operation.name': name,
    'messaging.operation.type': types[name],
    ...(topic === undefined ? {} : { 'messaging.destination.name': topic }),
    ...(group === undefined ? {} : { 'messaging.consumer.group.name': group }),
  };
}

/** A running operation. `end` must be called once. */
export class Operation {
  readonly context: Context;
  readonly #span: Span;
  readonly #named: (attributes: Attributes) => Attributes;
  readonly #measure: (failure: string | undefined) => void;

  constructor(
    span: Span,
    context: Context,
    named: (attributes: Attributes) => Attributes,
    measure: (failure: string | undefined) => void,
  ) {
    this.#span = span;
    this.context = context;
    this.#named = named;
    this.#measure = measure;
  }

  end(details: Attributes = {}): void {
    this.#span.setAttributes(this.#named(details));
    this.#measure(undefined);
    this.#span.end();
  }

  fail(error: unknown): void {
    const type = errorType(error);
    const message = error instanceof Error ? error.message : String(error);
    this.#span.setAttribute('error.type', type);
    this.#span.setStatus({ code: SpanStatusCode.ERROR, message });
    this.#measure(type);
    this.#span.end();
  }
}

/** Kafka's error name if there is one, else the name of the class. */
function errorType(error: unknown): string {
  if (error instanceof BrokerError) return error.error;
  return error instanceof Error ? error.name : '_OTHER';
}

export { SpanKind };
