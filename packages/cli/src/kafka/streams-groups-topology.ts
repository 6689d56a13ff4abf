/** `kafka-streams-groups.sh --describe --topology`, in the form of Java's `Topology.describe`. Spec: KIP-1331. */
import type { TopologyDescription } from '@odradek/client';
import type { Context } from '../process/context.ts';

type Available = Extract<TopologyDescription, { status: 'available' }>;
type Node = Available['subtopologies'][number]['nodes'][number];

const SOURCE = 1;
const SINK = 3;

/** Returns whether the coordinator has a description. */
export function printTopology(
  groupId: string,
  description: TopologyDescription | undefined,
  context: Context,
): boolean {
  const group = `streams group '${groupId}'`;
  if (description?.status === 'available') context.print(topologyText(description));
  else if (description?.status === 'not-stored')
    context.print(`\nError: No topology description is stored for ${group}.`);
  else {
    context.print(
      `\nError: The broker failed to fetch the topology description for ${group}. See the broker logs for details.`,
    );
  }
  return description?.status === 'available';
}

function topologyText({ subtopologies, globalStores }: Available): string {
  const parts = [
    ...subtopologies.map(({ subtopologyId, nodes }) => partText(subtopologyId, nodes)),
    ...globalStores.map(({ source, processor }, place) => {
      const title = `${subtopologies.length + place} for global store (will not generate tasks)`;
      return partText(title, [source, processor]);
    }),
  ];
  return `Topologies:\n${parts.join('')}`;
}

function partText(title: string, nodes: readonly Node[]): string {
  const lines = nodes.flatMap((node) => linesOf(node, nodes));
  return `${[`   Sub-topology: ${title}`, ...lines].join('\n')}\n\n`;
}

function linesOf(node: Node, all: readonly Node[]): readonly string[] {
  const { name, nodeType } = node;
  const before = all.filter(({ successors }) => successors.includes(name)).map((each) => each.name);
  const from = `      <-- ${listOf(before) || 'none'}`;
  const to = `      --> ${listOf(node.successors) || 'none'}`;
  if (nodeType === SOURCE)
    return [`    Source: ${name} (topics: [${listOf(node.sourceTopics)}])`, to];
  if (nodeType === SINK) return [`    Sink: ${name} (topic: ${node.sinkTopic})`, from];
  return [`    Processor: ${name} (stores: [${listOf(node.stores)}])`, to, from];
}

function listOf(names: readonly string[]): string {
  return names.toSorted().join(', ');
}
