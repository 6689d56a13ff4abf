/** `toTable`: the records of a stream as the changes of a table. */
import { TopicTable } from '../operators/tables/topic-table.ts';
import type { GraphNode } from './graph/graph.ts';
import { repartitionNode } from './graph/repartition.ts';
import type { KTable } from './k-table.ts';
import { materializedStore } from './materialized-store.ts';
import type { Materialized } from './options.ts';
import { type DslFactory, lazyRequiredSerde, type StreamParts } from './parts.ts';

export function tableOf<Key, Value>(
  factory: DslFactory,
  parts: StreamParts<Key, Value>,
  options: Materialized<Key, Value>,
): KTable<NonNullable<Key>, NonNullable<Value>> {
  const { graph } = factory;
  const { key = parts.key, value = parts.value, isLogged = true, historyMs } = options;
  const name = graph.name(options.name, 'KSTREAM-TOTABLE-');
  const storeName = options.store ?? graph.storeName('KSTREAM-TOTABLE-');
  let parent = parts.node;
  if (parts.isRekeyed) {
    parent = repartitionNode<Key, Value>(graph, { prefix: name, key, value });
    graph.add(parent, [parts.node]);
  }
  const store = materializedStore({
    name: storeName,
    key: lazyRequiredSerde(key, 'key', name),
    value: lazyRequiredSerde(value, 'value', name),
    isLogged,
    historyMs,
  });
  const source = new TopicTable(store, { hasStore: options.store !== undefined });
  const node = topicTableNode(name, source);
  graph.add(node, [parent]);
  return factory.table({ name, node, key, value, source });
}

/** Whether the table needs a store is known only when the graph is complete. */
export function topicTableNode<Key, Value>(name: string, table: TopicTable<Key, Value>): GraphNode {
  return {
    name,
    write: (topology, parents) => {
      topology.addOperator(name, table.operator(), parents);
      if (table.hasStore) topology.addStateStore(table.store, [name]);
    },
  };
}
