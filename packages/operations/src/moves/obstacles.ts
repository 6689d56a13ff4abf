/** Finds out why reassignments do not move on. */
import { type Admin, ClientError } from '@odradek/client/any-world';
import { keyOf } from '../partition-key.ts';

const DAMAGE_CHECK_MS = 2000;

export async function obstacles(
  admin: Admin,
  moving: Awaited<ReturnType<Admin['listReassignments']>>,
  signal: AbortSignal,
): Promise<string[]> {
  const topics = await admin.describeTopics([...new Set(moving.map(({ topic }) => topic))], {
    signal,
  });
  const { brokers } = await admin.describeCluster({ signal });
  const damaged = await damagedReplicas(
    admin,
    brokers.map(({ id }) => id),
    signal,
  );
  return moving.flatMap(({ topic, partition, addingReplicas }) => {
    const name = keyOf({ topic, partition });
    const partitions = topics.find((each) => each.name === topic)?.partitions;
    const leader = partitions?.find((each) => each.partition === partition)?.leader;
    if (leader === -1)
      return `${name} has no leader to copy from; \`odradek cluster recover\` shows why`;
    if (damaged.has(`${name} ${leader}`))
      return `${name} is damaged on its leader, and moves after its repair; see docs/operate/damaged-data.md`;
    return addingReplicas
      .filter((id) => !brokers.some((broker) => broker.id === id))
      .map((id) => `${name} moves to broker ${id}, which is not running`);
  });
}

/** Each as its partition and its broker. A broker that does not respond must not end the move. */
async function damagedReplicas(
  admin: Admin,
  brokers: readonly number[],
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  try {
    const how = { signal, timeoutMs: DAMAGE_CHECK_MS, partitions: [] };
    const directories = await admin.describeLogDirectories(brokers, how);
    return new Set(
      directories.flatMap(({ broker, damaged = [] }) =>
        damaged.map((range) => `${keyOf(range)} ${broker}`),
      ),
    );
  } catch (error) {
    if (!(error instanceof ClientError) || signal.aborted) throw error;
    return new Set();
  }
}
