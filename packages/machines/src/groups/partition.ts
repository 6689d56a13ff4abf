/**
 * The groups of one partition of `__consumer_offsets`: decides on the requests of members and
 * operators, and on deadlines.
 *
 * It follows the pattern of `machine.ts` (decide, apply, expire) with one difference: decisions
 * change classic groups at once, because a rebalance is not in the log (see `classic-group.ts`).
 * Everything else, offsets and modern groups, changes only when `apply` is called with entries that
 * the log has accepted.
 *
 * Pure: it has no clock, no bytes and no connections. `broker/coordination/group-partition-host.ts`
 * has them.
 */
import { errorCode } from '@odradek/wire/errors';
import { ClassicGroup } from './classic-group.ts';
import {
  heartbeatClassic,
  joinClassic,
  leaveClassic,
  syncClassic,
} from './consumer/classic-protocol.ts';
import { consumerKind } from './consumer/consumer-kind.ts';
import { patternsFound } from './consumer/patterns.ts';
import type {
  Append,
  DecisionContext,
  Effects,
  GroupDeadline,
  GroupOptions,
  Now,
} from './decision-context.ts';
import type { GroupEntry } from './entries.ts';
import { GroupOffsets } from './group-offsets.ts';
import type { AnyGroup } from './group-table.ts';
import { join } from './join.ts';
import { leave } from './leave.ts';
import type { ModernEntry } from './modern/entries.ts';
import { expireMember, startTimers } from './modern/leave.ts';
import { ModernGroups } from './modern/modern-groups.ts';
import type { ResolvedPattern } from './modern/subscriptions.ts';
import { type Decided, PartitionState } from './partition-state.ts';
import {
  beginSession,
  joinDeadlineReached,
  prepareRebalance,
  sessionDeadlineReached,
  syncDeadlineReached,
} from './rebalance.ts';
import type {
  DescribedGroup,
  HeartbeatRequest,
  JoinReply,
  JoinRequest,
  LeaveReply,
  LeaveRequest,
  ListedGroup,
  SyncReply,
  SyncRequest,
  Waiter,
} from './requests.ts';
import { joinError, NO_BYTES, syncError } from './requests.ts';
import { shareKind } from './share/share-kind.ts';
import { ShareStates } from './share/share-states.ts';
import { initialDelayOver } from './streams/initial-delay.ts';
import { streamsKind } from './streams/streams-kind.ts';
import { StreamsProcesses } from './streams-processes.ts';
import { heartbeat, sync } from './sync.ts';
import type { GroupFilter } from './views.ts';
import { describeGroup, describeUnknown, listGroup, passes } from './views.ts';

export class GroupPartition {
  readonly #state: PartitionState;
  /** The committed offsets of all groups. */
  readonly offsets: GroupOffsets;
  readonly consumers: ModernGroups<'consumer'>;
  readonly shares: ModernGroups<'share'>;
  readonly streams: ModernGroups<'streams'>;
  /** Of which partitions share groups have state. */
  readonly shareStates: ShareStates;
  readonly streamsProcesses: StreamsProcesses;

  constructor(options: GroupOptions) {
    this.#state = new PartitionState(options);
    this.consumers = new ModernGroups(this.#state, consumerKind);
    this.shares = new ModernGroups(this.#state, shareKind);
    this.streams = new ModernGroups(this.#state, streamsKind);
    this.shareStates = new ShareStates(this.#state, this.shares);
    this.offsets = new GroupOffsets(this.#state);
    this.streamsProcesses = new StreamsProcesses(this.#state.groups);
  }

  /** Applies an entry of a log that is being loaded, from start to end. */
  load(entry: GroupEntry, place: { recordOffset: number; producerId: number }): void {
    if (entry.type === 'offset-commit')
      this.streamsProcesses.commitLoaded(entry.groupId, { isTransactional: place.producerId >= 0 });
    if (entry.type === 'group-metadata' && entry.value !== null) {
      this.#state.groups.set(ClassicGroup.load(entry.groupId, entry.value));
    } else {
      this.apply(entry, place, 0);
    }
  }

  /** The log has been loaded: the sessions of all members start. */
  loaded(now: Now): Effects {
    // Topics may have been created since the patterns were last looked up.
    this.#state.newTopicsVersion = this.#state.options.topics.version;
    const context = this.#state.context(now);
    for (const group of this.#state.groups.all()) {
      if (group.type === 'classic') loadedClassic(group, context);
      else startTimers(group, context);
      if (group.type !== 'share') this.offsets.noteMembers(group, now);
    }
    return context.effects;
  }

  /** Another broker is the coordinator now. Clients that wait are told so. */
  unload(now: Now): Effects {
    const { effects } = this.#state.context(now);
    for (const group of this.#state.groups.all()) {
      if (group.type !== 'classic') continue;
      for (const member of group.members.values()) {
        if (member.joinWaiter !== undefined) {
          const reply = joinError(errorCode.NOT_COORDINATOR, member.memberId);
          effects.answerJoin(member.joinWaiter, reply);
          group.setJoinWaiter(member, undefined);
        }
        const syncWaiter = group.takeSyncWaiter(member);
        if (syncWaiter !== undefined) {
          effects.answerSync(syncWaiter, syncError(errorCode.NOT_COORDINATOR));
        }
      }
      group.enter('Dead', now.wallMs);
    }
    this.#state.groups.clear();
    this.#state.timers.clear();
    this.#state.deadlines.clear();
    return effects;
  }

  /** Applies an entry that the log has accepted. */
  apply(
    entry: GroupEntry,
    place: { readonly recordOffset: number; readonly producerId: number },
    wallMs: number,
  ): void {
    const { groups, offsets } = this.#state;
    switch (entry.type) {
      case 'offset-commit':
        if (entry.value !== null) this.#groupForOffsets(entry.groupId, wallMs);
        offsets.apply(entry, place.recordOffset, place.producerId);
        return;
      case 'group-metadata':
        if (entry.value === null) this.#forgetClassic(entry.groupId);
        // The entry was made from the group if that exists already.
        else if (groups.classic(entry.groupId) === undefined)
          this.#addClassic(entry.groupId, entry.value);
        return;
      case 'streams-process':
        this.streamsProcesses.apply(entry);
        return;
      default:
        this.#applyModern(entry, wallMs);
    }
  }

  endTransaction(producerId: number, outcome: 'commit' | 'abort'): void {
    this.#state.offsets.endTransaction(producerId, outcome);
  }

  join(request: JoinRequest, waiter: Waiter<JoinReply>, now: Now): Effects {
    const context = this.#state.context(now);
    const { groupId, memberId } = request;
    const present = this.#state.groups.get(groupId);
    if (present?.type === 'consumer' && !present.isEmpty) {
      joinClassic(present, request, waiter, context);
    } else if (present?.type === 'share' || (present?.type === 'streams' && !present.isEmpty)) {
      context.effects.answerJoin(waiter, joinError(errorCode.INCONSISTENT_GROUP_PROTOCOL, ''));
    } else if (present?.type === 'classic') {
      join(present, request, waiter, context);
    } else if (memberId !== '') {
      context.effects.answerJoin(waiter, joinError(errorCode.UNKNOWN_MEMBER_ID, memberId));
    } else {
      join(this.#newClassic(groupId, context), request, waiter, context);
    }
    return context.effects;
  }

  sync(request: SyncRequest, waiter: Waiter<SyncReply>, now: Now): Effects {
    const context = this.#state.context(now);
    const group = this.#state.groups.get(request.groupId);
    if (group?.type === 'classic') sync(group, request, waiter, context);
    else if (group?.type === 'consumer') syncClassic(group, request, waiter, context);
    else context.effects.answerSync(waiter, syncError(errorCode.UNKNOWN_MEMBER_ID));
    return context.effects;
  }

  /** Only the member's session changes, so the error is all there is to answer. */
  heartbeat(request: HeartbeatRequest, now: Now): number {
    const context = this.#state.context(now);
    const group = this.#state.groups.get(request.groupId);
    if (group?.type === 'classic') return heartbeat(group, request, context);
    if (group?.type === 'consumer') return heartbeatClassic(group, request, context);
    return errorCode.UNKNOWN_MEMBER_ID;
  }

  leave(request: LeaveRequest, now: Now): Decided<LeaveReply> {
    const context = this.#state.context(now);
    const { effects } = context;
    const group = this.#state.groups.get(request.groupId);
    if (group?.type === 'classic') return { reply: leave(group, request, context), effects };
    if (group?.type === 'consumer') {
      const reply = leaveClassic(group, request, context);
      effects.appendWritten();
      return { reply, effects };
    }
    const members = request.members.map(({ memberId, groupInstanceId }) => ({
      memberId,
      groupInstanceId,
      errorCode: errorCode.UNKNOWN_MEMBER_ID,
    }));
    return { reply: { errorCode: errorCode.NONE, members }, effects };
  }

  /** Deletes a group with its offsets, if nobody is in it. */
  deleteGroup(groupId: string, now: Now): Decided<number> {
    const { effects } = this.#state.context(now);
    const group = this.#state.groups.get(groupId);
    if (group === undefined) return { reply: errorCode.GROUP_ID_NOT_FOUND, effects };
    if (group.state !== 'Empty') return { reply: errorCode.NON_EMPTY_GROUP, effects };
    effects.append([...this.offsets.tombstones(groupId), ...endOf(group)]);
    return { reply: errorCode.NONE, effects };
  }

  describe(groupId: string): DescribedGroup {
    const group = this.#state.groups.get(groupId);
    if (group?.type === 'classic') return describeGroup(group);
    return describeUnknown(groupId, group !== undefined);
  }

  list(filter: GroupFilter): ListedGroup[] {
    const listed = Array.from(this.#state.groups.all(), listGroup);
    return listed.filter((group) => passes(group, filter));
  }

  *memberCounts(): Generator<[groupId: string, count: number]> {
    for (const { groupId, members } of this.#state.groups.all()) yield [groupId, members.size];
  }

  /** Of each group, its epoch if its members have all left without ever committing, and otherwise 0. */
  *epochsLeftWithoutCommit(): Generator<[groupId: string, epoch: number]> {
    for (const group of this.#state.groups.all()) {
      const isClassic = group.type === 'classic';
      if (isClassic ? !group.usesConsumerProtocol() : group.type === 'share') continue;
      const { groupId, members } = group;
      const isLeft = members.size === 0 && this.#state.offsets.ofGroup(groupId).size === 0;
      const epoch = isClassic ? group.generation : group.epoch;
      yield [groupId, isLeft ? epoch : 0];
    }
  }

  /** The topics that the members of each group read, and for which they commit offsets. */
  *subscriptions(): Generator<[groupId: string, topics: Iterable<string>]> {
    for (const group of this.#state.groups.all()) {
      if (group.members.size === 0) continue;
      if (group.type === 'classic') yield [group.groupId, group.subscribedTopics ?? []];
      if (group.type === 'consumer')
        yield [group.groupId, group.details.subscriptions.topicNames()];
      if (group.type === 'streams') yield [group.groupId, group.details.readers.keys()];
    }
  }

  /** Topics have changed or were deleted: groups that depend on them check them again. */
  topicsChanged(names: ReadonlySet<string>, options: { readonly hasNew: boolean }): void {
    const { groups, hashes } = this.#state;
    if (options.hasNew) this.#state.newTopicsVersion = this.#state.options.topics.version;
    for (const name of names) hashes.forget(name);
    for (const group of groups.all()) {
      if (group.type === 'classic' || group.refresh.isDue(group.epoch)) continue;
      for (const name of names) if (group.dependsOn(name)) group.refresh.request();
    }
  }

  /** Topics were deleted: deletes their committed offsets and share state. */
  topicsDeleted(
    topics: readonly { readonly name: string; readonly id: string }[],
    now: Now,
  ): Effects {
    const context = this.#state.context(now);
    this.offsets.topicsDeleted(topics, context.effects);
    this.shareStates.topicsDeleted(new Set(topics.map(({ id }) => id)), context);
    return context.effects;
  }

  /** What the patterns of a consumer group match; undefined when that could not be found out. */
  patternsFound(
    groupId: string,
    found: ReadonlyMap<string, ResolvedPattern> | undefined,
    now: Now,
  ): Effects {
    const context = this.#state.context(now);
    this.#state.lookups.delete(groupId);
    const group = this.consumers.get(groupId);
    if (group !== undefined && found !== undefined) patternsFound(group, found, context);
    context.effects.appendWritten();
    return context.effects;
  }

  /** Deletes expired offsets, and empty groups without offsets. */
  cleanUp(now: Now): Effects {
    const { effects } = this.#state.context(now);
    for (const group of this.#state.groups.all()) {
      if (group.type === 'share') continue;
      const nothingLeft = this.offsets.expire(group, now, effects);
      if (nothingLeft && group.state === 'Empty') effects.write(...endOf(group));
      effects.appendWritten();
    }
    for (const tombstone of this.streamsProcesses.tombstones()) effects.append([tombstone]);
    return effects;
  }

  /** By the steady clock. */
  nextDeadlineMs(): number | undefined {
    return this.#state.deadlines.nextMs();
  }

  /** Handles deadlines that are due: expired sessions, rebalances that take too long. */
  expire(now: Now): Effects {
    const context = this.#state.context(now);
    for (;;) {
      const deadline = this.#state.deadlines.takeDue(now.steadyMs);
      if (deadline === undefined) return context.effects;
      this.#expireOne(deadline.subject, context);
      // The next deadline must see what this one has changed, so its entries are appended first.
      if (context.effects.appends.length > 0 && deadline.subject.type === 'member')
        return context.effects;
    }
  }

  /** An append was committed (error 0) or refused. */
  stored(append: Append, error: number, now: Now): Effects {
    const context = this.#state.context(now);
    append.stored?.(error, context);
    return context.effects;
  }

  #expireOne(subject: GroupDeadline, context: DecisionContext): void {
    const group = this.#state.groups.get(subject.groupId);
    if (subject.type === 'member') {
      if (group === undefined || group.type === 'classic') {
        context.timers.forgetMember(subject.groupId, subject.memberId);
      } else {
        expireMember(group, subject, context);
      }
      return;
    }
    if (subject.type === 'streams-initial-delay') {
      context.initialDelays.end(subject.groupId);
      if (group?.type === 'streams') initialDelayOver(group, context);
      return;
    }
    if (group?.type !== 'classic') return;
    if (subject.type === 'session') sessionDeadlineReached(group, subject.memberId, context);
    else if (subject.type === 'join') joinDeadlineReached(group, context);
    else syncDeadlineReached(group, context);
  }

  /**
   * Creates a classic group for its first member. It may replace an empty group of another kind.
   */
  #newClassic(groupId: string, context: DecisionContext): ClassicGroup {
    const { groups, newClassicGroups } = this.#state;
    const present = groups.get(groupId);
    const group = new ClassicGroup(groupId, context.now.wallMs);
    const value = group.toMetadata(() => NO_BYTES);
    const before = present === undefined ? [] : endOf(present);
    newClassicGroups.set(groupId, group);
    context.effects.append([...before, { type: 'group-metadata', groupId, value }]);
    return group;
  }

  #applyModern(entry: ModernEntry, wallMs: number): void {
    switch (entry.kind) {
      case 'consumer':
        this.consumers.apply(entry, wallMs);
        return;
      case 'share':
        this.shares.apply(entry, wallMs);
        return;
      case 'streams':
        this.streams.apply(entry, wallMs);
    }
  }

  #addClassic(groupId: string, value: Parameters<typeof ClassicGroup.load>[1]): void {
    const { groups, newClassicGroups } = this.#state;
    groups.set(newClassicGroups.get(groupId) ?? ClassicGroup.load(groupId, value));
    newClassicGroups.delete(groupId);
  }

  #groupForOffsets(groupId: string, wallMs: number): void {
    const { groups } = this.#state;
    if (groups.get(groupId) !== undefined) return;
    groups.set(new ClassicGroup(groupId, wallMs));
  }

  #forgetClassic(groupId: string): void {
    const group = this.#state.groups.classic(groupId);
    if (group === undefined) return;
    group.cancelDeadlines(this.#state.deadlines);
    this.#state.groups.delete(groupId);
  }
}

function loadedClassic(group: ClassicGroup, context: DecisionContext): void {
  group.learnSubscribedTopics(context.options.subscribedTopics);
  for (const member of group.members.values()) {
    beginSession(group, member.memberId, member.sessionTimeoutMs, context);
  }
  // group.max.size has been lowered: members may commit before some are removed by a rebalance.
  if (group.members.size > context.options.sizeMax) prepareRebalance(group, context);
}

/** The tombstones of an empty group, without its offsets. */
function endOf(group: AnyGroup): readonly GroupEntry[] {
  if (group.type !== 'classic') return group.tombstones();
  return [{ type: 'group-metadata', groupId: group.groupId, value: null }];
}
