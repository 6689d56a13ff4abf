/**
 * One backup. A round takes a cut and copies up to it. Retention and compaction go on meanwhile, so
 * rounds are repeated, each with less to copy, until one was not overtaken. The manifest comes last.
 */

import { RESTORE_GROUP } from '@odradek/wire/backup-mark';
import { some } from '@odradek/world/text';
import { warn } from '../../context/context.ts';
import { OperationError } from '../../context/errors.ts';
import { Progress } from '../../context/progress.ts';
import { deadlineIn, patiently } from '../../context/waiting.ts';
import type { TopicRoles } from '../../topics/roles.ts';
import { nextId } from '../archive.ts';
import { type Job, laneOf } from '../job.ts';
import {
  chunksOf,
  copyKey,
  FORMAT,
  type Manifest,
  omissionsOf,
  type PartitionCopy,
  type TopicCopy,
} from '../manifest.ts';
import { readClusterState } from './cluster-state.ts';
import { type Cut, checkAllVisible, takeCut } from './cut.ts';
import { earlierCopies, previousBackup } from './earlier-copies.ts';
import { markBackup } from './mark.ts';
import { PartitionCopier } from './partition-copier.ts';

const ROUNDS_MAX = 20;
const CHECKPOINT_MS = 30_000;
/** The manifest is one JSON text, and a string has at most 512 MB. */
const CHUNKS_MAX = 1_000_000;
const AGE_MS_MAX = 48 * 3_600_000;

export interface BackupOptions {
  /** Copies all records again, and not only those that earlier backups lack. */
  readonly isFull?: boolean | undefined;
  /** The alert and the doctor report a missing backup once this one is older. 48 hours by default. */
  readonly ageMsMax?: number | undefined;
}

/** Copies the running cluster. After an interruption, the next call goes on from the last checkpoint. */
export async function takeBackup(
  job: Job,
  { isFull = false, ageMsMax = AGE_MS_MAX }: BackupOptions = {},
): Promise<Manifest> {
  const { admin, archive, ask } = job;
  const { clusterId } = await admin.describeCluster({ signal: ask.signal });
  const { role } = await admin.site.status({ signal: ask.signal });
  if (role === 'standby' || role === 'taking-over')
    throw new OperationError(
      'site.refused',
      'this site is the standby, which cannot tell the offsets of groups or the ends of transactions',
      'Back up the active site.',
    );
  const previous = await previousBackup(job, clusterId);
  const ids = [...(await archive.ids('backups')), ...(await archive.ids('unfinished'))];
  const id = nextId(job.world, ids.sort().at(-1));
  // A missing permission shows now, and not after hours of copying.
  await readClusterState(job);
  const run = new BackupRun(job, id);
  const { cut, topics } = await run.withCheckpoints(async () =>
    run.copyAll(isFull ? new Map() : await earlierCopies(job, previous)),
  );
  await checkStored(job, topics);
  const { omissions, ...state } = await readClusterState(job);
  const excluded = cut.excluded.length === 0 ? [] : [`the topics ${some(cut.excluded)}`];
  const { timeMs } = cut;
  const groups = cut.groups.filter((group) => group.id !== RESTORE_GROUP);
  const manifest = {
    format: FORMAT,
    id,
    clusterId,
    timeMs,
    topics,
    groups,
    ...state,
    omissions: [...omissions, ...excluded],
  };
  await archive.write('backups', id, manifest);
  await archive.delete('unfinished', id);
  warnOfMissed(job, previous, topics, cut.roles);
  for (const { code, message } of omissionsOf(manifest)) warn(job, code, message);
  await markBackup(job, { timeMs, ageMsMax });
  return manifest;
}

class BackupRun {
  readonly #job: Job;
  readonly #id: string;
  readonly #copiers = new Map<string, PartitionCopier>();

  constructor(job: Job, id: string) {
    this.#job = job;
    this.#id = id;
  }

  /** They let the next backup go on from here, and keep others from deleting what this one uses. */
  async withCheckpoints<Result>(task: () => Promise<Result>): Promise<Result> {
    const { clock } = this.#job.world;
    await this.#checkpoint(clock.nowMs());
    const save = (timeMs: number): Promise<void> =>
      this.#checkpoint(timeMs).catch((error: unknown) =>
        warn(this.#job, 'backup.checkpoint-failed', `the progress was not saved: ${String(error)}`),
      );
    const ended = new AbortController();
    const saveRegularly = async (): Promise<void> => {
      for (;;) await clock.sleep(CHECKPOINT_MS, ended.signal).then(() => save(clock.nowMs()));
    };
    // Only the abort ends it.
    const saving = saveRegularly().catch(() => undefined);
    const [outcome] = await Promise.allSettled([task()]);
    ended.abort();
    await saving;
    if (outcome.status === 'fulfilled') return outcome.value;
    await save(0);
    throw outcome.reason;
  }

  async copyAll(
    earlier: ReadonlyMap<string, PartitionCopy>,
  ): Promise<{ cut: Cut; topics: readonly TopicCopy[] }> {
    const job = this.#job;
    for (let round = 1; ; round++) {
      const cut = await this.#cut();
      const copierOf = (topicId: string, partition: number): PartitionCopier => {
        const key = copyKey(topicId, partition);
        const copier =
          this.#copiers.get(key) ??
          new PartitionCopier(this.#job, this.#id, partition, earlier.get(key));
        this.#copiers.set(key, copier);
        return copier;
      };
      const tasks = cut.topics.flatMap((topic) =>
        topic.partitions.map((bounds, index) => ({
          topic,
          bounds,
          copier: copierOf(topic.id, index),
        })),
      );
      const progress = new Progress(job, tasks.length, 'copied');
      const disturbances: string[] = [];
      await job.limiter.runEach(tasks, async ({ topic, bounds, copier }, slot) => {
        const disturbance = await copier.copyUpTo({
          ...bounds,
          topic,
          cutMs: cut.timeMs,
          lane: laneOf(slot),
          progress,
        });
        if (disturbance !== undefined) disturbances.push(disturbance);
        progress.partitions++;
      });
      const [reason] = disturbances;
      if (reason === undefined) {
        const topics = cut.topics.map((topic) => ({
          ...topic,
          partitions: topic.partitions.map((_, index) => copierOf(topic.id, index).copy),
        }));
        return { cut, topics };
      }
      if (round === ROUNDS_MAX)
        throw new OperationError(
          'backup.overtaken',
          `the backup did not catch up in ${round} rounds: ${reason}`,
          "Raise the topic's retention.ms, delete.retention.ms or min.compaction.lag.ms, or leave it out with --exclude.",
        );
      job.onEvent({ type: 'catching-up', reason });
    }
  }

  #cut(): Promise<Cut> {
    const job = this.#job;
    const advice =
      'Run odradek doctor, or raise --timeout. A topic that is offline can be left out with --exclude.';
    return patiently(job, deadlineIn(job, job.ask.timeoutMs, advice), async () => {
      await checkAllVisible(job);
      return takeCut(job);
    });
  }

  #checkpoint(timeMs: number): Promise<void> {
    const copies = Object.fromEntries(Array.from(this.#copiers, ([key, { copy }]) => [key, copy]));
    return this.#job.archive.write('unfinished', this.#id, { format: FORMAT, timeMs, copies });
  }
}

async function checkStored({ archive }: Job, topics: readonly TopicCopy[]): Promise<void> {
  const chunks = chunksOf(topics);
  if (chunks.length > CHUNKS_MAX)
    throw new OperationError(
      'backup.too-many-objects',
      `the backup would have ${chunks.length} objects, and the limit is ${CHUNKS_MAX}`,
      'Join the small ones with --full, or divide the topics among several URLs with --exclude.',
    );
  const sizes = await archive.chunkSizes();
  const lost = chunks.find(({ key, size }) => sizes.get(key) !== size);
  if (lost !== undefined)
    throw new OperationError(
      'backup.object-removed',
      `${lost.key} was removed from ${archive.url} during the backup`,
      'Repeat the backup.',
    );
}

function warnOfMissed(
  job: Job,
  previous: Manifest | undefined,
  topics: readonly TopicCopy[],
  roles: TopicRoles,
): void {
  const before = new Map(previous?.topics.map(({ id, partitions }) => [id, partitions]));
  const missed = topics.filter(
    ({ id, name, partitions }) =>
      // Streams deletes these as soon as it has processed them.
      roles.roleOf(name) !== 'streams-repartition' &&
      partitions.some(
        ({ startOffset }, index) => startOffset > (before.get(id)?.[index]?.endOffset ?? Infinity),
      ),
  );
  if (missed.length > 0)
    warn(
      job,
      'backup.records-missed',
      `records of ${some(missed.map(({ name }) => name))} were written and deleted since the last backup, and are in none. To keep them all, back up more often`,
    );
}
