/**
 * Whether a member of a consumer or streams group may commit and fetch offsets: in its member epoch,
 * or in an earlier one for partitions that it has had since then.
 *
 * Spec: KIP-848; KIP-1251 (commits in earlier epochs); KIP-447 (transactions).
 */
import { errorCode } from '@odradek/wire/errors';
import type { GroupOptions } from '../decision-context.ts';
import type { CommitRequest, FetchOffsetsRequest, IsOutdated } from '../offset-requests.ts';
import type { Kinds, ModernKind } from './group-kind.ts';
import type { ModernGroup } from './modern-group.ts';

/** 0, or why this commit is refused as a whole. */
export function checkCommit<K extends ModernKind>(
  group: ModernGroup<K>,
  request: CommitRequest,
  options: GroupOptions,
): number {
  const { memberId, generationId: epoch, isTransactional } = request;
  // Tools may commit as long as the group is empty.
  if (epoch < 0 && group.isEmpty) return errorCode.NONE;
  const isAnonymous = epoch === -1 && memberId === '' && request.groupInstanceId === null;
  if (isTransactional && isAnonymous) return errorCode.NONE;
  const member = group.members.get(memberId);
  if (member === undefined) return errorCode.UNKNOWN_MEMBER_ID;
  const isClassic = group.kind.isClassic?.(member) ?? false;
  if (!isTransactional && !isClassic && !request.knowsMemberEpochs) {
    return errorCode.UNSUPPORTED_VERSION;
  }
  if (epoch === member.memberEpoch) return errorCode.NONE;
  const stale = request.knowsMemberEpochs
    ? staleEpoch(group, member)
    : errorCode.ILLEGAL_GENERATION;
  if (epoch > member.memberEpoch) return stale;
  const ownsAll = request.topics.every(({ topic, topicId, partitions }) =>
    partitions.every(({ partitionIndex: index }) => {
      const since = group.kind.ownedSince?.(group, member, { topic, topicId, index }, options);
      return since !== undefined && since <= epoch;
    }),
  );
  return ownsAll ? errorCode.NONE : stale;
}

/** Names the offsets of a commit that were reached in a topic that has been recreated since. */
export function outdatedIn<K extends ModernKind>(
  group: ModernGroup<K>,
  { memberId }: CommitRequest,
  options: GroupOptions,
): IsOutdated | undefined {
  const member = group.members.get(memberId);
  if (member === undefined) return undefined;
  return ({ topic, topicId }, index) =>
    group.kind.readsPredecessor?.(member, { topic, topicId, index }, options) === true;
}

/** 0, or why offsets are not fetched. A request without a member may fetch them. */
export function checkFetch<K extends ModernKind>(
  group: ModernGroup<K>,
  { memberId, memberEpoch }: FetchOffsetsRequest,
): number {
  if (memberId === null && memberEpoch < 0) return errorCode.NONE;
  const member = memberId === null ? undefined : group.members.get(memberId);
  if (member === undefined) return errorCode.UNKNOWN_MEMBER_ID;
  return memberEpoch === member.memberEpoch ? errorCode.NONE : staleEpoch(group, member);
}

function staleEpoch<K extends ModernKind>(
  { kind }: ModernGroup<K>,
  member: Kinds[K]['member'],
): number {
  const isClassic = kind.isClassic?.(member) ?? false;
  return isClassic ? errorCode.ILLEGAL_GENERATION : errorCode.STALE_MEMBER_EPOCH;
}
