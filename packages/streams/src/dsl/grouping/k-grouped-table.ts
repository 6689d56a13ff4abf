/** A regrouped table. Its aggregations subtract old values and add new ones. */

import {
  aggregatedTable,
  changeSerde,
  type TableAggregation,
} from '../../operators/aggregations/regrouped-table.ts';
import { StoredTable } from '../../operators/tables/table-store.ts';
import { count } from '../../records/counts.ts';
import type { Serde } from '../../records/serde.ts';
import type { Lineage } from '../../topology/store-origin.ts';
import type { GraphNode } from '../graph/graph.ts';
import type { KTable } from '../k-table.ts';
import { materializedStore } from '../materialized-store.ts';
import { checkOptionNames } from '../option-names.ts';
import type { Materialized } from '../options.ts';
import { type DslFactory, requiredSerde } from '../parts.ts';
import { aggregateSerde } from './aggregate-serde.ts';
import { aggregateOf, fresh } from './aggregations.ts';

interface GroupedParts<Key, Value> {
  readonly name: string;
  readonly node: GraphNode;
  readonly key: Serde<NonNullable<Key>> | undefined;
  readonly value: Serde<NonNullable<Value>> | undefined;
  readonly lineage: Lineage;
}

export class KGroupedTable<Key, Value> {
  readonly #factory: DslFactory;
  readonly #parts: GroupedParts<Key, Value>;
  readonly #topic: string | undefined;
  #repartition: GraphNode | undefined;

  /**
   * `topic` is the prefix of a shared repartition topic; without it, each aggregation has its own.
   */
  constructor(factory: DslFactory, parts: GroupedParts<Key, Value>, topic: string | undefined) {
    this.#factory = factory;
    this.#parts = parts;
    this.#topic = topic;
  }

  count(options: Materialized<Key, number> = {}): KTable<NonNullable<Key>, number> {
    const aggregation: TableAggregation<NonNullable<Key>, NonNullable<Value>, number> = {
      initial: () => 0,
      add: (sum) => (sum ?? 0) + 1,
      remove: (sum) => sum - 1,
    };
    const { value = count } = options;
    return this.#aggregate('KTABLE-AGGREGATE-', aggregation, { ...options, value });
  }

  /** `add` is called for a new value, and `subtract` for the value that it replaces. */
  reduce(
    add: (sum: NonNullable<Value>, value: NonNullable<Value>) => NonNullable<Value> | null,
    subtract: (sum: NonNullable<Value>, value: NonNullable<Value>) => NonNullable<Value> | null,
    options: Materialized<Key, Value> = {},
  ): KTable<NonNullable<Key>, NonNullable<Value>> {
    const { value = this.#parts.value } = options;
    const aggregation: TableAggregation<
      NonNullable<Key>,
      NonNullable<Value>,
      NonNullable<Value>
    > = {
      initial: () => null,
      add: (sum, each) => (sum === null ? each : aggregateOf(add(sum, each))),
      remove: (sum, each) => aggregateOf(subtract(sum, each)),
    };
    return this.#aggregate<NonNullable<Value>>('KTABLE-REDUCE-', aggregation, {
      ...options,
      value,
    });
  }

  aggregate<Aggregate>(
    initializer: () => Aggregate,
    add: (
      aggregate: Aggregate,
      value: NonNullable<Value>,
      key: NonNullable<Key>,
    ) => Aggregate | null,
    subtract: (
      aggregate: Aggregate,
      value: NonNullable<Value>,
      key: NonNullable<Key>,
    ) => Aggregate | null,
    options: Materialized<Key, Aggregate> = {},
  ): KTable<NonNullable<Key>, Aggregate> {
    const initial = fresh(initializer);
    return this.#aggregate<Aggregate>(
      'KTABLE-AGGREGATE-',
      {
        initial,
        add: (sum, value, key) => aggregateOf(add(sum ?? initial(), value, key)),
        remove: (sum, value, key) => aggregateOf(subtract(sum, value, key)),
      },
      options,
    );
  }

  #aggregate<Aggregate>(
    prefix: string,
    aggregation: TableAggregation<NonNullable<Key>, NonNullable<Value>, Aggregate>,
    options: Materialized<Key, Aggregate>,
  ): KTable<NonNullable<Key>, Aggregate> {
    const { graph } = this.#factory;
    checkOptionNames(graph, 'aggregation', options);
    const { name: given, isLogged = true, historyMs, value } = options;
    const storeName = options.store ?? graph.storeName('KTABLE-AGGREGATE-');
    const sink = graph.name(given && `${given}-sink`, 'KSTREAM-SINK-');
    const source = graph.name(given && `${given}-source`, 'KSTREAM-SOURCE-');
    const name = graph.name(given, prefix);
    const key = requiredSerde(options.key ?? this.#parts.key, 'key', name);
    const store = materializedStore<NonNullable<Key>, Aggregate>({
      name: storeName,
      key,
      value: aggregateSerde(requiredSerde<Aggregate>(value, 'value', name)),
      isLogged,
      historyMs,
    });
    const table = new StoredTable(store);
    if (this.#repartition === undefined || this.#topic === undefined) {
      const topic = `${this.#topic ?? storeName}-repartition`;
      this.#repartition = this.#repartitionNode(topic, sink, source);
    }
    graph.add(this.#repartition, [this.#parts.node]);
    const node: GraphNode = {
      name,
      write: (topology, parents) => {
        topology.addOperator(name, aggregatedTable(table, aggregation), parents);
        topology.addStateStore(store, [name]);
        topology.storeOrigins.set(storeName, { type: 'totals', table: this.#parts.lineage });
      },
    };
    graph.add(node, [this.#repartition]);
    return this.#factory.table({ name, node, key, value, source: table });
  }

  #repartitionNode(topic: string, sink: string, source: string): GraphNode {
    const { key, value } = this.#parts;
    return {
      name: source,
      reads: [topic],
      write: (topology, parents) => {
        const keys = requiredSerde(key, 'key', this.#parts.name);
        const changes = changeSerde(requiredSerde(value, 'value', this.#parts.name));
        const serdes = { key: keys, value: changes };
        topology
          .addInternalTopic(topic)
          .addSink(sink, { topic, ...serdes, parents })
          .addSource(source, { topics: topic, ...serdes });
      },
    };
  }
}
