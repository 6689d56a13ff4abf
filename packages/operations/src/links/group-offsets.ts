/** Reads and writes the positions of a group, of whatever type. */
import type { Admin, CommittedOffset, GroupListing } from '@odradek/client/any-world';

type Group = Pick<GroupListing, 'id' | 'type'>;

/** Not those of Connect workers or registries, which only elect a leader. */
export function hasOffsets({ protocolType }: GroupListing): boolean {
  return ['', 'consumer', 'share', 'streams'].includes(protocolType);
}

export async function hasMembers(
  admin: Admin,
  { id, state }: GroupListing,
  signal: AbortSignal,
): Promise<boolean> {
  if (state !== '') return !/^(empty|dead)$/i.test(state);
  // Before Kafka 2.6, the list has no states.
  const [described] = await admin.describeGroups([id], { signal });
  return (described?.members.length ?? 0) > 0;
}

export async function offsetsOf(
  admin: Admin,
  { id, type }: Group,
  options: { readonly signal: AbortSignal; readonly requireStable: boolean },
): Promise<readonly CommittedOffset[]> {
  if (type !== 'share') return admin.listGroupOffsets(id, undefined, options);
  const starts = await admin.listShareGroupOffsets(id, undefined, options);
  return starts.map(({ topic, partition, startOffset: offset }) => ({
    topic,
    partition,
    offset,
    leaderEpoch: -1,
    metadata: '',
  }));
}

/** Without leader epochs, which each cluster counts for itself. The group must have no members. */
export function setOffsets(
  admin: Admin,
  { id, type }: Group,
  offsets: readonly CommittedOffset[],
  signal: AbortSignal,
): Promise<void> {
  return type === 'share'
    ? admin.alterShareGroupOffsets(
        id,
        offsets.map(({ topic, partition, offset }) => ({ topic, partition, startOffset: offset })),
        { signal },
      )
    : admin.alterGroupOffsets(
        id,
        offsets.map((each) => ({ ...each, leaderEpoch: -1 })),
        { signal },
      );
}
