/** Metrics of tiered storage, with Kafka's names where it has them (KIP-963), and what the doctor is told. */
import type { HealthGauge } from '@odradek/wire';
import type { NodeConfig } from '../config/node-config.ts';
import { counter, gauge } from '../metrics/families.ts';
import type { MetricFamily } from '../metrics/registry.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';
import { kindOf, type TierProblem, tierProblemKinds } from './tier-problems.ts';

/** Of a partition that this broker leads. NaN is unknown. */
export interface RemoteFigures {
  readonly topic: string;
  readonly partition: number;
  readonly bytes: number;
  readonly segments: number;
  readonly lagBytes: number;
  readonly lagSegments: number;
}

export interface TierStatus {
  readonly problems: readonly TierProblem[];
  readonly counts: Readonly<
    Record<'copy' | 'fetch' | 'delete', { requests: number; errors: number; bytes: number }>
  >;
  readonly cachedBytes: number;
  /** How fast the tiered logs on this broker have lately grown; NaN before that was measured. */
  readonly bytesPerSecond: number;
  led(): Iterable<RemoteFigures>;
}

interface TierSources {
  readonly config: NodeConfig;
  readonly replicas: ReplicaSet;
  readonly tier?: TierStatus | undefined;
}

const helps = {
  failing: 'Tasks of tiered storage whose last attempt has failed.',
  unreadable: 'The number of problems with records that are missing or damaged in remote storage.',
  unshared: '1 if a broker uses a different remote store from this broker, or has no remote store.',
};
const PREFIX = 'kafka_server_brokertopicmetrics_remote';
const PROBLEMS_NAMED_MAX = 5;

export function tierMetrics(sources: TierSources): MetricFamily[] {
  const { tier } = sources;
  const byTopic = (
    name: string,
    help: string,
    pick: (figures: RemoteFigures) => number,
  ): MetricFamily => ({
    name: PREFIX + name,
    type: 'gauge',
    help,
    samples: () =>
      Array.from(
        Map.groupBy(tier?.led() ?? [], ({ topic }) => topic),
        ([topic, all]) => ({
          labels: { topic },
          value: all.reduce((sum, each) => sum + pick(each), 0),
        }),
      ),
  });
  const count = (
    task: keyof TierStatus['counts'],
    what: 'requests' | 'errors' | 'bytes',
    help: string,
  ) => counter(`${PREFIX}${task}${what}_total`, help, () => tier?.counts[task][what] ?? 0);
  return [
    ...tierProblemKinds.map((kind) =>
      gauge(
        `odradek_remote_storage_${kind}`,
        helps[kind],
        () => problemsOf(sources).filter((each) => kindOf(each) === kind).length,
      ),
    ),
    gauge(
      'odradek_remote_storage_cache_bytes',
      'Bytes of memory that cache reads from remote storage.',
      () => tier?.cachedBytes ?? 0,
    ),
    byTopic(
      'logsizebytes',
      'Bytes in remote storage, of the partitions that this broker leads.',
      ({ bytes }) => bytes,
    ),
    byTopic('logmetadatacount', 'Segments in remote storage.', ({ segments }) => segments),
    byTopic(
      'copylagbytes',
      'Bytes of closed segments that are not uploaded yet, including those that wait for remote.copy.lag.*.',
      ({ lagBytes }) => lagBytes,
    ),
    byTopic(
      'copylagsegments',
      'Closed segments that are not uploaded yet, including those that wait for remote.copy.lag.*.',
      ({ lagSegments }) => lagSegments,
    ),
    count('copy', 'bytes', 'Bytes uploaded to remote storage.'),
    count('copy', 'requests', 'Attempts to upload a segment.'),
    count('copy', 'errors', 'Failed attempts to upload a segment.'),
    count('fetch', 'bytes', 'Bytes read from remote storage.'),
    count('fetch', 'requests', 'Reads from remote storage.'),
    count('fetch', 'errors', 'Failed reads from remote storage.'),
    count('delete', 'requests', 'Attempts to delete a remote segment.'),
    count('delete', 'errors', 'Failed attempts to delete remote objects.'),
  ];
}

/** The reasons are text, which is why they are not among the metrics. */
export function tierGauges(
  sources: TierSources,
  isWanted: (figures: RemoteFigures) => boolean,
): HealthGauge[] {
  const { tier } = sources;
  const problems = problemsOf(sources);
  const gauges: HealthGauge[] = tierProblemKinds.flatMap((kind) => {
    const all = problems.filter((problem) => kindOf(problem) === kind);
    const name = `odradek_remote_storage_${kind}`;
    return all.slice(0, PROBLEMS_NAMED_MAX).map(({ reason, code, records }) => ({
      name,
      subject: reason,
      value: all.length,
      code,
      records,
    }));
  });
  if (tier === undefined) return gauges;
  gauges.push({
    name: 'odradek_remote_storage_input_bytes_per_second',
    subject: '',
    value: tier.bytesPerSecond,
  });
  for (const figures of tier.led()) {
    const { topic, partition, bytes: value } = figures;
    if (isWanted(figures))
      gauges.push({ name: 'odradek_remote_log_bytes', subject: `${topic},${partition}`, value });
  }
  return gauges;
}

function problemsOf({ tier, config, replicas }: TierSources): readonly TierProblem[] {
  if (tier !== undefined) return tier.problems;
  const tiered = replicas
    .all()
    .find(({ topic, log }) => log.remote.state !== undefined || config.topic(topic).isUploaded);
  if (tiered === undefined) return [];
  return [
    {
      code: 'tier.store-not-set',
      reason: `the topic ${tiered.topic} is tiered, but remote.log.storage.url is not set`,
    },
  ];
}
