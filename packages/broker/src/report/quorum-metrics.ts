/**
 * Metrics of the metadata log: its quorum, and how far this node has applied it.
 *
 * Spec: Kafka's `kafka.server:type=raft-metrics|raft-channel-metrics|broker-metadata-metrics`.
 */
import { metadataVersion } from '@odradek/machines/cluster';
import type { Clock } from '@odradek/world';
import type { Metadata } from '../metadata/metadata.ts';
import { counter, gauge, growthPer } from '../metrics/families.ts';
import type { MetricFamily } from '../metrics/registry.ts';

const RAFT = 'kafka_server_raftmetrics_';
const CHANNEL = 'kafka_server_raftchannelmetrics_';

/** Voters fetch twice a second. */
const SILENT_MS = 5000;

function absentCount(voters: readonly { readonly lastFetchMs: number }[]): number {
  // The leader counts as having fetched just now.
  const nowMs = Math.max(...voters.map(({ lastFetchMs }) => lastFetchMs));
  return voters.filter(({ lastFetchMs }) => lastFetchMs < 0 || nowMs - lastFetchMs > SILENT_MS)
    .length;
}

export function quorumMetrics(clock: Clock, metadata: Metadata): readonly MetricFamily[] {
  const { quorum } = metadata;
  return [
    gauge(`${RAFT}current_leader`, 'The node that leads the quorum.', () => metadata.controllerId),
    gauge(`${RAFT}current_epoch`, 'The epoch of the quorum.', () => quorum.epoch),
    gauge(
      `${RAFT}current_vote`,
      'The id of the node that this node voted for in the current epoch, or -1 if it has not voted.',
      () => quorum.votedId,
    ),
    {
      name: `${RAFT}current_state`,
      type: 'gauge',
      help: "This node's role in the quorum, as a label: leader, follower, unattached or observer.",
      samples: () => [{ value: 1, labels: { current_state: stateOf(metadata) } }],
    },
    gauge(
      `${RAFT}high_watermark`,
      'Metadata records below this offset are committed.',
      () => quorum.committedOffset,
    ),
    gauge(
      `${RAFT}log_end_offset`,
      'The offset of the next metadata record.',
      () => metadata.endOffset,
    ),
    gauge(
      `${RAFT}log_end_epoch`,
      'The epoch of the last metadata record.',
      () => quorum.stored.log.lastEpoch,
    ),
    gauge(`${RAFT}number_of_voters`, 'Voters of the quorum.', () => quorum.voters.voters.length),
    gauge(
      `${RAFT}number_of_observers`,
      'Observers of the quorum. Only the leader of the quorum counts them.',
      () => quorum.describe()?.observers.length ?? 0,
    ),
    gauge(
      'odradek_quorum_absent_voters',
      'Voters that have not fetched the metadata log for five seconds. Only the leader of the quorum counts them.',
      () => absentCount(quorum.describe()?.voters ?? []),
    ),
    ...trafficMetrics(clock, metadata),
    gauge(
      'kafka_server_brokermetadatametrics_last_applied_record_offset',
      'The offset of the last metadata record that this node has applied.',
      () => metadata.appliedOffset - 1,
    ),
    gauge(
      'kafka_server_metadataloader_currentmetadataversion',
      'The level of metadata.version.',
      () => metadataVersion(metadata.state),
    ),
  ];
}

function trafficMetrics(clock: Clock, { quorum }: Metadata): readonly MetricFamily[] {
  const { counts } = quorum;
  const seconds = (): number => clock.monotonicMs() / 1000;
  return [
    gauge(
      `${RAFT}append_records_rate`,
      'Metadata records appended per second, since the last scrape.',
      growthPer(() => counts.appendedRecords, seconds),
    ),
    gauge(
      `${RAFT}fetch_records_rate`,
      'Metadata records fetched per second, since the last scrape.',
      growthPer(() => counts.fetchedRecords, seconds),
    ),
    gauge(
      `${RAFT}commit_latency_avg`,
      'The average time from the append of metadata to its commit, in milliseconds, for the most recent commits.',
      growthPer(
        () => counts.commitMs,
        () => counts.commits,
      ),
    ),
    counter(
      `${CHANNEL}request_total`,
      'Requests to other nodes of the quorum.',
      () => counts.requests,
    ),
    counter(
      `${CHANNEL}response_total`,
      'Responses from other nodes of the quorum.',
      () => counts.responses,
    ),
  ];
}

function stateOf({ nodeId, controllerId, quorum }: Metadata): string {
  if (controllerId === nodeId) return 'leader';
  if (!quorum.voters.voters.some(({ id }) => id === nodeId)) return 'observer';
  return controllerId < 0 ? 'unattached' : 'follower';
}
