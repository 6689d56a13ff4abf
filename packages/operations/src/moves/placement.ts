/**
 * Collects the input for the balance planner. It only uses Kafka's own APIs, so it works with
 * Apache Kafka too.
 */

import { type Admin, ClientError } from '@odradek/client/any-world';
import type { BalanceView } from '@odradek/machines/balance';

interface PlacementOptions {
  /** Brokers to be emptied. */
  readonly leaving: ReadonlySet<number>;
  readonly signal: AbortSignal;
}

/** The brokers with their disks, and the partitions with their replicas and sizes. */
export async function describePlacement(
  admin: Admin,
  { leaving, signal }: PlacementOptions,
): Promise<BalanceView> {
  const [cluster, topics, ongoing] = await Promise.all([
    admin.describeCluster({ includeFenced: true, signal }),
    admin.describeTopics(undefined, { signal }),
    admin.listReassignments({ signal }),
  ]);
  const living = cluster.brokers.filter(({ isFenced }) => !isFenced).map(({ id }) => id);
  const [directories, countsHosts] = await Promise.all([
    admin.describeLogDirectories(living, { signal }),
    spreadsOverHosts(admin, living[0], signal),
  ]);
  const sizes = new Map<string, number>();
  for (const { broker, replicas } of directories) {
    for (const { topic, partition, size, isFuture } of replicas) {
      if (!isFuture) sizes.set(`${broker}/${topic}-${partition}`, size);
    }
  }
  const brokers: BalanceView['brokers'][number][] = cluster.brokers.map((broker) => {
    const { id, rack, isFenced } = broker;
    const host = countsHosts ? broker.host : undefined;
    const own = directories
      .filter((each) => each.broker === id && each.error === undefined)
      .map(({ path, totalBytes, usableBytes, isCordoned, replicas }) => {
        return { path, totalBytes, usableBytes, isCordoned, replicas };
      });
    const isClosed = isFenced || (own.length > 0 && own.every(({ isCordoned }) => isCordoned));
    return {
      id,
      rack,
      host,
      standing: leaving.has(id) ? 'leaving' : isClosed ? 'closed' : 'open',
      directories: own,
    };
  });
  const known = new Set(brokers.map(({ id }) => id));
  const moving = new Map(
    ongoing.map((each) => [`${each.topic}-${each.partition}`, each.addingReplicas]),
  );
  const partitions = topics.flatMap(({ name: topic, partitions: ofTopic }) =>
    ofTopic.map(({ partition, leader, replicas, inSyncReplicas: isr }) => ({
      topic,
      partition,
      replicas,
      isr,
      leader,
      isMoving: moving.has(`${topic}-${partition}`),
      adding: moving.get(`${topic}-${partition}`) ?? [],
      bytes: sizes.get(`${leader}/${topic}-${partition}`) ?? 0,
      bytesPerSecond: 0,
    })),
  );
  for (const id of new Set(partitions.flatMap(({ replicas }) => replicas))) {
    if (!known.has(id)) brokers.push({ id, rack: null, standing: 'leaving' });
  }
  return { brokers, partitions };
}

/** As the controller does it. Apache Kafka has no such setting, and who may not read settings has its default. */
async function spreadsOverHosts(
  admin: Admin,
  broker: number | undefined,
  signal: AbortSignal,
): Promise<boolean> {
  if (broker === undefined) return true;
  try {
    const described = await admin.describeConfigs([{ type: 'broker', name: String(broker) }], {
      signal,
    });
    const entries = described.flatMap((resource) => resource.entries);
    return entries.find(({ name }) => name === 'replica.spread.hosts.enable')?.value !== 'false';
  } catch (error) {
    if (error instanceof ClientError) return true;
    throw error;
  }
}
