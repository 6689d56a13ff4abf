/** Checks whether groups have missed records, have members, and make progress. */
import type { GroupDescription, GroupListing } from '@odradek/client';
import { tableReportOf } from '@odradek/operations/iceberg';
import { VIEW_PREFIX } from '@odradek/operations/topics';
import { BACKUP_GROUP, RESTORE_GROUP } from '@odradek/wire/backup-mark';
import { some } from '@odradek/world/text';
import {
  type Affected,
  EARLIEST,
  LATEST,
  nameOf,
  offsetsAt,
  type Patient,
  type Symptoms,
} from './check.ts';
import {
  affected,
  type GroupOffset,
  limitedTo,
  offsetsOf,
  uncommittedOf,
  unreadOf,
  type Waiting,
} from './group-offsets.ts';
import { checkProgress, remarkOnHeld, remarkOnUnread } from './group-progress.ts';
import { type GroupWatch, hasRecords } from './group-watch.ts';
import { copiedTopicsOf } from './link-check.ts';
import { checkRestore } from './restore-check.ts';

/**
 * `idleSinks` are the groups of connectors that are paused, or have a finding of their own. Of
 * the groups of views, only `workingViews` are checked.
 */
export async function checkGroups(
  patient: Patient,
  watch: GroupWatch,
  idleSinks: Promise<ReadonlySet<string>>,
  workingViews: Promise<ReadonlySet<string>>,
): Promise<Symptoms> {
  const [idle, working] = await Promise.all([idleSinks, workingViews]);
  const look = (listed: readonly GroupListing[]): Promise<Symptoms> => {
    const groups = listed.filter(({ id }) => !id.startsWith(VIEW_PREFIX) || working.has(id));
    return lookAt({ ...patient, groups: () => Promise.resolve(groups) }, watch, idle);
  };
  const symptoms = await look(await patient.groups());
  if (watch.watchMs === 0 || watch.undecided.length === 0) return symptoms;
  await patient.clock.sleep(watch.watchMs, patient.how.signal);
  return look(await patient.admin.listGroups(patient.how));
}

async function lookAt(
  patient: Patient,
  watch: GroupWatch,
  idleSinks: ReadonlySet<string>,
): Promise<Symptoms> {
  const groups = (await patient.groups()).filter(
    ({ id }) => id !== RESTORE_GROUP && id !== BACKUP_GROUP,
  );
  const [offsets, copies] = await Promise.all([
    offsetsOf(patient, groups),
    copiedTopicsOf(patient),
  ]);
  const read = limitedTo(patient, offsets);
  // After the offsets, since groups and partitions advance meanwhile.
  const [starts, ends, stableEnds] = await Promise.all([
    offsetsAt(read, EARLIEST),
    offsetsAt(read, LATEST),
    offsetsAt(read, LATEST, 'read_committed'),
  ]);
  const shared = new Set(groups.filter(({ type }) => type === 'share').map(({ id }) => id));
  // Iceberg tables have a check of their own, which knows their commit interval.
  const ofReaders = offsets.filter(({ metadata }) => tableReportOf(metadata) === undefined);
  const own = ofReaders.filter(({ group }) => !shared.has(group));
  const empty = new Set(groups.filter(({ state }) => state === 'Empty').map(({ id }) => id));
  const busy = ofReaders
    .filter(({ group, lag }) => !idleSinks.has(group) && lag !== 0)
    .filter(({ group, topic }) => !(copies.has(topic) && empty.has(group)));
  const upTo = (offsets: ReadonlyMap<string, number>): Waiting[] =>
    busy
      .map((each) => ({ ...each, end: offsets.get(nameOf(each)) ?? 0 }))
      .filter(({ offset, end }) => hasRecords(offset, end));
  const waiting = upTo(stableEnds);
  const held = upTo(ends).filter((each) => {
    const stableEnd = stableEnds.get(nameOf(each)) ?? 0;
    return each.offset <= stableEnd && !hasRecords(each.offset, stableEnd);
  });
  const described = await describe(patient, waiting);
  const committing = described
    .values()
    .filter(({ id }) => !shared.has(id) && !idleSinks.has(id) && !isConsole(id));
  const uncommitted = await uncommittedOf(patient, committing, own);
  const { remarks = [], ...progress } = await checkProgress(patient, watch, {
    groups: described,
    waiting,
    uncommitted,
    ends,
  });
  return {
    ...(await checkRestore(patient)),
    GroupAhead: aheadOf(offsets, ends),
    GroupMissedRecords: own
      .filter((each) => each.offset < (starts.get(nameOf(each)) ?? 0))
      .map((each) => affected(each)),
    ...progress,
    remarks: [
      ...remarks,
      ...remarkOnUnknown(read, ends),
      ...(await remarkOnHeld(patient, described, held)),
      ...(await remarkOnUnread(patient, await unreadOf(patient, own, uncommitted))),
      ...remarkOnLeft(groups, offsets, idleSinks),
    ],
  };
}

function remarkOnUnknown({ partitions }: Patient, ends: ReadonlyMap<string, number>): string[] {
  const names = partitions
    .filter((each) => each.leader >= 0 && !ends.has(nameOf(each)))
    .map(nameOf);
  if (names.length === 0) return [];
  return [
    `Groups and transactions are not checked in ${some(names)}: a new leader knows its end only when enough replicas are in sync.`,
  ];
}

/** A broker forgets an empty group without offsets within ten minutes, so its members were there lately. */
function remarkOnLeft(
  groups: readonly GroupListing[],
  offsets: readonly GroupOffset[],
  idleSinks: ReadonlySet<string>,
): string[] {
  const committing = new Set(offsets.map(({ group }) => group));
  const left = groups
    .filter((group) => group.state === 'Empty' && commitsOffsets(group))
    .map(({ id }) => id)
    .filter((id) => !committing.has(id) && !idleSinks.has(id) && !isConsole(id));
  if (left.length === 0) return [];
  return [
    `The members of these groups have left without ever committing, as after a crash at the start, or their topics were deleted: ${some(left)}.`,
  ];
}

function commitsOffsets({ protocolType }: GroupListing): boolean {
  return protocolType === 'consumer' || protocolType === 'streams';
}

/** Kafka's console consumer commits nothing unless it is given a group. */
function isConsole(groupId: string): boolean {
  return /^console-consumer-\d+$/.test(groupId);
}

/** Offsets beyond the end of their partition, which has lost records that the group had read. */
export async function groupsAhead(patient: Patient): Promise<string[]> {
  const offsets = await offsetsOf(patient, await patient.groups());
  const ends = await offsetsAt(limitedTo(patient, offsets), LATEST);
  return aheadOf(offsets, ends).map(({ text }) => text);
}

function aheadOf(offsets: readonly GroupOffset[], ends: ReadonlyMap<string, number>): Affected[] {
  return offsets.flatMap((each) => {
    const end = ends.get(nameOf(each)) ?? Infinity;
    const names = { TOPIC: each.topic, PARTITION: each.partition, END: end };
    return each.offset > end ? affected(each, `, but the log ends at ${end}`, names) : [];
  });
}

/** The consumer groups and Streams applications that have members, and the groups of these offsets. */
async function describe(
  { admin, how, groups }: Patient,
  offsets: readonly GroupOffset[],
): Promise<ReadonlyMap<string, GroupDescription>> {
  const live = (await groups()).filter((group) => group.state !== 'Empty' && commitsOffsets(group));
  const ids = new Set([...offsets.map(({ group }) => group), ...live.map(({ id }) => id)]);
  const described = await admin.describeGroups([...ids], { ...how, skipMissing: true });
  return new Map(described.map((group) => [group.id, group]));
}
