/**
 * Replaces three Apache Kafka nodes by ours and back, one after the other, with the same
 * directories, while clients must not notice it. `docs/operate/migration.md` describes this procedure.
 */
import type { NodeKind } from '../../harness/brokers/nodes.ts';
import { Work } from './coordinators.ts';
import { mustBeEqual } from './logs.ts';
import type { Scene } from './partitions.ts';

export async function migrateAndReturn(scene: Scene): Promise<string> {
  const { cluster, operator } = scene;
  await using work = await Work.start(scene, 'migrated');
  const told: string[] = [];
  for (const kind of ['odradek', 'apache'] as const) {
    await replaceAll(scene, kind, work);
    told.push(`all ${kind}`);
  }
  const count = await work.verify();
  await operator.inSync([work.topic], cluster.brokerIds);
  const nodes = cluster.brokerIds.map((id) => cluster.node(id));
  await mustBeEqual(nodes, `${work.topic}-0`);
  return `${count} records, longest gap ${work.longestGapMs} ms`;
}

/**
 * Replaces one node after the other. Each must have all of its replicas in sync before the next
 * one.
 */
async function replaceAll({ cluster, operator }: Scene, kind: NodeKind, work: Work): Promise<void> {
  for (const id of cluster.brokerIds) {
    await cluster.replace(id, kind);
    await operator.brokers(cluster.brokerIds);
    await operator.inSync(await operator.topics(), cluster.brokerIds);
    await work.goesOn(`node ${id} is ${kind}`);
  }
}
