/** The offsets and sizes of partitions. Each broker is asked separately, since one may be down. */
import type { Admin, TopicDescription } from '@odradek/client';
import { keyOf } from '@odradek/monitoring/lag';
import { briefly, ifUnavailable } from './partial.ts';

export type Partition = TopicDescription['partitions'][number] & { readonly topic: string };

export function partitionsIn(topics: readonly TopicDescription[]): Partition[] {
  return topics.flatMap(({ name: topic, partitions }) =>
    partitions.map((each) => ({ ...each, topic })),
  );
}

/** By `topic-partition`; without those whose leader does not answer, or does not know them. */
export function offsetsAt(admin: Admin, partitions: readonly Partition[], timestamp: number) {
  return askLeaders(partitions, async (_, led) => {
    const questions = led.map(({ topic, partition }) => ({ topic, partition, timestamp }));
    const found = await admin.listOffsets(questions, { ...briefly, skipUnavailable: true });
    return found.map((each) => [keyOf(each), each.offset]);
  });
}

/** Of the leaders' replicas, as for `offsetsAt`. */
export function sizesOf(admin: Admin, partitions: readonly Partition[]) {
  return askLeaders(partitions, async (leader, led) =>
    (await admin.describeLogDirectories([leader], { partitions: led, ...briefly }))
      .flatMap(({ replicas }) => replicas)
      .filter(({ isFuture }) => !isFuture)
      .map((each) => [keyOf(each), each.size]),
  );
}

/** In tiered storage. Apache Kafka does not report them. */
export function remoteSizesOf(admin: Admin, partitions: readonly Partition[]) {
  return askLeaders(partitions, async (leader, led) =>
    ((await admin.describeGauges(leader, { partitions: led, ...briefly })) ?? [])
      .filter(({ name, value }) => name === 'odradek_remote_log_bytes' && value >= 0)
      .map(({ subject, value }) => [subject.replace(',', '-'), value]),
  );
}

async function askLeaders(
  partitions: readonly Partition[],
  ask: (leader: number, led: readonly Partition[]) => Promise<[string, number][]>,
): Promise<ReadonlyMap<string, number>> {
  const byLeader = Map.groupBy(partitions, ({ leader }) => leader);
  byLeader.delete(-1);
  const answers = await Promise.all(
    Array.from(byLeader, ([leader, led]) => ask(leader, led).catch(ifUnavailable)),
  );
  return new Map(answers.flatMap((answer) => answer ?? []));
}
