/** The graph node of one operator. */
import type { Store, StoreDefinition } from '../../stores/definition.ts';
import type { OperatorSupplier } from '../../topology/operator.ts';
import type { GraphNode } from './graph.ts';

interface OperatorNodeOptions extends Pick<GraphNode, 'effect'> {
  /** Those that the topology does not have yet are added to it. */
  readonly stores?: readonly StoreDefinition<Store>[] | undefined;
}

export function operatorNode<KeyIn, ValueIn, KeyOut, ValueOut>(
  name: string,
  operator: OperatorSupplier<KeyIn, ValueIn, KeyOut, ValueOut>,
  { effect, stores = [] }: OperatorNodeOptions = {},
): GraphNode {
  return {
    name,
    effect,
    write: (topology, parents) => {
      topology.addOperator(name, operator, parents);
      for (const store of stores) {
        if (topology.globalStores.get(store.name) !== store) topology.addStateStore(store, [name]);
      }
    },
  };
}
