/**
 * The input of the aggregations of a grouped stream. If the key has changed, each aggregation gets
 * a repartition topic; those of a named group share one.
 */

import type { TableSource } from '../../operators/tables/table.ts';
import type { Serde } from '../../records/serde.ts';
import type { Store, StoreDefinition } from '../../stores/definition.ts';
import type { OperatorSupplier } from '../../topology/operator.ts';
import type { GraphNode } from '../graph/graph.ts';
import { repartitionNode } from '../graph/repartition.ts';
import type { KTable } from '../k-table.ts';
import type { DslFactory, StreamParts } from '../parts.ts';
import type { WindowTiming } from './window-aggregations.ts';

/** What an aggregation adds to the topology. */
interface AggregationNode<KeyIn, ValueIn, Key, Value> {
  readonly name: string;
  readonly store: StoreDefinition<Store>;
  readonly operator: () => OperatorSupplier<KeyIn, ValueIn, Key, Value | null>;
  readonly source: TableSource<Key, Value>;
  readonly key: Serde<Key> | undefined;
  readonly value: Serde<Value> | undefined;
  readonly timing?: WindowTiming | undefined;
}

export class GroupNode<Key, Value> {
  readonly factory: DslFactory;
  readonly parts: StreamParts<Key, Value>;
  readonly #topic: string | undefined;
  #repartition: GraphNode | undefined;

  constructor(factory: DslFactory, parts: StreamParts<Key, Value>, topic: string | undefined) {
    this.factory = factory;
    this.parts = parts;
    this.#topic = topic;
  }

  /** The parent node for the aggregation with this store. */
  parentFor(storeName: string): GraphNode {
    const { node, key, value, isRekeyed } = this.parts;
    if (!isRekeyed) return node;
    const { graph } = this.factory;
    const made = repartitionNode(graph, { prefix: this.#topic ?? storeName, key, value });
    if (this.#repartition === undefined || this.#topic === undefined) this.#repartition = made;
    graph.add(this.#repartition, [node]);
    return this.#repartition;
  }

  /** Adds an aggregation, and returns its table. */
  table<KeyIn, ValueIn, NewKey, Result>(
    aggregation: AggregationNode<KeyIn, ValueIn, NewKey, Result>,
  ): KTable<NewKey, Result> {
    const { name, store, key, value, source } = aggregation;
    const parent = this.parentFor(store.name);
    const node = aggregationNode(aggregation);
    this.factory.graph.add(node, [parent]);
    return this.factory.table({ name, node, key, value, source });
  }
}

export function aggregationNode<KeyIn, ValueIn, Key, Value>({
  name,
  store,
  operator,
  timing,
}: AggregationNode<KeyIn, ValueIn, Key, Value>): GraphNode {
  return {
    name,
    ...timing,
    write: (topology, parents) => {
      topology.addOperator(name, operator(), parents);
      topology.addStateStore(store, [name]);
    },
  };
}
