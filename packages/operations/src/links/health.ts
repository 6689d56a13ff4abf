/** What a link's status comes to, for the command line, the doctor and the console. */
import type { LinkedPartitionStatus, LinkStatus } from '@odradek/client/any-world';
import { definitionIn, type ProblemDefinition, type Severity } from '@odradek/world/problems';
import { some } from '@odradek/world/text';
import { keyOf } from '../partition-key.ts';
import { linkProblems } from './problems.ts';

export interface LinkSummary {
  /** The worst of the partitions' states; `EMPTY` without any. */
  readonly state: LinkedPartitionStatus['state'] | 'EMPTY';
  /** Of the partitions that are not stopped. Undefined if that of one is unknown. */
  readonly lag: number | undefined;
  readonly lagMs: number | undefined;
}

export interface LinkTrouble {
  readonly kind: 'failed' | 'lagging' | 'missed' | 'sync' | 'left-behind';
  /** Such as `link.source-topic-deleted`. */
  readonly code: string;
  readonly severity: Severity;
  readonly message: string;
  readonly advice: string;
}

type Found = Pick<LinkTrouble, 'kind' | 'message'> & { readonly problem: ProblemDefinition };

/** The same as in the alert. Elections and restarts at the source take less. */
export const LINK_LAG_MS_MAX = 60_000;

const worstFirst = [
  'FAILED',
  'UNKNOWN',
  'WAITING',
  'LOG_ALIGNMENT',
  'PAUSED',
  'STOPPING',
  'MIRRORING',
  'STOPPED',
] as const;

const obstacles = {
  'link.topic-is-original': 'this cluster still takes writes for them',
  'link.topic-is-wider': 'they have more partitions here',
  'link.topic-exists': 'this cluster has its own',
} as const;

export function summaryOf(partitions: readonly LinkedPartitionStatus[]): LinkSummary {
  const states = new Set(partitions.map(({ state }) => state));
  let [lag, lagMs] = [0, 0];
  for (const each of partitions) {
    if (each.state === 'STOPPED' || each.state === 'STOPPING') continue;
    lag += each.lag ?? Number.NaN;
    lagMs = Math.max(lagMs, each.lagMs ?? Number.NaN);
  }
  const known = (value: number): number | undefined => (Number.isNaN(value) ? undefined : value);
  return {
    state: worstFirst.find((state) => states.has(state)) ?? 'EMPTY',
    lag: known(lag),
    lagMs: known(lagMs),
  };
}

export function troublesOf(status: LinkStatus): LinkTrouble[] {
  const { name, topics } = status;
  const copied = topics.flatMap(({ state, partitions }) => (state === 'stopped' ? [] : partitions));
  const promoted = topics.flatMap(({ state, partitions }) =>
    state === 'stopped' ? partitions : [],
  );
  const missed = copied.flatMap((each) =>
    each.missed === undefined
      ? []
      : `${keyOf(each)} ${each.missed.fromOffset}–${each.missed.toOffset - 1}`,
  );
  const leftBehind = promoted.flatMap((each) =>
    (each.lag ?? 0) > 0 ? `${each.lag} in ${keyOf(each)}` : [],
  );
  const found = [...failures(copied), ...lags(copied), ...syncTroubles(status)];
  if (missed.length > 0)
    found.push({
      kind: 'missed',
      problem: linkProblems['link.records-missed'],
      message: `the source has deleted offsets before they were copied: ${some(missed)}`,
    });
  if (leftBehind.length > 0)
    found.push({
      kind: 'left-behind',
      problem: linkProblems['link.records-left-behind'],
      message: `the source has offsets that were not copied before the promotion: ${some(leftBehind)}`,
    });
  return found.map(({ kind, message, problem: { code, severity, advice } }) => ({
    ...{ kind, code, severity, message },
    advice: advice.replaceAll('LINK', () => name),
  }));
}

function failures(partitions: readonly LinkedPartitionStatus[]): Found[] {
  const failed = partitions.filter(({ state }) => state === 'FAILED');
  const diverged = failed.filter(({ divergedOffset }) => divergedOffset !== undefined);
  const others = failed.filter(({ divergedOffset }) => divergedOffset === undefined);
  // Each needs somebody to act, so no message stands for another.
  const alike = [...Map.groupBy(others, ({ problem }) => problem).values()];
  return [
    ...alike
      .flatMap((all) => byProblem(all, reportedBy))
      .map(
        ({ problem, those, cause }): Found => ({
          kind: 'failed',
          problem,
          message: `${some(those.map(keyOf))} cannot be copied: ${cause}`,
        }),
      ),
    ...byProblem(diverged, reportedBy).map(
      ({ problem, those, first }): Found => ({
        kind: 'failed',
        // The offset tells what helps, also without a code.
        problem: { ...problem, advice: linkProblems['link.source-lost-records'].advice },
        message: `the copy differs from the source in ${some(those.map(keyOf))}; in ${keyOf(first)}, ${first.problem}`,
      }),
    ),
  ];
}

function lags(partitions: readonly LinkedPartitionStatus[]): Found[] {
  const late = partitions.filter(
    ({ state, lagMs }) =>
      state !== 'FAILED' &&
      (lagMs === undefined ? state !== 'LOG_ALIGNMENT' : lagMs > LINK_LAG_MS_MAX),
  );
  return byProblem(late, causeOfLag).map(({ problem, those, first, cause }) => {
    const { lagMs } = summaryOf(those);
    const behind =
      lagMs === undefined ? 'may be behind by any time' : `is ${Math.round(lagMs / 1000)} s behind`;
    const topics = some([...new Set(those.map(({ topic }) => topic))]);
    const why = first.state === 'PAUSED' ? 'it is paused' : cause;
    return {
      kind: 'lagging',
      problem,
      message: `the copy of ${topics} ${behind}${why === undefined ? '' : `: ${why}`}`,
    };
  });
}

function causeOfLag(partition: LinkedPartitionStatus): ProblemDefinition {
  if (partition.state === 'PAUSED') return linkProblems['link.paused'];
  return partition.problem === undefined ? linkProblems['link.behind'] : reportedBy(partition);
}

function reportedBy({ problemCode }: LinkedPartitionStatus): ProblemDefinition {
  return definitionIn(linkProblems, problemCode) ?? linkProblems['link.unclassified'];
}

/** The `cause` is the message of the first partition, and says so if others have another. */
function byProblem(
  partitions: readonly LinkedPartitionStatus[],
  problemOf: (partition: LinkedPartitionStatus) => ProblemDefinition,
) {
  return [...Map.groupBy(partitions, problemOf)].flatMap(([problem, those]) => {
    const [first] = those;
    if (first === undefined) return [];
    const isShared = those.every((each) => each.problem === first.problem);
    const cause = isShared ? first.problem : `in ${keyOf(first)}, ${first.problem}`;
    return { problem, those, first, cause };
  });
}

function syncTroubles({ sync, topics }: LinkStatus): Found[] {
  // The source of a link that has done its work may be gone.
  if (topics.length > 0 && topics.every(({ state }) => state === 'stopped')) return [];
  const found = (sync?.problems ?? []).map(
    (message): Found => ({ kind: 'sync', problem: linkProblems['link.sync-incomplete'], message }),
  );
  const occupied = sync?.existing.filter(({ wasPromoted }) => !wasPromoted) ?? [];
  for (const [code, those] of Map.groupBy(occupied, obstacleOf)) {
    const message = `these topics are not copied, since ${obstacles[code]}: ${some(those.map((each) => each.name))}`;
    found.push({ kind: 'sync', problem: linkProblems[code], message });
  }
  return found;
}

function obstacleOf(topic: {
  readonly isOriginal: boolean;
  readonly hasMorePartitions: boolean;
}): keyof typeof obstacles {
  if (topic.isOriginal) return 'link.topic-is-original';
  return topic.hasMorePartitions ? 'link.topic-is-wider' : 'link.topic-exists';
}
