/** The offsets that groups get in restored topics. */
import type { GroupCopy, Manifest, TopicCopy } from '../manifest.ts';

/** Where the earlier backup has no offset in this very topic, a group goes to the beginning. */
export function rewound(
  later: Manifest,
  earlier: Manifest | undefined,
  topics: readonly TopicCopy[],
  restored: readonly string[],
): GroupCopy[] {
  const earlierIds = new Set(earlier?.topics.map(({ id }) => id));
  const kept = topics.filter(({ id }) => earlierIds.has(id)).map(({ name }) => name);
  const same = new Set([...kept, ...restored]);
  const versions = [
    ...later.groups.map((group) => ({
      ...group,
      offsets: group.offsets.map((each) => ({ ...each, offset: 0, metadata: '' })),
    })),
    ...(earlier?.groups ?? []).map((group) => ({
      ...group,
      offsets: group.offsets.map((each) =>
        same.has(each.topic) ? each : { ...each, offset: 0, metadata: '' },
      ),
    })),
  ];
  const groups = new Map<string, GroupCopy>();
  for (const group of versions) {
    const all = [...(groups.get(group.id)?.offsets ?? []), ...group.offsets];
    const offsets = new Map(all.map((each) => [`${each.topic} ${each.partition}`, each]));
    groups.set(group.id, { ...group, offsets: [...offsets.values()] });
  }
  return [...groups.values()];
}

/** With an offset out of range, a consumer would go to the end by default. */
export function withinTopics(
  groups: readonly GroupCopy[],
  topics: readonly TopicCopy[],
): readonly GroupCopy[] {
  const copies = new Map(topics.map(({ name, partitions }) => [name, partitions]));
  return groups.flatMap((group) => {
    const offsets = group.offsets.flatMap((each) => {
      const copy = copies.get(each.topic)?.[each.partition];
      return copy === undefined
        ? []
        : { ...each, offset: Math.min(Math.max(each.offset, copy.startOffset), copy.endOffset) };
    });
    return offsets.length === 0 ? [] : { ...group, offsets };
  });
}
