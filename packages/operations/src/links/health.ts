/** What a link's status comes to, for the command line, the doctor and the console. */
import type { LinkedPartitionStatus, LinkStatus } from '@odradek/client/any-world';
import { some } from '@odradek/world/text';
import { keyOf } from '../partition-key.ts';

export interface LinkSummary {
  /** The worst of the partitions' states; `EMPTY` without any. */
  readonly state: LinkedPartitionStatus['state'] | 'EMPTY';
  /** Of the partitions that are not stopped. Undefined if that of one is unknown. */
  readonly lag: number | undefined;
  readonly lagMs: number | undefined;
}

export interface LinkTrouble {
  readonly kind: 'failed' | 'lagging' | 'missed' | 'sync' | 'left-behind';
  readonly message: string;
  readonly advice: string;
}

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
  const troubles = [...failures(name, copied), ...lags(copied), ...syncTroubles(status)];
  if (missed.length > 0)
    troubles.push({
      kind: 'missed',
      message: `the source has deleted offsets before they were copied: ${some(missed)}`,
      advice: `Raise the retention at the source, or the link's throttle. odradek links recover ${name} clears this.`,
    });
  if (leftBehind.length > 0)
    troubles.push({
      kind: 'left-behind',
      message: `the source has offsets that were not copied before the promotion: ${some(leftBehind)}`,
      advice:
        'Move the producers that still write there. odradek links describe --partitions shows from where to read those records at the source.',
    });
  return troubles;
}

function failures(link: string, partitions: readonly LinkedPartitionStatus[]): LinkTrouble[] {
  const failed = partitions.filter(({ state }) => state === 'FAILED');
  const diverged = failed.filter(({ divergedOffset }) => divergedOffset !== undefined);
  const others = Map.groupBy(
    failed.filter((each) => each.divergedOffset === undefined),
    ({ problem }) => problem,
  );
  const troubles = Array.from(
    others,
    ([problem, those]): LinkTrouble => ({
      kind: 'failed',
      message: `${some(those.map(keyOf))} cannot be copied: ${problem}`,
      advice: `To keep the copy and write to it, run odradek links fail-over ${link} --topics TOPIC. To copy the source's topic instead, run odradek links fail-back ${link} --topics TOPIC after that, or delete the one here.`,
    }),
  );
  const [first] = diverged;
  if (first !== undefined)
    troubles.push({
      kind: 'failed',
      message: `the copy differs from the source in ${some(diverged.map(keyOf))}; in ${keyOf(first)}, ${first.problem}`,
      advice: `odradek links recover ${link} shows the records that differ, and sets them aside with --discard.`,
    });
  return troubles;
}

function lags(partitions: readonly LinkedPartitionStatus[]): LinkTrouble[] {
  const late = partitions.filter(
    ({ state, lagMs }) =>
      state !== 'FAILED' &&
      (lagMs === undefined ? state !== 'LOG_ALIGNMENT' : lagMs > LINK_LAG_MS_MAX),
  );
  return Array.from(
    Map.groupBy(late, ({ state, problem }) =>
      state === 'PAUSED' ? 'it is paused' : (problem?.replace(/\S+-\d+/g, 'a partition') ?? ''),
    ),
    ([cause, those]) => {
      const { lagMs } = summaryOf(those);
      const behind =
        lagMs === undefined
          ? 'may be behind by any time'
          : `is ${Math.round(lagMs / 1000)} s behind`;
      const topics = some([...new Set(those.map(({ topic }) => topic))]);
      return {
        kind: 'lagging',
        message: `the copy of ${topics} ${behind}${cause === '' ? '' : `: ${cause}`}`,
        advice:
          'A failover now would lose what came since. Check the source, the network and the throttle; a new link needs time for its first copy.',
      };
    },
  );
}

function syncTroubles({ name, sync, topics }: LinkStatus): LinkTrouble[] {
  // The source of a link that has done its work may be gone.
  if (topics.length > 0 && topics.every(({ state }) => state === 'stopped')) return [];
  const advice = `The link tries again. odradek links alter ${name} changes its settings.`;
  const troubles = (sync?.problems ?? []).map(
    (message): LinkTrouble => ({ kind: 'sync', message, advice }),
  );
  const occupied = sync?.existing.filter(({ wasPromoted }) => !wasPromoted) ?? [];
  for (const [kind, those] of Map.groupBy(occupied, kindOf)) {
    const [why, todo] = (
      {
        original: [
          'this cluster still takes writes for them',
          `Run odradek links fail-back ${name}.`,
        ],
        wider: [
          'they have more partitions here',
          'Add them to topics.exclude, or delete them here.',
        ],
        own: [
          'this cluster has its own',
          `Add them to topics.exclude, or delete them here. If they began as the same topic, run odradek links fail-back ${name} --topics TOPIC.`,
        ],
      } as const
    )[kind];
    const message = `these topics are not copied, since ${why}: ${some(those.map((each) => each.name))}`;
    troubles.push({ kind: 'sync', message, advice: todo });
  }
  return troubles;
}

function kindOf(topic: { readonly isOriginal: boolean; readonly hasMorePartitions: boolean }) {
  return topic.isOriginal ? 'original' : topic.hasMorePartitions ? 'wider' : 'own';
}
