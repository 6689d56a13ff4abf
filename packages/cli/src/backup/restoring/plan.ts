/** Chooses the backup, and what of it is restored. It asks no cluster. */
import { CommandFailure } from '../../process/failure.ts';
import { type Job, unlessDamaged } from '../job.ts';
import {
  type ClusterState,
  type Configs,
  type GroupCopy,
  type Manifest,
  roleOf,
  type TopicCopy,
} from '../manifest.ts';
import { joinedTopics } from './point-in-time.ts';
import { splitAtLosses, topicsAtTime } from './recreated-topics.ts';
import { hasRecords } from './restored-log.ts';
import { keptLarger, keptLonger } from './retention.ts';
import { earlierState, isStateOf } from './streams-state.ts';
import {
  warningsOf,
  warningsOfEmptied,
  warningsOfRewind,
  warningsOfState,
  warningsOfUncut,
} from './warnings.ts';

interface RestoreChoice {
  readonly id: string | undefined;
  /** None means the whole cluster. */
  readonly topics: readonly string[];
  readonly newName: string | undefined;
  /** Infinite for all records. */
  readonly untilMs: number;
  readonly replicationFactor: number | undefined;
  readonly configs: Configs;
}

export interface PlannedTopic extends TopicCopy {
  readonly untilMs: number;
}

export interface Plan extends ClusterState {
  readonly backup: Manifest;
  readonly choice: RestoreChoice;
  readonly topics: readonly PlannedTopic[];
  readonly groups: readonly GroupCopy[];
  readonly warnings: readonly string[];
}

export async function planRestore(job: Job, choice: RestoreChoice): Promise<Plan> {
  const { untilMs, newName } = choice;
  const isWhole = choice.topics.length === 0;
  const backup = await chooseBackup(job, choice);
  const isBetween = untilMs < backup.timeMs;
  const earlier = isBetween ? await backupBefore(job, choice) : undefined;
  const hasGroups = !job.without.has('groups') && newName === undefined;
  const rewinds = isWhole && isBetween && hasGroups;
  let groups = hasGroups ? [...backup.groups, ...((rewinds && earlier?.groups) || [])] : [];
  const isChosen = ({ name }: TopicCopy): boolean =>
    (isWhole || choice.topics.includes(name)) && !job.isExcluded(name);
  const states = rewinds ? earlierState(groups, backup, earlier).filter(isChosen) : [];
  const isWanted = (topic: TopicCopy): boolean =>
    isChosen(topic) && !(rewinds && isStateOf(groups, topic));
  let selected: readonly TopicCopy[] = backup.topics.filter(isWanted);
  const warnings = warningsOf(backup, [...selected, ...states], untilMs);
  let restored: readonly string[] = [];
  if (earlier !== undefined) {
    const between = { archive: job.archive, earlier, untilMs };
    if (isWhole)
      ({ topics: selected, restored } = await topicsAtTime(selected, between, isWanted, warnings));
    selected = await splitAtLosses(selected, between, warnings);
  }
  // A record with an earlier timestamp may have a later schema.
  const { schemas = [], cut = [] } = Object.groupBy(selected, (topic) =>
    isWhole && roleOf(topic) === 'schemas' ? 'schemas' : 'cut',
  );
  if (isBetween) warnings.push(...warningsOfUncut(schemas));
  const whole = [...schemas, ...states];
  const chosen = [...whole, ...(isBetween ? joinedTopics(cut, earlier, warnings) : cut)].map(
    (topic) => ({
      ...topic,
      name: newName ?? topic.name,
      configs: { ...topic.configs, ...choice.configs },
      untilMs: whole.includes(topic) ? Infinity : untilMs,
    }),
  );
  const topics = await Array.fromAsync(chosen, (topic) => {
    const longer = 'retention.ms' in choice.configs ? topic : keptLonger(topic, backup, warnings);
    const kept = 'retention.bytes' in choice.configs ? longer : keptLarger(longer, warnings);
    return withoutEmptyRanges(job, kept);
  });
  warnings.push(...warningsOfEmptied(chosen, topics));
  if (rewinds && groups.length > 0) {
    groups = rewound(backup, earlier, topics, restored);
    warnings.push(...warningsOfRewind(earlier, states));
  }
  const has = (part: keyof ClusterState): boolean => isWhole && !job.without.has(part);
  const state = {
    settings: has('settings') ? backup.settings : [],
    users: has('users') ? backup.users : [],
    acls: has('acls') ? backup.acls : [],
    quotas: has('quotas') ? backup.quotas : [],
  };
  if (isBetween) warnings.push(...warningsOfState(backup, earlier, state));
  return { backup, choice, topics, warnings, groups: withinTopics(groups, topics), ...state };
}

/** A partition that gets no record starts at its end, so that no consumer has to pass empty batches. */
async function withoutEmptyRanges({ archive }: Job, topic: PlannedTopic): Promise<PlannedTopic> {
  const partitions = await Array.fromAsync(topic.partitions, async (copy) =>
    (await hasRecords(archive, { copy, untilMs: topic.untilMs }))
      ? copy
      : { ...copy, startOffset: copy.endOffset, chunks: [] },
  );
  return { ...topic, partitions };
}

/** Of those that have the topics, the first one after the time, or else the newest. */
async function chooseBackup(job: Job, { id, topics, untilMs }: RestoreChoice): Promise<Manifest> {
  const { archive } = job;
  let chosen: Manifest | undefined;
  for (const each of await archive.choose(id)) {
    const backup = await archive.manifest(each);
    if (!topics.every((name) => idIn(backup, name) !== undefined)) continue;
    if (backup.timeMs >= untilMs || chosen === undefined) chosen = backup;
    if (backup.timeMs < untilMs) break;
  }
  if (chosen === undefined)
    throw new CommandFailure(
      `${id === undefined ? 'no backup has' : 'this backup does not have'} ${topics.join(' and ')}`,
      'odradek backup list with --id shows the topics of a backup.',
    );
  if (id === undefined && topics.length > 0) await checkUnambiguous(job, chosen, topics, untilMs);
  return chosen;
}

/** A producer often creates a deleted topic again, and the next backup has that one. */
async function checkUnambiguous(
  job: Job,
  chosen: Manifest,
  topics: readonly string[],
  untilMs: number,
): Promise<void> {
  for (const id of await job.archive.choose(undefined)) {
    const older = id < chosen.id ? await unlessDamaged(job, job.archive.manifest(id)) : undefined;
    if (older === undefined) continue;
    const recreated = topics.find(
      (name) => ![undefined, idIn(chosen, name)].includes(idIn(older, name)),
    );
    if (recreated !== undefined)
      throw new CommandFailure(
        `${recreated} was deleted and created again, and the backups have both topics`,
        `Add --id ${id} for the earlier one, or --id ${chosen.id} for the later one.`,
      );
    // The topic is the same on both sides of the time, so still older ones are not meant.
    if (
      older.timeMs <= untilMs &&
      untilMs < chosen.timeMs &&
      topics.every((name) => idIn(older, name) !== undefined)
    )
      return;
  }
}

function idIn(backup: Manifest | undefined, topic: string): string | undefined {
  return backup?.topics.find(({ name }) => name === topic)?.id;
}

/** For single topics, the last one that has any of them. */
async function backupBefore(
  { archive }: Job,
  { untilMs, topics }: RestoreChoice,
): Promise<Manifest | undefined> {
  for (const id of await archive.choose(undefined)) {
    const backup = await archive.manifest(id);
    const hasTopic = topics.length === 0 || topics.some((name) => idIn(backup, name) !== undefined);
    if (backup.timeMs <= untilMs && hasTopic) return backup;
  }
  return undefined;
}

/** Where the earlier backup has no offset in this very topic, a group goes to the beginning. */
function rewound(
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
function withinTopics(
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
