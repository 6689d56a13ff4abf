/**
 * A stream of records. Each operator adds nodes to the topology and returns a new stream or table.
 *
 * Functions take the value first and the key second. The types show where either may be null:
 * topics can contain such records, and operators forward them, as in Java.
 */

import {
  type AsyncFunction,
  consumedAsync,
  filteredAsync,
  mappedAsync,
} from '../operators/async.ts';
import {
  type Branch,
  branched,
  consumed,
  filtered,
  flatMapped,
  flatMappedValues,
  mapped,
  mappedValues,
  passThrough,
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
import type { GraphNode } from './graph/graph.ts';
import { operatorNode } from './graph/operator-node.ts';
import { repartitionNode } from './graph/repartition.ts';
import { KGroupedStream } from './grouping/k-grouped-stream.ts';
import { joinStreams } from './joins/stream-joins.ts';
import { joinGlobalTable, joinTable } from './joins/stream-table-joins.ts';
import type { KTable } from './k-table.ts';
import { mergedSerde } from './merged-serde.ts';
import { checkOptionNames } from './option-names.ts';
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
import { type DslFactory, requiredSerde, type StreamParts } from './parts.ts';
import { type Matched, matchPattern, type PatternStreams } from './pattern-matches.ts';
import { tableOf } from './stream-to-table.ts';
import { partitionerOf } from './windowed-partitioner.ts';

export class KStream<Key, Value> {
  readonly #factory: DslFactory;
  /** For other parts of the DSL. */
  readonly parts: StreamParts<Key, Value>;

  constructor(factory: DslFactory, parts: StreamParts<Key, Value>) {
    this.#factory = factory;
    this.parts = parts;
  }

  /** A type guard narrows the type of the values. */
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

  /**
   * Replaces each value by the mapper's result. Keys stay, so unlike `map` it causes no repartition.
   * The next operator that stores or writes the values needs a serde for them.
   */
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
    this.#factory.graph.asynchronous.add(node);
    return this.#revalued<Result>(node);
  }

  /** Like `filter`, for a predicate that returns a promise. See `mapAsync`. */
  filterAsync(
    predicate: AsyncFunction<Key, Value, boolean>,
    options?: Named & Partial<AsyncLimits>,
  ): KStream<Key, Value> {
    const node = this.#add('KSTREAM-FILTER-', filteredAsync(predicate, options), options, 'passes');
    this.#factory.graph.asynchronous.add(node);
    return this.#same(node);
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
    return this.#factory.stream({ name: node.name, node, key: undefined, value, isRekeyed: true });
  }

  /** Calls a function for each record, and forwards the record. */
  peek(action: (value: Value, key: Key) => void, options?: Named): KStream<Key, Value> {
    return this.#same(this.#add('KSTREAM-PEEK-', peeked(action), options, 'passes'));
  }

  /** Calls a function for each record, and ends the stream. */
  foreach(action: (value: Value, key: Key) => void, options?: Named): void {
    this.#add('KSTREAM-FOREACH-', consumed(action), options);
  }

  /** Like `foreach`, for a function that returns a promise. A record is committed only after its call. */
  foreachAsync(
    action: AsyncFunction<Key, Value, unknown>,
    options?: Named & Partial<AsyncLimits>,
  ): void {
    this.#add('KSTREAM-FOREACH-', consumedAsync(action, options), options);
  }

  /** Writes `[label]: key, value` for each record, for debugging. */
  print({ label = this.parts.name, ...options }: Printed<Key, Value> = {}): void {
    this.#add('KSTREAM-PRINTER-', printed(label, options.format, options.write), options);
  }

  /** Returns a stream for each name. A record goes to the first branch that accepts it, if any. */
  split<Name extends string>(
    branches: Readonly<Record<Name, (value: Value, key: Key) => boolean>>,
    options?: Named,
  ): Record<Name, KStream<Key, Value>> {
    const { graph } = this.#factory;
    const all: Branch<Key, Value>[] = [];
    const splitter = this.#add('KSTREAM-BRANCH-', branched(all), options, 'passes');
    const streams: Partial<Record<Name, KStream<Key, Value>>> = {};
    for (const each in branches) {
      const name = splitter.name + each;
      graph.name(name, name);
      all.push({ name, predicate: branches[each] });
      const node = operatorNode(name, passThrough<Key, Value>(), { effect: 'passes' });
      graph.add(node, [splitter]);
      streams[each] = this.#same(node);
    }
    return streams as Record<Name, KStream<Key, Value>>;
  }

  /** The records of both, in no particular order. */
  merge(other: KStream<Key, Value>, options?: Named): KStream<Key, Value> {
    const { graph } = this.#factory;
    const node = operatorNode(
      graph.name(options?.name, 'KSTREAM-MERGE-'),
      passThrough<Key, Value>(),
      {
        effect: 'merges',
      },
    );
    graph.add(node, [this.parts.node, other.parts.node]);
    const isRekeyed = this.parts.isRekeyed || other.parts.isRekeyed;
    const onUse = (): void => void graph.doubtfulMerges.add(node.name);
    const key = this.parts.key ?? other.parts.key;
    const value = mergedSerde(this.parts.value, other.parts.value, onUse);
    return this.#factory.stream({ name: node.name, node, key, value, isRekeyed });
  }

  /** Sends the records through an internal topic that is partitioned by key. */
  repartition(options: Repartitioned<Key, Value> = {}): KStream<Key, Value> {
    const { graph } = this.#factory;
    const { key = this.parts.key, value = this.parts.value, partitioner, partitions } = options;
    const prefix = options.name ?? graph.name(undefined, 'KSTREAM-REPARTITION-');
    const topic = { partitions };
    const node = repartitionNode(graph, { prefix, key, value, partitioner, topic });
    graph.add(node, [this.parts.node]);
    return this.#factory.stream({ name: node.name, node, key, value, isRekeyed: false });
  }

  /** Writes to a topic, or to the one that a function chooses for each record. */
  to(topic: string | TopicNameExtractor<Key, Value>, options: Produced<Key, Value> = {}): void {
    const { graph } = this.#factory;
    checkOptionNames(graph, 'to', options);
    const { key = this.parts.key, value = this.parts.value } = options;
    const partitioner = options.partitioner ?? partitionerOf<Key, Value>(key);
    const name = graph.name(options.name, 'KSTREAM-SINK-');
    const node: GraphNode = {
      name,
      write: (topology, parents) => {
        const serdes = {
          key: requiredSerde(key, 'key', name),
          value: requiredSerde(value, 'value', name),
        };
        topology.addSink<Key, Value>(name, { topic, ...serdes, partitioner, parents });
      },
    };
    graph.add(node, [this.parts.node]);
  }

  /** The last value of each key. A record without a value removes its key. */
  toTable(options: Materialized<Key, Value> = {}): KTable<NonNullable<Key>, NonNullable<Value>> {
    return tableOf(this.#factory, this.parts, options);
  }

  /** Groups the records by their keys, for an aggregation. It repartitions only if an earlier operator may have changed keys. */
  groupByKey(options: Grouped<Key, Value> = {}): KGroupedStream<Key, Value> {
    const { key = this.parts.key, value = this.parts.value, name } = options;
    return new KGroupedStream(this.#factory, { ...this.parts, key, value }, name);
  }

  /**
   * Groups the records by the key that the selector returns, for an aggregation. They go through a
   * repartition topic, which needs the serde `key` and is named after `name`. A record whose new key is
   * null is dropped. If the key is right already, `groupByKey` avoids that topic.
   *
   * @example
   * orders.groupBy((order) => order.country, { key: serdes.string }).count({ store: 'by-country' });
   */
  groupBy<NewKey>(
    selector: (value: Value, key: Key) => NewKey,
    options: Grouped<NewKey, Value> = {},
  ): KGroupedStream<NewKey, Value> {
    const node = this.#add('KSTREAM-KEY-SELECT-', selectedKey(selector), options, 'changes-keys');
    const { key, value = this.parts.value } = options;
    const parts = { name: node.name, node, key, value, isRekeyed: true };
    return new KGroupedStream(this.#factory, parts, options.name);
  }

  /** Joins records that have the same key and lie within the window of each other. */
  join<Other, Result>(
    other: KStream<Key, Other>,
    joiner: (value: NonNullable<Value>, other: NonNullable<Other>, key: Key) => Result,
    windows: JoinWindows,
    options?: StreamJoined<Key, Value, Other>,
  ): KStream<Key, Result> {
    return joinStreams(this.#factory, this.parts, other.parts, joiner, windows, {
      ...options,
      isOuter: { left: false, right: false },
    });
  }

  /** Like `join`, and also emits the unmatched records of this stream. */
  leftJoin<Other, Result>(
    other: KStream<Key, Other>,
    joiner: (value: NonNullable<Value>, other: NonNullable<Other> | null, key: Key) => Result,
    windows: JoinWindows,
    options?: StreamJoined<Key, Value, Other>,
  ): KStream<Key, Result> {
    return joinStreams(this.#factory, this.parts, other.parts, joiner, windows, {
      ...options,
      isOuter: { left: true, right: false },
    });
  }

  /** Like `join`, and also emits the unmatched records of both streams. */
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
    return joinStreams(this.#factory, this.parts, other.parts, joiner, windows, {
      ...options,
      isOuter: { left: true, right: true },
    });
  }

  /** Joins each record with the table's current value for its key. */
  joinTable<Other, Result>(
    table: KTable<NonNullable<Key>, Other>,
    joiner: (value: NonNullable<Value>, other: Other, key: Key) => Result,
    options?: JoinedTable<Key, Value, Other>,
  ): KStream<Key, Result> {
    return joinTable(this.#factory, this.parts, table, joiner, { ...options, isLeft: false });
  }

  leftJoinTable<Other, Result>(
    table: KTable<NonNullable<Key>, Other>,
    joiner: (value: NonNullable<Value>, other: Other | null, key: Key) => Result,
    options?: JoinedTable<Key, Value, Other>,
  ): KStream<Key, Result> {
    return joinTable(this.#factory, this.parts, table, joiner, { ...options, isLeft: true });
  }

  /** Joins each record with the row of a global table that `tableKey` selects. `joiner` gets both keys (KIP-1340). */
  joinGlobalTable<TableKey, Other, Result>(
    table: GlobalKTable<TableKey, Other>,
    tableKey: (value: NonNullable<Value>, key: Key) => TableKey | null,
    joiner: (value: NonNullable<Value>, other: Other, key: Key, tableKey: TableKey) => Result,
    options?: Named,
  ): KStream<Key, Result> {
    const join = { tableKey, joiner, isLeft: false };
    return joinGlobalTable(this.#factory, this.parts, table, join, options);
  }

  leftJoinGlobalTable<TableKey, Other, Result>(
    table: GlobalKTable<TableKey, Other>,
    tableKey: (value: NonNullable<Value>, key: Key) => TableKey | null,
    joiner: (
      value: NonNullable<Value>,
      other: Other | null,
      key: Key,
      tableKey: TableKey | null,
    ) => Result,
    options?: Named,
  ): KStream<Key, Result> {
    const join = { tableKey, joiner, isLeft: true };
    return joinGlobalTable(this.#factory, this.parts, table, join, options);
  }

  /** Finds a pattern in the events of each key. A function is given a typed `pattern` to start with. */
  match<Steps extends StepType>(
    pattern:
      | PatternOver<NonNullable<Value>, Steps>
      | ((start: PatternStart<NonNullable<Value>>) => PatternOver<NonNullable<Value>, Steps>),
    options: Matched<Key, Value> = {},
  ): PatternStreams<NonNullable<Key>, NonNullable<Value>, Steps> {
    const { definition } = typeof pattern === 'function' ? pattern(startPattern) : pattern;
    return matchPattern(this.#factory, this.parts, definition, options);
  }

  /** Adds a custom processor, which may change keys. */
  process<NewKey, NewValue>(
    supplier: ProcessorSupplier<Key, Value, NewKey, NewValue>,
    options?: ProcessorOptions,
  ): KStream<NewKey, NewValue> {
    return this.#rekeyed<NewKey, NewValue>(
      this.#addProcessor('KSTREAM-PROCESSOR-', supplier, options, 'changes-keys'),
    );
  }

  /** Adds a custom processor that keeps the keys, so that no repartition is needed. */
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
    const { graph } = this.#factory;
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
    const { graph } = this.#factory;
    const node = operatorNode(graph.name(options?.name, prefix), operator, { effect });
    graph.add(node, [this.parts.node]);
    return node;
  }

  #same(node: GraphNode): KStream<Key, Value> {
    return this.#factory.stream({ ...this.parts, name: node.name, node });
  }

  /** A stream with the same keys and new values, which have no serde yet. */
  #revalued<Result>(node: GraphNode): KStream<Key, Result> {
    const { key, isRekeyed } = this.parts;
    return this.#factory.stream({ name: node.name, node, key, value: undefined, isRekeyed });
  }

  #rekeyed<NewKey, NewValue>(node: GraphNode): KStream<NewKey, NewValue> {
    const serdes = { key: undefined, value: undefined };
    return this.#factory.stream({ name: node.name, node, ...serdes, isRekeyed: true });
  }
}
