/** What a restore is asked for, and the backups that have it. */
import { UsageError } from '@odradek/client/any-world';
import { OperationError } from '../../context/errors.ts';
import { type Job, unlessDamaged } from '../job.ts';
import type { Configs, Manifest, Part } from '../manifest.ts';

export interface Choice {
  /** The backup. By default the first one after `untilMs`, or else the newest that has the topics. */
  readonly id: string | undefined;
  /** Only these topics, and the offsets of groups in them. None means the whole cluster. */
  readonly topics: readonly string[];
  /** Another name for the one topic. No offsets are restored then. */
  readonly newName: string | undefined;
  /** Records with a later timestamp are left out. Infinite for all records. */
  readonly untilMs: number;
  /** By default as before, if there are enough brokers. */
  readonly replicationFactor: number | undefined;
  /** Settings for all restored topics. */
  readonly configs: Configs;
}

export function withDefaults(given: Partial<Choice>): Choice {
  const { id, topics = [], newName, untilMs = Infinity, replicationFactor, configs = {} } = given;
  if (newName !== undefined && topics.length !== 1)
    throw new UsageError('newName needs exactly one topic in topics');
  if (Number.isNaN(untilMs)) throw new UsageError('untilMs must be a time, and is NaN');
  return { id, topics, newName, untilMs, replicationFactor, configs };
}

/** The backup without all that is not to be restored, so that no later step has to ask. */
export function chosenPart(job: Job, { topics, newName }: Choice, backup: Manifest): Manifest {
  const isWhole = topics.length === 0;
  const has = (part: Part): boolean => isWhole && !job.without.has(part);
  return {
    ...backup,
    topics: backup.topics.filter(
      ({ name }) => (isWhole || topics.includes(name)) && !job.isExcluded(name),
    ),
    groups: newName === undefined && !job.without.has('groups') ? backup.groups : [],
    settings: has('settings') ? backup.settings : [],
    users: has('users') ? backup.users : [],
    acls: has('acls') ? backup.acls : [],
    quotas: has('quotas') ? backup.quotas : [],
  };
}

/** Of those that have the topics, the first one after the time, or else the newest. */
export async function chooseBackup(job: Job, { id, topics, untilMs }: Choice): Promise<Manifest> {
  const { archive } = job;
  let chosen: Manifest | undefined;
  for (const each of await archive.choose(id)) {
    const backup = await archive.manifest(each);
    if (!topics.every((name) => idIn(backup, name) !== undefined)) continue;
    if (backup.timeMs >= untilMs || chosen === undefined) chosen = backup;
    if (backup.timeMs < untilMs) break;
  }
  if (chosen === undefined)
    throw new OperationError(
      'not-found',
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
      throw new OperationError(
        'backup.ambiguous',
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

/** The last one before the time. For single topics, the last one that has any of them. */
export async function backupBefore(
  { archive }: Job,
  { untilMs, topics }: Choice,
): Promise<Manifest | undefined> {
  for (const id of await archive.choose(undefined)) {
    const backup = await archive.manifest(id);
    const hasTopic = topics.length === 0 || topics.some((name) => idIn(backup, name) !== undefined);
    if (backup.timeMs <= untilMs && hasTopic) return backup;
  }
  return undefined;
}
