/** The Processor API: nodes that an application writes itself. */

import type { Headers } from '../records/headers.ts';
import { immediate, timestampOf } from '../records/results.ts';
import type { Store, StoreDefinition } from '../stores/definition.ts';
import type {
  Cancellable,
  Operator,
  OperatorContext,
  OperatorSupplier,
  Punctuation,
} from './operator.ts';

/** A record on its way through a topology. */
export interface StreamRecord<Key, Value> {
  readonly key: Key;
  readonly value: Value;
  /** Milliseconds since 1970. */
  readonly timestamp: number;
  readonly headers: Headers;
}

export interface Processor<KeyIn, ValueIn> {
  process(record: StreamRecord<KeyIn, ValueIn>): void;
  close?(): void;
}

/** Called once for each task. */
export type ProcessorSupplier<KeyIn, ValueIn, KeyOut, ValueOut> = (
  context: ProcessorContext<KeyOut, ValueOut>,
) => Processor<KeyIn, ValueIn>;

/** Where a record came from. */
export interface RecordMetadata {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** The timestamp and the headers default to those of the current record. */
export interface ForwardedRecord<Key, Value> {
  readonly key: Key;
  readonly value: Value;
  readonly timestamp?: number;
  readonly headers?: Headers;
}

export interface ProcessorContext<Key, Value> {
  /** The partition of the task. */
  readonly partition: number;
  /** Where the record that is being processed came from; undefined in a punctuation. */
  readonly recordMetadata: RecordMetadata | undefined;
  /** The highest timestamp that the task has seen; initially -1. */
  readonly streamTimeMs: number;
  readonly wallClockMs: number;
  /** Forwards a record to all children, or to the named one. */
  forward(record: ForwardedRecord<Key, Value>, child?: string): void;
  /** The store must be connected to this processor. */
  store<Kind extends Store>(definition: StoreDefinition<Kind>): Kind;
  schedule(punctuation: Punctuation): Cancellable;
  /** Asks for a commit soon. */
  commit(): void;
}

/** Called once for each task. The function it returns is also called for keys that are deleted. */
export type ValueTransformerSupplier<Key, Value, Result> = (
  context: Omit<ProcessorContext<never, never>, 'forward'>,
) => (value: Value | null, key: Key) => Result | null;

/** Runs around a processor. `process` hands the record to it, and to all that follows it. */
export type ProcessorWrapper = (
  processor: string,
  record: StreamRecord<unknown, unknown>,
  process: () => void,
) => void;

export function processorContextOf<Key, Value>(
  context: OperatorContext<Key, Value>,
): ProcessorContext<Key, Value> {
  return new Context(context);
}

export function wrapOperator(
  name: string,
  inner: Operator<unknown, unknown>,
  wrapper: ProcessorWrapper,
): Operator<unknown, unknown> {
  return {
    process: (key, value, timestamp, headers, old) =>
      wrapper(name, { key, value, timestamp, headers }, () =>
        inner.process(key, value, timestamp, headers, old),
      ),
    close: () => inner.close?.(),
    flush: () => inner.flush?.(),
    advanceTime: (timeMs) => inner.advanceTime?.(timeMs) ?? timeMs,
    takesLateRecords: inner.takesLateRecords === true,
  };
}

/** Adapts a processor to the operator interface. */
export function operatorOf<KeyIn, ValueIn, KeyOut, ValueOut>(
  supplier: ProcessorSupplier<KeyIn, ValueIn, KeyOut, ValueOut>,
): OperatorSupplier<KeyIn, ValueIn, KeyOut, ValueOut> {
  return (context) => new ProcessorOperator(immediate(supplier(new Context(context))), context);
}

class ProcessorOperator<KeyIn, ValueIn, KeyOut, ValueOut> implements Operator<KeyIn, ValueIn> {
  readonly #processor: Processor<KeyIn, ValueIn>;
  readonly #context: OperatorContext<KeyOut, ValueOut>;

  constructor(processor: Processor<KeyIn, ValueIn>, context: OperatorContext<KeyOut, ValueOut>) {
    this.#processor = processor;
    this.#context = context;
  }

  process(key: KeyIn, value: ValueIn, timestamp: number, headers: Headers): void {
    const { current } = this.#context;
    const record = { key, value, timestamp, headers };
    if (current.timestamp === timestamp && current.headers === headers) {
      immediate(this.#processor.process(record));
      return;
    }
    const { topic, partition, offset } = current;
    this.#context.during({ topic, partition, offset, timestamp, headers }, () =>
      immediate(this.#processor.process(record)),
    );
  }

  close(): void {
    this.#processor.close?.();
  }
}

class Context<Key, Value> implements ProcessorContext<Key, Value> {
  readonly #inner: OperatorContext<Key, Value>;

  constructor(inner: OperatorContext<Key, Value>) {
    this.#inner = inner;
  }

  get partition(): number {
    return this.#inner.partition;
  }

  get recordMetadata(): RecordMetadata | undefined {
    const { topic, partition, offset } = this.#inner.current;
    return offset < 0 ? undefined : { topic, partition, offset };
  }

  get streamTimeMs(): number {
    return this.#inner.streamTimeMs;
  }

  get wallClockMs(): number {
    return this.#inner.wallClockMs;
  }

  forward(record: ForwardedRecord<Key, Value>, child?: string): void {
    const { current } = this.#inner;
    const { key, value, headers = current.headers } = record;
    const timestamp =
      record.timestamp === undefined ? current.timestamp : timestampOf(record.timestamp);
    if (child === undefined) this.#inner.forward(key, value, timestamp, headers, null);
    else this.#inner.forwardTo(child, key, value, timestamp, headers);
  }

  store<Kind extends Store>(definition: StoreDefinition<Kind>): Kind {
    return this.#inner.store(definition);
  }

  schedule(punctuation: Punctuation): Cancellable {
    return this.#inner.schedule(punctuation);
  }

  commit(): void {
    this.#inner.commit();
  }
}
