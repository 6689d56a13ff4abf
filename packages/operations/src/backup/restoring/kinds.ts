/**
 * The four kinds of restore: of single topics or of a whole cluster, and up to the end of a backup or
 * to a time between two.
 */
import type { Warning } from '../../context/events.ts';
import type { TopicRoles } from '../../topics/roles.ts';
import type { Archive } from '../archive.ts';
import type { GroupCopy, Manifest, TopicCopy } from '../manifest.ts';
import { rewound } from './group-offsets.ts';
import { joinedTopics } from './point-in-time.ts';
import { splitAtLosses, topicsAtTime } from './recreated-topics.ts';
import { earlierState, isStateOf } from './streams-state.ts';
import { warningsOfRewind, warningsOfState } from './warnings.ts';

/** The backups have only what was chosen. */
interface Sources {
  readonly archive: Archive;
  readonly later: Manifest;
  /** The backup before the time, if there is one. */
  readonly earlier: Manifest | undefined;
  readonly untilMs: number;
  readonly roles: TopicRoles;
}

export interface CutTopic extends TopicCopy {
  /** Records with a later timestamp are left out. */
  readonly untilMs: number;
}

export interface Contents {
  readonly topics: readonly CutTopic[];
  readonly groups: readonly GroupCopy[];
  readonly warnings: readonly Warning[];
}

export function topicsAtEnd({ later, untilMs }: Sources): Contents {
  return { topics: cutAt(untilMs, later.topics), groups: later.groups, warnings: [] };
}

export function clusterAtEnd({ later, untilMs, roles }: Sources): Contents {
  const { schemas, others } = apartFromSchemas(later.topics, roles);
  const topics = [...cutAt(Infinity, schemas), ...cutAt(untilMs, others)];
  return { topics, groups: later.groups, warnings: [] };
}

/** Groups keep their offsets, since what they wrote to other topics stays. */
export async function topicsBetween(sources: Sources): Promise<Contents> {
  const { later, earlier, untilMs } = sources;
  const split = await splitAtLosses(later.topics, sources);
  const joined = joinedTopics(split.topics, earlier);
  return {
    topics: cutAt(untilMs, joined.topics),
    groups: later.groups,
    warnings: [...split.warnings, ...joined.warnings],
  };
}

/** Groups go back to the earlier backup, and the state of Streams applications goes with them. */
export async function clusterBetween(sources: Sources): Promise<Contents> {
  const { later, earlier, untilMs, roles } = sources;
  const groups = [...later.groups, ...(earlier?.groups ?? [])];
  const states = earlierState(groups, later, earlier);
  const withoutStates = (backup: Manifest): Manifest => ({
    ...backup,
    topics: backup.topics.filter((topic) => !isStateOf(groups, topic)),
  });
  const between = { ...sources, earlier: earlier && withoutStates(earlier) };
  const atTime = await topicsAtTime(withoutStates(later).topics, between);
  const split = await splitAtLosses(atTime.topics, between);
  const { schemas, others } = apartFromSchemas(split.topics, roles);
  const joined = joinedTopics(others, earlier);
  const topics = [...cutAt(Infinity, [...schemas, ...states]), ...cutAt(untilMs, joined.topics)];
  return {
    topics,
    groups: rewound(later, earlier, topics, atTime.restored),
    warnings: [
      ...[atTime, split, joined].flatMap(({ warnings }) => warnings),
      ...(groups.length === 0 ? [] : warningsOfRewind(earlier, states)),
      ...warningsOfState(later, earlier),
    ],
  };
}

/** A registry's topic is never cut: a record with an earlier timestamp may have a later schema. */
function apartFromSchemas(
  topics: readonly TopicCopy[],
  roles: TopicRoles,
): Record<'schemas' | 'others', readonly TopicCopy[]> {
  const { schemas = [], others = [] } = Object.groupBy(topics, ({ name }) =>
    roles.roleOf(name) === 'schemas' ? 'schemas' : 'others',
  );
  return { schemas, others };
}

function cutAt(untilMs: number, topics: readonly TopicCopy[]): readonly CutTopic[] {
  return topics.map((topic) => ({ ...topic, untilMs }));
}
