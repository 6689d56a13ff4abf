/** Plans a restore: which records, settings and offsets it writes. It asks no cluster. */
import { readRecords } from '@odradek/wire/records';
import type { Warning } from '../../context/events.ts';
import { type TopicRole, TopicRoles } from '../../topics/roles.ts';
import type { Job } from '../job.ts';
import {
  type ClusterState,
  chunksOf,
  type GroupCopy,
  hasPolicy,
  type Manifest,
  type TopicCopy,
} from '../manifest.ts';
import { backupBefore, type Choice, chooseBackup, chosenPart, withDefaults } from './choice.ts';
import { withinTopics } from './group-offsets.ts';
import {
  type Contents,
  type CutTopic,
  clusterAtEnd,
  clusterBetween,
  topicsAtEnd,
  topicsBetween,
} from './kinds.ts';
import { hasRecords } from './restored-log.ts';
import { withRaisedRetention } from './retention.ts';
import { warningsOf, warningsOfEmptied } from './warnings.ts';

export interface PlannedTopic extends CutTopic {
  readonly role: TopicRole;
}

export interface Plan extends ClusterState {
  readonly backup: Manifest;
  readonly choice: Choice;
  readonly topics: readonly PlannedTopic[];
  readonly groups: readonly GroupCopy[];
  /** What the restore will not bring back as it was. */
  readonly warnings: readonly Warning[];
}

/** By default for the whole cluster, from the newest backup. `checkRestore` comes next. */
export async function planRestore(job: Job, given: Partial<Choice> = {}): Promise<Plan> {
  const choice = withDefaults(given);
  const backup = await chooseBackup(job, choice);
  const earlier = choice.untilMs < backup.timeMs ? await backupBefore(job, choice) : undefined;
  const later = chosenPart(job, choice, backup);
  const roles = await rolesIn(job, earlier === undefined ? [backup] : [earlier, backup], choice);
  const contents = await contentsOf(job, choice, {
    later,
    earlier: earlier && chosenPart(job, choice, earlier),
    roles,
  });
  const raised = contents.topics.map((topic) =>
    withRaisedRetention(asChosen(topic, choice, roles), {
      backup,
      chosen: choice.configs,
      nowMs: job.world.clock.nowMs(),
    }),
  );
  const topics = await Array.fromAsync(raised, ({ topic }) => withoutEmptyRanges(job, topic));
  const { settings, users, acls, quotas } = later;
  return {
    ...{ backup, choice, topics, settings, users, acls, quotas },
    groups: withinTopics(contents.groups, topics),
    warnings: [
      ...warningsOf(backup, contents.topics, choice.untilMs),
      ...raised.flatMap(({ warnings }) => warnings),
      ...warningsOfEmptied(contents.topics, topics),
      ...contents.warnings,
    ],
  };
}

async function contentsOf(
  { archive }: Job,
  { topics, untilMs }: Choice,
  backups: { later: Manifest; earlier: Manifest | undefined; roles: TopicRoles },
): Promise<Contents> {
  const sources = { ...backups, archive, untilMs };
  const isWhole = topics.length === 0;
  if (untilMs >= backups.later.timeMs)
    return isWhole ? clusterAtEnd(sources) : topicsAtEnd(sources);
  return isWhole ? clusterBetween(sources) : topicsBetween(sources);
}

/** As the cluster's settings declared them. The backups are in the order of their times. */
async function rolesIn(
  job: Job,
  backups: readonly Manifest[],
  choice: Choice,
): Promise<TopicRoles> {
  const settings = Object.fromEntries(
    backups
      .flatMap((backup) => backup.settings.filter(({ type }) => type === 'broker'))
      .flatMap(({ configs }) => Object.entries(configs)),
  );
  const topics = backups
    .flatMap((backup) => backup.topics)
    .map((copy) => ({ copy, name: copy.name, isCompacted: hasPolicy(copy, 'compact') }));
  const byName = new TopicRoles({ topics, settings });
  // The records show whether a registry that has declared nothing keeps its schemas in a topic.
  const isInDoubt = (name: string): boolean =>
    choice.topics.length === 0 &&
    !job.isExcluded(name) &&
    byName.suggestedRoleOf(name) === 'schemas' &&
    byName.roleOf(name) === 'data';
  const sampled = await Array.fromAsync(topics, async (topic) =>
    isInDoubt(topic.name) ? { ...topic, sampleKey: await firstKeyOf(job, topic.copy) } : topic,
  );
  return new TopicRoles({ topics: sampled, settings });
}

async function firstKeyOf({ archive }: Job, topic: TopicCopy): Promise<string | null | undefined> {
  const [chunk] = chunksOf([topic]);
  if (chunk === undefined) return undefined;
  const [record] = readRecords(await archive.readChunk(chunk));
  return record?.keyText;
}

function asChosen(topic: CutTopic, choice: Choice, roles: TopicRoles): PlannedTopic {
  const name = choice.newName ?? topic.name;
  const configs = { ...topic.configs, ...choice.configs };
  return { ...topic, name, configs, role: roles.roleOf(name) };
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
