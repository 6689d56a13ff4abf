/** Restarts a node as an operator does, and waits until the cluster is as it was. */
import { type Admin, Client } from '@odradek/client';
import { eventually, type NodeCluster } from '@odradek/interop';

const PATIENCE = { timeoutMs: 600_000, pauseMs: 250 };

/** Resolves when all replicas of the topics are in sync, and the preferred ones lead. */
export async function whenSettled(nodes: NodeCluster, topics: readonly string[]): Promise<void> {
  await using client = new Client({ bootstrapServers: nodes.bootstrap, logLevel: 'error' });
  const admin = client.admin();
  for (const topic of topics) await eventually(() => checkInSync(admin, topic), PATIENCE);
  for (const topic of topics) await eventually(() => leadAsPreferred(admin, topic), PATIENCE);
}

export async function restart(
  nodes: NodeCluster,
  nodeId: number,
  topics: readonly string[],
): Promise<void> {
  await nodes.node(nodeId).restart();
  await eventually(() => nodes.whenComplete(), PATIENCE);
  await whenSettled(nodes, topics);
}

async function checkInSync(admin: Admin, topic: string): Promise<void> {
  const [described] = await admin.describeTopics([topic]);
  if (described?.partitions.every((each) => each.inSyncReplicas.length === each.replicas.length))
    return;
  throw new Error(`a replica of ${topic} is not in sync`);
}

async function leadAsPreferred(admin: Admin, topic: string): Promise<void> {
  const [described] = await admin.describeTopics([topic]);
  const moved = (described?.partitions ?? [])
    .filter(({ leader, replicas }) => leader !== replicas[0])
    .map(({ partition }) => ({ topic, partition }));
  if (moved.length > 0) await admin.electLeaders('preferred', moved);
}
