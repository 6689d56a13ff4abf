/**
 * What only consumer groups keep: subscriptions, the assignors that members ask
 * for, and the owner of each partition. All of it follows from the members.
 *
 * Spec: KIP-848.
 */
import type { GroupDetails } from '../modern/group-kind.ts';
import type { OwnedPartitions } from '../modern/partitions.ts';
import { Subscriptions } from '../modern/subscriptions.ts';
import type { ConsumerMember } from './consumer-member.ts';
import type { ConsumerPatternEntry, ConsumerTopicsEntry } from './types.ts';

export class ConsumerDetails implements GroupDetails<'consumer'> {
  readonly subscriptions: Subscriptions = new Subscriptions();
  /** Whether there is a record of Kafka 4.0 and before that is to be deleted. */
  hasPartitionMetadata = false;
  /** How many members use the classic protocol. */
  classicCount = 0;
  /** How many of them support each assignment protocol. */
  readonly #classicProtocols = new Map<string, number>();
  readonly #assignors = new Map<string, number>();
  readonly #partitionEpochs = new Map<string, Map<number, number>>();

  add(member: ConsumerMember): void {
    this.#count(member, 1);
    this.subscriptions.add(member);
    this.#own(member.assigned, member.memberEpoch);
    this.#own(member.pendingRevocation, member.memberEpoch);
  }

  remove(member: ConsumerMember): void {
    this.#count(member, -1);
    this.subscriptions.remove(member);
    this.#disown(member.assigned, member.memberEpoch);
    this.#disown(member.pendingRevocation, member.memberEpoch);
  }

  apply(entry: ConsumerPatternEntry | ConsumerTopicsEntry): void {
    if (entry.type === 'consumer-topics') this.hasPartitionMetadata = entry.value !== null;
    else this.subscriptions.resolve(entry.pattern, entry.value ?? undefined);
  }

  /** The member epoch of the partition's owner; undefined when it has none. */
  partitionEpoch(topicId: string, partition: number): number | undefined {
    return this.#partitionEpochs.get(topicId)?.get(partition);
  }

  /** The assignor that most members ask for, if `updated` replaces `present`. */
  preferredAssignor(present?: ConsumerMember, updated?: ConsumerMember): string | undefined {
    if (present?.serverAssignor === updated?.serverAssignor) return mostFrequent(this.#assignors);
    const counts = new Map(this.#assignors);
    count(counts, present?.serverAssignor, -1);
    count(counts, updated?.serverAssignor, 1);
    return mostFrequent(counts);
  }

  /** Whether all classic members support one of these protocols. */
  supportsClassic(protocols: readonly { readonly name: string }[]): boolean {
    return protocols.some(
      ({ name }) => (this.#classicProtocols.get(name) ?? 0) === this.classicCount,
    );
  }

  #count({ serverAssignor, classic }: ConsumerMember, change: 1 | -1): void {
    count(this.#assignors, serverAssignor, change);
    if (classic === null) return;
    this.classicCount += change;
    for (const { name } of classic.protocols) count(this.#classicProtocols, name, change);
  }

  #own(owned: OwnedPartitions, memberEpoch: number): void {
    for (const [topicId, partitions] of owned) {
      let epochs = this.#partitionEpochs.get(topicId);
      if (epochs === undefined) this.#partitionEpochs.set(topicId, (epochs = new Map()));
      for (const partition of partitions.keys()) epochs.set(partition, memberEpoch);
    }
  }

  #disown(owned: OwnedPartitions, memberEpoch: number): void {
    for (const [topicId, partitions] of owned) {
      const epochs = this.#partitionEpochs.get(topicId);
      if (epochs === undefined) continue;
      for (const partition of partitions.keys()) {
        // With another epoch it has another owner already.
        if (epochs.get(partition) === memberEpoch) epochs.delete(partition);
      }
      if (epochs.size === 0) this.#partitionEpochs.delete(topicId);
    }
  }
}

function count(counts: Map<string, number>, name: string | null | undefined, change: 1 | -1): void {
  if (name === null || name === undefined) return;
  const value = (counts.get(name) ?? 0) + change;
  if (value > 0) counts.set(name, value);
  else counts.delete(name);
}

function mostFrequent(counts: ReadonlyMap<string, number>): string | undefined {
  let most: string | undefined;
  let highest = 0;
  for (const [name, value] of counts) {
    if (value <= highest) continue;
    most = name;
    highest = value;
  }
  return most;
}
