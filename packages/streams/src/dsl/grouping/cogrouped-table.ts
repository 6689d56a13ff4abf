/** The nodes of a cogroup: an aggregation for each stream, a shared store, and a merge. */

import { passThrough } from '../../operators/stateless.ts';
import { MergedTable } from '../../operators/tables/merged-table.ts';
import type { TableSource } from '../../operators/tables/table.ts';
import type { Serde } from '../../records/serde.ts';
import type { Store, StoreDefinition } from '../../stores/definition.ts';
import type { OperatorSupplier } from '../../topology/operator.ts';
import type { GraphNode } from '../graph/graph.ts';
import type { KTable } from '../k-table.ts';
import type { DslFactory } from '../parts.ts';
import type { Member } from './cogrouped-k-stream.ts';
import { aggregationNode } from './group-node.ts';
import type { WindowTiming } from './window-aggregations.ts';

interface Cogroup<Key, Aggregate, TableKey> {
  readonly name: string | undefined;
  readonly store: StoreDefinition<Store>;
  readonly key: Serde<TableKey>;
  readonly value: Serde<Aggregate>;
  readonly timing?: WindowTiming;
  /** The aggregation of one stream. */
  readonly add: (member: Member<Key, Aggregate>) => {
    readonly source: TableSource<TableKey, Aggregate>;
    readonly operator: () => OperatorSupplier<Key | null, unknown, TableKey, Aggregate | null>;
  };
}

export function cogroupedTable<Key, Aggregate, TableKey>(
  factory: DslFactory,
  members: readonly Member<Key, Aggregate>[],
  cogroup: Cogroup<Key, Aggregate, TableKey>,
): KTable<TableKey, Aggregate> {
  const { graph } = factory;
  const { name: given, store, key, value, timing } = cogroup;
  const parents = members.map((member) => member.parentFor(store.name));
  const sources: TableSource<TableKey, Aggregate>[] = [];
  const nodes = members.map((member, index) => {
    const name = graph.name(given && `${given}-cogroup-agg-${index}`, 'COGROUPKSTREAM-AGGREGATE-');
    const { source, operator } = cogroup.add(member);
    sources.push(source);
    const node = aggregationNode({ name, store, operator, source, key, value, timing });
    graph.add(node, parents.slice(index, index + 1));
    return node;
  });
  const merge = graph.name(given && `${given}-cogroup-merge`, 'COGROUPKSTREAM-MERGE-');
  const node: GraphNode = {
    name: merge,
    write: (topology, names) => {
      topology.copartition(parents.flatMap((parent) => graph.topicsOf(parent)));
      topology.addOperator(merge, passThrough(), names);
    },
  };
  graph.add(node, nodes);
  return factory.table({ name: merge, node, key, value, source: new MergedTable(sources) });
}
