/** Chooses the backup, and what of it is restored. It asks no cluster. */
import { CommandFailure } from '../../process/failure.ts';
import { type Job, namesText, unlessDamaged } from '../job.ts';
import {
  type ClusterState,
  type Configs,
  chunksOf,
  type GroupCopy,
  hasPolicy,
  type Manifest,
  roleOf,
  settingOf,
  type TopicCopy,
} from '../manifest.ts';
import { joinedTopics, warningsOfState } from './point-in-time.ts';
import { hasRecords } from './restored-log.ts';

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

const HOUR_MS = 3_600_000;

export async function planRestore(job: Job, choice: RestoreChoice): Promise<Plan> {
  const { untilMs, newName } = choice;
  const isWhole = choice.topics.length === 0;
  const backup = await chooseBackup(job, choice);
  const selected = backup.topics.filter(
    ({ name }) => (isWhole || choice.topics.includes(name)) && !job.isExcluded(name),
  );
  const warnings = warningsOf(backup, selected, choice);
  const isBetween = untilMs < backup.timeMs;
  const earlier = isBetween ? await backupBefore(job, untilMs) : undefined;
  // A record with an earlier timestamp may have a later schema.
  const { whole = [], cut = [] } = Object.groupBy(selected, (topic) =>
    isWhole && roleOf(topic) === 'schemas' ? 'whole' : 'cut',
  );
  const chosen = [...whole, ...(isBetween ? joinedTopics(cut, earlier, warnings) : cut)].map(
    (topic) => ({
      ...topic,
      name: newName ?? topic.name,
      configs: { ...topic.configs, ...choice.configs },
      untilMs: whole.includes(topic) ? Infinity : untilMs,
    }),
  );
  const topics = await Array.fromAsync(chosen, (topic) =>
    withoutEmptyRanges(
      job,
      'retention.ms' in choice.configs ? topic : keptLonger(topic, backup, warnings),
    ),
  );
  let groups = job.without.has('groups') || newName !== undefined ? [] : backup.groups;
  if (isWhole && isBetween) {
    const ids = new Set(backup.topics.map(({ id }) => id));
    const deleted = earlier?.topics.filter(({ id }) => !ids.has(id)).map(({ name }) => name) ?? [];
    if (deleted.length > 0)
      warnings.push(
        `deleted around that time, so their records are not restored: ${namesText(deleted)}. Delete any new topic of that name, and restore them with --topic and --id ${earlier?.id}`,
      );
    if (groups.length > 0) {
      groups = rewound(backup, earlier);
      const to =
        earlier === undefined ? 'the beginning' : `their offsets in the backup ${earlier.id}`;
      warnings.push(
        `what groups wrote after that time is left out, so they go back to ${to}, and write their output since then a second time`,
      );
    }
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

/** Retention goes by the clock, and would delete within minutes what has aged in the backup. */
function keptLonger(topic: PlannedTopic, backup: Manifest, warnings: string[]): PlannedTopic {
  const retentionMs = Number(settingOf(topic, 'retention.ms'));
  if (retentionMs < 0 || !hasPolicy(topic, 'delete')) return topic;
  const oldestMs = chunksOf([topic]).reduce(
    (least, chunk) => Math.min(least, chunk.oldestMs ?? least),
    Infinity,
  );
  const soonMs = Date.now() + HOUR_MS;
  if (oldestMs + retentionMs > soonMs) return topic;
  const neededMs = Math.max(soonMs - oldestMs, retentionMs + soonMs - backup.timeMs);
  const longerMs = Math.ceil(neededMs / HOUR_MS) * HOUR_MS;
  warnings.push(
    `${topic.name} gets retention.ms=${longerMs}, since restored records would expire within an hour. Once they are read, set it back to ${retentionMs}`,
  );
  return { ...topic, configs: { ...topic.configs, 'retention.ms': String(longerMs) } };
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
  topics: readonly TopicCopy[],
  choice: RestoreChoice,
): string[] {
  const warnings = backup.omissions.map((each) => `the backup lacks ${each}`);
  const busy = topics.filter(({ wasBusy }) => wasBusy).map(({ name }) => name);
  if (busy.length > 0)
    warnings.push(
      `the backup was taken during writes to ${namesText(busy)}. A transaction of that moment may be there in part, and applications may process its input again`,
    );
  if (Number.isFinite(choice.untilMs) && choice.untilMs > backup.timeMs)
    warnings.push(`the backup ends before that time, at ${new Date(backup.timeMs).toISOString()}`);
  return warnings;
}
