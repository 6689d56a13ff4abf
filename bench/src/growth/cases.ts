/**
 * Work for different numbers of topics, partitions, groups, members, connections, producers or
 * records. Each case uses one client and one node.
 */
import { Client } from '@odradek/client';

export interface GrowthCase {
  readonly name: string;
  readonly unit: string;
  /** A usual number for an application. The second measurement uses ten times as many. */
  readonly count: number;
  /** `prefix` makes the names of each round unique. */
  readonly work: (bootstrapServers: string, count: number, prefix: string) => Promise<void>;
}

const AT_ONCE = 500;
const POLL_MS = 500;

export const growthCases: readonly GrowthCase[] = [
  { name: 'many-topics', unit: 'topics', count: 500, work: topics },
  { name: 'many-partitions', unit: 'partitions', count: 500, work: partitions },
  { name: 'many-groups', unit: 'groups', count: 100, work: groups },
  { name: 'many-members', unit: 'members', count: 10, work: members },
  { name: 'many-connections', unit: 'connections', count: 100, work: connections },
  { name: 'many-producers', unit: 'producers', count: 50, work: producers },
  { name: 'many-records', unit: 'records', count: 50_000, work: records },
];

/** Creates topics, writes a record to each, and describes and deletes them. */
async function topics(bootstrapServers: string, count: number, prefix: string): Promise<void> {
  await using client = new Client({ bootstrapServers });
  const admin = client.admin();
  const names = numbered(`${prefix}-topic`, count);
  for (let at = 0; at < count; at += AT_ONCE) {
    await admin.createTopics(names.slice(at, at + AT_ONCE).map((name) => ({ name })));
  }
  await client.producer().sendAll(names.map((topic) => ({ topic, value: 'a' })));
  const described = await admin.describeTopics(names);
  if (described.length !== count) throw new Error(`${described.length} topics of ${count}`);
  await admin.deleteTopics(names);
}

/** Writes and reads one record in each partition of a topic. */
async function partitions(bootstrapServers: string, count: number, topic: string): Promise<void> {
  await using client = new Client({ bootstrapServers });
  await client.admin().createTopics([{ name: topic, partitions: count }]);
  const all = Array.from({ length: count }, (_, partition) => ({ topic, partition, value: 'a' }));
  await client.producer().sendAll(all);
  const consumer = client.consumer({ topics: topic, autoOffsetReset: 'earliest' });
  for (let read = 0; read < count;) {
    for (const block of await consumer.poll({ timeoutMs: POLL_MS })) block.forEach(() => read++);
  }
}

/** Commits an offset for each group, and lists, describes and deletes the groups. */
async function groups(bootstrapServers: string, count: number, prefix: string): Promise<void> {
  await using client = new Client({ bootstrapServers });
  const admin = client.admin();
  await admin.createTopics([{ name: prefix }]);
  const ids = numbered(`${prefix}-group`, count);
  const offsets = [{ topic: prefix, partition: 0, offset: 0 }];
  for (const id of ids) await admin.alterGroupOffsets(id, offsets);
  await admin.listGroups();
  await admin.describeGroups(ids);
  await admin.deleteGroups(ids);
}

/** Members of one group, with a partition for each. */
async function members(bootstrapServers: string, count: number, topic: string): Promise<void> {
  await using client = new Client({ bootstrapServers });
  await client.admin().createTopics([{ name: topic, partitions: count }]);
  const options = { topics: topic, groupId: topic, groupProtocol: 'consumer' } as const;
  const consumers = Array.from({ length: count }, () => client.consumer(options));
  const isComplete = (): boolean => consumers.every(({ assignment }) => assignment.length === 1);
  while (!isComplete()) {
    await Promise.all(consumers.map((consumer) => consumer.poll({ timeoutMs: POLL_MS })));
  }
  await Promise.all(consumers.map((consumer) => consumer.close()));
}

/** Clients that send a request and stay connected. */
async function connections(bootstrapServers: string, count: number): Promise<void> {
  const clients = Array.from({ length: count }, () => new Client({ bootstrapServers }));
  for (const client of clients) await client.admin().describeCluster();
  await Promise.all(clients.map((client) => client.close()));
}

/** Idempotent producers, all with the same partition. */
async function producers(bootstrapServers: string, count: number, topic: string): Promise<void> {
  await using client = new Client({ bootstrapServers });
  await client.admin().createTopics([{ name: topic }]);
  for (let index = 0; index < count; index++) {
    const producer = client.producer();
    await producer.send({ topic, value: 'a' });
    await producer.close();
  }
}

/** Records that are sent without awaiting each. */
async function records(bootstrapServers: string, count: number, topic: string): Promise<void> {
  await using client = new Client({ bootstrapServers });
  await client.admin().createTopics([{ name: topic }]);
  const value = Buffer.alloc(100, 'a');
  await client.producer().sendAll(Array.from({ length: count }, () => ({ topic, value })));
}

function numbered(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, index) => `${prefix}-${index}`);
}
