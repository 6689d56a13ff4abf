/** Several nodes in one process, as one cluster: for a try, or for developing against a cluster. */
import {
  type DevelopmentClusterOptions,
  developmentClusterSettings,
  type StartNodeOptions,
} from '@odradek/broker';
import { defaultServices, NodeWithServices } from '@odradek/server';
import { knownClusterId, newClusterId } from '../starting/cluster-id.ts';
import type { StartedNodes } from '../starting/until-stopped.ts';

/** Starts them together, since each waits for a majority of the others. */
export async function startDevelopmentCluster(
  cluster: DevelopmentClusterOptions,
  overrides: ReadonlyMap<string, string>,
  options: Omit<StartNodeOptions, 'settings'>,
): Promise<StartedNodes> {
  const { dataDirectory, nodeCount } = cluster;
  const directories = Array.from({ length: nodeCount }, (_, i) => `${dataDirectory}/node-${i + 1}`);
  const clusterId = knownClusterId(directories, options) ?? newClusterId();
  const services = defaultServices(cluster.port);
  const nodes = await Promise.all(
    developmentClusterSettings(cluster).map((own, index) => {
      const settings = new Map([...own, ...services, ...overrides]);
      if (index > 0) for (const [name] of services) settings.delete(name);
      return NodeWithServices.start({ ...options, clusterId, settings });
    }),
  );
  const started: StartedNodes = {
    bootstrapServers: nodes.map(({ bootstrapServers }) => bootstrapServers).join(','),
    listeningAddresses: nodes.map(({ listeningAddresses }) => listeningAddresses).join(','),
    // One after the other, as long as there is a majority to take over.
    stop: async () => {
      const spare = Math.ceil(nodes.length / 2) - 1;
      for (const node of nodes.slice(0, spare)) await node.stop();
      await Promise.all(nodes.slice(spare).map((node) => node.stop()));
    },
    onFailure: undefined,
  };
  for (const node of nodes) node.onFailure = (error) => started.onFailure?.(error);
  return started;
}
