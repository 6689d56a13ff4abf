/** A topology as JSON, and as a Mermaid flowchart. */
import { groupsOf } from './groups.ts';
import type { TopologyNode } from './nodes.ts';

export interface TopologyDescription {
  readonly subtopologies: readonly {
    readonly id: number;
    /** Fills a global store, and has no tasks. */
    readonly isGlobal: boolean;
    readonly nodes: readonly NodeDescription[];
  }[];
  /** In the cluster, their names begin with the application id. */
  readonly repartitionTopics: readonly string[];
}

export interface NodeDescription {
  readonly type: TopologyNode['type'];
  readonly name: string;
  readonly parents: readonly string[];
  /** What a source reads or a sink writes. Empty for a sink that chooses a topic for each record. */
  readonly topics: readonly string[];
  readonly stores: readonly string[];
}

export function descriptionOf(
  nodes: Iterable<TopologyNode>,
  repartitionTopics: Iterable<string>,
): TopologyDescription {
  return {
    subtopologies: groupsOf(nodes).map(({ id, isGlobal, nodes }) => ({
      id,
      isGlobal,
      nodes: nodes.map(describeNode),
    })),
    repartitionTopics: Array.from(repartitionTopics),
  };
}

export function mermaidOf({ subtopologies }: TopologyDescription): string {
  // Names are arbitrary text, so they appear only as labels, and ids are numbers.
  const ids = new Map<string, string>();
  const idOf = (kind: string, name: string): string => {
    const id = ids.get(`${kind} ${name}`) ?? `${kind}${ids.size}`;
    ids.set(`${kind} ${name}`, id);
    return id;
  };
  const lines = ['flowchart TD'];
  const all = subtopologies.flatMap(({ nodes }) => nodes);
  for (const topic of new Set(all.flatMap(({ topics }) => topics))) {
    lines.push(`  ${idOf('topic', topic)}[/${label(topic)}/]`);
  }
  for (const { id, isGlobal, nodes } of subtopologies) {
    lines.push(`  subgraph part${id}["${isGlobal ? 'Global store' : 'Sub-topology'} ${id}"]`);
    for (const { name } of nodes) lines.push(`    ${idOf('node', name)}(${label(name)})`);
    for (const store of new Set(nodes.flatMap(({ stores }) => stores))) {
      lines.push(`    ${idOf('store', store)}[(${label(store)})]`);
    }
    lines.push('  end');
  }
  for (const { type, name, parents, topics, stores } of all) {
    const node = idOf('node', name);
    for (const parent of parents) lines.push(`  ${idOf('node', parent)} --> ${node}`);
    for (const store of stores) lines.push(`  ${node} -.- ${idOf('store', store)}`);
    for (const topic of topics.map((each) => idOf('topic', each))) {
      lines.push(type === 'source' ? `  ${topic} --> ${node}` : `  ${node} --> ${topic}`);
    }
  }
  return `${lines.join('\n')}\n`;
}

function describeNode(node: TopologyNode): NodeDescription {
  const common = {
    type: node.type,
    name: node.name,
    parents: node.parents,
    topics: [],
    stores: [],
  };
  switch (node.type) {
    case 'source':
      return { ...common, topics: node.topics };
    case 'processor':
      return { ...common, stores: Array.from(node.stores) };
    case 'sink':
      return { ...common, topics: node.topic === undefined ? [] : [node.topic] };
  }
}

/** Whatever Mermaid, Markdown or HTML could read as syntax becomes an entity code. */
function label(name: string): string {
  const escaped = name.replace(/[^\p{L}\p{N}-]/gu, (character) => `#${character.codePointAt(0)};`);
  return `"${escaped || ' '}"`;
}
