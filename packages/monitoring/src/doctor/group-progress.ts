/** Tells which groups do not get on with the records that wait for them. */
import type { GroupDescription, TopicPartition } from '@odradek/client';
import { type Affected, LATEST, nameOf, offsetsAt, type Patient, type Symptoms } from './check.ts';
import { affected, agesOf, limitedTo, type Waiting } from './group-offsets.ts';
import { type GroupWatch, type Look, NO_OFFSET } from './group-watch.ts';
import { type PartitionActivity, QUIET_MS } from './partition-activity.ts';

/** By default consumers commit every 5 s, Streams every 30 s, and Connect's sinks every 60 s. A share group's locks last 30 s. */
const patienceMs = { consumer: 10_000, streams: 40_000, sink: 70_000, share: 40_000 };
/** Records that are younger may just wait for the next commit. */
const WAITED_MS = 90_000;
const BEHIND_MS = 600_000;
const SECOND_LOOK_MS = 1000;

interface Positions {
  readonly groups: ReadonlyMap<string, GroupDescription>;
  readonly waiting: readonly Waiting[];
  readonly uncommitted: readonly Waiting[];
  /** By partition. Unlike the ends of `waiting`, they include open transactions. */
  readonly ends: ReadonlyMap<string, number>;
}

type Watched = Waiting & Look & { readonly hasMembers: boolean };

export async function checkProgress(
  patient: Patient,
  watch: GroupWatch,
  positions: Positions,
): Promise<Symptoms> {
  const { abandoned, dormant, dropped, watched, unstarted, isBehind } = await suspectsOf(
    patient,
    watch,
    positions,
  );
  const idle = [...positions.groups.values()].filter(isNotReady).map(({ id }) => lookAtTasks(id));
  const looks = [...watched, ...unstarted, ...idle];
  const verdicts = watch.judge(looks, patient.clock.monotonicMs());
  const verdictOf = new Map(looks.map((look, index) => [look, verdicts[index]]));
  const isStuck = (look: Look): boolean => verdictOf.get(look) === 'stuck';
  const isShared = ({ group }: Waiting): boolean => positions.groups.get(group)?.type === 'share';
  const stuck = watched.filter(isStuck);
  const deserted = [...abandoned, ...stuck.filter(({ hasMembers }) => !hasMembers)];
  const stalled = stuck.filter(({ hasMembers }) => hasMembers);
  const overdue = (each: Look): string =>
    `no commit within ${(watch.watchMs || each.patienceMs) / 1000} s`;
  return {
    GroupStuck: stalled
      .filter((each) => !isShared(each))
      .map((each) => affected(each, `, ${overdue(each)}${openTransactionIn(each, positions)}`)),
    ShareGroupStuck: [...deserted, ...stalled].filter(isShared).map(withLag),
    GroupHasNoOffset: unstarted.filter(isStuck).map((each) => ({
      text: `${each.group} in ${each.place}, ${overdue(each)} of new records`,
      names: { GROUP: each.group },
    })),
    GroupAbandoned: deserted.filter((each) => !isShared(each)).map(withLag),
    GroupBehind: watched
      .filter((each) => verdictOf.get(each) === 'slow' && isBehind(each))
      .map(withLag),
    StreamsNotReady: idle
      .filter(isStuck)
      .map(({ group }) => ({ text: group, names: { APPLICATION: group } })),
    remarks: [
      ...remarkOn(
        unstarted.filter((each) => verdictOf.get(each) === 'unknown'),
        'has no committed offset, so its lag is unknown. It has started at the end, or is stuck at the first records',
      ),
      ...remarkOn(
        dormant,
        'has no members and unread records, but none is from the last hour, and none came during the check. If it is no longer needed, delete it',
      ),
      ...remarkOn(
        dropped,
        'has records waiting, but none of its members reads them. If it should no longer read that topic, remove its offsets with `odradek groups delete-offsets GROUP --topic TOPIC`',
      ),
    ],
  };
}

/** Sorts the partitions whose records have waited too long by how their group is judged. */
async function suspectsOf(
  patient: Patient,
  { watchMs, activity }: GroupWatch,
  { groups, waiting, uncommitted }: Positions,
) {
  const all = [...waiting, ...uncommitted];
  const [future, waited, behind, quiet] = await Promise.all([
    agesOf(patient, all, -WAITED_MS),
    agesOf(patient, all, WAITED_MS),
    agesOf(patient, waiting, BEHIND_MS),
    agesOf(patient, waiting, QUIET_MS),
  ]);
  // The age of a record from a clock that is ahead is unknown.
  const hasWaited = (each: Waiting): boolean => waited.isOlder(each) || !future.isOlder(each);
  const isDue = (each: Waiting): boolean => watchMs > 0 || hasWaited(each);
  const isDeserted = ({ group }: Waiting): boolean => groups.get(group)?.members.length === 0;
  const old = waiting.filter((each) => isDeserted(each) && quiet.isQuiet(each));
  const active = await activeOf(patient, activity, old);
  const abandoned: Waiting[] = [];
  const dormant: Waiting[] = [];
  const dropped: Waiting[] = [];
  const watched: Watched[] = [];
  for (const each of waiting.filter(isDue)) {
    const group = groups.get(each.group);
    if (group === undefined || isNotReady(group)) continue;
    const hasMembers = group.members.length > 0;
    const look = { ...each, hasMembers, place: nameOf(each), patienceMs: patienceOf(group) };
    if (hasMembers) {
      if (isResponsible(group, each)) watched.push(look);
      else if (group.state === 'Stable' && hasWaited(each)) dropped.push(each);
    } else if (!hasWaited(each)) continue;
    else if (quiet.isQuiet(each) && !active.has(nameOf(each))) dormant.push(each);
    else if (group.protocolType !== '') abandoned.push(each);
    // Flink, for one, commits without being a member, and only with its checkpoints.
    else if (behind.isOlder(each)) watched.push(look);
  }
  const unstarted = uncommitted.filter(isDue).flatMap((each) => {
    const group = groups.get(each.group);
    if (group === undefined) return [];
    const look = { place: nameOf(each), offset: NO_OFFSET, patienceMs: patienceOf(group) };
    return { ...each, ...look, isQuiet: watchMs === 0 && waited.isQuiet(each) };
  });
  return { abandoned, dormant, dropped, watched, unstarted, isBehind: behind.isOlder };
}

/** The names of those partitions that get records. It looks twice at one that is new to it. */
async function activeOf(
  patient: Patient,
  activity: PartitionActivity,
  waiting: readonly Waiting[],
): Promise<ReadonlySet<string>> {
  const isKnown = waiting.every((each) => activity.knows(nameOf(each)));
  const ends = new Map(waiting.map((each) => [nameOf(each), each.end]));
  const active = activity.note(ends, patient.clock.monotonicMs());
  // In a cluster that is not whole, all checks together have about that time.
  if (isKnown || patient.quorum === undefined || patient.silent.size > 0) return active;
  await patient.clock.sleep(SECOND_LOOK_MS, patient.how.signal);
  const later = await offsetsAt(limitedTo(patient, waiting), LATEST, 'read_committed');
  return activity.note(later, patient.clock.monotonicMs());
}

/** Flink keeps a transaction open for minutes, so this is a finding only after five of them. */
export async function remarkOnHeld(
  patient: Patient,
  groups: Positions['groups'],
  held: readonly Waiting[],
): Promise<string[]> {
  const { isOlder } = await agesOf(patient, held, WAITED_MS);
  return remarkOn(
    held.filter((each) => {
      const group = groups.get(each.group);
      return group !== undefined && isResponsible(group, each) && isOlder(each);
    }),
    `has waited behind an open transaction for more than ${WAITED_MS / 1000} s. \`kafka-transactions.sh list\` shows its producer`,
  );
}

/** As after partitions were added under a consumer that assigns them itself. Some read only a part on purpose. */
export async function remarkOnUnread(
  patient: Patient,
  unread: readonly Waiting[],
): Promise<string[]> {
  const [waited, quiet] = await Promise.all([
    agesOf(patient, unread, WAITED_MS),
    agesOf(patient, unread, QUIET_MS),
  ]);
  return remarkOn(
    unread.filter((each) => waited.isOlder(each) && !quiet.isQuiet(each)),
    'has neither a member nor an offset, although it reads other partitions of the topic. If partitions were added, restart its consumers',
  );
}

/** A reader of committed records waits there, and may have only aborted ones before it. */
function openTransactionIn(waiting: Waiting, { ends }: Positions): string {
  const isOpen = (ends.get(nameOf(waiting)) ?? 0) > waiting.end;
  return isOpen ? `; a transaction is open at offset ${waiting.end}` : '';
}

function remarkOn(all: readonly Waiting[], what: string): string[] {
  const [first] = all;
  if (first === undefined) return [];
  const others = all.length > 1 ? ` The same holds for ${all.length - 1} more.` : '';
  return [`In ${nameOf(first)}, the group ${first.group} ${what}.${others}`];
}

function isNotReady({ state, assignor, members }: GroupDescription): boolean {
  return assignor === 'odradek-streams'
    ? members.length > 0 && members.every(({ assignment }) => assignment.length === 0)
    : state === 'NotReady';
}

/** An application has no tasks for some seconds after its start. */
function lookAtTasks(group: string): Look {
  return { group, place: 'tasks', offset: 0, end: 0, patienceMs: patienceMs.consumer };
}

/** A group keeps the offsets of topics that it has stopped reading. One that rebalances has no assignments. */
function isResponsible({ state, members }: GroupDescription, partition: TopicPartition): boolean {
  const name = nameOf(partition);
  return (
    state.endsWith('Rebalance') ||
    members.some(({ assignment }) => assignment.some((each) => nameOf(each) === name))
  );
}

function patienceOf({ id, type, assignor }: GroupDescription): number {
  if (type === 'streams' || ['stream', 'odradek-streams'].includes(assignor))
    return patienceMs.streams;
  if (type === 'share') return patienceMs.share;
  return id.startsWith('connect-') ? patienceMs.sink : patienceMs.consumer;
}

function withLag(each: Waiting): Affected {
  return affected(each, `, with a lag of ${each.lag ?? each.end - each.offset}`);
}
