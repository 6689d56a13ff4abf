/** The start of a long run: a cluster whose lasting and internal topics exist, with high counters. */
import { AUDIT_TOPIC } from '@odradek/machines/cluster';
import { Violation } from '../checkers/violation.ts';
import type { Site } from '../operations/site.ts';
import {
  clientOf,
  DAILY_TOPIC,
  LEDGER_TOPIC,
  PARTITION_COUNT,
  SHARE_GROUP,
  TRANSACTIONAL_ID,
} from './residents.ts';
import { SETTLE_MS } from './settings.ts';
import { ageDisk } from './stored-counters.ts';
import { SHARED_TOPIC } from './visitors.ts';

export async function found(site: Site, cycleMs: number): Promise<void> {
  const { cluster } = site;
  await cluster.start();
  const client = clientOf(cluster, 'founder');
  const admin = client.admin();
  const names = [DAILY_TOPIC, LEDGER_TOPIC, SHARED_TOPIC];
  await admin.createTopics(names.map((name) => ({ name, partitions: PARTITION_COUNT })));
  // With a quota, a node keeps a rate for each client id.
  const values = { producer_byte_rate: 1e9, consumer_byte_rate: 1e9 };
  await admin.alterClientQuotas([{ entity: { 'client-id': null }, values }]);
  // These two create the topics of the coordinators.
  await admin.alterShareGroupOffsets('founder', [
    { topic: DAILY_TOPIC, partition: 0, startOffset: 0 },
  ]);
  await client.producer({ transactionalId: TRANSACTIONAL_ID }).initTransactions();
  await site.sleep(SETTLE_MS);
  const set = (name: string, value: string) => ({ name, value, operation: 'set' as const });
  await admin.alterConfigs([
    { type: 'group', name: SHARE_GROUP, changes: [set('share.auto.offset.reset', 'earliest')] },
    // It does not take the retention of the nodes.
    {
      type: 'topic',
      name: AUDIT_TOPIC,
      changes: [set('retention.ms', `${cycleMs}`), set('segment.ms', `${cycleMs}`)],
    },
  ]);
  await client.close();
  await site.sleep(SETTLE_MS);
  const state = site.controller?.state;
  if (state === undefined) throw new Violation('a cluster has a controller', 'at its start');
  await Promise.all(cluster.nodes.map((node) => cluster.stopNode(node)));
  const timestampMs = cluster.client('calendar').clock.nowMs();
  for (const node of cluster.nodes) ageDisk(node, state, timestampMs);
  await cluster.start();
  await untilInSync(site);
}

export function untilInSync(site: Site): Promise<void> {
  return site.until('all replicas are in sync', () => {
    const topics = site.controller?.state.topics.values();
    if (topics === undefined) return 'there is no controller';
    const behind = topics.find(({ partitions }) =>
      partitions.some((each) => each.isr.length < each.replicas.length),
    );
    return behind?.name;
  });
}
