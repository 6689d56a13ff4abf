/** Measures topics, and adds what it finds to the history. */
import { type Admin, SpecialTime, type TopicDescription } from '@odradek/client';
import { keyOf } from '@odradek/monitoring/lag';
import { readings, totalAt } from '../history/charts.ts';
import { keys, sampleOf } from '../history/sample.ts';
import { briefly, ifUnavailable, lacksSome, sumOf } from './partial.ts';
import { offsetsAt, type Partition, partitionsIn, remoteSizesOf, sizesOf } from './partitions.ts';
import type { Sources } from './sources.ts';

type Measured = Partition & {
  readonly start: number | undefined;
  readonly end: number | undefined;
  readonly bytes: number | undefined;
};

/** Unlike Kafka's -1, it sorts after every limit. */
const UNLIMITED = Number.MAX_SAFE_INTEGER;
/** The worst comes last, for sorting. */
const statuses = [
  'Healthy',
  'Under-replicated',
  'Unknown',
  'Refuses writes',
  'Damaged',
  'Offline',
] as const;

export async function measureTopics(sources: Sources, topics: readonly TopicDescription[]) {
  const { admin, history } = sources;
  const all = partitionsIn(topics);
  const [starts, ends, sizes, settings, brokers, damaged] = await Promise.all([
    offsetsAt(admin, all, SpecialTime.earliest),
    offsetsAt(admin, all, SpecialTime.latest),
    sizesOf(admin, all),
    settingsOf(admin, topics),
    sources.brokers.get(),
    damagedTopics(sources),
  ]);
  const remoteSizes = await remoteSizesOf(
    admin,
    all.filter(({ topic }) => settings.get(topic)?.isTiered === true),
  );
  const remoteSizeOf = (each: Measured): number | undefined => remoteSizes.get(keyOf(each));
  const partitions = all.map((each): Measured => {
    const key = keyOf(each);
    return { ...each, start: starts.get(key), end: ends.get(key), bytes: sizes.get(key) };
  });
  const sample = sampleOf(partitions, []);
  history.add(sample);
  const lost = new Set(brokers.filter(({ state }) => state === 'Unreachable').map(({ id }) => id));
  const byTopic = Map.groupBy(partitions, ({ topic }) => topic);
  const rows = topics.map(({ name }) => ({
    name,
    ...summaryOf(byTopic.get(name) ?? [], {
      lost,
      isDamaged: damaged.has(name),
      minInSync: settings.get(name)?.minInSync ?? 1,
    }),
    ...settings.get(name),
    remote:
      settings.get(name)?.isTiered === true
        ? {
            bytes: sumOf(byTopic.get(name) ?? [], remoteSizeOf),
            isPartial: lacksSome(byTopic.get(name) ?? [], remoteSizeOf),
          }
        : undefined,
    rate: totalAt(history, [keys.topicEnd(name)], readings.produced, sample.atMs),
  }));
  return { atMs: sample.atMs, rows, partitions };
}

/** Much cheaper than `measureTopics`, and enough to sort by size. */
export async function measureSizes(admin: Admin, topics: readonly TopicDescription[]) {
  const sizes = await sizesOf(admin, partitionsIn(topics));
  return topics.map(({ name, partitions }) => ({
    name,
    bytes: sumOf(partitions, ({ partition }) => sizes.get(keyOf({ topic: name, partition }))),
  }));
}

interface Condition {
  /** Brokers that do not respond, and are not fenced. */
  readonly lost: ReadonlySet<number>;
  readonly isDamaged: boolean;
  readonly minInSync: number;
}

function summaryOf(partitions: readonly Measured[], { lost, isDamaged, minInSync }: Condition) {
  const messagesIn = ({ start, end }: Measured) =>
    start === undefined || end === undefined ? undefined : end - start;
  const offlineCount = partitions.filter(({ leader }) => leader < 0).length;
  const underReplicatedCount = partitions.filter(
    (each) => each.inSyncReplicas.filter((id) => !lost.has(id)).length < each.replicas.length,
  ).length;
  const isCountPartial = lacksSome(partitions, messagesIn);
  const refusesWrites = partitions.some(
    (each) => each.inSyncReplicas.length < Math.min(minInSync, each.replicas.length),
  );
  const applies = [true, underReplicatedCount > 0, isCountPartial, refusesWrites, isDamaged];
  const severity = [...applies, offlineCount > 0].lastIndexOf(true);
  return {
    status: statuses[severity] ?? 'Unknown',
    severity,
    partitionCount: partitions.length,
    replicationFactor: partitions[0]?.replicas.length,
    offlineCount,
    underReplicatedCount,
    messageCount: sumOf(partitions, messagesIn),
    isCountPartial,
    bytes: sumOf(partitions, ({ bytes }) => bytes),
    isSizePartial: lacksSome(partitions, ({ bytes }) => bytes),
  };
}

async function damagedTopics({ admin, brokers }: Sources): Promise<ReadonlySet<string>> {
  const online = (await brokers.get()).filter(({ state }) => state === 'Online');
  const answers = await Promise.all(
    online.map(({ id }) =>
      admin.describeLogDirectories([id], { ...briefly, partitions: [] }).catch(ifUnavailable),
    ),
  );
  const ranges = answers.flatMap((answer) => answer ?? []).flatMap(({ damaged = [] }) => damaged);
  return new Set(ranges.map(({ topic }) => topic));
}

async function settingsOf(admin: Admin, topics: readonly TopicDescription[]) {
  // One topic that the user may not describe would fail the request for all.
  const resources = topics
    .filter(({ operations }) => operations?.includes('describe_configs') ?? true)
    .map(({ name }) => ({ type: 'topic', name }) as const);
  const described = await admin
    .describeConfigs(resources, {
      ...briefly,
      keys: [
        'cleanup.policy',
        'retention.ms',
        'retention.bytes',
        'min.insync.replicas',
        'remote.storage.enable',
      ],
    })
    .catch(ifUnavailable);
  return new Map(
    described?.map(({ name, entries }) => {
      const valueOf = (key: string) => entries.find((each) => each.name === key)?.value ?? '';
      const policy = valueOf('cleanup.policy');
      const limit = (key: string): number =>
        policy.includes('delete') && Number(valueOf(key)) >= 0 ? Number(valueOf(key)) : UNLIMITED;
      return [
        name,
        {
          minInSync: Number(valueOf('min.insync.replicas')),
          isTiered: valueOf('remote.storage.enable') === 'true',
          isCompacted: policy.includes('compact'),
          retentionMs: limit('retention.ms'),
          retentionBytes: limit('retention.bytes'),
        },
      ];
    }),
  );
}
