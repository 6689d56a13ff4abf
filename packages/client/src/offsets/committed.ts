/**
 * Fetches and commits the offsets of a group.
 *
 * Spec: OffsetFetch, OffsetCommit; KIP-709 (groups in one request), KIP-447 (stable offsets).
 */

import { type Decoded, errorCode, ZERO_UUID } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { AskOptions, Cluster } from '../cluster/cluster.ts';
import type { Coordinators } from '../cluster/coordinators.ts';
import { keyOf, type TopicPartition } from '../cluster/topic-partition.ts';
import { BrokerError, type ClientError, checkCode, throwFailures } from '../errors/errors.ts';
import { offsetCommitByName, offsetFetch, offsetFetchByName } from '../net/calls.ts';

export interface CommittedOffset extends TopicPartition {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly metadata: string;
}

/** A partition with its topic id, which distinguishes it from a recreated topic. */
interface KnownPartition extends TopicPartition {
  readonly topicId?: string | undefined;
}

/** The offset to commit: that of the next record to read. */
export interface OffsetToCommit extends KnownPartition {
  readonly offset: number;
  readonly leaderEpoch?: number | undefined;
  /** Any text; it is returned with the offset. */
  readonly metadata?: string | undefined;
}

/** The membership to commit as. Without one, the defaults apply. */
export interface CommitIdentity {
  readonly generationId: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
}

export const NO_MEMBER: CommitIdentity = {
  generationId: -1,
  memberId: '',
  groupInstanceId: null,
};

export interface FetchCommittedOptions extends AskOptions {
  /** Waits while a transaction has offsets pending. The default is true. */
  readonly requireStable?: boolean;
}

/** Fetches the committed offsets of these partitions, or of all. Retries if necessary. */
export function fetchCommitted(
  cluster: Cluster,
  coordinators: Coordinators,
  groupId: string,
  partitions: readonly KnownPartition[] | undefined,
  options: FetchCommittedOptions = {},
): Promise<readonly CommittedOffset[]> {
  const about = `fetching the offsets of group ${groupId}`;
  const topics = partitions === undefined ? [] : byTopic(partitions);
  const wanted = topics.map(({ partitions: each, ...topic }) => ({
    ...topic,
    partitionIndexes: each.map(({ partition }) => partition),
  }));
  const body = {
    requireStable: options.requireStable ?? true,
    groups: [{ groupId, topics: partitions === undefined ? null : wanted }],
  };
  // To fetch the offsets of all topics, use a version with names, because the answer could not be
  // mapped otherwise.
  const question = partitions !== undefined && haveIds(topics) ? offsetFetch : offsetFetchByName;
  return cluster.retry(about, options, async (attempt) => {
    const answer = await coordinators.ask(groupId, question, body, {
      ...attempt,
      codeOf: ({ groups }) => groups[0]?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR,
    });
    const group = answer.groups[0];
    if (group === undefined) throw new BrokerError(errorCode.UNKNOWN_SERVER_ERROR, about);
    checkCode(group.errorCode, about);
    const gone = await recreatedTopics(cluster, group.topics, topics);
    return group.topics.flatMap((topic) => {
      const name = nameOf(topic, topics);
      return topic.partitions.flatMap((part) => {
        // These offsets belong to a deleted topic of the same name.
        if (gone.has(name)) return [];
        checkCode(part.errorCode, `${about} in ${name}-${part.partitionIndex}`);
        if (part.committedOffset < 0) return [];
        return {
          topic: name,
          partition: part.partitionIndex,
          offset: part.committedOffset,
          leaderEpoch: part.committedLeaderEpoch,
          metadata: part.metadata ?? '',
        };
      });
    });
  });
}

/**
 * Commits all offsets, or throws for those that failed. Retries if necessary, also if the member's
 * epoch has changed since `identity` was called: it still owns the partitions. Deleted topics are
 * not retried, since they will not come back in time.
 */
export async function commitOffsets(
  cluster: Cluster,
  coordinators: Coordinators,
  groupId: string,
  offsets: readonly OffsetToCommit[],
  identity: () => CommitIdentity,
  options: AskOptions = {},
): Promise<void> {
  if (offsets.length === 0) return;
  const about = `committing for group ${groupId}`;
  // A broker before Kafka 4.2 takes no ids, and would store these for the new topic.
  const outdated = failuresOfRecreated(cluster, offsets, about);
  const asked = byTopic(offsets.filter((each) => !outdated.has(keyOf(each.topic, each.partition))));
  if (asked.length === 0) return throwFailures(outdated, offsets.length);
  const topics = asked.map(({ partitions, ...topic }) => ({
    ...topic,
    partitions: partitions.map(({ partition, offset, leaderEpoch, metadata }) => ({
      partitionIndex: partition,
      committedOffset: offset,
      committedLeaderEpoch: leaderEpoch ?? -1,
      committedMetadata: metadata ?? '',
    })),
  }));
  const gone = await cluster.retry(about, options, async (attempt) => {
    for (;;) {
      const { generationId, memberId, groupInstanceId } = identity();
      const member = { generationIdOrMemberEpoch: generationId, memberId, groupInstanceId };
      const answer = await coordinators.ask(
        groupId,
        haveIds(asked) ? wire.offsetCommit : offsetCommitByName,
        { groupId, ...member, topics },
        { ...attempt, codeOf: firstCode },
      );
      const isStale = firstCode(answer) === errorCode.STALE_MEMBER_EPOCH;
      if (isStale && identity().generationId !== generationId) continue;
      const failures = failuresIn(answer, asked, about);
      if (await areOfGoneTopics(cluster, answer, asked)) return failures;
      // Errors of the group are the same for all partitions, so one is enough.
      throwFailures(failures, failures.size === offsets.length ? 1 : offsets.length);
    }
  });
  throwFailures(new Map([...outdated, ...gone]), offsets.length);
}

/** For the offsets whose topic is known to have another id by now. */
function failuresOfRecreated(
  { metadata }: Cluster,
  offsets: readonly OffsetToCommit[],
  about: string,
): ReadonlyMap<string, ClientError> {
  const failures = new Map<string, ClientError>();
  for (const { topic, topicId = ZERO_UUID, partition } of offsets) {
    const id = metadata.topology.topic(topic)?.id ?? ZERO_UUID;
    if (id === topicId || id === ZERO_UUID || topicId === ZERO_UUID) continue;
    const key = keyOf(topic, partition);
    failures.set(key, new BrokerError(errorCode.UNKNOWN_TOPIC_ID, `${about} in ${key}`));
  }
  return failures;
}

/**
 * Whether all failures are about deleted topics. New topics may not be known to all brokers yet.
 */
async function areOfGoneTopics(
  cluster: Cluster,
  { topics }: CommitAnswer,
  asked: readonly AskedTopic[],
): Promise<boolean> {
  const failed = topics.filter(({ partitions }) => partitions.some((part) => part.errorCode !== 0));
  const codes = failed.flatMap(({ partitions }) => partitions.map((part) => part.errorCode));
  if (!codes.every((code) => code === errorCode.NONE || isUnknown(code))) return false;
  if (failed.length === 0) return true;
  const gone = await deletedTopics(cluster, failed, asked);
  return gone.size === failed.length;
}

type CommitAnswer = Decoded<typeof wire.offsetCommit.response>;

/** The request for one topic. */
interface AskedTopic<P extends KnownPartition = KnownPartition> {
  readonly name: string;
  /** Zero if any topic with this name is meant. */
  readonly topicId: string;
  readonly partitions: readonly P[];
}

/** The answer for one topic, which may only have its id. */
interface AnsweredTopic {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: readonly { readonly errorCode: number }[];
}

function byTopic<P extends KnownPartition>(partitions: readonly P[]): readonly AskedTopic<P>[] {
  const topics = new Map<string, AskedTopic<P> & { readonly partitions: P[] }>();
  for (const each of partitions) {
    const { topicId = ZERO_UUID } = each;
    const key = `${each.topic}/${topicId}`;
    const known = topics.get(key);
    if (known !== undefined) known.partitions.push(each);
    else topics.set(key, { name: each.topic, topicId, partitions: [each] });
  }
  return [...topics.values()];
}

function haveIds(topics: readonly AskedTopic[]): boolean {
  return topics.every(({ topicId }) => topicId !== ZERO_UUID);
}

function nameOf({ name, topicId }: AnsweredTopic, asked: readonly AskedTopic[]): string {
  return name === '' ? (asked.find((each) => each.topicId === topicId)?.name ?? '') : name;
}

function isUnknown(code: number): boolean {
  return code === errorCode.UNKNOWN_TOPIC_OR_PARTITION || code === errorCode.UNKNOWN_TOPIC_ID;
}

/** The unknown topics that no longer exist according to new metadata. */
async function deletedTopics(
  cluster: Cluster,
  unknown: readonly AnsweredTopic[],
  asked: readonly AskedTopic[],
): Promise<ReadonlySet<string>> {
  const { metadata } = cluster;
  for (const topic of unknown) metadata.find(nameOf(topic, asked));
  await metadata.refresh();
  const gone = unknown.filter((topic) => {
    const found = metadata.topology.topic(nameOf(topic, asked));
    return found === undefined || (topic.topicId !== ZERO_UUID && found.id !== topic.topicId);
  });
  return new Set(gone.map((topic) => nameOf(topic, asked)));
}

/** The topics whose ids no longer exist. */
async function recreatedTopics(
  cluster: Cluster,
  answered: readonly AnsweredTopic[],
  asked: readonly AskedTopic[],
): Promise<ReadonlySet<string>> {
  const { UNKNOWN_TOPIC_ID } = errorCode;
  const unknown = answered.filter(({ partitions }) =>
    partitions.some((part) => part.errorCode === UNKNOWN_TOPIC_ID),
  );
  return unknown.length === 0 ? new Set() : deletedTopics(cluster, unknown, asked);
}

function firstCode({ topics }: CommitAnswer): number {
  return topics[0]?.partitions[0]?.errorCode ?? 0;
}

function failuresIn(
  { topics }: CommitAnswer,
  asked: readonly AskedTopic[],
  about: string,
): ReadonlyMap<string, ClientError> {
  const failures = new Map<string, ClientError>();
  for (const topic of topics) {
    for (const { partitionIndex, errorCode: code } of topic.partitions) {
      if (code === 0) continue;
      const key = keyOf(nameOf(topic, asked), partitionIndex);
      failures.set(key, new BrokerError(code, `${about} in ${key}`));
    }
  }
  return failures;
}
