/** Compares what a client was told with what its topic holds and its group has read. */
import { until } from '@odradek/world/testing';
import type { NodeCluster } from '../../harness/brokers/cluster.ts';
import type { Application } from './applications.ts';
import { latencyOf } from './service.ts';

interface Tally {
  readonly acknowledged: number;
  readonly lost: number;
  readonly doubled: number;
  /** In the topic, but passed over by the group. */
  readonly skipped: number;
  /** The reason of each write that has failed. */
  readonly failures: readonly string[];
}

/** Once the cluster is healthy. It covers the records that were due until now. */
export async function tallyRecords(nodes: NodeCluster, application: Application): Promise<Tally> {
  const sent = [...application.journeys];
  const nowMs = Date.now();
  await until(`${application.name} has caught up`, () => {
    application.assertRunning();
    return application.partitions.every((all) =>
      all.some((journey) => journey.dueMs > nowMs && latencyOf(journey) < Infinity),
    );
  });
  const acknowledged = sent.filter(([, { acknowledgedMs }]) => acknowledgedMs !== undefined);
  const counts = new Map<string, number>();
  await nodes.readCommitted(application.name, (value) => {
    counts.set(value, (counts.get(value) ?? 0) + 1);
  });
  const skipped = acknowledged.filter(
    ([value, { readMs }]) => counts.has(value) && readMs === undefined,
  );
  return {
    acknowledged: acknowledged.length,
    lost: acknowledged.filter(([value]) => !counts.has(value)).length,
    doubled: [...counts.values()].filter((count) => count > 1).length,
    skipped: skipped.length,
    failures: sent.flatMap(([, { failure }]) => failure ?? []),
  };
}

/** Such as `3 lost`; empty if all is well. */
export function flawsOf({ lost, doubled, skipped, failures }: Tally): string[] {
  return Object.entries({ lost, doubled, skipped, refused: failures.length })
    .filter(([, count]) => count > 0)
    .map(([what, count]) => `${count} ${what}`);
}
