/** The status of cluster links, put together from what each broker knows. */
import {
  type BrokerLinkView,
  type CopyState,
  copyStates,
  type DescribeLinksResponse,
  type LedCopy,
  type SyncReport,
} from '@odradek/wire/links';
import { keyOf } from '../cluster/topic-partition.ts';

export interface LinkStatus {
  readonly name: string;
  /** Secrets are null. */
  readonly settings: Readonly<Record<string, string | null>>;
  readonly topics: readonly LinkedTopicStatus[];
  /** The last sync of topics, groups, ACLs and schemas; undefined if none is known. */
  readonly sync: SyncReport | undefined;
}

export interface LinkedTopicStatus {
  readonly name: string;
  readonly topicId: string;
  readonly sourceTopicId: string;
  /** What was ordered. The partitions tell what happens. */
  readonly state: 'mirroring' | 'paused' | 'stopped';
  readonly partitions: readonly LinkedPartitionStatus[];
}

/** What is unknown is undefined. */
export interface LinkedPartitionStatus {
  readonly topic: string;
  readonly partition: number;
  /** `UNKNOWN` without a word from the present leader. */
  readonly state: CopyState | 'UNKNOWN';
  readonly problem: string | undefined;
  /** Such as `link.source-topic-deleted`. A leader of release 0.4.0 reports its problem without one. */
  readonly problemCode?: string | undefined;
  /** The leader epoch in which the link has started or stopped. */
  readonly sinceEpoch: number;
  /** Records below are copied and committed. */
  readonly copiedOffset: number | undefined;
  /** The last that the source has told, `sourceAgeMs` ago. */
  readonly sourceEndOffset: number | undefined;
  readonly sourceAgeMs: number | undefined;
  /** Offsets that the source has now, and the copy lacks. */
  readonly lag: number | undefined;
  /** How long ago the copy had all that the source had. */
  readonly lagMs: number | undefined;
  readonly openTransactions: number | undefined;
  /** Records from here on are not known to be the source's, and keep the link from going on. */
  readonly divergedOffset: number | undefined;
  /** The source has deleted offsets in this range before they were copied. */
  readonly missed: { readonly fromOffset: number; readonly toOffset: number } | undefined;
}

export function linkStatusesOf(
  responses: readonly (DescribeLinksResponse & { readonly broker: number })[],
): LinkStatus[] {
  const newest = responses.toSorted((a, b) => b.metadataOffset - a.metadataOffset)[0];
  return (newest?.links ?? []).map(({ name, settings, topics, coordinator }) => {
    const viewOf = ({ links }: DescribeLinksResponse): BrokerLinkView[] =>
      links.filter((each) => each.name === name);
    const led = Map.groupBy(
      responses.flatMap(viewOf).flatMap((view) => view.led),
      ({ topic, partition }) => keyOf(topic, partition),
    );
    const [ofCoordinator] = responses
      .filter(({ broker }) => broker === coordinator)
      .flatMap(viewOf);
    return {
      name,
      settings: Object.fromEntries(settings.map((each) => [each.name, each.value])),
      topics: topics.map((topic) => topicStatusOf(topic, led)),
      sync: ofCoordinator?.sync ?? undefined,
    };
  });
}

function topicStatusOf(
  { name: topic, topicId, sourceTopicId, state, partitions }: BrokerLinkView['topics'][number],
  led: ReadonlyMap<string, readonly LedCopy[]>,
): LinkedTopicStatus {
  return {
    name: topic,
    topicId,
    sourceTopicId,
    state: state === 'stopped' || state === 'paused' ? state : 'mirroring',
    partitions: partitions.map(
      (
        { leaderEpoch, sinceEpoch, missedFromOffset: fromOffset, missedToOffset: toOffset },
        partition,
      ) => {
        const copy = led
          .get(keyOf(topic, partition))
          ?.find((each) => each.leaderEpoch === leaderEpoch);
        return {
          topic,
          partition,
          state: copyStates.find((each) => each === copy?.state) ?? 'UNKNOWN',
          problem:
            copy === undefined
              ? 'its leader in this cluster has not reported'
              : (copy.problem ?? undefined),
          problemCode: copy === undefined ? 'link.leader-silent' : (copy.problemCode ?? undefined),
          sinceEpoch,
          copiedOffset: known(copy?.copiedOffset),
          sourceEndOffset: known(copy?.sourceEndOffset),
          sourceAgeMs: known(copy?.sourceAgeMs),
          lag: known(copy?.lag),
          lagMs: known(copy?.lagMs),
          openTransactions: known(copy?.openTransactions),
          divergedOffset: known(copy?.divergedOffset),
          missed: fromOffset < 0 ? undefined : { fromOffset, toOffset },
        };
      },
    ),
  };
}

function known(value: number | undefined): number | undefined {
  return value === undefined || value < 0 ? undefined : value;
}
