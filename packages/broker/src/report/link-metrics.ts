/** Metrics of cluster links, of the partitions that this broker leads. NaN is unknown. */
import {
  linkCoordinator,
  linkedPartitionOf,
  linkNames,
  topicsOfLink,
} from '@odradek/machines/cluster';
import type { LedCopy } from '@odradek/wire/links';
import { SITE_LINK } from '@odradek/wire/sites';
import type { Metadata } from '../metadata/metadata.ts';
import type { MetricFamily } from '../metrics/registry.ts';
import type { LinkHost } from './link-host.ts';

const isStopped = ({ state }: LedCopy): boolean => state === 'STOPPED' || state === 'STOPPING';
const orNaN = (value: number): number => (value < 0 ? Number.NaN : value);
const sumOf = (values: readonly number[]): number => values.reduce((sum, each) => sum + each, 0);

interface Parts {
  readonly links: LinkHost;
  readonly metadata: Metadata;
}

export function linkMetrics(parts: Parts): MetricFamily[] {
  const { links, metadata } = parts;
  const names = (): string[] =>
    links.running === undefined
      ? []
      : linkNames(metadata.state).filter((name) => name !== SITE_LINK);
  return [...topicMetrics(parts, names), ...wholeLinkMetrics(parts, names)];
}

function topicMetrics({ links, metadata }: Parts, names: () => string[]): MetricFamily[] {
  const byTopic = (
    name: string,
    help: string,
    isCounted: (copy: LedCopy) => boolean,
    valueOf: (copies: readonly LedCopy[]) => number,
  ): MetricFamily => ({
    name: `odradek_link_${name}`,
    type: 'gauge',
    help,
    samples: () =>
      names().flatMap((link) =>
        Array.from(
          Map.groupBy(links.running?.ledBy(link).filter(isCounted) ?? [], ({ topic }) => topic),
          ([topic, copies]) => ({ labels: { link, topic }, value: valueOf(copies) }),
        ),
      ),
  });
  const missedBy = ({ topic, partition }: LedCopy): number => {
    const { missed } = linkedPartitionOf(metadata.state, topic, partition);
    return missed === undefined ? 0 : missed.toOffset - missed.fromOffset;
  };
  return [
    byTopic(
      'lag_records',
      'Offsets that the source cluster has and that the link has not copied yet. NaN while the source cluster does not report its offsets.',
      (copy) => !isStopped(copy),
      (copies) => sumOf(copies.map(({ lag }) => orNaN(lag))),
    ),
    byTopic(
      'lag_seconds',
      "Seconds since the link's copy of a topic was last fully caught up with the source cluster. NaN if that time is not known.",
      (copy) => !isStopped(copy),
      (copies) => copies.reduce((most, { lagMs }) => Math.max(most, orNaN(lagMs) / 1000), 0),
    ),
    byTopic(
      'failed_partitions',
      'Partitions that a cluster link has stopped copying until an operator decides how to continue.',
      ({ state }) => state === 'FAILED',
      ({ length }) => length,
    ),
    byTopic(
      'missed_offsets',
      'Offsets that the source has deleted before they were copied.',
      (copy) => !isStopped(copy) && missedBy(copy) > 0,
      (copies) => sumOf(copies.map(missedBy)),
    ),
    byTopic(
      'left_behind_records',
      'Offsets that exist only in the source cluster, for a linked topic that was promoted and is no longer copied.',
      (copy) => isStopped(copy) && copy.lag > 0,
      (copies) => sumOf(copies.map(({ lag }) => lag)),
    ),
  ];
}

function wholeLinkMetrics({ links, metadata }: Parts, names: () => string[]): MetricFamily[] {
  const syncProblemsOf = (link: string): number => {
    const states = Array.from(topicsOfLink(metadata.state, link).values(), ({ state }) => state);
    // The source of a link that has done its work may be gone.
    if (states.length > 0 && states.every((state) => state === 'stopped')) return 0;
    const sync = links.running?.syncOf(link);
    if (sync === undefined) return Number.NaN;
    return sync.problems.length + sync.existing.filter(({ wasPromoted }) => !wasPromoted).length;
  };
  return [
    {
      name: 'odradek_link_sync_problems',
      type: 'gauge',
      help: "The number of problems in a link's last sync of topics, groups, ACLs and schemas. NaN before the first sync.",
      samples: () =>
        linkCoordinator(metadata.state) === metadata.nodeId
          ? names().map((link) => ({
              labels: { link },
              value: syncProblemsOf(link),
            }))
          : [],
    },
    {
      name: 'odradek_link_copied_bytes_total',
      type: 'counter',
      help: 'Bytes of batches that this broker has copied from the source.',
      samples: () =>
        names().map((link) => ({ labels: { link }, value: links.running?.copiedBytes(link) ?? 0 })),
    },
  ];
}
