/**
 * A modern group: its members, its epoch and its target. It changes only by entries of the log;
 * `heartbeat.ts` and `leave.ts` decide which ones are written.
 *
 * Spec: KIP-848, KIP-932, KIP-1071.
 */
import type { GroupEntry } from '../entries.ts';
import type { SharedEntry } from './entries.ts';
import type { GroupDetails, GroupKind, Kinds, ModernKind, ModernMember } from './group-kind.ts';
import { LEAVING } from './member-state.ts';
import { Refresh } from './refresh.ts';

type ModernGroupState = 'Empty' | 'NotReady' | 'Assigning' | 'Reconciling' | 'Stable';

/** Of groups for which no target has been computed yet. */
const INITIAL_TARGET_EPOCH = 1;

export class ModernGroup<K extends ModernKind> {
  readonly type: K;
  readonly groupId: string;
  /** What differs between kinds of groups. */
  readonly kind: GroupKind<K>;
  /** What only this kind of group keeps. */
  readonly details: Kinds[K]['details'] & GroupDetails<K>;
  /** The epoch, which grows whenever a new target is needed, and what it was begun with. */
  current: Kinds[K]['epoch'];
  /** The group epoch that the target was computed for, and when; 0 when that is not known. */
  targetEpoch: number = INITIAL_TARGET_EPOCH;
  targetTimestampMs = 0;
  /** The target of each member, which it reaches one heartbeat at a time. */
  readonly targets: Map<string, Kinds[K]['target']> = new Map();
  /** When to look at the topics again. Not in the log. */
  readonly refresh: Refresh = new Refresh();
  readonly #members = new Map<string, Kinds[K]['member']>();
  /** Member ids by instance id. */
  readonly #staticMembers = new Map<string, string>();

  constructor(kind: GroupKind<K>, groupId: string) {
    this.type = kind.type;
    this.kind = kind;
    this.groupId = groupId;
    this.current = kind.initialEpoch;
    this.details = kind.newDetails();
  }

  get epoch(): number {
    return this.current.epoch;
  }

  get members(): ReadonlyMap<string, Kinds[K]['member']> {
    return this.#members;
  }

  get isEmpty(): boolean {
    return this.#members.size === 0;
  }

  get state(): ModernGroupState {
    if (this.isEmpty) return 'Empty';
    const state = this.kind.stateOf?.(this);
    if (state !== undefined) return state;
    if (this.epoch > this.targetEpoch) return 'Assigning';
    for (const { state: memberState, memberEpoch } of this.#members.values()) {
      if (memberState !== 'stable' || memberEpoch !== this.targetEpoch) return 'Reconciling';
    }
    return 'Stable';
  }

  isSubscribedTo(topic: string): boolean {
    return this.kind.isSubscribedTo(this, topic);
  }

  /** Whether the group must look at its topics again when this one has changed. */
  dependsOn(topic: string): boolean {
    return this.kind.dependsOn(this, topic);
  }

  /** What deletes the group when it is empty. */
  tombstones(): readonly GroupEntry[] {
    return this.kind.tombstones(this);
  }

  targetOf(memberId: string): Kinds[K]['target'] {
    return this.targets.get(memberId) ?? this.kind.emptyTarget;
  }

  staticMember(instanceId: string): Kinds[K]['member'] | undefined {
    return this.#members.get(this.#staticMembers.get(instanceId) ?? '');
  }

  /** The id under which the group knows this member: its own, or that of the static member it replaces. */
  placeOf({ memberId, instanceId = null }: Pick<ModernMember, 'memberId' | 'instanceId'>): string {
    return instanceId === null ? memberId : (this.#staticMembers.get(instanceId) ?? memberId);
  }

  /** All members, `updated` in its own place or in that of the member it replaces. */
  membersWith(updated: Kinds[K]['member']): Map<string, Kinds[K]['member']> {
    const place = this.placeOf(updated);
    const members = new Map<string, Kinds[K]['member']>();
    for (const [memberId, member] of this.#members) {
      const isUpdated = memberId === updated.memberId || memberId === place;
      if (isUpdated) members.set(updated.memberId, updated);
      else members.set(memberId, member);
    }
    return members.set(updated.memberId, updated);
  }

  /** Applies one entry. The one that deletes the group is handled by `ModernGroups`. */
  apply(entry: SharedEntry<K>): void {
    switch (entry.type) {
      case 'group-epoch':
        this.current = entry.value ?? this.current;
        return;
      case 'target-epoch':
        this.targetEpoch = entry.value?.epoch ?? -1;
        this.targetTimestampMs = entry.value?.timestampMs ?? 0;
        return;
      case 'target-assignment':
        if (entry.value === null) this.targets.delete(entry.memberId);
        else this.targets.set(entry.memberId, entry.value);
        return;
      case 'member':
        if (entry.value === null) this.#remove(entry.memberId);
        else this.put({ ...this.#memberOf(entry.memberId), ...entry.value });
        return;
      case 'current-assignment':
        if (entry.value === null) this.#takeAssignment(entry.memberId);
        else this.put({ ...this.#memberOf(entry.memberId), ...entry.value });
    }
  }

  put(member: Kinds[K]['member']): void {
    const present = this.#members.get(member.memberId);
    if (present !== undefined) this.details.remove(present);
    this.#members.set(member.memberId, member);
    this.details.add(member);
    const { memberId, instanceId = null }: ModernMember = member;
    if (instanceId !== null) this.#staticMembers.set(instanceId, memberId);
  }

  #remove(memberId: string): void {
    const member = this.#members.get(memberId);
    if (member === undefined) return;
    this.#members.delete(memberId);
    this.details.remove(member);
    this.details.forget?.(member, this);
    const { instanceId = null }: ModernMember = member;
    // A member that was replaced has left its instance id to the one that came after it.
    if (instanceId !== null && this.#staticMembers.get(instanceId) === memberId) {
      this.#staticMembers.delete(instanceId);
    }
  }

  /** The first tombstone of a member that leaves; the last one removes it. */
  #takeAssignment(memberId: string): void {
    const member = this.#members.get(memberId);
    if (member === undefined) return;
    const without = this.kind.withoutAssignment(member);
    this.put({ ...without, memberEpoch: LEAVING, previousMemberEpoch: LEAVING });
  }

  #memberOf(memberId: string): Kinds[K]['member'] {
    return this.#members.get(memberId) ?? this.kind.newMember(memberId);
  }
}
