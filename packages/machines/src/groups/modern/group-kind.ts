/**
 * The kinds of modern groups, whose coordinator computes the assignment: consumer groups, share
 * groups and streams groups. What they have in common is in this folder. What differs is a
 * `GroupKind`, which each kind has in its own folder.
 *
 * Spec: KIP-848 (consumer groups), KIP-932 (share groups), KIP-1071 (streams groups).
 */
import type { ClassicGroup } from '../classic-group.ts';
import type { ConsumerTypes } from '../consumer/types.ts';
import type { DecisionContext, GroupOptions } from '../decision-context.ts';
import type { GroupEntry } from '../entries.ts';
import type { ShareTypes } from '../share/types.ts';
import type { StreamsTypes } from '../streams/types.ts';
import type { MemberState } from './member-state.ts';
import type { ModernGroup } from './modern-group.ts';
import type { Refusal } from './refusal.ts';

/** The types that belong to each kind. */
export interface Kinds {
  readonly consumer: ConsumerTypes;
  readonly share: ShareTypes;
  readonly streams: StreamsTypes;
}

export type ModernKind = keyof Kinds;

/** What the members of all kinds have. */
export interface ModernMember {
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly state: MemberState;
  /** Share groups have no static members. */
  readonly instanceId?: string | null;
}

/** What the heartbeats of all kinds have. */
export type ModernRequest = Pick<ModernMember, 'memberId' | 'memberEpoch' | 'instanceId'>;

/** The epoch of the group after this decision. */
export interface NextEpoch {
  readonly epoch: number;
  /** Whether the member wants other topics than before. */
  readonly subscriptionChanged: boolean;
}

/** A member's target, and the epoch that it was computed for. */
export interface MemberTarget<Target> {
  readonly epoch: number;
  readonly target: Target;
  /** Why the latest epoch has no target yet. */
  readonly delayedBy?: string;
}

/** A member before and after its metadata has been updated. */
export interface MemberChange<Member> {
  /** For a static member that is replaced: the old one, with the new member id. */
  readonly present: Member;
  readonly updated: Member;
}

/** What a heartbeat has led to. */
export interface Outcome<K extends ModernKind> {
  readonly request: Kinds[K]['request'];
  readonly present: Kinds[K]['member'];
  readonly member: Kinds[K]['member'];
  readonly next: Kinds[K]['next'];
  readonly target: MemberTarget<Kinds[K]['target']>;
}

/** What only one kind of group keeps: mostly indexes over its members. */
export interface GroupDetails<K extends ModernKind> {
  /** A member has joined or changed: this is how it is now. */
  add(member: Kinds[K]['member']): void;
  /** A member is about to change or to leave: this is how it was. */
  remove(member: Kinds[K]['member']): void;
  /** A member has left. */
  forget?(member: Kinds[K]['member'], group: ModernGroup<K>): void;
  /** Applies an entry that only this kind of group has. */
  apply(entry: Kinds[K]['entry'], wallMs: number): void;
}

export interface GroupKind<K extends ModernKind> {
  readonly type: K;
  /** The epoch of a group without entries. */
  readonly initialEpoch: Kinds[K]['epoch'];
  readonly emptyTarget: Kinds[K]['target'];
  newDetails(): Kinds[K]['details'] & GroupDetails<K>;
  newMember(memberId: string): Kinds[K]['member'];
  /** The member without partitions or tasks. */
  withoutAssignment(member: Kinds[K]['member']): Kinds[K]['member'];

  /** The group's state, where it does not follow from epochs. */
  stateOf?(group: ModernGroup<K>): 'NotReady' | 'Stable' | undefined;
  /** Whether members read the topic, so that its offsets must stay. */
  isSubscribedTo(group: ModernGroup<K>, topic: string): boolean;
  /** Whether the group must look at its topics again when this one has changed. */
  dependsOn(group: ModernGroup<K>, topic: string): boolean;

  /** Makes a group of this kind of a classic one; undefined when that is not possible. */
  upgrade?(classic: ClassicGroup, context: DecisionContext): ModernGroup<K> | Refusal | undefined;

  /** Whether a request with the previous epoch reports nothing that the member does not have. */
  ownsReported(member: Kinds[K]['member'], request: Kinds[K]['request']): boolean;
  /** The member with what the request says of it; the same object when nothing is new. */
  update(member: Kinds[K]['member'], request: Kinds[K]['request']): Kinds[K]['member'];
  /** Begins another epoch if members, their topics or the configuration have changed. */
  nextEpoch(
    group: ModernGroup<K>,
    change: MemberChange<Kinds[K]['member']>,
    request: Kinds[K]['request'],
    context: DecisionContext,
  ): Kinds[K]['next'] | Refusal;

  /** Computes the target of all members. One that is not in the answer gets nothing. */
  assign(
    group: ModernGroup<K>,
    members: ReadonlyMap<string, Kinds[K]['member']>,
    next: Kinds[K]['next'],
    context: DecisionContext,
  ): ReadonlyMap<string, Kinds[K]['target']>;
  sameTarget(a: Kinds[K]['target'], b: Kinds[K]['target']): boolean;

  /** What the request says that the member has; null when it does not say. */
  reported(request: Kinds[K]['request']): Kinds[K]['reported'];
  /**
   * The member one step closer to its target; the same object when there is no step to take.
   * Undefined when its state is not understood and it must join again.
   */
  reconcile(
    group: ModernGroup<K>,
    member: Kinds[K]['member'],
    to: MemberTarget<Kinds[K]['target']>,
    how: { readonly subscriptionChanged: boolean; readonly reported: Kinds[K]['reported'] },
    context: DecisionContext,
  ): Kinds[K]['member'] | undefined;
  /**
   * How long the member may take to give up partitions or tasks; undefined when it has none to give
   * up.
   */
  revocationTimeoutMs(member: Kinds[K]['member']): number | undefined;

  answer(group: ModernGroup<K>, outcome: Outcome<K>, context: DecisionContext): Kinds[K]['reply'];
  /** A reply with an error, or to a member that has left. */
  refuse(errorCode: number, errorMessage: string | null): Kinds[K]['reply'];

  /** Called for each request to leave, also of unknown members. */
  beforeLeaving?(group: ModernGroup<K>, request: Kinds[K]['request']): void;
  /** The member while it is away, if it is static and will be back. */
  away?(member: Kinds[K]['member']): Kinds[K]['member'];
  /** Makes a classic group if the remaining members need one. False when they do not. */
  downgrade?(
    group: ModernGroup<K>,
    leaving: readonly Kinds[K]['member'][],
    context: DecisionContext,
  ): boolean;
  /** The next epoch, which begins because members have left. */
  epochWithout(
    group: ModernGroup<K>,
    leaving: readonly Kinds[K]['member'][],
    context: DecisionContext,
  ): Kinds[K]['epoch'];

  /** Whether the member uses the classic protocol, and knows its errors only. */
  isClassic?(member: Kinds[K]['member']): boolean;
  /** The member epoch since which the member has a partition of a topic. */
  ownedSince?(
    group: ModernGroup<K>,
    member: Kinds[K]['member'],
    partition: { readonly topic: string; readonly topicId: string; readonly index: number },
    options: GroupOptions,
  ): number | undefined;
  /** Whether the member's offset for this partition is that of a deleted topic with the same name. */
  readsPredecessor?(
    member: Kinds[K]['member'],
    partition: { readonly topic: string; readonly topicId: string; readonly index: number },
    options: GroupOptions,
  ): boolean;

  describe(group: ModernGroup<K>, options: GroupOptions): Kinds[K]['described'];
  /** What deletes an empty group. */
  tombstones(group: ModernGroup<K>): readonly GroupEntry[];
}
