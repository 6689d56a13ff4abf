/** Lets serdes of a schema registry load their schemas at the start, because sinks and stores cannot wait. */
import { changelogName } from '../stores/definition.ts';
import type { Topology } from '../topology/topology.ts';

interface Serdes {
  readonly key: object;
  readonly value: object;
}

export async function prepareSerdes(topology: Topology, applicationId: string): Promise<void> {
  const { nodes, stores, globalStores, internalTopics, sourceChangelogs } = topology;
  for (const node of nodes.values()) {
    if (node.type !== 'sink' || node.topic === undefined) continue;
    await prepare(
      internalTopics.has(node.topic) ? `${applicationId}-${node.topic}` : node.topic,
      node,
    );
  }
  for (const [name, { serdes }] of [...stores, ...globalStores]) {
    const topic = sourceChangelogs.get(name) ?? changelogName(applicationId, name);
    if (serdes !== undefined) await prepare(topic, serdes);
  }
}

async function prepare(topic: string, serdes: Serdes): Promise<void> {
  for (const part of ['key', 'value'] as const) {
    const serde = serdes[part];
    if ('prepare' in serde && typeof serde.prepare === 'function') await serde.prepare(topic, part);
  }
}
