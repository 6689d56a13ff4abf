/**
 * Subtopologies: sets of nodes that are connected by edges or shared stores. They are processed
 * independently, and communicate through topics.
 */
import type { TopologyNode } from './nodes.ts';

export interface NodeGroup {
  readonly id: number;
  /** In the order in which they were added. */
  readonly nodes: readonly TopologyNode[];
  /** It fills a global store, and has no tasks. */
  readonly isGlobal: boolean;
}

export function groupsOf(nodes: Iterable<TopologyNode>): NodeGroup[] {
  const all = Array.from(nodes);
  const groupOf = new Map<string, Set<string>>();
  const unite = (a: string, b: string): void => {
    const [into, from] = [groupOf.get(a) ?? new Set([a]), groupOf.get(b) ?? new Set([b])];
    for (const name of from) into.add(name);
    for (const name of into) groupOf.set(name, into);
  };
  const users = new Map<string, string>();
  for (const node of all) {
    unite(node.name, node.name);
    for (const parent of node.parents) unite(parent, node.name);
    for (const store of node.type === 'processor' ? node.stores : []) {
      unite(users.get(store) ?? node.name, node.name);
      users.set(store, node.name);
    }
  }
  const grouped = Map.groupBy(all, ({ name }) => groupOf.get(name));
  return Array.from(grouped.values(), (members, id) => {
    const isGlobal = members.some((node) => node.type === 'source' && node.isGlobal);
    return { id, nodes: members, isGlobal };
  });
}
