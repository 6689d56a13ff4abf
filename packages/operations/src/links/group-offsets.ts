/** Reads and writes the positions of a group, of whatever type. */
import {
  type Admin,
  type CommittedOffset,
  type GroupListing,
  SpecialTime,
} from '@odradek/client/any-world';
import { keyOf } from '../partition-key.ts';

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
  return (await shareProgressOf(admin, id, options.signal)).map(({ topic, partition, offset }) => ({
    topic,
    partition,
    offset,
    leaderEpoch: -1,
    metadata: '',
  }));
}

/** The topics in which a share group has finished records beyond its start offset, which is all that can be copied. */
export async function unfinishedTopicsOf(
  admin: Admin,
  { id, type }: Group,
  signal: AbortSignal,
): Promise<string[]> {
  if (type !== 'share') return [];
  const progress = await shareProgressOf(admin, id, signal);
  return progress.flatMap(({ topic, hasFinishedMore }) => (hasFinishedMore ? topic : []));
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

/** A stored start offset may stay behind records that are finished. Only the lag counts those. */
async function shareProgressOf(admin: Admin, id: string, signal: AbortSignal) {
  const known = await admin.listShareGroupOffsets(id, undefined, { signal });
  const questions = known.map(({ topic, partition }) => ({
    topic,
    partition,
    timestamp: SpecialTime.latest,
  }));
  // Before the lag, so that a lag of 0 covers all up to these ends.
  const ends = new Map(
    (await admin.listOffsets(questions, { signal })).map((each) => [keyOf(each), each.offset]),
  );
  const starts = await admin.listShareGroupOffsets(id, undefined, { signal });
  return starts.map(({ topic, partition, startOffset, lag }) => {
    const end = ends.get(keyOf({ topic, partition })) ?? 0;
    const offset = lag === 0 ? Math.max(startOffset, end) : startOffset;
    return { topic, partition, offset, hasFinishedMore: lag > 0 && offset + lag < end };
  });
}
