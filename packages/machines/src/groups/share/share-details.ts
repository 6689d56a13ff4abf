/**
 * What only share groups keep: the partitions that have share state. The records that members have
 * acquired are known to the partitions' leaders.
 *
 * Spec: KIP-932.
 */
import type { GroupDetails } from '../modern/group-kind.ts';
import { Subscriptions } from '../modern/subscriptions.ts';
import type { ShareMember } from './share-member.ts';
import type { ShareStateEntry, ShareStateValue } from './types.ts';

export class ShareDetails implements GroupDetails<'share'> {
  readonly subscriptions: Subscriptions = new Subscriptions();
  /** Undefined before the first partition is to be shared. */
  shared: ShareStateValue | undefined = undefined;
  /**
   * When the initialization of each topic began. Not in the log: a new coordinator waits the whole
   * time again.
   */
  readonly initializingSinceMs: Map<string, number> = new Map();
  /** The result of `hasUnassigned`, and the target that it is for. */
  checked: { readonly targetEpoch: number; readonly hasUnassigned: boolean } | undefined =
    undefined;

  add(member: ShareMember): void {
    this.subscriptions.add(member);
  }

  remove(member: ShareMember): void {
    this.subscriptions.remove(member);
  }

  apply({ value }: ShareStateEntry, wallMs: number): void {
    this.shared = value ?? undefined;
    this.checked = undefined;
    const initializing = value?.initializing;
    for (const topicId of this.initializingSinceMs.keys()) {
      if (initializing?.has(topicId) !== true) this.initializingSinceMs.delete(topicId);
    }
    for (const topicId of initializing?.keys() ?? []) this.initializingSinceMs.set(topicId, wallMs);
  }
}
