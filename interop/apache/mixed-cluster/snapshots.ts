/**
 * New brokers of both kinds start with a metadata snapshot from a controller of the other kind,
 * which has deleted its older log.
 */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@odradek/world/testing';
import type { BrokerNode } from '../../harness/brokers/nodes.ts';
import type { Properties } from '../../harness/programs/properties.ts';
import type { Scene } from './partitions.ts';

/** Frequent snapshots, and no log before them. */
export const frequentSnapshots: Properties = {
  'metadata.log.max.record.bytes.between.snapshots': 1500,
  'metadata.max.retention.bytes': 2000,
  'internal.metadata.log.segment.bytes': 20_000,
};

/** Checks that new nodes, with the ids `fresh`, know all topics. */
export async function bootstrapped(
  { cluster, operator }: Scene,
  by: {
    readonly controller: number;
    readonly fresh: { readonly odradek: number; readonly apache: number };
  },
): Promise<void> {
  const leader = cluster.node(by.controller);
  const topics: string[] = [];
  // Apache Kafka's controllers delete old files once a minute.
  await until(
    `${leader.kind} has cut its metadata log`,
    async () => {
      const name = `known-${topics.length}`;
      await operator.createTopic(name, { partitions: 5 });
      topics.push(name);
      return firstOffset(leader) > 0;
    },
    { timeoutMs: 100_000 },
  );
  for (const kind of ['odradek', 'apache'] as const) {
    const id = by.fresh[kind];
    const node = await cluster.add({ id, kind, roles: 'broker' });
    await operator.brokers([id]);
    assert.ok(firstOffset(node) > 0, `${kind} began with a snapshot`);
    await operator.createTopic(`on-${kind}`, {
      assignment: [id, ...cluster.brokerIds.slice(0, 1)],
    });
    await operator.reassign(
      'known-0',
      [0, 1, 2, 3, 4].map(() => [id]),
    );
    await operator.inSync(['known-0'], [id]);
  }
}

/** The first offset of the stored metadata log. */
function firstOffset(node: BrokerNode): number {
  const names = readdirSync(join(node.dataDirectory, '__cluster_metadata-0'));
  const segments = names.filter((name) => name.endsWith('.log')).map((name) => parseInt(name, 10));
  return Math.min(...segments);
}
