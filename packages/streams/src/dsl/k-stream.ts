/**
 * A stream of records. Each operator answers a new stream or table, and adds to the topology what
 * that takes.
 *
 * Functions are given the value first, and the key after it: most need nothing else. Types say where a
 * key or a value may be null: topics may have such records, and operators pass them on, as Java's do.
 */

import { type AsyncFunction, filteredAsync, mappedAsync } from '../operators/async.ts';
import {
  type Branch,
  branched,
  consumed,
  filtered,
  flatMapped,
  flatMappedValues,
  mapped,
  mappedValues,
  passedOn,
  peeked,
  printed,
  selectedKey,
} from '../operators/stateless.ts';
import type { StepType } from '../pattern/match-types.ts';
import {
  type PatternOver,
  type PatternStart,
  pattern as startPattern,
} from '../pattern/pattern.ts';
import type { JoinWindows } from '../time/windows.ts';
import type { TopicNameExtractor } from '../topology/nodes.ts';
import type { AsyncLimits, OperatorSupplier } from '../topology/operator.ts';
import { operatorOf, type ProcessorSupplier } from '../topology/processor.ts';
import type { GlobalKTable } from './global-k-table.ts';
import type { GraphNode } from './graph.ts';
import { KGroupedStream } from './k-grouped-stream.ts';
import type { KTable } from './k-table.ts';
import { operatorNode } from './operator-node.ts';
import type {
  Grouped,
  JoinedTable,
  Materialized,
  Named,
  Printed,
  ProcessorOptions,
  Produced,
  Repartitioned,
  StreamJoined,
} from './options.ts';
import { needed, type StreamParts, type Workshop } from './parts.ts';
import { type Matched, matchPattern, type PatternStreams } from './pattern-matches.ts';
import { repartitionNode } from './repartition.ts';
import { joinStreams } from './stream-joins.ts';
import { joinGlobalTable, joinTable } from './stream-table-joins.ts';
import { tableOf } from './stream-to-table.ts';
import { partitionerOf } from './windowed-partitioner.ts';

export class KStream<Key, Value> {
  readonly #workshop: Workshop;
  /** For other parts of the DSL. */
  readonly parts: StreamParts<Key, Value>;

  constructor(workshop: Workshop, parts: StreamParts<Key, Value>) {
    this.#workshop = workshop;
    this.parts = parts;
  }

  /** A predicate that tells types apart gives the stream the type of what is left. */
  filter<Kept extends Value>(
    predicate: (value: Value, key: Key) => value is Kept,
    options?: Named,
  ): KStream<Key, Kept>;
  filter(predicate: (value: Value, key: Key) => boolean, options?: Named): KStream<Key, Value>;
  filter(predicate: (value: Value, key: Key) => boolean, options?: Named): KStream<Key, Value> {
    return this.#same(this.#add('KSTREAM-FILTER-', filtered(predicate, true), options, 'passes'));
  }

  filterNot(predicate: (value: Value, key: Key) => boolean, options?: Named): KStream<Key, Value> {
    return this.#same(this.#add('KSTREAM-FILTER-', filtered(predicate, false), options, 'passes'));
  }

  mapValues<Result>(
    mapper: (value: Value, key: Key) => Result,
    options?: Named,
  ): KStream<Key, Result> {
    const node = this.#add('KSTREAM-MAPVALUES-', mappedValues(mapper), options);
    return this.#revalued<Result>(node);
  }

  /**
   * Like `mapValues`, for a function that returns a promise. Calls for different keys run
   * concurrently; the results keep the order of the input.
   */
  mapAsync<Result>(
    mapper: AsyncFunction<Key, Value, Result>,
    options?: Named & Partial<AsyncLimits>,
  ): KStream<Key, Result> {
    const node = this.#add('KSTREAM-MAPVALUES-', mappedAsync(mapper, options), options);
    return this.#revalued<Result>(node);
  }

  /** Like `filter`, for a predicate that returns a promise. See `mapAsync`. */
  filterAsync(
    predicate: AsyncFunction<Key, Value, boolean>,
    options?: Named & Partial<AsyncLimits>,
  ): KStream<Key, Value> {
    return this.#same(
      this.#add('KSTREAM-FILTER-', filteredAsync(predicate, options), options, 'passes'),
    );
  }

  flatMapValues<Result>(
    mapper: (value: Value, key: Key) => Iterable<Result>,
    options?: Named,
  ): KStream<Key, Result> {
    const node = this.#add('KSTREAM-FLATMAPVALUES-', flatMappedValues(mapper), options);
    return this.#revalued<Result>(node);
  }

  map<NewKey, NewValue>(
    mapper: (value: Value, key: Key) => readonly [NewKey, NewValue],
    options?: Named,
  ): KStream<NewKey, NewValue> {
    const node = this.#add('KSTREAM-MAP-', mapped(mapper), options, 'changes-keys');
    return this.#rekeyed<NewKey, NewValue>(node);
  }

  flatMap<NewKey, NewValue>(
    mapper: (value: Value, key: Key) => Iterable<readonly [NewKey, NewValue]>,
    options?: Named,
  ): KStream<NewKey, NewValue> {
    const node = this.#add('KSTREAM-FLATMAP-', flatMapped(mapper), options, 'changes-keys');
    return this.#rekeyed<NewKey, NewValue>(node);
  }

  selectKey<NewKey>(
    selector: (value: Value, key: Key) => NewKey,
    options?: Named,
  ): KStream<NewKey, Value> {
    const node = this.#add('KSTREAM-KEY-SELECT-', selectedKey(selector), options, 'changes-keys');
    const { value } = this.parts;
    return this.#workshop.stream({ name: node.name, node, key: undefined, value, isRekeyed: true });
  }

  /** Shows each record to somebody, and passes it on. */
  peek(action: (value: Value, key: Key) => void, options?: Named): KStream<Key, Value> {
    return this.#same(this.#add('KSTREAM-PEEK-', peeked(action), options, 'passes'));
  }

  /** The end of a stream: nothing follows. */
  foreach(action: (value: Value, key: Key) => void, options?: Named): void {
    this.#add('KSTREAM-FOREACH-', consumed(action), options);
  }

  /** Writes `[label]: key, value` for each record, for debugging. */
  print({ label = this.parts.name, ...options }: Printed<Key, Value> = {}): void {
    this.#add('KSTREAM-PRINTER-', printed(label, options.format, options.write), options);
  }

  /** A stream for each name; a record goes to the first whose predicate takes it, or to none. */
  split<Name extends string>(
    branches: Readonly<Record<Name, (value: Value, key: Key) => boolean>>,
    options?: Named,
  ): Record<Name, KStream<Key, Value>> {
    const { graph } = this.#workshop;
    const all: Branch<Key, Value>[] = [];
    const splitter = this.#add('KSTREAM-BRANCH-', branched(all), options, 'passes');
    const streams: Partial<Record<Name, KStream<Key, Value>>> = {};
    for (const each in branches) {
      const name = splitter.name + each;
      graph.name(name, name);
      all.push({ name, predicate: branches[each] });
      const node = operatorNode(name, passedOn<Key, Value>(), { effect: 'passes' });
      graph.add(node, [splitter]);
      streams[each] = this.#same(node);
    }
    return streams as Record<Name, KStream<Key, Value>>;
  }

  /** The records of both, in no particular order. */
  merge(other: KStream<Key, Value>, options?: Named): KStream<Key, Value> {
    const { graph } = this.#workshop;
    const node = operatorNode(graph.name(options?.name, 'KSTREAM-MERGE-'), passedOn<Key, Value>(), {
      effect: 'merges',
    });
    graph.add(node, [this.parts.node, other.parts.node]);
    const isRekeyed = this.parts.isRekeyed || other.parts.isRekeyed;
    const key = this.parts.key ?? other.parts.key;
    const value = this.parts.value ?? other.parts.value;
    return this.#workshop.stream({ name: node.name, node, key, value, isRekeyed });
  }

  /** Through a topic, in which records lie by their keys. */
  repartition(options: Repartitioned<Key, Value> = {}): KStream<Key, Value> {
    const { graph } = this.#workshop;
    const { key = this.parts.key, value = this.parts.value, partitioner, partitions } = options;
    const prefix = options.name ?? graph.name(undefined, 'KSTREAM-REPARTITION-');
    const topic = { partitions };
    const node = repartitionNode(graph, { prefix, key, value, partitioner, topic });
    graph.add(node, [this.parts.node]);
    return this.#workshop.stream({ name: node.name, node, key, value, isRekeyed: false });
  }

  /** Writes to a topic, or to the one that a function chooses for each record. */
  to(topic: string | TopicNameExtractor<Key, Value>, options: Produced<Key, Value> = {}): void {
    const { graph } = this.#workshop;
    const { key = this.parts.key, value = this.parts.value } = options;
    const partitioner = options.partitioner ?? partitionerOf<Key, Value>(key);
    const name = graph.name(options.name, 'KSTREAM-SINK-');
    const node: GraphNode = {
      name,
      write: (topology, parents) => {
        const serdes = { key: needed(key, 'key', name), value: needed(value, 'value', name) };
        topology.addSink<Key, Value>(name, { topic, ...serdes, partitioner, parents });
      },
    };
    graph.add(node, [this.parts.node]);
  }

  /** The last value of each key. A record without a value removes its key. */
  toTable(options: Materialized<Key, Value> = {}): KTable<NonNullable<Key>, NonNullable<Value>> {
    return tableOf(this.#workshop, this.parts, options);
  }

  groupByKey(options: Grouped<Key, Value> = {}): KGroupedStream<Key, Value> {
    const { key = this.parts.key, value = this.parts.value, name } = options;
    return new KGroupedStream(this.#workshop, { ...this.parts, key, value }, name);
  }

  groupBy<NewKey>(
    selector: (value: Value, key: Key) => NewKey,
    options: Grouped<NewKey, Value> = {},
  ): KGroupedStream<NewKey, Value> {
    const node = this.#add('KSTREAM-KEY-SELECT-', selectedKey(selector), options, 'changes-keys');
    const { key, value = this.parts.value } = options;
    const parts = { name: node.name, node, key, value, isRekeyed: true };
    return new KGroupedStream(this.#workshop, parts, options.name);
  }

  /** Pairs of records with the same key that are no further apart than the windows say. */
  join<Other, Result>(
    other: KStream<Key, Other>,
    joiner: (value: NonNullable<Value>, other: NonNullable<Other>, key: Key) => Result,
    windows: JoinWindows,
    options?: StreamJoined<Key, Value, Other>,
  ): KStream<Key, Result> {
    return joinStreams(this.#workshop, this.parts, other.parts, joiner, windows, {
      ...options,
      isOuter: { left: false, right: false },
    });
  }

  /** The same, and each record of this stream that has found none. */
  leftJoin<Other, Result>(
    other: KStream<Key, Other>,
    joiner: (value: NonNullable<Value>, other: NonNullable<Other> | null, key: Key) => Result,
    windows: JoinWindows,
    options?: StreamJoined<Key, Value, Other>,
  ): KStream<Key, Result> {
    return joinStreams(this.#workshop, this.parts, other.parts, joiner, windows, {
      ...options,
      isOuter: { left: true, right: false },
    });
  }

  /** The same, and each record of either stream that has found none. */
  outerJoin<Other, Result>(
    other: KStream<Key, Other>,
    joiner: (
      value: NonNullable<Value> | null,
      other: NonNullable<Other> | null,
      key: Key,
    ) => Result,
    windows: JoinWindows,
    options?: StreamJoined<Key, Value, Other>,
  ): KStream<Key, Result> {
    return joinStreams(this.#workshop, this.parts, other.parts, joiner, windows, {
      ...options,
      isOuter: { left: true, right: true },
    });
  }

  /** Each record with the value that a table has for its key at that moment, if it has one. */
  joinTable<Other, Result>(
    table: KTable<NonNullable<Key>, Other>,
    joiner: (value: NonNullable<Value>, other: Other, key: Key) => Result,
    options?: JoinedTable<Key, Value, Other>,
  ): KStream<Key, Result> {
    return joinTable(this.#workshop, this.parts, table, joiner, { ...options, isLeft: false });
  }

  leftJoinTable<Other, Result>(
    table: KTable<NonNullable<Key>, Other>,
    joiner: (value: NonNullable<Value>, other: Other | null, key: Key) => Result,
    options?: JoinedTable<Key, Value, Other>,
  ): KStream<Key, Result> {
    return joinTable(this.#workshop, this.parts, table, joiner, { ...options, isLeft: true });
  }

  /** Each record with a value of a global table, whose key follows from the record. */
  joinGlobalTable<TableKey, Other, Result>(
    table: GlobalKTable<TableKey, Other>,
    tableKey: (value: NonNullable<Value>, key: Key) => TableKey | null,
    joiner: (value: NonNullable<Value>, other: Other, key: Key) => Result,
    options?: Named,
  ): KStream<Key, Result> {
    const join = { tableKey, joiner, isLeft: false };
    return joinGlobalTable(this.#workshop, this.parts, table, join, options);
  }

  leftJoinGlobalTable<TableKey, Other, Result>(
    table: GlobalKTable<TableKey, Other>,
    tableKey: (value: NonNullable<Value>, key: Key) => TableKey | null,
    joiner: (value: NonNullable<Value>, other: Other | null, key: Key) => Result,
    options?: Named,
  ): KStream<Key, Result> {
    const join = { tableKey, joiner, isLeft: true };
    return joinGlobalTable(this.#workshop, this.parts, table, join, options);
  }

  /** Finds a pattern in the events of each key. A function is given a typed `pattern` to start with. */
  match<Steps extends StepType>(
    pattern:
      | PatternOver<NonNullable<Value>, Steps>
      | ((start: PatternStart<NonNullable<Value>>) => PatternOver<NonNullable<Value>, Steps>),
    options: Matched<Key, Value> = {},
  ): PatternStreams<NonNullable<Key>, NonNullable<Value>, Steps> {
    const { definition } = typeof pattern === 'function' ? pattern(startPattern) : pattern;
    return matchPattern(this.#workshop, this.parts, definition, options);
  }

  /** A processor of the application. */
  process<NewKey, NewValue>(
    supplier: ProcessorSupplier<Key, Value, NewKey, NewValue>,
    options?: ProcessorOptions,
  ): KStream<NewKey, NewValue> {
    return this.#rekeyed<NewKey, NewValue>(
      this.#addProcessor('KSTREAM-PROCESSOR-', supplier, options, 'changes-keys'),
    );
  }

  /** A processor that leaves keys as they are, so that what follows needs no topic. */
  processValues<NewValue>(
    supplier: ProcessorSupplier<Key, Value, Key, NewValue>,
    options?: ProcessorOptions,
  ): KStream<Key, NewValue> {
    const node = this.#addProcessor('KSTREAM-PROCESSVALUES-', supplier, options);
    return this.#revalued<NewValue>(node);
  }

  #addProcessor<NewKey, NewValue>(
    prefix: string,
    supplier: ProcessorSupplier<Key, Value, NewKey, NewValue>,
    options: ProcessorOptions = {},
    effect?: GraphNode['effect'],
  ): GraphNode {
    const { graph } = this.#workshop;
    const name = options.name ?? graph.name(undefined, prefix);
    const node = operatorNode(name, operatorOf(supplier), { stores: options.stores, effect });
    graph.add(node, [this.parts.node]);
    return node;
  }

  #add<NewKey, NewValue>(
    prefix: string,
    operator: OperatorSupplier<Key, Value, NewKey, NewValue>,
    options?: Named,
    effect?: GraphNode['effect'],
  ): GraphNode {
    const { graph } = this.#workshop;
    const node = operatorNode(graph.name(options?.name, prefix), operator, { effect });
    graph.add(node, [this.parts.node]);
    return node;
  }

  #same(node: GraphNode): KStream<Key, Value> {
    return this.#workshop.stream({ ...this.parts, name: node.name, node });
  }

  /** Other values under the same keys: nobody has named a serde for them yet. */
  #revalued<Result>(node: GraphNode): KStream<Key, Result> {
    const { key, isRekeyed } = this.parts;
    return this.#workshop.stream({ name: node.name, node, key, value: undefined, isRekeyed });
  }

  #rekeyed<NewKey, NewValue>(node: GraphNode): KStream<NewKey, NewValue> {
    const serdes = { key: undefined, value: undefined };
    return this.#workshop.stream({ name: node.name, node, ...serdes, isRekeyed: true });
  }
}
