/**
 * What consumer and share groups have in common, unlike streams groups: members subscribe to topics
 * and are assigned partitions.
 *
 * Spec: KIP-848, KIP-932.
 */
import type { AssignmentInput } from '../assignors/assignor.ts';
import type { DecisionContext } from '../decision-context.ts';
import type { GroupEpoch } from './entries.ts';
import type { Kinds, MemberChange } from './group-kind.ts';
import type { ModernGroup } from './modern-group.ts';
import type { Partitions } from './partitions.ts';
import type { Subscriptions } from './subscriptions.ts';
import type { KnownTopics } from './topics.ts';

type Subscribed = 'consumer' | 'share';

/** The next epoch of a group, and the subscriptions and members that it will have then. */
export interface SubscriptionEpoch {
  readonly epoch: number;
  readonly subscriptions: Subscriptions;
  readonly memberCount: number;
}

/**
 * Begins another epoch if one is needed, or if the group's topics have changed. Topics are checked
 * only when there is a reason.
 */
export function nextSubscriptionEpoch<K extends Subscribed>(
  group: ModernGroup<K>,
  { present, updated }: MemberChange<Kinds[K]['member']>,
  { needsEpoch }: { readonly needsEpoch: boolean },
  context: DecisionContext,
): SubscriptionEpoch {
  const { type: kind, groupId, current, members } = group;
  if (!needsEpoch && !group.refresh.isDue(current.epoch)) {
    const { subscriptions } = group.details;
    return { epoch: current.epoch, subscriptions, memberCount: members.size };
  }
  const subscriptions = group.details.subscriptions.copy();
  subscriptions.remove(present);
  subscriptions.add(updated);
  subscriptions.dropUnused(present.subscribedTopicRegex);
  const metadataHash = context.hashes.ofAll(subscriptions.topicNames());
  const isNew = needsEpoch || metadataHash !== current.metadataHash;
  const epoch = isNew ? current.epoch + 1 : current.epoch;
  if (isNew) {
    const value = { epoch, metadataHash };
    context.effects.write<K>({ type: 'group-epoch', kind, groupId, value });
  }
  group.refresh.done(epoch);
  const isMember = members.has(updated.memberId) || members.has(group.placeOf(updated));
  return { epoch, subscriptions, memberCount: members.size + (isMember ? 0 : 1) };
}

/** The next epoch of a group with other subscriptions than it has now. */
export function epochWith<K extends Subscribed>(
  { epoch }: ModernGroup<K>,
  subscriptions: Subscriptions,
  { hashes }: DecisionContext,
): GroupEpoch {
  return { epoch: epoch + 1, metadataHash: hashes.ofAll(subscriptions.topicNames()) };
}

/** What an assignor is given. */
export function assignmentInput<K extends Subscribed>(
  group: ModernGroup<K>,
  members: ReadonlyMap<string, Kinds[K]['member']>,
  next: SubscriptionEpoch,
  options: {
    readonly topics: KnownTopics;
    /** The names of the topics that a member is subscribed to, existing or not. */
    topicsOf(member: Kinds[K]['member']): Iterable<string>;
    instanceOf?(member: Kinds[K]['member']): string | null;
    isAssignable?(topicId: string, partition: number): boolean;
  },
): AssignmentInput {
  // Worked out when they are needed: with the same subscription for all, one is enough.
  const subscribed = new Map<string, ReadonlySet<string>>();
  let assigned: ReturnType<typeof assignedPartitions> | undefined;
  const targetOf = (memberId: string): Partitions => {
    const member = members.get(memberId);
    return group.targetOf(member === undefined ? memberId : group.placeOf(member));
  };
  return {
    memberIds: [...members.keys()],
    isHomogeneous: next.subscriptions.isHomogeneous(next.memberCount),
    subscription: (memberId) => {
      const known = subscribed.get(memberId);
      if (known !== undefined) return known;
      const member = members.get(memberId);
      const names = member === undefined ? [] : options.topicsOf(member);
      const topicIds = topicIdsOf(names, options.topics);
      subscribed.set(memberId, topicIds);
      return topicIds;
    },
    instanceId: (memberId) => {
      const member = members.get(memberId);
      return member === undefined ? null : (options.instanceOf?.(member) ?? null);
    },
    target: targetOf,
    isAssigned: (topicId, partition) => {
      assigned ??= assignedPartitions(group.targets.values());
      return assigned.get(topicId)?.has(partition) ?? false;
    },
    isAssignable: (topicId, partition) => options.isAssignable?.(topicId, partition) ?? true,
    partitionCount: (topicId) => options.topics.byId(topicId)?.partitionCount ?? 0,
  };
}

/** The ids of topics that exist. */
export function topicIdsOf(names: Iterable<string>, topics: KnownTopics): Set<string> {
  const ids = new Set<string>();
  for (const name of names) {
    const topic = topics.byName(name);
    if (topic !== undefined) ids.add(topic.id);
  }
  return ids;
}

/** All partitions that some member has in its target. */
export function assignedPartitions(
  targets: Iterable<Partitions>,
): ReadonlyMap<string, ReadonlySet<number>> {
  const assigned = new Map<string, Set<number>>();
  for (const target of targets) {
    for (const [topicId, partitions] of target) {
      const known = assigned.get(topicId);
      if (known === undefined) assigned.set(topicId, new Set(partitions));
      else for (const partition of partitions) known.add(partition);
    }
  }
  return assigned;
}
