/** Where groups stand in their partitions, and how old the records are that wait for them. */
import type { GroupDescription, GroupListing, TopicPartition } from '@odradek/client';
import {
  type Affected,
  EARLIEST,
  forEach,
  LATEST,
  nameOf,
  offsetsAt,
  type Patient,
} from './check.ts';
import { hasRecords } from './group-watch.ts';

export type GroupOffset = TopicPartition & {
  readonly group: string;
  /** For a share group, its start offset. */
  readonly offset: number;
  /** Only for a share group, which may have finished records after that. */
  readonly lag?: number;
  readonly metadata?: string | null;
};
export type Waiting = GroupOffset & { readonly end: number };

export async function offsetsOf(
  { admin, how }: Patient,
  groups: readonly GroupListing[],
): Promise<readonly GroupOffset[]> {
  const all: GroupOffset[] = [];
  await forEach(groups, async ({ id: group, type }) => {
    const found =
      type === 'share'
        ? await admin.listShareGroupOffsets(group, undefined, how)
        : await admin.listGroupOffsets(group, undefined, how);
    for (const each of found) {
      const offset = 'offset' in each ? each.offset : each.startOffset;
      if (offset >= 0) all.push({ ...each, offset, group });
    }
  });
  return all;
}

/** Assigned partitions that have records and no commit. `offset` is that of their first record. */
export async function uncommittedOf(
  patient: Patient,
  groups: Iterable<GroupDescription>,
  committed: readonly GroupOffset[],
): Promise<readonly Waiting[]> {
  const known = new Set(committed.map((each) => `${nameOf(each)} ${each.group}`));
  const assigned = [...groups].flatMap(({ id: group, members }) =>
    members
      .flatMap(({ assignment }) => assignment)
      .filter((each) => !known.has(`${nameOf(each)} ${group}`))
      .map(({ topic, partition }) => ({ topic, partition, group })),
  );
  return withRecords(patient, assigned);
}

/** Partitions with records that a group neither has nor has committed in, of topics where it has. */
export function unreadOf(
  patient: Patient,
  committed: readonly GroupOffset[],
  uncommitted: readonly GroupOffset[],
): Promise<readonly Waiting[]> {
  const known = new Set(
    [...committed, ...uncommitted].map((each) => `${nameOf(each)} ${each.group}`),
  );
  const byTopic = Map.groupBy(patient.partitions, ({ topic }) => topic);
  const readers = new Map(committed.map((each) => [`${each.topic} ${each.group}`, each]));
  const others = [...readers.values()].flatMap(({ topic, group }) =>
    (byTopic.get(topic) ?? []).map(({ partition }) => ({ topic, partition, group })),
  );
  return withRecords(
    patient,
    others.filter((each) => !known.has(`${nameOf(each)} ${each.group}`)),
  );
}

async function withRecords(
  patient: Patient,
  places: readonly Omit<GroupOffset, 'offset'>[],
): Promise<readonly Waiting[]> {
  const read = limitedTo(patient, places);
  const [starts, ends] = await Promise.all([
    offsetsAt(read, EARLIEST),
    offsetsAt(read, LATEST, 'read_committed'),
  ]);
  return places
    .map((each) => ({
      ...each,
      offset: starts.get(nameOf(each)) ?? 0,
      end: ends.get(nameOf(each)) ?? 0,
    }))
    .filter(({ offset, end }) => hasRecords(offset, end));
}

interface Ages {
  /** Whether the next record is older than the age. */
  readonly isOlder: (waiting: Waiting) => boolean;
  /** Whether all records of the partition are. */
  readonly isQuiet: (waiting: Waiting) => boolean;
}

/** By the timestamps of the records. */
export async function agesOf(
  patient: Patient,
  waiting: readonly Waiting[],
  ageMs: number,
): Promise<Ages> {
  const found = await offsetsAt(limitedTo(patient, waiting), patient.nowMs - ageMs);
  const firstYounger = new Map([...found].filter(([, offset]) => offset >= 0));
  return {
    isOlder: (each) => hasRecords(each.offset, firstYounger.get(nameOf(each)) ?? each.end),
    isQuiet: (each) => !firstYounger.has(nameOf(each)),
  };
}

export function limitedTo(patient: Patient, wanted: readonly TopicPartition[]): Patient {
  const names = new Set(wanted.map(nameOf));
  return { ...patient, partitions: patient.partitions.filter((each) => names.has(nameOf(each))) };
}

export function affected(at: GroupOffset, detail = '', names: Affected['names'] = {}): Affected {
  return {
    text: `${at.group} in ${nameOf(at)} at offset ${at.offset}${detail}`,
    names: { GROUP: at.group, ...names },
  };
}
