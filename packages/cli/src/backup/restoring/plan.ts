/** Chooses the backup, and what of it is restored. It asks no cluster. */
import { CommandFailure } from '../../process/failure.ts';
import { type Job, namesText, unlessDamaged } from '../job.ts';
import {
  type ClusterState,
  type Configs,
  type GroupCopy,
  hasPolicy,
  type Manifest,
  roleOf,
  type TopicCopy,
} from '../manifest.ts';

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
  const topics = backup.topics
    .filter(({ name }) => (isWhole || choice.topics.includes(name)) && !job.isExcluded(name))
    .map((topic) => ({
      ...topic,
      name: newName ?? topic.name,
      configs: { ...topic.configs, ...choice.configs },
      // A record with an earlier timestamp may have a later schema.
      untilMs: isWhole && roleOf(topic) === 'schemas' ? Infinity : untilMs,
    }));
  const warnings = warningsOf(backup, topics, choice);
  let groups = job.without.has('groups') || newName !== undefined ? [] : backup.groups;
  if (isWhole && untilMs < backup.timeMs) {
    const earlier = await backupBefore(job, untilMs);
    const ids = new Set(backup.topics.map(({ id }) => id));
    const deleted = earlier?.topics.filter(({ id }) => !ids.has(id)).map(({ name }) => name) ?? [];
    if (deleted.length > 0)
      warnings.push(
        `deleted around that time, and not restored: ${namesText(deleted)}. Restore them with --topic and --id ${earlier?.id}`,
      );
    if (groups.length > 0) {
      groups = rewound(backup, earlier);
      const to =
        earlier === undefined ? 'the beginning' : `their offsets in the backup ${earlier.id}`;
      warnings.push(`what groups wrote after that time is left out, so they go back to ${to}`);
    }
  }
  const has = (part: keyof ClusterState): boolean => isWhole && !job.without.has(part);
  return {
    backup,
    choice,
    topics,
    warnings,
    groups: withinTopics(groups, topics),
    settings: has('settings') ? backup.settings : [],
    users: has('users') ? backup.users : [],
    acls: has('acls') ? backup.acls : [],
    quotas: has('quotas') ? backup.quotas : [],
  };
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
  if (id === undefined && topics.length > 0) await checkUnambiguous(job, chosen, topics);
  return chosen;
}

/** A producer often creates a deleted topic again, and the next backup has that one. */
async function checkUnambiguous(
  job: Job,
  chosen: Manifest,
  topics: readonly string[],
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
  }
}

function idIn(backup: Manifest | undefined, topic: string): string | undefined {
  return backup?.topics.find(({ name }) => name === topic)?.id;
}

async function backupBefore({ archive }: Job, timeMs: number): Promise<Manifest | undefined> {
  for (const id of await archive.choose(undefined)) {
    const backup = await archive.manifest(id);
    if (backup.timeMs <= timeMs) return backup;
  }
  return undefined;
}

function rewound(backup: Manifest, earlier: Manifest | undefined): readonly GroupCopy[] {
  const earlierIds = new Set(earlier?.topics.map(({ id }) => id));
  const same = new Set(
    backup.topics.filter(({ id }) => earlierIds.has(id)).map(({ name }) => name),
  );
  return backup.groups.map((group) => {
    const before = earlier?.groups
      .find(({ id }) => id === group.id)
      ?.offsets.filter(({ topic }) => same.has(topic));
    const offsets = group.offsets.map(
      (each) =>
        before?.find(
          ({ topic, partition }) => topic === each.topic && partition === each.partition,
        ) ?? { ...each, offset: 0, metadata: '' },
    );
    return { ...group, offsets };
  });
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

function warningsOf(
  backup: Manifest,
  topics: readonly PlannedTopic[],
  choice: RestoreChoice,
): string[] {
  const warnings =
    choice.topics.length > 0 ? [] : backup.omissions.map((each) => `the backup lacks ${each}`);
  const busy = topics.filter(({ wasBusy }) => wasBusy).map(({ name }) => name);
  if (busy.length > 0)
    warnings.push(
      `the backup was taken during writes to ${namesText(busy)}. A transaction of that moment may be there in part, and applications may process its input again`,
    );
  const compacted = topics
    .filter((topic) => topic.untilMs < backup.timeMs && hasPolicy(topic, 'compact'))
    .map(({ name }) => name);
  if (compacted.length > 0)
    warnings.push(
      `in ${namesText(compacted)}, a key that changed after that time is missing if its earlier value was already compacted. An earlier backup has it: choose one with --id`,
    );
  if (Number.isFinite(choice.untilMs) && choice.untilMs > backup.timeMs)
    warnings.push(`the backup ends before that time, at ${new Date(backup.timeMs).toISOString()}`);
  return warnings;
}
