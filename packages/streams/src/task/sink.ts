/** Writes what reaches the end of a topology to its topic. */

import { type Content, type NewHeader } from '@odradek/wire/records';
import { ProcessingError } from '../errors.ts';
import { Writer } from '../records/codec.ts';
import { type Headers, hasAnyOf, withHeaders } from '../records/headers.ts';
import { isPreparable } from '../records/preparable.ts';
import { immediate, isAbsent, orNull, shown } from '../records/results.ts';
import type { ChangeListener } from '../records/round-trip.ts';
import { serializerOf } from '../records/serde.ts';
import { formatOf } from '../records/serde-kinds.ts';
import type { SinkNode } from '../topology/nodes.ts';
import { type AsyncWork, type Operator } from '../topology/operator.ts';
import { serdeFailure } from './failures.ts';
import type { PartitionChoice, TaskOutput } from './output.ts';
import type { TaskState } from './task-state.ts';

type Written = Content | Promise<Content> | null;

interface Writers {
  readonly key: Writer<unknown>;
  readonly value: Writer<unknown>;
  recordCount: number;
}

/** The registry's client has timeouts of its own. */
const SCHEMA_LIMITS = { concurrency: 16, timeoutMs: Infinity };

export class Sink implements Operator<unknown, unknown> {
  readonly #node: SinkNode;
  readonly #task: TaskState;
  readonly #output: TaskOutput;
  readonly #topic: string | undefined;
  readonly #writers = new Map<string, Writers>();
  /** The headers that belong to its serializers. Those of the input describe other bytes. */
  readonly #ownHeaders: readonly string[];
  /** By input topic: those, and the ones that describe bytes which its serdes have decoded. */
  readonly #replacedHeaders = new Map<string, readonly string[]>();
  readonly #added: NewHeader[] = [];
  /** Set if it chooses topics, whose schemas cannot be loaded ahead. */
  readonly #call: ((key: unknown, work: AsyncWork) => void) | undefined;
  #waitingCount = 0;
  #lastTopic = '';
  #lastWriters: Writers;

  /** `wholeName` puts the application's id before the name of an internal topic. */
  constructor(node: SinkNode, task: TaskState, wholeName: (topic: string) => string) {
    this.#node = node;
    this.#task = task;
    this.#output = task.output;
    this.#topic = node.topic === undefined ? undefined : wholeName(node.topic);
    const parts = ['key', 'value'] as const;
    this.#ownHeaders = parts.flatMap((part) => serializerOf(node[part]).headerNames?.[part] ?? []);
    for (const [topic, decoded] of task.decodedHeaders)
      this.#replacedHeaders.set(topic, [...this.#ownHeaders, ...decoded]);
    const mayWait = node.topic === undefined && parts.some((part) => isPreparable(node[part]));
    this.#call = mayWait ? task.openAsync(node.name, SCHEMA_LIMITS) : undefined;
    this.#lastTopic = this.#topic ?? '';
    this.#lastWriters = this.#writersFor(this.#lastTopic);
  }

  /** The number of records written to each topic. */
  get produced(): readonly { node: string; topic: string; recordCount: number }[] {
    const node = this.#node.name;
    const all = Array.from(this.#writers, ([topic, { recordCount }]) => ({
      node,
      topic,
      recordCount,
    }));
    return all.filter(({ topic }) => topic !== '');
  }

  process(key: unknown, value: unknown, timestamp: number, headers: Headers): void {
    const topic = this.#topic ?? this.#choose(key, value, timestamp, headers);
    if (topic !== this.#lastTopic) {
      this.#lastWriters = this.#writersFor(topic);
      this.#lastTopic = topic;
    }
    const writers = this.#lastWriters;
    const partition = this.#partitionOf(topic, key, value, timestamp, headers);
    const added = this.#call === undefined ? this.#added : [];
    let keyContent: Written = null;
    let valueContent: Written = null;
    try {
      if (!isAbsent(key)) keyContent = this.#serialize(writers.key, key, added);
      if (!isAbsent(value)) valueContent = this.#serialize(writers.value, value, added);
    } catch (error) {
      if (keyContent instanceof Promise) keyContent.catch(() => undefined);
      added.length = 0;
      this.#task.fail('production', this.#node.name, error);
      return;
    }
    writers.recordCount++;
    if (
      this.#call !== undefined &&
      (this.#waitingCount > 0 || keyContent instanceof Promise || valueContent instanceof Promise)
    )
      this.#writeLater(topic, partition, [keyContent, valueContent], timestamp, headers, added);
    else
      this.#write(
        topic,
        partition,
        keyContent as Content | null,
        valueContent as Content | null,
        timestamp,
        this.#headersOf(headers, added),
      );
  }

  #serialize(writer: Writer<unknown>, content: unknown, added: NewHeader[]): Written {
    return this.#call === undefined ? writer.write(content, added) : writer.start(content, added);
  }

  #write(
    topic: string,
    partition: PartitionChoice | undefined,
    key: Content | null,
    value: Content | null,
    timestamp: number,
    headers: Headers,
  ): void {
    const onRefused = this.#task.failures.handlesProduction ? this.#refusalHandler() : undefined;
    this.#output.write(topic, partition, key, value, timestamp, headers, onRefused);
  }

  #writeLater(
    topic: string,
    partition: PartitionChoice | undefined,
    contents: readonly [Written, Written],
    timestamp: number,
    headers: Headers,
    added: NewHeader[],
  ): void {
    const outcome = Promise.all([Promise.resolve(contents[0]), Promise.resolve(contents[1])]).then(
      ([key, value]) =>
        () =>
          this.#write(topic, partition, key, value, timestamp, this.#headersOf(headers, added)),
      (error: unknown) => () => this.#task.fail('production', this.#node.name, serdeFailure(error)),
    );
    this.#waitingCount++;
    this.#call?.(null, async () => {
      const finish = await outcome;
      return () => {
        this.#waitingCount--;
        finish();
      };
    });
  }

  /** Empties `added`. */
  #headersOf(given: Headers, added: NewHeader[]): Headers {
    if (given.length === 0 && added.length === 0) return given;
    const replaced = this.#replacedHeaders.get(this.#task.current.topic) ?? this.#ownHeaders;
    if (added.length === 0 && !hasAnyOf(given, replaced)) return given;
    const headers = withHeaders(given, replaced, added);
    added.length = 0;
    return headers;
  }

  /** As in Java, it leaves out key and value, which may be too large for a dead letter as well. */
  #refusalHandler(): (error: Error) => void {
    const { current, failures } = this.#task;
    const record = current.offset < 0 ? undefined : { ...current, key: null, value: null };
    return (error) =>
      failures.handle({ stage: 'production', node: this.#node.name, record, error });
  }

  #choose(key: unknown, value: unknown, timestamp: number, headers: Headers): string {
    const topic = immediate(this.#node.chooseTopic?.({ key, value, timestamp, headers }));
    if (typeof topic === 'string' && topic !== '') return topic;
    throw new TypeError(
      `the function returned ${shown(topic)}; it must return the name of a topic`,
    );
  }

  #partitionOf(
    topic: string,
    key: unknown,
    value: unknown,
    timestamp: number,
    headers: Headers,
  ): PartitionChoice | undefined {
    const node = this.#node;
    if (node.choosePartition === undefined) return undefined;
    // The producer calls it, when another record may be the current one.
    const { topic: input, partition, offset } = this.#task.current;
    return (count) => {
      try {
        const chosen = orNull(
          node.choosePartition?.({ key, value, timestamp, headers }, topic, count),
        );
        if (chosen === null || Number.isInteger(chosen)) return chosen ?? undefined;
        throw new TypeError(
          `the partitioner returned ${shown(chosen)}; it must return an integer or undefined`,
        );
      } catch (error) {
        const record = offset < 0 ? undefined : { topic: input, partition, offset };
        throw new ProcessingError({ node: node.name, record }, error);
      }
    };
  }

  /** Other programs read an output, so only what plain JSON loses is known to be lost there. */
  #listenerFor(topic: string, serde: object): ChangeListener | undefined {
    const listener = this.#task.changeListener('topic', topic);
    const isInternal = this.#topic !== this.#node.topic;
    if (isInternal) return listener;
    return formatOf(serde) === 'json' ? { ...listener, acceptsToJson: true } : undefined;
  }

  #writersFor(topic: string): Writers {
    const known = this.#writers.get(topic);
    if (known !== undefined) return known;
    const { key, value } = this.#node;
    const made = {
      key: new Writer(key, { topic, part: 'key' }, this.#listenerFor(topic, key)),
      value: new Writer(value, { topic, part: 'value' }, this.#listenerFor(topic, value)),
      recordCount: 0,
    };
    this.#writers.set(topic, made);
    return made;
  }
}
