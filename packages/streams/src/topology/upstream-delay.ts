/** How long the application's own operators can hold back a record on its way to a source. */
import type { TopologyNode } from './nodes.ts';
import type { Topology } from './topology.ts';

/** `extraMs` is added for each topic that delayed records pass through. */
export function upstreamDelayMs(topology: Topology, source: TopologyNode, extraMs: number): number {
  const nodes = Array.from(topology.nodes.values());
  const known = new Map<TopologyNode, number>();
  const delayOf = (node: TopologyNode): number => {
    const knownMs = known.get(node);
    if (knownMs !== undefined) return knownMs;
    // Topics can form a cycle.
    known.set(node, 0);
    const beforeMs = Math.max(0, ...nodes.filter((other) => feeds(other, node)).map(delayOf));
    const ownMs =
      node.type === 'source' && beforeMs > 0 ? extraMs : topology.delaysMs.get(node.name);
    const delayMs = beforeMs + (ownMs ?? 0);
    known.set(node, delayMs);
    return delayMs;
  };
  return delayOf(source);
}

function feeds(from: TopologyNode, to: TopologyNode): boolean {
  if (to.type !== 'source') return to.parents.includes(from.name);
  return from.type === 'sink' && from.topic !== undefined && to.topics.includes(from.topic);
}
