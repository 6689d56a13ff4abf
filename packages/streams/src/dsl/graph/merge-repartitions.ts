/**
 * The optimization `merge.repartition.topics`: joins and aggregations below one change of key share
 * one repartition topic, which moves up to that change. It has the name of the first topic it replaces.
 */

import { withoutNull } from '../parts.ts';
import type { Graph, GraphNode } from './graph.ts';
import { repartitionNode } from './repartition.ts';

interface Candidate {
  readonly repartition: GraphNode;
  /** The node that changes the key, or that merges such streams. */
  readonly origin: GraphNode;
  /** The child of the origin that leads to the repartition. */
  readonly branch: GraphNode;
}

export function mergeRepartitions(graph: Graph): void {
  const candidates = graph.nodes
    .filter(({ mergeable }) => mergeable !== undefined)
    .flatMap((repartition) => candidateOf(graph, repartition, repartition) ?? []);
  for (const [origin, group] of Map.groupBy(candidates, ({ origin }) => origin)) {
    const topics = group.flatMap(({ repartition }) => repartition.mergeable ?? []);
    const shared = repartitionNode<unknown, unknown>(graph, {
      prefix: topics[0]?.topic ?? origin.name,
      key: withoutNull(topics.find(({ key }) => key !== undefined)?.key),
      value: withoutNull(topics.find(({ value }) => value !== undefined)?.value),
      topic: {},
    });
    graph.insert(
      shared,
      origin,
      group.map(({ branch }) => branch),
    );
    for (const { repartition } of group) graph.bypass(repartition);
  }
}

/** A topic can only move past nodes that leave records as they are, or its serdes would not fit. */
function candidateOf(
  graph: Graph,
  repartition: GraphNode,
  branch: GraphNode,
): Candidate | undefined {
  const [parent] = graph.parentsOf(branch);
  if (parent?.effect === 'passes') return candidateOf(graph, repartition, parent);
  if (parent === undefined || nearestChange(graph, parent) !== 'changes-keys') return undefined;
  return { repartition, origin: parent, branch };
}

/** Of the inputs of a merge, the first that changes anything decides, as in Java. */
function nearestChange(graph: Graph, node: GraphNode): 'changes-keys' | 'other' | undefined {
  if (node.effect === 'changes-keys') return node.effect;
  if (node.effect === undefined && node.topics === undefined) return 'other';
  return graph
    .parentsOf(node)
    .map((parent) => nearestChange(graph, parent))
    .find((change) => change !== undefined);
}
