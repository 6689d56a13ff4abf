/**
 * The description of a topology, identical to the text of Java's `TopologyDescription`.
 *
 * Nodes are ordered by their number of descendants, counted once for each path, and then by name.
 * Java sorts the neighbours of a node while these counts still grow, so their order depends on its
 * collections.
 */
import { groupsOf, type NodeGroup } from './groups.ts';
import { copiedHashOrder, hashOrder, TreeSet } from './java-collections.ts';
import type { TopologyNode } from './nodes.ts';

interface Described {
  readonly node: TopologyNode;
  readonly predecessors: TreeSet<Described>;
  readonly successors: TreeSet<Described>;
  size: number;
}

export function describe(nodes: Iterable<TopologyNode>): string {
  const texts = groupsOf(nodes).map(
    (group) => `  ${group.isGlobal ? globalText(group) : text(group)}`,
  );
  return `Topologies:\n ${texts.join('')}`;
}

function text({ id, nodes }: NodeGroup): string {
  const sorted = Array.from(connect(nodes)).sort(bySize);
  return `Sub-topology: ${id}\n${sorted.map((each) => `    ${nodeText(each)}\n`).join('')}\n`;
}

function globalText({ id, nodes }: NodeGroup): string {
  const [source, processor] = connect(nodes);
  const lines = [source, processor].flatMap((each) => (each === undefined ? [] : [nodeText(each)]));
  const head = `Sub-topology: ${id} for global store (will not generate tasks)`;
  return `${head}\n${lines.map((line) => `    ${line}\n`).join('')}`;
}

function connect(nodes: readonly TopologyNode[]): Iterable<Described> {
  const byName = new Map<string, Described>(
    nodes.map((node) => {
      const [predecessors, successors] = [new TreeSet(bySize), new TreeSet(bySize)];
      return [node.name, { node, predecessors, successors, size: 1 }];
    }),
  );
  for (const name of hashOrder(hashOrder(byName.keys()))) {
    const described = byName.get(name);
    for (const parent of described?.node.parents ?? []) {
      const predecessor = byName.get(parent);
      if (described === undefined || predecessor === undefined) continue;
      described.predecessors.add(predecessor);
      predecessor.successors.add(described);
      grow(predecessor, described.size);
    }
  }
  return byName.values();
}

function grow(described: Described, by: number): void {
  described.size += by;
  for (const predecessor of described.predecessors) grow(predecessor, by);
}

function bySize(a: Described, b: Described): number {
  if (a === b) return 0;
  if (a.size !== b.size) return b.size - a.size;
  return a.node.name < b.node.name ? -1 : 1;
}

function nodeText({ node, successors, predecessors }: Described): string {
  const after = `\n      --> ${names(successors)}`;
  const before = `\n      <-- ${names(predecessors)}`;
  switch (node.type) {
    case 'source':
      return `Source: ${node.name} (topics: ${list(copiedHashOrder(node.topics))})${after}`;
    case 'processor':
      return `Processor: ${node.name} (stores: ${list(copiedHashOrder(hashOrder(node.stores)))})${after}${before}`;
    case 'sink': {
      const { topic } = node;
      const to = topic === undefined ? 'extractor class: function' : `topic: ${topic}`;
      return `Sink: ${node.name} (${to})${before}`;
    }
  }
}

function names(nodes: Iterable<Described>): string {
  const found = Array.from(nodes, ({ node }) => node.name);
  return found.length === 0 ? 'none' : found.join(', ');
}

function list(texts: readonly string[]): string {
  return `[${texts.join(', ')}]`;
}
